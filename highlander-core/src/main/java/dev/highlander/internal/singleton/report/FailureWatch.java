package dev.highlander.internal.singleton.report;

import dev.highlander.Term;
import dev.highlander.internal.request.Trouble;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link FailureSeries} of one poller or listener, whose library catches its exceptions and goes on. Any thread may call it.
 */
public final class FailureWatch {
    /** A chain of causes may have a cycle. */
    private static final int MAX_CAUSES = 100;

    private final Function<Term, Optional<WorkCondition>> workOfTerm;
    private volatile FailureSeries series = FailureSeries.NONE;
    private volatile @Nullable Term term;

    public FailureWatch(Function<Term, Optional<WorkCondition>> workOfTerm) {
        this.workOfTerm = workOfTerm;
    }

    /** Forgets all failures, and reports further ones as long as {@code present} is held. */
    public synchronized void begin(Optional<Term> present) {
        series = FailureSeries.NONE;
        term = present.orElse(null);
    }

    /** Returns a watch for the present term whose series does not end when this one does. */
    public FailureWatch newSibling() {
        FailureWatch sibling = new FailureWatch(workOfTerm);
        sibling.term = term;
        return sibling;
    }

    /** Takes no lock unless there are failures, because each message comes here. */
    public void messageHandled() {
        if (series.count() > 0) {
            synchronized (this) {
                series = FailureSeries.NONE;
            }
        }
    }

    public synchronized void pollFoundNothing() {
        series = series.afterCleanPoll();
    }

    /** {@code interval} is the time between two polls, or zero if that is unknown. */
    public void pollFailed(Throwable failure, Duration interval, boolean hadMessage) {
        failed(failure, Optional.of(interval), hadMessage);
    }

    public void messageFailed(Throwable failure) {
        failed(failure, Optional.empty(), true);
    }

    /** A failure after a lost key says nothing about the work, because Highlander itself then refuses messages and aborts connections. */
    private synchronized void failed(Throwable failure, Optional<Duration> interval, boolean isOfHandler) {
        Throwable root = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .reduce(failure, (_, inner) -> inner);
        heldTerm().flatMap(workOfTerm).ifPresent(work -> {
            series = series.afterFailure(
                    work.view.locks().time().nanos(), root.getClass().getName(), interval, isOfHandler);
            work.failureWatches.add(this);
        });
    }

    Optional<Trouble> trouble(long now) {
        return heldTerm().flatMap(_ -> series.trouble(now));
    }

    Optional<Term> heldTerm() {
        return Optional.ofNullable(term).filter(Term::isHeld);
    }
}
