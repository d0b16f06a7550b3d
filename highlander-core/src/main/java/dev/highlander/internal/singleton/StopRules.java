package dev.highlander.internal.singleton;

import static dev.highlander.internal.singleton.SingletonMachine.KILL_WAIT_NANOS;
import static dev.highlander.time.Time.plus;

import dev.highlander.lock.Lease;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides what a release waits for, and when a nested close hurries. A child that has lost its key has 3 s to end, and may have to close an
 * inner singleton first. If that one took its grace and then waited for the lock service, the JVM would halt.
 *
 * <p>Any code can nest singletons, on any thread, so only the calls of {@code close} show the nesting. {@link NestedStops} records them.
 */
final class StopRules {
    /** A step between the end of a child and the release of its key. Each takes a part of the lease at most, unless it says otherwise. */
    enum CleanUp {
        REMOVE_LABEL,
        STORE_OUTCOMES,
        /** Waits for work that killed runs may have left to other threads. Only the front end knows that work, and limits the wait. */
        AWAIT_LEFTOVERS,
        FREE_RESERVATION
    }

    /**
     * One call that closes an inner singleton, as seen from an outer singleton that has lost its key.
     *
     * @param isByOuterChild whether the calling thread belongs to the outer singleton's child
     * @param isAfterOuterStopBegan whether that child had been asked to stop before the call
     * @param threadClosedOuterToo whether the calling thread has also closed the outer singleton
     */
    record CloseCall(boolean isByOuterChild, boolean isAfterOuterStopBegan, boolean threadClosedOuterToo) {}

    private StopRules() {}

    /** Whether the outage that has cost the outer singleton its key may also hold up the inner one. */
    static boolean sharesLoss(boolean hasSameLocks, boolean hasSameClock, boolean innerHasLostLock) {
        return hasSameLocks || (hasSameClock && innerHasLostLock);
    }

    /**
     * Whether the outer child may be waiting for {@code call}. It may close an inner singleton on its own thread at any time, or on any
     * thread once it has to stop. If it survives its kill, it may also be waiting for a thread whose call came earlier. A thread that closes
     * both singletons, such as a shutdown hook, stands outside of both.
     */
    static boolean mayWaitFor(CloseCall call, boolean outerSurvivesKill) {
        return call.isByOuterChild || ((call.isAfterOuterStopBegan || outerSurvivesKill) && !call.threadClosedOuterToo);
    }

    /**
     * Whether an awaited close cuts the stop of its child short. Only a child that reserves its key has more time than the outer one. A
     * retired child keeps its grace, because nobody waits for it.
     */
    static boolean hurriesChild(boolean shutsDown, boolean reservesKey) {
        return shutsDown && reservesKey;
    }

    /**
     * The steps before a release, in order. Jobs that are killed end without waiting for their records, so without that step the next holder
     * would blame a crash for their runs.
     */
    static List<CleanUp> stepsBeforeRelease(boolean isAwaited, boolean hasLabel, boolean hasKilledRuns) {
        if (isAwaited) {
            return List.of();
        }
        List<CleanUp> steps = new ArrayList<>();
        if (hasLabel) {
            steps.add(CleanUp.REMOVE_LABEL);
        }
        if (hasKilledRuns) {
            steps.add(CleanUp.STORE_OUTCOMES);
            steps.add(CleanUp.AWAIT_LEFTOVERS);
        }
        steps.add(CleanUp.FREE_RESERVATION);
        return List.copyOf(steps);
    }

    /** When a release stops waiting, because a supervisor that kills the singleton at {@code killBy} calls it stuck soon afterwards. */
    static long releaseDeadline(long killBy, long now) {
        return plus(Math.max(killBy, now), KILL_WAIT_NANOS / 2);
    }

    /**
     * When to halt a JVM whose service has answered a lost key with {@code System.exit}. The shutdown hooks get until 12 s after the last check,
     * instead of 9 s. A successor starts at 12.5 s, so this is safe only if the two clocks run within 2 % of each other.
     */
    static long haltDuringExitAt(long deadBy, long now, Lease lease) {
        return plus(Math.min(deadBy, now + lease.margin()), lease.nanos() / 5);
    }

    /** When a child counts as having survived its kill. It gets a third of the time until {@code stuckAt}, and an inner singleton the rest. */
    static long survivesKillAt(long killedAt, long stuckAt) {
        return killedAt + (Math.min(stuckAt, killedAt + KILL_WAIT_NANOS) - killedAt) / 3;
    }
}
