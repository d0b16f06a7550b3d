package dev.highlander.spring.internal.scheduled;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.Term;
import dev.highlander.job.JobStatus;
import dev.highlander.job.Run;
import dev.highlander.job.Schedule;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.HighlanderProperties;
import dev.highlander.spring.Log;
import dev.highlander.spring.Ran;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.CronTask;

/** Each schedule of a method is a job, with a stable name and with the meaning that Spring gives it. */
@Tag("slow")
class JobsOfMethodsTest extends ScheduledFixture {
    @Test
    void jobs_are_named_after_their_methods() {
        application(Names.class)
                .run(context -> assertThat(jobs(context))
                        .extracting(JobStatus::name)
                        .containsExactlyInAnyOrder(
                                "report",
                                "report-run",
                                "report-term",
                                "twice-2",
                                "twice-3",
                                "hidden",
                                Names.class.getName() + ".hidden"));
    }

    @Test
    void spring_may_ask_for_more_than_a_schedule_has() {
        application(Extremes.class)
                .run(context -> assertThat(jobs(context))
                        .extracting(JobStatus::schedule)
                        .containsExactly("once per term", "delay 1 ms", "rate 1 ms"));
    }

    @Test
    void a_cron_expression_keeps_springs_meaning_and_its_zone() {
        Schedule friday13 = SpringSchedules.of(new CronTask(() -> {}, "0 0 9 13 * FRI"), ZoneId.of("Asia/Tokyo"), true);

        assertThat(friday13.next(Instant.parse("2026-01-01T00:00:00Z")))
                .contains(Instant.parse("2026-02-13T00:00:00Z"));
    }

    @Test
    void clock_changes_follow_the_rule_of_cron() {
        assertSameTicks("0 30 2 * * *", "30 2 * * *");
        assertSameTicks("0 0/20 2 * * ?", "*/20 2 * * *");
        assertSameTicks("0 30 * * * *", "30 * * * *");
        assertSameTicks("@hourly", "@hourly");
        assertSameTicks("0 30 2 ? * 7L", "30 2 25-31 * */7");
    }

    private static void assertSameTicks(String ofSpring, String ofCron) {
        ZoneId berlin = ZoneId.of("Europe/Berlin");
        Schedule schedule = SpringSchedules.of(new CronTask(() -> {}, ofSpring), berlin, false);

        for (String night : List.of("2026-03-28T21:00:00Z", "2026-10-24T21:00:00Z")) {
            for (int minutes = 0; minutes < 360; minutes += 10) {
                Instant after = Instant.parse(night).plusSeconds(60L * minutes);
                assertThat(schedule.next(after))
                        .as("after %s", after)
                        .isEqualTo(Schedule.cron(ofCron, berlin).next(after));
            }
        }
    }

    @Test
    void a_date_that_never_comes_has_no_tick() {
        assertThat(SpringSchedules.of(new CronTask(() -> {}, "0 0 5 31 2 ?"), ZoneId.of("Europe/Berlin"), false)
                        .next(Instant.EPOCH))
                .isEmpty();
    }

    @Test
    void durations_are_written_as_on_the_command_line() {
        application(Attributes.class)
                .withPropertyValues("limit=1h30m", "highlander.stand-aside=${limit}")
                .run(context -> assertThat(
                                context.getBean(HighlanderProperties.class).standAside())
                        .hasMinutes(90));
    }

    @Test
    void the_job_of_a_factory_bean_runs_or_is_named_in_a_warning() {
        assertJobsOfFactory(Object.class, 0);
        assertJobsOfFactory(Attributes.class, 1);
    }

    private void assertJobsOfFactory(Class<?> declared, int found) {
        try (Log log = Log.of("dev.highlander.spring")) {
            application()
                    .withBean("made", Factory.class, () -> new Factory(declared))
                    .run(context -> {
                        context.getBean("made");
                        assertThat(jobs(context)).hasSize(found);
                        assertThat(log.all())
                                .filteredOn(line -> line.contains("getObjectType"))
                                .hasSize(1 - found);
                    });
        }
    }

    record Factory(Class<?> getObjectType) implements FactoryBean<Object> {
        @Override
        public Object getObject() {
            return new Attributes();
        }
    }

    @Test
    void an_expression_without_a_zone_has_that_of_its_scheduler() {
        withoutScheduler(Zones.class)
                .withPropertyValues("zone=Europe/Berlin")
                .withBean(ThreadPoolTaskScheduler.class, () -> {
                    ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
                    scheduler.setClock(Clock.system(ZoneId.of("Asia/Tokyo")));
                    return scheduler;
                })
                .run(context -> assertThat(jobs(context))
                        .extracting(JobStatus::schedule)
                        .containsExactly("0 0 3 * * * Asia/Tokyo", "0 0 3 * * * Europe/Berlin"));
    }

    @Test
    void a_method_with_shedlock_runs_no_late_tick() throws InterruptedException {
        application(Bridged.class)
                .run(context -> await().atMost(TIMEOUT)
                        .pollInterval(Duration.ofMillis(10))
                        .until(() -> !locks.jobRecords().readAll().isEmpty()));
        Instant stopped = Instant.now();
        await().atMost(TIMEOUT).until(() -> Instant.now().isAfter(stopped.plusMillis(400)));

        application(Bridged.class)
                .run(context -> await().atMost(TIMEOUT)
                        .until(() -> jobs(context).get(0).next().orElseThrow().isAfter(stopped.plusSeconds(3600))));

        while (!ran.isEmpty()) {
            assertThat(Instant.parse(ran.next()))
                    .as("a run in the first term, on a slow machine")
                    .isBefore(stopped);
        }
    }

    @Test
    void catching_up_without_a_store_is_a_warning() {
        locks.storeJobRecords(false);
        try (Log log = Log.of("dev.highlander.job")) {
            application(CatchesUp.class)
                    .run(context -> assertThat(log.awaits("has catchUp")).contains("yearly", "not stored"));
        }
    }

    @TestFactory
    Stream<DynamicTest> a_wrong_attribute_fails_the_start() {
        return Stream.of(
                refused(Attributes.class, "retries=many", "retries is \"many\""),
                refused(Attributes.class, "retries=101", "101 retries"),
                refused(Attributes.class, "limit=0s", "time limit"),
                refused(Attributes.class, "outlast=2d", "outlast"),
                refused(Attributes.class, "highlander.outlast=2d", "highlander.outlast"),
                refused(Attributes.class, "highlander.outlast=long", "highlander.outlast"),
                refused(Attributes.class, "anybody=yes", "startedByAnybody is \"yes\""),
                refused(LimitedLoop.class, "loop", "timeLimit is for @Scheduled methods"));
    }

    /** If an instance whose schedule is switched off by {@code cron = "-"} held the key, the job would run on no instance. */
    @Test
    void an_instance_that_runs_no_method_of_a_key_does_not_claim_it() {
        application(Nightly.class)
                .withPropertyValues("night=-")
                .run(context -> assertThat(context.getBean(Highlander.class).singletons())
                        .isEmpty());
    }

    @Test
    void an_instance_that_runs_one_claims_it() {
        application(Nightly.class)
                .withPropertyValues("night=0 0 3 * * *")
                .run(context -> assertThat(context.getBean(Highlander.class).singletons())
                        .hasSize(1));
    }

    private DynamicTest refused(Class<?> bean, String property, String message) {
        return DynamicTest.dynamicTest(
                property,
                () -> withoutScheduler(bean)
                        .withPropertyValues(property)
                        .run(context -> assertThat(context).getFailure().hasMessageContaining(message)));
    }

    static class Base {
        @Scheduled(cron = "@daily")
        @SuppressWarnings("UnusedMethod")
        private void hidden() {}
    }

    @ClusterSingleton("jobs")
    static class Names extends Base {
        @Scheduled(cron = "@daily")
        @SuppressWarnings("UnusedMethod")
        private void hidden() {}

        @Scheduled(cron = "@daily")
        void report(Term term) {}

        @Scheduled(cron = "@daily")
        void report() {}

        @Scheduled(cron = "@daily")
        void report(Run run) {}

        @Scheduled(cron = "-")
        @Scheduled(cron = "@weekly")
        @Scheduled(cron = "@daily")
        void twice() {}
    }

    @ClusterSingleton("jobs")
    static class Extremes {
        @Scheduled(fixedDelay = Long.MAX_VALUE, initialDelay = Long.MAX_VALUE)
        void never() {}

        @Scheduled(fixedDelay = 0, initialDelay = 86_400_000)
        void noDelay() {}

        @Scheduled(fixedRate = 500, initialDelay = 86_400_000_000L, timeUnit = TimeUnit.MICROSECONDS)
        void tiny() {}
    }

    @ClusterSingleton("jobs")
    static class Zones {
        @Scheduled(cron = "0 0 3 * * *")
        @Scheduled(cron = "0 0 3 * * *", zone = "${zone}")
        void nightly() {}
    }

    /** Has the name of ShedLock's annotation. */
    @Retention(RetentionPolicy.RUNTIME)
    @interface SchedulerLock {}

    record Bridged(Ran ran) {
        @Scheduled(initialDelay = 300, fixedRate = 86_400_000)
        @SchedulerLock
        @ClusterSingleton("jobs")
        void tick() {
            ran.tell(Instant.now().toString());
        }
    }

    static class CatchesUp {
        @Scheduled(cron = "@yearly")
        @ClusterSingleton(value = "jobs", catchUp = true)
        void yearly() {}
    }

    static class Attributes {
        @Scheduled(cron = "@daily")
        @ClusterSingleton(
                value = "jobs",
                retries = "${retries:}",
                timeLimit = "${limit:}",
                outlast = "${outlast:0}",
                startedByAnybody = "${anybody:}")
        void run() {}
    }

    static class LimitedLoop {
        @ClusterSingleton(value = "jobs", timeLimit = "1m")
        void loop() {}
    }

    static class Nightly {
        @Scheduled(cron = "${night}")
        @ClusterSingleton("jobs")
        void run() {}
    }
}
