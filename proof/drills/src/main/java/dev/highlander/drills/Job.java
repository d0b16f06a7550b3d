package dev.highlander.drills;

import dev.highlander.Term;
import dev.highlander.drills.judge.Line;
import dev.highlander.drills.judge.MachineClock;
import org.jspecify.annotations.Nullable;

/**
 * The work that only one process may do: it writes a line every {@link #period} and checks nothing but its own interrupt,
 * as most work does.
 *
 * @param log where it writes
 * @param period how often, in milliseconds
 */
public record Job(LineLog log, long period) {
    /** Runs until it is interrupted. */
    public void run(long token) {
        run(token, null);
    }

    /** Runs until it is interrupted, or {@code term} is over. A lambda for that check would delay the first line. */
    @SuppressWarnings("ThreadSleep") // the pace of the work itself
    void run(long token, @Nullable Term term) {
        log.add(Line.Kind.START, token);
        try {
            while (true) {
                Thread.sleep(period);
                long at = MachineClock.nanos(); // before the check: a freeze may come between it and the line
                if (term != null) {
                    term.ensureHeld();
                }
                log.add(new Line(at, Line.Kind.RUN, token));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            log.add(Line.Kind.STOP, token);
        }
    }
}
