package dev.highlander.internal.singleton.report;

import dev.highlander.internal.request.Trouble;
import java.time.Duration;
import java.util.Optional;

/**
 * The failures of a poller or a listener since it last handled a message. This record decides when they are a problem, and when they are
 * over although no message has been handled.
 *
 * <p>A handled message or a new term ends a series. A listener's also ends after two minutes without a failure. A poller's ends after three
 * empty polls in a row if its source has failed, and only after both if its handler or commit has failed. With Kafka's {@code concurrency},
 * each consumer counts its own failed polls.
 *
 * @param pollInterval the time between two polls: zero if it is unknown, and empty for a listener
 * @param hasHandlerFailed whether any failure came after the source had delivered a message. Always true for a listener
 * @param cause the class of the last root cause. Its message could reveal a secret to other nodes
 */
record FailureSeries(
        Optional<Duration> pollInterval,
        long count,
        long firstNanos,
        long lastNanos,
        int cleanPolls,
        boolean hasHandlerFailed,
        String cause) {
    static final FailureSeries NONE = new FailureSeries(Optional.empty(), 0, 0, 0, 0, false, "");

    private static final int FAILURES_UNTIL_PROBLEM = 3;
    private static final Duration SPAN_UNTIL_PROBLEM = Duration.ofMinutes(1);
    private static final int CLEAN_POLLS_UNTIL_OVER = 3;

    /** A listener or poller that has skipped a bad message may get no further one for days. */
    private static final Duration QUIET_UNTIL_OVER = Duration.ofMinutes(2);

    /** With polls this far apart the last one decides, because three polls of a nightly poller take three days. */
    private static final Duration RARE_POLL_INTERVAL = Duration.ofHours(1);

    FailureSeries afterFailure(long now, String rootCause, Optional<Duration> interval, boolean isOfHandler) {
        return isOver(now)
                ? new FailureSeries(interval, 1, now, now, 0, isOfHandler, rootCause)
                : new FailureSeries(
                        interval, count + 1, firstNanos, now, 0, hasHandlerFailed || isOfHandler, rootCause);
    }

    /** A poll is clean if it has asked its source, and found no message. */
    FailureSeries afterCleanPoll() {
        int polls = Math.min(cleanPolls + 1, CLEAN_POLLS_UNTIL_OVER);
        return pollsRarely()
                ? NONE
                : new FailureSeries(pollInterval, count, firstNanos, lastNanos, polls, hasHandlerFailed, cause);
    }

    Optional<Trouble> trouble(long now) {
        if (isOver(now)) {
            return Optional.empty();
        }
        boolean isProblem = pollsRarely()
                || (count >= FAILURES_UNTIL_PROBLEM && lastNanos - firstNanos >= SPAN_UNTIL_PROBLEM.toNanos());
        return Optional.of(new Trouble(
                isProblem ? Trouble.Kind.WORK_KEEPS_FAILING : Trouble.Kind.WORK_FAILED,
                (pollInterval.isPresent() ? "its poller" : "its listener") + " has failed "
                        + (count == 1 ? "once, with " : count + " times without handling a message, last with ")
                        + cause + "."));
    }

    /** A clean poll proves that the source works, but says nothing about the handler. */
    private boolean isOver(long now) {
        boolean sourceWorks = pollInterval.isEmpty() || cleanPolls == CLEAN_POLLS_UNTIL_OVER;
        boolean isHandlerQuiet = !hasHandlerFailed || now - lastNanos >= QUIET_UNTIL_OVER.toNanos();
        return count == 0 || (sourceWorks && isHandlerQuiet);
    }

    private boolean pollsRarely() {
        return pollInterval.orElse(Duration.ZERO).compareTo(RARE_POLL_INTERVAL) >= 0;
    }
}
