package dev.highlander.cli.guard;

import dev.highlander.Term;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Repeatedly sends a guard its deadline: the time at which the guard kills the command unless a later deadline arrives. */
final class Deadline {
    private static final System.Logger LOG = System.getLogger("dev.highlander.cli");
    /** A term with more time left than this gets no deadline. With lock files, a term never expires. */
    private static final Duration FOR_EVER = Duration.ofDays(365);
    /** Rounding alone can move the deadline by this much. */
    private static final long JITTER_CENTIS = 2;

    private static final long TICK_NANOS = 15_000_000L;

    private static final Path UPTIME = Path.of("/proc/uptime");

    private static final Duration MIN_INTERVAL = Duration.ofMillis(20);
    private static final Duration MAX_INTERVAL = Duration.ofSeconds(1);

    private final Supplier<Duration> remaining;
    private final Duration margin;
    private final Guard guard;
    private long toldCentis = Long.MIN_VALUE;
    /** Containers of older LXC versions count uptime in whole seconds. False once a reading has had a fraction. */
    private boolean inWholeSeconds = true;

    /** {@code remaining} gives the time for which the key is still trusted, as {@link Term#remaining()} does. */
    Deadline(Supplier<Duration> remaining, Duration margin, Guard guard) {
        this.remaining = remaining;
        this.margin = margin;
        this.guard = guard;
    }

    /** Sends the deadline to the guard, and returns the delay until the next call. */
    @SuppressWarnings("ReferenceEquality")
    synchronized Duration sendToGuard() throws IOException {
        if (guard == Guard.NOBODY) {
            return MAX_INTERVAL;
        }
        // Read the clock first: a freeze between the two reads must make the deadline earlier, not later.
        long nowCentis = readClock();
        Duration left = remaining.get();
        if (left.compareTo(FOR_EVER) > 0) {
            if (toldCentis != Long.MIN_VALUE && !hasPassed(nowCentis)) { // the last command of an agent has ended
                toldCentis = Long.MIN_VALUE;
                guard.order("idle");
            }
            return MAX_INTERVAL;
        }
        long untilCentis = nowCentis + left.minus(margin).toMillis() / 10;
        if (inWholeSeconds) {
            untilCentis -= untilCentis % 100; // a clock in whole seconds lags, so the guard would kill late
        }
        // Once the term has ended or the deadline has passed, the guard keeps the last deadline that it got.
        if (!left.isZero() && !hasPassed(nowCentis) && Math.abs(untilCentis - toldCentis) > JITTER_CENTIS) {
            toldCentis = untilCentis;
            guard.order("until " + untilCentis);
        }
        Duration next = margin.dividedBy(2);
        return next.compareTo(MIN_INTERVAL) < 0 ? MIN_INTERVAL : next.compareTo(MAX_INTERVAL) > 0 ? MAX_INTERVAL : next;
    }

    /** Whether the last deadline that was sent has passed, so that the guard kills the command or has killed it. */
    synchronized boolean hasPassed() {
        try {
            return hasPassed(nowCentis());
        } catch (IOException e) {
            LOG.log(
                    Level.WARNING,
                    "The system's uptime can't be read, so only the guard process enforces the end of the lease.",
                    e);
            return false;
        }
    }

    private boolean hasPassed(long nowCentis) {
        return toldCentis != Long.MIN_VALUE && nowCentis >= toldCentis;
    }

    /** Keeps the guard's deadline current until {@code isOver}, and runs {@code afterEachPause} in between. */
    void tellUntil(BooleanSupplier isOver, Runnable afterEachPause) {
        while (!isOver.getAsBoolean()) {
            LockSupport.parkNanos(tellOrWarn().toNanos());
            afterEachPause.run();
        }
    }

    Duration tellOrWarn() {
        try {
            return sendToGuard();
        } catch (IOException e) {
            LOG.log(Level.WARNING, "The uptime can't be read; trying again.", e);
            return MIN_INTERVAL;
        }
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
