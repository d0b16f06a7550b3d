package dev.highlander.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cluster.internal.protocol.Cast;
import dev.highlander.cluster.internal.protocol.Problems;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Problem;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** A problem is logged once while it lasts, and again when it comes back. */
@Isolated("reads the log")
class ConditionTrackerTest {
    private static final Problem ALONE = Problems.alone("peers");
    private static final Problem NO_QUORUM = Problems.noQuorum(1, 2);
    private static final long MINUTE = Duration.ofMinutes(1).toNanos();

    private final LoggedWarnings logged = new LoggedWarnings("dev.highlander.cluster");
    private final ConditionTracker troubles = new ConditionTracker();

    @AfterEach
    void stopListening() {
        logged.close();
    }

    @Test
    void a_node_that_is_alone_again_logs_it_again() {
        troubles.alone(Level.ERROR, ALONE);
        troubles.alone(Level.ERROR, ALONE);
        assertThat(logged.texts).containsExactly(ALONE.toString());

        Condition _ = troubles.condition(2, 0, Condition.ready());
        troubles.alone(Level.ERROR, ALONE);

        assertThat(logged.texts).containsExactly(ALONE.toString(), ALONE.toString());
    }

    @Test
    void a_quorum_that_is_lost_again_is_logged_again() {
        troubles.become(Optional.of(NO_QUORUM));
        troubles.become(Optional.empty());
        troubles.become(Optional.of(NO_QUORUM));

        assertThat(logged.texts).containsExactly(NO_QUORUM.toString(), NO_QUORUM.toString());
    }

    @Test
    void an_address_that_stays_taken_is_logged_once_until_the_node_has_joined() {
        Problem taken = Problems.cannotJoin("127.0.0.1:7800", "Address already in use");
        troubles.alarm(Level.WARNING, taken, 0);
        troubles.alarm(Level.WARNING, taken, 0);
        assertThat(logged.texts).containsExactly(taken.toString());

        troubles.joined();
        troubles.alarm(Level.WARNING, taken, 0);

        assertThat(logged.texts).containsExactly(taken.toString(), taken.toString());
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
