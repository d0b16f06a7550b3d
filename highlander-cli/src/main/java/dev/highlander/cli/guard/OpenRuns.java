package dev.highlander.cli.guard;

import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import javax.annotation.concurrent.GuardedBy;

/**
 * Numbers the runs under a {@link SharedGuard}, and tells it which of them may have processes. So a copy of the variables of a
 * finished run marks no process.
 *
 * <p>Each order costs the guard a fork, and hundreds at once would delay its next deadline. So numbers are announced in advance,
 * and ends are told together.
 */
final class OpenRuns {
    private static final int IN_ADVANCE = 32;

    /** The guard hears of ended runs at most once in this time. */
    private static final long END_REPORT_INTERVAL_NANOS = 250_000_000L;

    private final Guard guard;

    @GuardedBy("this")
    private final Set<Long> open = new HashSet<>();

    @GuardedBy("this")
    private long latest;

    @GuardedBy("this")
    private long announced;

    @GuardedBy("this")
    private boolean hasUntoldEnds;

    @GuardedBy("this")
    private long quietUntil = System.nanoTime();

    OpenRuns(Guard guard) {
        this.guard = guard;
    }

    /** The text that follows the agent's cookie in the environment of a run. */
    static String suffix(long run) {
        return "-" + run + "-";
    }

    /** Returns the number of a new run, which has been sent to the guard. */
    synchronized long begin() {
        open.add(++latest);
        if (latest > announced) {
            sendToGuard();
        }
        return latest;
    }

    synchronized void end(long run) {
        hasUntoldEnds |= open.remove(run);
        tellEnds();
    }

    /** Call this repeatedly. */
    synchronized void tellEnds() {
        if (hasUntoldEnds && System.nanoTime() - quietUntil >= 0) {
            hasUntoldEnds = false;
            quietUntil = System.nanoTime() + END_REPORT_INTERVAL_NANOS;
            sendToGuard();
        }
    }

    @GuardedBy("this")
    private void sendToGuard() {
        announced = latest + IN_ADVANCE;
        Stream<Long> coming = LongStream.rangeClosed(latest + 1, announced).boxed();
        guard.order(Stream.concat(open.stream(), coming)
                .map(OpenRuns::suffix)
                .collect(Collectors.joining("|", "runs ", "")));
    }
}
