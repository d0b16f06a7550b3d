package dev.highlander.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Problem;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A node logged that it was alone when it was the first to start, and kept silent when it lost the others months later. */
class RecurringProblemsTest {
    private static final Problem ALONE = Problems.alone("peers");
    private static final Problem NO_QUORUM = Problems.noQuorum(1, 2);

    private final LoggedWarnings logged = new LoggedWarnings("dev.highlander.cluster");
    private final ConditionTracker troubles = new ConditionTracker();

    @AfterEach
    void stopListening() {
        logged.close();
    }

    @Test
    void a_node_that_is_alone_again_logs_it_again() {
        troubles.alone(System.Logger.Level.ERROR, ALONE);
        troubles.alone(System.Logger.Level.ERROR, ALONE);
        assertThat(logged.texts).containsExactly(ALONE.toString());

        Condition unused = troubles.condition(2, 0, Condition.ready());
        troubles.alone(System.Logger.Level.ERROR, ALONE);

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
        troubles.alarm(System.Logger.Level.WARNING, taken, 0);
        troubles.alarm(System.Logger.Level.WARNING, taken, 0);
        assertThat(logged.texts).containsExactly(taken.toString());

        troubles.joined();
        troubles.alarm(System.Logger.Level.WARNING, taken, 0);

        assertThat(logged.texts).containsExactly(taken.toString(), taken.toString());
    }
}
