package dev.highlander.cli.guard;

import dev.highlander.Term;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Repeatedly sends a guard its deadline: the time at which the guard kills the command unless a later deadline arrives. */
final class Deadline {
    /** A term with more time left than this gets no deadline. With lock files, a term never expires. */
    private static final Duration FOR_EVER = Duration.ofDays(365);
    /** Rounding alone can move the deadline by this much. */
    private static final long JITTER_CENTIS = 2;

    private static final long TICK_NANOS = 15_000_000L;

    private static final Path UPTIME = Path.of("/proc/uptime");

    static final Duration SHORTEST = Duration.ofMillis(20);
    private static final Duration LONGEST = Duration.ofSeconds(1);

    private final Term term;
    private final Duration margin;
    private final Guard guard;
    private long toldCentis = Long.MIN_VALUE;
    /** Containers of older LXC versions count uptime in whole seconds. False once a reading has had a fraction. */
    private boolean inWholeSeconds = true;

    Deadline(Term term, Duration margin, Guard guard) {
        this.term = term;
        this.margin = margin;
        this.guard = guard;
    }

    /** Sends the deadline to the guard, and returns the delay until the next call. */
    synchronized Duration tell() throws IOException {
        if (guard == Guard.NOBODY) {
            return LONGEST;
        }
        // Read the clock first: a freeze between the two reads must make the deadline earlier, not later.
        long nowCentis = readClock();
        Duration left = term.remaining();
        if (left.compareTo(FOR_EVER) > 0) {
            return LONGEST;
        }
        long untilCentis = nowCentis + left.minus(margin).toMillis() / 10;
        if (inWholeSeconds) {
            untilCentis -= untilCentis % 100; // a clock in whole seconds lags, so the guard would kill late
        }
        // Once the term has ended, the guard keeps the last deadline that it got.
        if (!left.isZero() && Math.abs(untilCentis - toldCentis) > JITTER_CENTIS) {
            toldCentis = untilCentis;
            guard.order("until " + untilCentis);
        }
        Duration next = margin.dividedBy(2);
        return next.compareTo(SHORTEST) < 0 ? SHORTEST : next.compareTo(LONGEST) > 0 ? LONGEST : next;
    }

    /** Whether the last deadline that was sent has passed, so that the guard kills the command or has killed it. */
    synchronized boolean hasPassed() throws IOException {
        return toldCentis != Long.MIN_VALUE && nowCentis() >= toldCentis;
    }

    private long readClock() throws IOException {
        long now = nowCentis();
        if (inWholeSeconds && now % 100 == 0) {
            LockSupport.parkNanos(TICK_NANOS);
            now = nowCentis();
        }
        inWholeSeconds &= now % 100 == 0;
        return now;
    }

    /** The guard's clock: the uptime in hundredths of a second. */
    static long nowCentis() throws IOException {
        return centis(Files.readString(UPTIME));
    }

    /** Reads the text of {@code /proc/uptime}, whose numbers may have one decimal or none in a container. */
    static long centis(String text) {
        String[] parts = text.split(" ", 2)[0].split("\\.", 2);
        String decimals = (parts.length < 2 ? "" : parts[1]) + "00";
        return Long.parseLong(parts[0] + decimals.substring(0, 2));
    }
}
