package dev.highlander.internal.singleton.report;

import dev.highlander.Reason;
import dev.highlander.State;
import dev.highlander.Transition;
import dev.highlander.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Remembers how a singleton's own child has recently ended or failed to get ready. Any thread may read it. */
final class RecentFailures {
    /** A child in a crash loop may run whenever somebody looks, so a failure is reported for this long. */
    static final Duration RECENT = Duration.ofMinutes(5);

    /** The alert for a key without a running copy waits equally long. */
    static final Duration MAX_START = Duration.ofMinutes(2);

    private static final Set<Reason> FAILURES =
            EnumSet.of(Reason.START_FAILED, Reason.FAILED, Reason.NO_PROGRESS, Reason.CRASH_LOOP);

    private final Time time;
    private volatile @Nullable Transition lastFailure;
    private volatile Instant lastEnd = Instant.MIN;
    private volatile Instant loopsUntil = Instant.MIN;
    private volatile Instant readyBy = Instant.MAX;

    RecentFailures(Time time) {
        this.time = time;
    }

    void add(Transition change) {
        if (change.cause().isPresent() && FAILURES.contains(change.reason())) {
            lastFailure = change;
        }
        boolean hasEnded = change.reason() == Reason.COMPLETED || FAILURES.contains(change.reason());
        if (hasEnded && change.from() != State.STOPPING) { // the end of a stop repeats its reason
            loopsUntil = lastEnd.plus(RECENT);
            lastEnd = change.at();
        }
        readyBy = change.to() == State.STARTING ? change.at().plus(MAX_START) : Instant.MAX;
    }

    /** Goes on with the reports of a wrapped singleton that its supervisor has restarted. A normal end is no trouble there. */
    void inheritFailures(RecentFailures previous) {
        Transition failure = previous.lastFailure;
        if (failure != null) {
            lastFailure = failure;
            lastEnd = failure.at();
            loopsUntil = previous.lastEnd.isAfter(failure.at()) ? Instant.MIN : previous.loopsUntil;
        }
    }

    Optional<String> recentFailure(boolean runsAgain) {
        String subject = runsAgain ? "it runs again, but" : "it";
        return lastFailure()
                .filter(last -> last.at().plus(RECENT).isAfter(time.instant()))
                .flatMap(Transition::cause)
                .map(cause -> subject + " has failed in the last " + RECENT.toMinutes() + " minutes: "
                        + FailureName.endingSentence(cause));
    }

    /** Whether the child has ended by itself twice within the {@link #RECENT} time. */
    boolean keepsEnding() {
        return time.instant().isBefore(loopsUntil);
    }

    boolean isNeverReady() {
        return time.instant().isAfter(readyBy);
    }

    Optional<Transition> lastFailure() {
        return Optional.ofNullable(lastFailure);
    }
}
