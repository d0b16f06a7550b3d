package dev.highlander.guide;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.lock.Lease;
import dev.highlander.spring.HighlanderAutoConfiguration;
import dev.highlander.spring.HighlanderIntegrationAutoConfiguration;
import dev.highlander.spring.HighlanderSchedulingAutoConfiguration;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.annotation.EnableScheduling;

/** The applications with the starter in docs/coming-from.md. */
@Tag("slow")
class ComingFromGuideTest {
    @Test
    void the_loop_runs() {
        assertRuns(MailRelay.class, "mail-relay");
    }

    @Test
    void the_scheduled_job_has_its_key() {
        assertRuns(Jobs.class, "clean-up");
    }

    @Test
    void the_job_with_both_annotations_has_its_key() {
        assertRuns(BridgedJobs.class, "clean-up", Scheduling.class);
    }

    @Test
    void the_role_is_granted() {
        assertRuns(LeaderRole.class, "mail-relay");
    }

    @EnableScheduling
    static class Scheduling {}

    private static void assertRuns(Class<?> application, String key, Class<?>... others) {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        HighlanderAutoConfiguration.class,
                        HighlanderSchedulingAutoConfiguration.class,
                        HighlanderIntegrationAutoConfiguration.class))
                .withBean(
                        FakeLocks.class,
                        () -> FakeLocks.withLease(Time.system(), Lease.DEFAULT).automatic())
                .withUserConfiguration(application)
                .withUserConfiguration(others)
                .run(context -> assertThat(Highlander.find(key).orElseThrow().awaitRunning(Duration.ofMinutes(2)))
                        .isTrue());
    }
}
