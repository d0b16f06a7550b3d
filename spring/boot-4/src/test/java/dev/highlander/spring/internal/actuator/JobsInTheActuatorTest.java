package dev.highlander.spring.internal.actuator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.job.JobSpec;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Lease;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.HighlanderEndpoint;
import dev.highlander.spring.JobReport;
import dev.highlander.spring.LocksHealth;
import dev.highlander.spring.RequestReport;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** The application opens these jobs itself, through the {@link Highlander} bean. */
@Tag("slow")
class JobsInTheActuatorTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Schedule TOMORROW =
            Schedule.fixedRate(Duration.ofDays(1)).initialDelay(Duration.ofDays(1));

    private final ApplicationContextRunner application = Fakes.complete()
            .withBean(
                    FakeLocks.class,
                    () -> FakeLocks.withLease(Time.system(), Lease.DEFAULT).automatic())
            .withPropertyValues("management.endpoints.web.exposure.include=highlander");

    private static JobReport job(HighlanderEndpoint endpoint) {
        return endpoint.overview().singletons().get(0).jobs().get(0);
    }

    @Test
    void the_endpoint_stops_a_run_and_waits_for_its_end() {
        application.run(context -> {
            HighlanderEndpoint endpoint = context.getBean(HighlanderEndpoint.class);
            Semaphore never = new Semaphore(0);
            context.getBean(Highlander.class).schedule("report", Schedule.oncePerTerm(), run -> never.acquire());
            await().atMost(TIMEOUT).until(never::hasQueuedThreads);

            assertThat(endpoint.request("stop", "report", null, null, "report").outcome())
                    .isEqualTo("DONE");

            assertThat(never.hasQueuedThreads()).isFalse();
            assertThat(endpoint.request("stop", "report", null, null, null).outcome())
                    .isEqualTo("NOT_DONE");
        });
    }

    @Test
    void the_endpoint_sums_up_listed_jobs_and_finds_one_by_its_name() {
        application.run(context -> {
            HighlanderEndpoint endpoint = context.getBean(HighlanderEndpoint.class);
            context.getBean(Highlander.class).schedule(JobSpec.listing("reports", Duration.ofMillis(100), jobs -> {
                jobs.add("acme", () -> TOMORROW, run -> {});
                jobs.add("wrong", "never", "UTC", run -> {});
            }));

            await().atMost(TIMEOUT)
                    .until(() -> job(endpoint).list(), new JobReport.ListReport(2, 0, 1, 0, List.of("wrong"))::equals);
            await().atMost(TIMEOUT).until(() -> endpoint.job("reports", "acme") != null);
            assertThat(endpoint.job("reports", "nobody")).isNull();
        });
    }

    @Test
    void the_endpoint_runs_a_job_now_and_shows_the_run() {
        application.run(context -> {
            HighlanderEndpoint endpoint = context.getBean(HighlanderEndpoint.class);
            Singleton report = context.getBean(Highlander.class).schedule("report", TOMORROW, run -> {});
            assertThat(report.awaitRunning(TIMEOUT)).isTrue();

            RequestReport unknown = endpoint.request("start", "report", null, null, "other");
            assertThat(unknown.outcome()).isEqualTo("UNKNOWN_NAME");
            assertThat(unknown.message()).contains("other", ": report");
            assertThatThrownBy(() -> endpoint.request("pause", "report", null, null, "report"))
                    .isInstanceOf(InvalidEndpointRequestException.class);
            assertThat(endpoint.request("start", "report", null, null, null).outcome())
                    .isEqualTo("DONE");

            await().atMost(TIMEOUT).until(() -> job(endpoint).lastSuccess() != null);
            assertThat(job(endpoint).history()).singleElement().satisfies(run -> {
                assertThat(run.outcome()).isEqualTo("SUCCEEDED");
                assertThat(run.byHand()).isTrue();
            });
            Map<String, String> facts = Map.of(
                    "lastSuccess",
                    String.valueOf(job(endpoint).lastSuccess()),
                    "next",
                    String.valueOf(job(endpoint).next()));
            assertThat(context.getBean(LocksHealth.class).report().details())
                    .containsEntry("jobs", Map.of("report", facts))
                    .doesNotContainKey("overdue");
        });
    }

    @Test
    void a_hung_job_shows_in_the_health_and_leaves_it_up() {
        application.run(context -> {
            Semaphore mayEnd = new Semaphore(0);
            LocksHealth health = context.getBean(LocksHealth.class);
            context.getBean(Highlander.class)
                    .schedule(JobSpec.of("report", Schedule.fixedRate(Duration.ofMillis(100)), run -> mayEnd.acquire())
                            .overlap(JobSpec.Overlap.SKIP));
            try {
                LocksHealth.Report report = await().atMost(TIMEOUT)
                        .until(health::report, each -> each.details().containsKey("overdue"));

                assertThat(report.details()).containsEntry("overdue", List.of("report"));
                assertThat(health.report().details().get("problems")).asString().contains("report");
                assertThat(report.up()).isTrue();
            } finally {
                mayEnd.release(Integer.MAX_VALUE);
            }
        });
    }
}
