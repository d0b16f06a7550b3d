package dev.highlander.explore;

import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;

/** The true time of a simulation, in nanoseconds, and everything that is due. Events of the same time keep their order. */
public final class SimClock {
    private final PriorityQueue<Due> queue = new PriorityQueue<>();
    private long now;
    private long lastDue;

    private record Due(long at, long order, Runnable what) implements Comparable<Due> {
        @Override
        public int compareTo(Due other) {
            return at != other.at ? Long.compare(at, other.at) : Long.compare(order, other.order);
        }
    }

    /** Nothing is due yet. */
    public SimClock(long now) {
        this.now = now;
    }

    /** The time of the present event. */
    public long now() {
        return now;
    }

    /** Plans an event. {@link Long#MAX_VALUE} means never. */
    public void at(long time, Runnable what) {
        if (time != Long.MAX_VALUE) {
            queue.add(new Due(Math.max(time, now), ++lastDue, what));
        }
    }

    /** Runs events, up to the first one at or after {@code end}. Ends sooner if {@code isDone}, or if nothing is due. */
    public void passUntil(long end, BooleanSupplier isDone) {
        while (!isDone.getAsBoolean() && now < end && !queue.isEmpty()) {
            Due next = queue.remove();
            now = next.at;
            next.what.run();
        }
    }
}
