package dev.highlander.guide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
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
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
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
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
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
        PostgresServer server = PostgresServer.shared(18);
        String url = server.url(server.newDatabase());
        DataSource beside = new DriverManagerDataSource(url);
        new ResourceDatabasePopulator(new ClassPathResource("org/springframework/batch/core/schema-postgresql.sql"))
                .execute(beside);
        JdbcTemplate database = new JdbcTemplate(beside);
        database.execute("create table imported (n int)");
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
        return pool;
    }

    /** Copies six numbers in chunks of two. The first attempt at the second chunk hangs in the database. */
    @Configuration(proxyBeanMethods = false)
    @EnableScheduling
    @EnableBatchProcessing
    @EnableJdbcJobRepository
    static class Batch {
        private final CountDownLatch inSecondChunk = new CountDownLatch(1);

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
            database.update("insert into imported values (?)", number);
            if (number == 3 && inSecondChunk.getCount() > 0) {
                inSecondChunk.countDown();
                database.execute("select pg_sleep(600)");
            }
        }
    }
}
