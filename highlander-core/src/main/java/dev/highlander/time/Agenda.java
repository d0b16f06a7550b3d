package dev.highlander.time;

/**
 * A thread that runs queued work and timers, one at a time.
 *
 * <p>Work must return at once: no I/O, no locks that others hold while they block, no foreign code. Work given from one
 * thread is done in the order given. A timer never runs early. Work that throws is reported to the thread's uncaught
 * exception handler, and the agenda goes on.
 */
public interface Agenda extends AutoCloseable {
    /**
     * Runs {@code work} soon, after the work that was given before. Does nothing once closed. Any thread may call this.
     */
    void execute(Runnable work);

    /**
     * Runs {@code work} when {@link Time#nanos()} has reached {@code nanos}. Does nothing once closed. Any thread may
     * call this.
     */
    Timer at(long nanos, Runnable work);

    /** Whether the calling thread is doing this agenda's work. */
    boolean isCurrent();

    /** Drops the queued work and ends the thread, without waiting for it. Idempotent. */
    @Override
    void close();

    /** Work that waits for its time. */
    interface Timer {
        /** Takes the work off the agenda if it has not begun. Any thread may call this. */
        void cancel();
    }
}
