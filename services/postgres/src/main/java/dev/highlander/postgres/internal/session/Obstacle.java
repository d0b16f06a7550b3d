package dev.highlander.postgres.internal.session;

import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Problem;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The reason why a connected node can't take keys. It outlasts sessions, because a new session may pass its admission and then
 * fail in the same way. This class has no threads, no I/O and no clock.
 */
final class Obstacle {
    private @Nullable Problem problem;
    private long quietSince;

    void met(Problem why, long now) {
        problem = why;
        quietSince = now;
    }

    /** Restarts the quiet period, because time without a session does not show that the obstacle is gone. */
    void connected(long now) {
        quietSince = now;
    }

    /** A term has begun, so keys can be taken. */
    void overcome() {
        problem = null;
    }

    /** Call this while no granted key waits for its start. {@code round} is the time in which every wanted key is tried again. */
    void idle(long now, long round) {
        if (now - quietSince > round) {
            problem = null;
        }
    }

    /**
     * The condition that names the obstacle, if there is one. A node stays ready if it runs keys or has reached its share of
     * the lock table. Otherwise health checks and key lookups would give up on healthy children.
     */
    Optional<Condition> condition(boolean runsKeys) {
        return Optional.ofNullable(problem)
                .map(why -> runsKeys || why.code().equals("LOCK_TABLE_SHARE")
                        ? new Condition(Condition.Phase.READY, Optional.of(why))
                        : Problems.conditionOf(why));
    }
}
