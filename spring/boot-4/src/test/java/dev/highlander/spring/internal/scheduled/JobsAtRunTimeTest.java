package dev.highlander.spring.internal.scheduled;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.State;
import dev.highlander.job.JobSpec;
import dev.highlander.job.Schedule;
import dev.highlander.spring.Fakes;
import dev.highlander.supervisor.ChildSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Jobs that the application schedules itself, on the injected {@link Highlander}. */
@Tag("slow")
class JobsAtRunTimeTest extends ScheduledFixture {
    @Test
    void a_run_finishes_before_the_beans_that_it_uses_are_destroyed() {
        application()
                .withBean(DisposableBean.class, () -> () -> ran.tell("destroyed"))
                .run(context -> {
                    CountDownLatch end = new CountDownLatch(1);
                    Singleton job = context.getBean(Highlander.class)
                            .schedule("export", Schedule.oncePerTerm(), run -> {
                                ran.tell("began");
                                end.await();
                                ran.tell("finished");
                            });
                    assertThat(ran.next()).isEqualTo("began");

                    Thread closing = beginToClose(context, job);
                    end.countDown();

                    closing.join();
                    assertThat(List.of(ran.next(), ran.next())).containsExactly("finished", "destroyed");
                });
    }

    @Test
    void a_job_gets_the_virtual_threads_of_its_application_unless_it_is_a_bean_or_names_its_threads() {
        assertThat(threadsOfJobs("spring.threads.virtual.enabled=true"))
                .containsExactlyInAnyOrder(
                        "scheduled virtual", "started virtual", "own platform", "of-child platform", "bean platform");
        assertThat(threadsOfJobs("spring.threads.virtual.enabled=false")).allMatch(each -> each.endsWith(" platform"));
    }

    private List<String> threadsOfJobs(String property) {
        List<String> threads = new ArrayList<>();
        ThreadFactory platform = Thread.ofPlatform().daemon().factory();
        application()
                .withPropertyValues(property)
                .withInitializer(context -> ((GenericApplicationContext) context)
                        .registerBean(
                                ChildSpec.class,
                                () -> context.getBean(Highlander.class).jobs("bean", tellsItsThread("bean"))))
                .run(context -> {
                    Highlander highlander = context.getBean(Highlander.class);
                    highlander.outlast(Duration.ZERO).schedule(tellsItsThread("scheduled"));
                    highlander.start(highlander.jobs(
                            "two",
                            tellsItsThread("started"),
                            tellsItsThread("own").threads(platform)));
                    highlander.start(
                            highlander.jobs("one", tellsItsThread("of-child")).threads(platform));
                    while (threads.size() < 5) {
                        threads.add(ran.next());
                    }
                });
        return threads;
    }

    private JobSpec tellsItsThread(String name) {
        return JobSpec.of(
                name,
                Schedule.oncePerTerm(),
                run -> ran.tell(name + (Thread.currentThread().isVirtual() ? " virtual" : " platform")));
    }

    @Test
    void a_job_outlives_a_pause_of_its_context_and_the_end_of_a_child_context() {
        application().run(context -> {
            Singleton job = context.getBean(Highlander.class).schedule("export", Schedule.cron("@daily"), run -> {});

            context.stop();
            context.start();
            Fakes.plain()
                    .withParent(context.getSourceApplicationContext())
                    .run(child -> assertThat(child).hasNotFailed());

            assertThat(job.state()).isNotEqualTo(State.CLOSED);
        });
    }

    @Test
    void a_job_never_runs_where_highlander_is_off() {
        List<Singleton> opened = new ArrayList<>();
        Fakes.complete()
                .withPropertyValues("highlander.enabled=false")
                .withBean(Injects.class)
                .run(context -> {
                    opened.add(context.getBean(Injects.class)
                            .highlander()
                            .schedule("export", Schedule.oncePerTerm(), run -> ran.tell("ran")));
                    assertThat(opened).noneMatch(Singleton::isCandidate);
                });

        assertThat(opened).extracting(Singleton::state).containsExactly(State.CLOSED);
        assertThat(ran.isEmpty()).isTrue();
    }

    @Test
    void a_program_with_one_key_for_each_row_follows_its_table() {
        DataSource source = new DriverManagerDataSource("jdbc:h2:mem:tenants;DB_CLOSE_DELAY=-1");
        JdbcTemplate database = new JdbcTemplate(source);
        database.execute("create table report_schedule (tenant text, cron text)");
        application(KeyForEachRow.class)
                .withBean(JdbcTemplate.class, () -> database)
                .run(context -> {
                    KeyForEachRow reports = context.getBean(KeyForEachRow.class);
                    database.execute(
                            "insert into report_schedule values ('a', '0 1 * * *'), ('b', '0 2 * * *'), ('c', '0 3 * * *')");
                    reports.follow();
                    await().atMost(TIMEOUT)
                            .until(() -> locks.jobRecords().readAll().size() == 3);
                    database.execute("delete from report_schedule where tenant = 'a'");
                    database.execute("update report_schedule set cron = '0 4 * * *' where tenant = 'b'");
                    database.execute("insert into report_schedule values ('a2', 'wrong')");

                    reports.follow();

                    await().atMost(TIMEOUT)
                            .untilAsserted(() -> assertThat(jobs(context))
                                    .extracting(job -> job.name() + " " + job.schedule())
                                    .containsExactly("report-b 0 4 * * * UTC", "report-c 0 3 * * * UTC"));
                    await().atMost(TIMEOUT).untilAsserted(() -> {
                        reports.follow();
                        assertThat(locks.jobRecords().readAll().values())
                                .hasSize(2)
                                .noneMatch(record -> record.contains("report-a"));
                    });
                });
        database.execute("shutdown");
    }

    record Injects(Highlander highlander) {}
}
