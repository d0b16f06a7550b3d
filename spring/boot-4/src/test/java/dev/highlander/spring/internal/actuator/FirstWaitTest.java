package dev.highlander.spring.internal.actuator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Problem;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** An instance that is connected and waits for the longest lease of others was unhealthy after half a minute. */
class FirstWaitTest {
    private static final Problem WAITS = new Problem("FIRST_WAIT", "This node takes no key for 1 min 15 s.", "Wait.");
    private static final Problem DOWN = new Problem("UNREACHABLE", "The database is down.", "Start it.");

    private static Reachability.Verdict verdict(Reachability present, long seconds) {
        return present.verdict(nanos(seconds), Duration.ofSeconds(30));
    }

    private static long nanos(long seconds) {
        return Duration.ofSeconds(seconds).toNanos();
    }

    @Test
    void is_no_outage_and_one_that_follows_counts_from_its_own_beginning() {
        Reachability waits = Reachability.from(0).after(Condition.connecting(WAITS), nanos(1));
        assertThat(verdict(waits, 70).well()).isTrue();
        assertThat(verdict(waits, 70).problem()).contains(WAITS);
        assertThat(verdict(waits, 70).text()).doesNotContain("out of reach");

        Reachability down = waits.after(Condition.connecting(DOWN), nanos(70));
        assertThat(verdict(down, 99).well()).isTrue();
        assertThat(verdict(down, 100).well()).isFalse();
    }
}
