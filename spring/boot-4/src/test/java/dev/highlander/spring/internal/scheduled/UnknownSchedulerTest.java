package dev.highlander.spring.internal.scheduled;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.spring.ClusterSingleton;
import org.junit.jupiter.api.Test;
import org.springframework.scheduling.annotation.Scheduled;

/** With a mistyped scheduler, the application once started. Each term then failed, and ran the class's other jobs again. */
class UnknownSchedulerTest extends ScheduledFixture {
    @Test
    void the_start_fails_before_any_job_has_claimed_its_key() {
        application(Correct.class, Mistaken.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContainingAll("slowJobs", "Correct the attribute scheduler"));

        assertThat(locks.holds()).isEmpty();
    }

    static class Correct {
        @Scheduled(cron = "@daily")
        @ClusterSingleton("other")
        void daily() {}
    }

    @ClusterSingleton("jobs")
    static class Mistaken {
        @Scheduled(fixedDelay = 1000, scheduler = "slowJobs")
        void poll() {}
    }
}
