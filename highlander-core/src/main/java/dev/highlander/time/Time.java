package dev.highlander.time;

import java.time.Instant;

/**
 * The clocks and threads of one process, passed as an argument so that tests can replace them.
 *
 * <p>Durations are measured on {@link #nanos()} alone. The wall clock is for people to read, and for detecting a
 * suspend. Most machines stop their monotonic clock while suspended, so {@link #leap()} tells how far the wall clock
 * has jumped ahead of it. Subtract the leap from the deadline of a lease. Do not shorten a wait by it, because the wall
 * clock also jumps when somebody sets it.
 *
 * <p>All methods may be called from any thread and return at once.
 */
public interface Time {
    /** The clocks of this machine and real threads; one for the whole JVM. */
    static Time system() {
        return SystemTime.INSTANCE;
    }

    /**
     * Monotonic time in nanoseconds since an arbitrary start. It is never negative and never wraps. So instants may be
     * compared with {@code <}, and {@link Long#MAX_VALUE} means "never".
     */
    long nanos();

    /**
     * The sum of the jumps by which the wall clock has run ahead of {@link #nanos()}, in nanoseconds. It never falls.
     * It grows when a suspended machine resumes, and when somebody sets the clock forward.
     */
    long leap();

    /**
     * The part of {@link #leap()} for which the boot clock shows no suspend: the wall clock was set forward. It never
     * falls, and stays zero without a boot clock. A step does not prove that no time has passed, because a paused
     * virtual machine looks the same.
     */
    default long steps() {
        return 0;
    }

    /** The wall clock, for people. */
    Instant instant();

    /** Starts a thread for work and timers. Close the agenda to end the thread. */
    Agenda agenda(String name);

    /** Runs {@code work}, which may block, on a new daemon thread called {@code name}. */
    Fork fork(String name, Runnable work);

    /** Work that was given a thread of its own. */
    interface Fork {
        /** Interrupts the work; harmless once it has ended. */
        void interrupt();
    }

    /**
     * Adds instants and durations in nanoseconds. The sum saturates, so anything beyond the end of time is
     * {@link Long#MAX_VALUE}, which means "never".
     */
    static long plus(long a, long b) {
        long sum = a + b;
        return ((a ^ sum) & (b ^ sum)) < 0 ? (a < 0 ? Long.MIN_VALUE : Long.MAX_VALUE) : sum;
    }
}
