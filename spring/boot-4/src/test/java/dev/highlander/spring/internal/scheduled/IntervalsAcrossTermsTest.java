package dev.highlander.spring.internal.scheduled;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.Request;
import dev.highlander.job.Run;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Ran;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.annotation.Scheduled;

/** By default, a job with a rate of one day must not run whenever an instance gets its key. */
@Tag("slow")
class IntervalsAcrossTermsTest extends ScheduledFixture {
    @Test
    void rates_and_delays_go_on_in_the_next_term() {
        assertThat(runsOfSecondTerm()).isEmpty();
    }

    @Test
    void the_annotation_brings_the_new_beginning_back() {
        assertAllRunInEachTerm("anew=true");
    }

    @Test
    void a_property_does_that_for_the_whole_application() {
        assertAllRunInEachTerm("highlander.jobs.anew-each-term=true");
    }

    @Test
    void the_annotation_overrules_the_property() {
        assertThat(runsOfSecondTerm("highlander.jobs.anew-each-term=true", "anew=false"))
                .isEmpty();
    }

    @Test
    void a_new_instance_waits_for_its_initial_delay() {
        assertOnlyManualRunsBegin(240_000, Duration.ofMinutes(4));
    }

    @Test
    void an_endless_initial_delay_switches_the_ticks_off() {
        assertOnlyManualRunsBegin(Long.MAX_VALUE, Duration.ofDays(36_500));
    }

    private void assertOnlyManualRunsBegin(long delayMillis, Duration wait) {
        ApplicationContextRunner application = application(Delayed.class);
        application.withPropertyValues("delay=0").run(first -> awaitOutcome(first, Outcome.SUCCEEDED));
        Instant before = Instant.now().minusSeconds(1);

        application.withPropertyValues("delay=" + delayMillis).run(second -> {
            assertThat(singleton(second).awaitRunning(TIMEOUT)).isTrue();
            second.getBean(Highlander.class).request(Request.runNow(JOBS, "bill"));

            assertThat(ran.next()).isEqualTo("manual");
            assertThat(jobs(second).get(0).next().orElseThrow().minus(wait)).isBetween(before, Instant.now());
        });
    }

    @ClusterSingleton("jobs")
    record Delayed(Ran ran) {
        @Scheduled(fixedDelay = 1000, initialDelayString = "${delay}")
        void bill(Run run) {
            if (run.isByHand()) {
                ran.tell("manual");
            }
        }
    }

    private void assertAllRunInEachTerm(String property) {
        ApplicationContextRunner application = application(Daily.class).withPropertyValues(property);
        for (int term = 1; term <= 2; term++) {
            application.run(any ->
                    assertThat(List.of(ran.next(), ran.next(), ran.next())).contains("rate", "delay"));
        }
    }

    private List<String> runsOfSecondTerm(String... properties) {
        ApplicationContextRunner application = application(Daily.class).withPropertyValues(properties);
        List<String> runs = new ArrayList<>();
        application.run(
                first -> assertThat(List.of(ran.next(), ran.next(), ran.next())).contains("rate", "delay"));
        application.run(second -> {
            for (String next = ran.next(); !next.equals("marker"); next = ran.next()) {
                runs.add(next);
            }
        });
        return runs;
    }

    /** The methods take turns in the order of their ticks, so the marker comes last unless a record is read slowly. */
    @ClusterSingleton(value = "jobs", anewEachTerm = "${anew:}")
    record Daily(Ran ran) {
        @Scheduled(fixedRate = 1, timeUnit = TimeUnit.DAYS)
        void rate() {
            ran.tell("rate");
        }

        @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.DAYS)
        void delay() {
            ran.tell("delay");
        }

        @Scheduled(initialDelay = 50)
        void marker() {
            ran.tell("marker");
        }
    }
}
