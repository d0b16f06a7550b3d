package dev.highlander.supervisor;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** The state of one child in a {@link SupervisorMachine}. Only the machine writes to it. */
final class ChildState {
    /** The phase of a child. */
    enum Phase {
        /** Nothing of the child runs. */
        ABSENT,
        STARTING,
        RUNNING,
        /** The child was asked to end, and has not ended yet. */
        STOPPING,
        /** The child has ignored its kill, or is spared beyond its share. Either way, the stops of its siblings go on. */
        STUCK
    }

    /**
     * The part of a spec that the machine needs.
     *
     * @param slot the number by which the runner knows the child
     * @param graceNanos how long a stop may take before the kill
     * @param outageGraceNanos the same after a lost key; zero if the child has only its share
     */
    record Traits(
            int slot,
            String id,
            ChildType type,
            Restart restart,
            long graceNanos,
            boolean significant,
            long outageGraceNanos) {
        Traits(int slot, String id, ChildType type, Restart restart, long graceNanos, boolean significant) {
            this(slot, id, type, restart, graceNanos, significant, 0);
        }
    }

    final Traits traits;
    Phase phase = Phase.ABSENT;
    /** The child is to be started when its turn comes. */
    boolean wanted;
    /** The child is to be stopped when its turn comes, or is being stopped. */
    boolean doomed;
    /** The child has not been started since the supervisor began. */
    boolean initial;
    /** The child was added by a call, and is listed only if its first start succeeds. */
    boolean onTrial;
    /** The child has ended or could not be started, and has not come up since. */
    boolean restarting;
    /** The earliest time of the child's next start. */
    long notBefore;

    // The backoff needs these.
    long upSince;
    int inARow;

    /** Empty if a handover has the usual grace. */
    OptionalLong handoverGraceNanos = OptionalLong.empty();

    // The state of the present stop.
    long killAt;
    long shareEnds;
    boolean killed;

    /** The time of the kill that the child was last told; null until it is asked to end. */
    @Nullable
    Long announcedKillAt;

    /** The child counts as killed for the order of the stop, but its outage grace postpones the real kill. */
    boolean isSpared;

    /** An outage grace ends by this time, because it does not extend a shutdown, or a stop that began before the loss. */
    long maxSparedUntil = Long.MAX_VALUE;

    /** When a child whose kill was postponed is reported as stuck. */
    long reportStuckAt = Long.MAX_VALUE;

    /** The child has reported that something of its own is stuck. */
    boolean foundStuck;

    /** The reason why the child can't be supervised. */
    @Nullable
    Throwable broken;

    /** The call that waits for the child's start. */
    @Nullable
    Long startCall;
    /** The calls that wait for the child's end. */
    final List<Long> stopCalls = new ArrayList<>();

    ChildState(Traits traits) {
        this.traits = traits;
    }

    boolean isPresent() {
        return phase != Phase.ABSENT;
    }

    /** Whether the child's start is not due yet. */
    boolean waits(long now) {
        return wanted && !isPresent() && notBefore > now;
    }

    boolean isTemporary() {
        return traits.restart() == Restart.NEVER;
    }

    ChildInfo info() {
        return new ChildInfo(traits.id(), traits.type(), isPresent());
    }

    @Override
    public String toString() {
        return traits.id() + " " + phase;
    }
}
