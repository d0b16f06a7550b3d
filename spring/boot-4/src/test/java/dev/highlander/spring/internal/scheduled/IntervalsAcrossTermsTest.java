package dev.highlander.spring.internal.scheduled;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Ran;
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
