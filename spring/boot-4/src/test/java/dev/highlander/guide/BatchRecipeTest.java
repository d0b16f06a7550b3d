package dev.highlander.guide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchException;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.Highlander;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Loss;
import dev.highlander.spring.Fakes;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.batch.core.configuration.annotation.EnableBatchProcessing;
import org.springframework.batch.core.configuration.annotation.EnableJdbcJobRepository;
import org.springframework.batch.core.job.Job;
import org.springframework.batch.core.job.builder.JobBuilder;
import org.springframework.batch.core.job.parameters.JobParameters;
import org.springframework.batch.core.launch.JobExecutionAlreadyRunningException;
import org.springframework.batch.core.launch.JobOperator;
import org.springframework.batch.core.repository.JobRepository;
import org.springframework.batch.core.step.builder.StepBuilder;
import org.springframework.batch.infrastructure.item.database.JdbcCursorItemReader;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.transaction.PlatformTransactionManager;

/** Spring Batch can't record its failure after a lost key. The recipe of docs/recipes.md lets the next term go on. */
@Tag("slow")
class BatchRecipeTest {
    private static final Key KEY = Key.of("daily-import");

    @Test
    void the_page_shows_what_is_tried_here() throws Exception {
        String program = Files.readString(Path.of("src/test/java/dev/highlander/guide/DailyImport.java"))
                .replaceFirst("^package .*;\n\n", "");

        assertThat(Files.readString(Path.of("../../docs/recipes.md"))).contains("```java\n" + program + "```");
    }

    @Test
    @Tag("thorough")
    void the_next_term_goes_on_after_the_last_committed_chunk() {
        String url = newDatabase();
        JdbcTemplate database = new JdbcTemplate(new DriverManagerDataSource(url));
        Callable<List<String>> statuses = () ->
                database.queryForList("select status from batch_job_execution order by job_execution_id", String.class);
        Callable<List<Integer>> imported =
                () -> database.queryForList("select n from imported order by n", Integer.class);
        FakeLocks locks = FakeLocks.withLease(Time.system(), Lease.DEFAULT);

        Fakes.on(locks)
                .withPropertyValues("highlander.when-stuck=report") // halting would end the tests
                .withBean("dataSource", HikariDataSource.class, () -> pool(url))
                .withUserConfiguration(Batch.class, DailyImport.class)
                .run(context -> {
                    awaitClaim(locks);
                    grantForLong(locks);
                    assertThat(context.getBean(Batch.class).inSecondChunk.await(2, TimeUnit.MINUTES))
                            .isTrue();

                    locks.lose(KEY, Loss.DISCONNECTED);
                    awaitClaim(locks);

                    assertThat(statuses.call()).containsExactly("STARTED");
                    assertThat(imported.call()).containsExactly(1, 2);
                    JobParameters same = context.getBean(JobRepository.class)
                            .getJobExecution(1)
                            .getJobParameters();
                    assertThatThrownBy(() -> context.getBean(JobOperator.class).start(context.getBean(Job.class), same))
                            .isInstanceOf(JobExecutionAlreadyRunningException.class);

                    grantForLong(locks);

                    await().atMost(Duration.ofMinutes(2)).until(statuses, all -> all.contains("COMPLETED"));
                    assertThat(statuses.call()).startsWith("FAILED", "COMPLETED");
                    assertThat(imported.call()).containsExactly(1, 2, 3, 4, 5, 6);
                });
    }

    /** The moments in the second chunk at which its connection breaks. A trigger holds the chunk there. */
    enum Break {
        IN_A_WRITE("insert on imported"),
        WHILE_THE_POSITION_IS_SAVED("update on batch_step_execution_context"),
        WHILE_THE_STEP_IS_SAVED("update on batch_step_execution"),
        IN_A_COMMIT_THAT_FAILS("insert on imported initially deferred"),
        IN_A_COMMIT_THAT_SUCCEEDS("insert on imported initially deferred");

        final String event;

        Break(String event) {
            this.event = event;
        }
    }

    @Test
    @Tag("thorough")
    void the_next_run_goes_on_after_a_broken_connection() {
        assertThat(Break.values())
                .allSatisfy(moment -> assertThat(importDespite(moment)).containsExactly(1, 2, 3, 4, 5, 6));
    }

    private static List<Integer> importDespite(Break moment) {
        String url = newDatabase();
        try (var session = new SingleConnectionDataSource(url, true)) {
            JdbcTemplate database = new JdbcTemplate(session);
            database.execute("select pg_advisory_lock(1); create function hold() returns trigger language plpgsql as"
                    + " 'begin perform pg_advisory_xact_lock(1) from imported where n = 3; return null; end';"
                    + " create constraint trigger hold after " + moment.event
                    + " for each row execute function hold()");
            new ApplicationContextRunner()
                    .withPropertyValues("hangs=false")
                    .withBean("dataSource", HikariDataSource.class, () -> pool(url))
                    .withUserConfiguration(Batch.class)
                    .run(context -> {
                        DailyImport recipe = new DailyImport(
                                context.getBean(JobRepository.class),
                                context.getBean(JobOperator.class),
                                context.getBean(Job.class));
                        Future<Exception> first =
                                new SimpleAsyncTaskExecutor().submit(() -> catchException(recipe::run));
                        breakWhenHeld(moment, database, context.getBean(Batch.class));
                        assertThat(first.get(2, TimeUnit.MINUTES)).isNotNull();

                        recipe.run();
                    });
            return database.queryForList("select n from imported order by n", Integer.class);
        }
    }

    private static void breakWhenHeld(Break moment, JdbcTemplate database, Batch batch) throws SQLException {
        String held = " from pg_stat_activity where datname = current_database() and wait_event = 'advisory'";
        await().atMost(Duration.ofMinutes(2))
                .until(() -> !database.queryForList("select pid" + held).isEmpty());
        if (moment == Break.IN_A_COMMIT_THAT_SUCCEEDS) {
            batch.ofChunk.abort(Runnable::run);
        } else {
            database.execute("select pg_terminate_backend(pid, 120000)" + held);
        }
        database.execute("select pg_advisory_unlock(1)");
    }

    private static String newDatabase() {
        PostgresServer server = PostgresServer.shared(18);
        String url = server.url(server.newDatabase());
        DataSource source = new DriverManagerDataSource(url);
        new ResourceDatabasePopulator(new ClassPathResource("org/springframework/batch/core/schema-postgresql.sql"))
                .execute(source);
        new JdbcTemplate(source).execute("create table imported (n int)");
        return url;
    }

    @Test
    void a_job_that_fails_is_recorded_as_failed() {
        Fakes.granted()
                .withUserConfiguration(Failing.class, DailyImport.class)
                .run(context -> assertThat(await().atMost(Duration.ofMinutes(2))
                                .until(
                                        () -> context.getBean(Highlander.class).jobs().stream()
                                                .flatMap(job -> job.history().stream())
                                                .map(RunRecord::outcome)
                                                .filter(outcome -> outcome != Outcome.RUNNING)
                                                .toList(),
                                        outcomes -> !outcomes.isEmpty()))
                        .containsOnly(Outcome.FAILED));
    }

    @Configuration(proxyBeanMethods = false)
    @EnableScheduling
    @EnableBatchProcessing
    static class Failing {
        @Bean
        Job failing(JobRepository repository) {
            return new JobBuilder("failing", repository)
                    .start(new StepBuilder("fail", repository)
                            .tasklet((contribution, chunk) -> {
                                throw new IllegalStateException("The file is missing.");
                            })
                            .build())
                    .build();
        }
    }

    /** Nothing renews a fake lease, and a busy machine may need more than one to launch the job. */
    private static void grantForLong(FakeLocks locks) {
        locks.grant(KEY).deadBy(Time.system().nanos() + TimeUnit.HOURS.toNanos(1));
    }

    private static void awaitClaim(FakeLocks locks) {
        await().atMost(Duration.ofMinutes(2)).until(() -> locks.waiting(KEY) == 1);
    }

    private static HikariDataSource pool(String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setMinimumIdle(0);
        return pool;
    }

    /** Copies six numbers in chunks of two. By default, the first attempt at the second chunk hangs in the database. */
    @Configuration(proxyBeanMethods = false)
    @EnableScheduling
    @EnableBatchProcessing
    @EnableJdbcJobRepository
    static class Batch {
        private final CountDownLatch inSecondChunk = new CountDownLatch(1);
        private volatile Connection ofChunk;

        @Value("${hangs:true}")
        boolean hangs;

        @Bean
        PlatformTransactionManager transactionManager(DataSource source) {
            return new JdbcTransactionManager(source);
        }

        @Bean
        Job numbers(JobRepository repository, PlatformTransactionManager transactions, DataSource source) {
            JdbcTemplate database = new JdbcTemplate(source);
            var reader = new JdbcCursorItemReader<>(source, "select generate_series(1, 6)", (row, n) -> row.getInt(1));
            return new JobBuilder("numbers", repository)
                    .start(new StepBuilder("copy", repository)
                            .<Integer, Integer>chunk(2)
                            .transactionManager(transactions)
                            .reader(reader)
                            .writer(chunk -> chunk.forEach(number -> write(database, number)))
                            .build())
                    .build();
        }

        private void write(JdbcTemplate database, int number) {
            ofChunk = DataSourceUtils.getConnection(database.getDataSource());
            database.update("insert into imported values (?)", number);
            if (hangs && number == 3 && inSecondChunk.getCount() > 0) {
                inSecondChunk.countDown();
                database.execute("select pg_sleep(600)");
            }
        }
    }
}
