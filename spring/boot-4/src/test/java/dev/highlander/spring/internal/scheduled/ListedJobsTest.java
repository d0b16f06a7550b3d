package dev.highlander.spring.internal.scheduled;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.job.JobList;
import dev.highlander.job.JobStatus;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.job.Schedule;
import dev.highlander.spring.ClusterSingleton;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.task.ThreadPoolTaskSchedulerCustomizer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;

/** A {@code @Scheduled} method that takes a {@link JobList}. */
@Tag("slow")
class ListedJobsTest extends ScheduledFixture {
    static class Reports {
        private final JobList.Reader rows;

        Reports(JobList.Reader rows) {
            this.rows = rows;
        }

        @Scheduled(fixedDelay = 3_600_000)
        @ClusterSingleton("reports")
        void list(JobList jobs) throws Exception {
            rows.read(jobs);
        }
    }

    static class ByCron {
        @Scheduled(cron = "0 0 * * * *")
        @ClusterSingleton("reports")
        void list(JobList jobs) {}
    }

    private ApplicationContextRunner listing(JobList.Reader rows) {
        return application().withBean(Reports.class, () -> new Reports(rows));
    }

    @Test
    void rows_have_the_cron_syntax_and_the_error_handler_of_spring() {
        listing(jobs -> {
                    jobs.add("last-day", "0 0 3 L * *", "Europe/Berlin", run -> {});
                    jobs.add("off", "-", "UTC", run -> {});
                    jobs.add("wrong", "0 3 * * *", "UTC", run -> {});
                })
                .withBean(
                        ThreadPoolTaskSchedulerCustomizer.class,
                        () -> scheduler -> scheduler.setErrorHandler(error -> ran.tell(error.getMessage())))
                .run(context -> {
                    Highlander highlander = context.getBean(Highlander.class);

                    assertThat(ran.next()).contains("reports/wrong");
                    assertThat(highlander.runNow("reports", "off", TIMEOUT).outcome())
                            .isEqualTo(Outcome.SUCCEEDED);
                    assertThat(highlander.history())
                            .map(JobStatus::schedule)
                            .contains("0 0 3 L * * Europe/Berlin", "off");
                    assertThat(highlander.runNow("reports", "wrong", TIMEOUT).detail())
                            .contains("0 3 * * *");
                });
    }

    @Test
    void a_switch_lets_a_listed_run_finish_and_begins_no_other() {
        CountDownLatch mayEnd = new CountDownLatch(1);
        listing(jobs -> {
                    jobs.limit(1);
                    for (String name : List.of("first", "second")) {
                        jobs.add(name, Schedule::oncePerTerm, run -> {
                            ran.tell("began");
                            mayEnd.await();
                            ran.tell("finished");
                        });
                    }
                })
                .run(context -> {
                    assertThat(ran.next()).isEqualTo("began");

                    context.getBean(ScheduledAnnotationBeanPostProcessor.class)
                            .postProcessBeforeDestruction(context.getBean(Reports.class), "reports");
                    mayEnd.countDown();

                    await().atMost(TIMEOUT).until(() -> jobs(context).isEmpty());
                    assertThat(ran.next()).isEqualTo("finished");
                    assertThat(ran.isEmpty()).isTrue();
                });
    }

    @Test
    void a_listed_run_finishes_before_the_beans_are_destroyed() {
        CountDownLatch mayEnd = new CountDownLatch(1);
        listing(jobs -> jobs.add("acme", Schedule::oncePerTerm, run -> {
                    ran.tell("began");
                    mayEnd.await();
                    ran.tell("finished");
                }))
                .withBean(DisposableBean.class, () -> () -> ran.tell("destroyed"))
                .run(context -> {
                    assertThat(ran.next()).isEqualTo("began");

                    Thread closing = beginToClose(context, singleton(context));
                    mayEnd.countDown();
                    closing.join();

                    assertThat(List.of(ran.next(), ran.next())).containsExactly("finished", "destroyed");
                });
    }

    @Test
    void the_application_does_not_start_with_a_cron_for_the_reader_or_without_stored_records() {
        application(ByCron.class).run(context -> assertThat(context).hasFailed());

        locks.storeJobRecords(false);
        listing(jobs -> {}).run(context -> assertThat(context).hasFailed());
    }
}
