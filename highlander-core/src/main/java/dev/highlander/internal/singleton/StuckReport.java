package dev.highlander.internal.singleton;

import dev.highlander.internal.singleton.SingletonMachine.Action;
import java.util.Optional;

/**
 * The facts about a child that has not ended in time.
 *
 * @param why what keeps the child from ending; empty if it has simply ignored its kill
 * @param obstacle the same, but only if more time would not have helped, as after a stop that has thrown
 * @param wasFrozen whether a freeze has taken a part of the child's outage grace
 * @param advice what would have given the child more time
 * @param disturbances valid only during the call that gets this report
 */
public record StuckReport(
        Fate fate,
        Optional<String> why,
        Optional<String> obstacle,
        boolean wasFrozen,
        String advice,
        LeaseDisturbances disturbances) {
    /** The consequence if the child does not end. */
    public enum Fate {
        KEY_IS_KEPT,
        /** The key is lost, but other nodes still wait for the outage grace. */
        OTHERS_WAIT,
        JVM_HALTS,
        SECOND_COPY;

        static Fate of(Action.Stuck stuck, boolean isKeyLost) {
            if (stuck.lost()) {
                return stuck.halting() ? JVM_HALTS : SECOND_COPY;
            }
            return isKeyLost ? OTHERS_WAIT : KEY_IS_KEPT;
        }

        public boolean isOutOfTime() {
            return this == JVM_HALTS || this == SECOND_COPY;
        }
    }

    /** Puts these facts into words. Each method must return at once. */
    public interface Listener {
        void stuck(StuckReport report);

        /** Returns the sentences that a halt prints before its thread dump. */
        String describeHalt(StuckReport report);

        void killingCommands();
    }
}
