package dev.highlander.time;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Distinguishes a step of the wall clock from a suspend. The boot clock keeps running while the machine is suspended,
 * and can't be set. Without a boot clock, every leap counts as a suspend.
 */
final class BootClock {
    private static final String UPTIME = "/proc/uptime";
    private static final long GRAIN_NANOS = 10_000_000L;

    private final LongSupplier monotonic;
    private final Supplier<OptionalLong> boot;
    /** A lower bound for the lead of the boot clock over the monotonic clock, at the last reading. */
    private OptionalLong ahead = OptionalLong.empty();

    private long explained;
    private long steps;

    /** Both clocks return nanoseconds. Create this object before the first leap can be observed. */
    BootClock(LongSupplier monotonic, Supplier<OptionalLong> boot) {
        this.monotonic = monotonic;
        this.boot = boot;
        longestSleep();
    }

    static BootClock ofThisMachine(LongSupplier monotonic) {
        return new BootClock(monotonic, isServedByKernel() ? BootClock::uptime : OptionalLong::empty);
    }

    /** The part of {@code leap}, the sum of all leaps, that was not a suspend. Reads the boot clock only after a new leap. */
    synchronized long steps(long leap) {
        if (leap > explained) {
            long step = leap - explained - longestSleep();
            explained = leap;
            steps += step > LeapDetector.NOISE_NANOS ? step : 0;
        }
        return steps;
    }

    /** An upper bound for the time that the computer has slept since the last call. */
    private long longestSleep() {
        OptionalLong before = ahead;
        long earlier = monotonic.getAsLong();
        OptionalLong read = boot.get();
        if (read.isEmpty()) {
            return Long.MAX_VALUE;
        }
        ahead = OptionalLong.of(read.getAsLong() - monotonic.getAsLong());
        return before.isEmpty()
                ? Long.MAX_VALUE
                : Math.max(0, read.getAsLong() + GRAIN_NANOS - earlier - before.getAsLong());
    }

    /**
     * Whether the kernel serves the uptime file. LXC mounts its own file, which is coarser. Reading that file can
     * block, and so delay a stop.
     */
    private static boolean isServedByKernel() {
        try {
            Path file = Path.of(UPTIME);
            return Files.getAttribute(file, "unix:dev").equals(Files.getAttribute(Path.of("/proc"), "unix:dev"));
        } catch (IOException | RuntimeException _) {
            return false;
        }
    }

    private static OptionalLong uptime() {
        try (InputStream in = new FileInputStream(UPTIME)) { // not a channel, which an interrupt would close
            String text = new String(in.readNBytes(64), StandardCharsets.US_ASCII);
            return OptionalLong.of((long) (Double.parseDouble(text.substring(0, text.indexOf(' '))) * 1e9));
        } catch (IOException | RuntimeException | OutOfMemoryError _) {
            return OptionalLong.empty();
        }
    }
}
