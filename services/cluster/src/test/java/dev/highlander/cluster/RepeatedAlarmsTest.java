package dev.highlander.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Condition.Problem;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The second time that two nodes held a key at once was not logged, because the text was the same as the first time. */
class RepeatedAlarmsTest {
    private static final long MINUTE = Duration.ofMinutes(1).toNanos();

    private final LoggedWarnings logged = new LoggedWarnings("dev.highlander.cluster");
    private final ConditionTracker troubles = new ConditionTracker();

    @AfterEach
    void stopListening() {
        logged.close();
    }

    @Test
    void each_pair_of_holders_is_logged() {
        Problem twoHolders = Problems.twoHolders(Cast.KEY, List.of());

        troubles.alarm(Level.ERROR, twoHolders, 0);
        troubles.alarm(Level.ERROR, twoHolders, 1);

        assertThat(logged.texts).containsExactly(twoHolders.toString(), twoHolders.toString());
    }

    @Test
    void a_stranger_is_logged_again_when_it_comes_back_after_a_while() {
        Problem stranger = Problems.stranger("10.0.0.7");

        for (long now = 0; now < 10 * MINUTE; now += MINUTE / 2) {
            troubles.alarm(Level.ERROR, stranger, now);
        }
        assertThat(logged.texts).containsExactly(stranger.toString());

        troubles.alarm(Level.ERROR, stranger, 11 * MINUTE);
        assertThat(logged.texts).containsExactly(stranger.toString(), stranger.toString());
    }
}
