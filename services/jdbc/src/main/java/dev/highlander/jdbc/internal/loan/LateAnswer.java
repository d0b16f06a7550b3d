package dev.highlander.jdbc.internal.loan;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import dev.highlander.internal.database.Moment;
import dev.highlander.internal.database.SessionQuestion;
import dev.highlander.internal.database.SessionQuestion.Answer;
import dev.highlander.internal.reservation.AbortedSessions;
import dev.highlander.jdbc.internal.connection.LoanLog;
import java.lang.System.Logger.Level;
import java.util.concurrent.CompletableFuture;

/**
 * Lets a reserved run's call wait after an outage for as long as its answer can still come, and then cuts its connection. After an earlier
 * abort, the server could still get the call's commit, or keep its transaction open for hours.
 *
 * <p>This runs on a thread of its own, so a lost key, a time limit or a stop cuts the connection without waiting for it.
 *
 * @param cut cuts the connection, and returns at once
 */
record LateAnswer(TiedConnection connection, Call call, CallSession session, Runnable cut) {
    private static final long ASK_MILLIS = 1_000;

    private enum Verdict {
        /** The call has ended, or somebody else has cut its connection. */
        OVER,
        SESSION_GONE,
        TOO_LATE
    }

    void await() {
        switch (watch()) {
            case OVER -> endSessionIfBroken();
            case SESSION_GONE -> cut.run();
            case TOO_LATE -> giveUp();
        }
    }

    private Verdict watch() {
        AnswerDeadline deadline = new AnswerDeadline();
        boolean isLogged = false;
        do {
            Answer answer = session.ask();
            if (call.ended.isDone() || connection.isCut()) {
                break;
            } else if (answer == null) {
                deadline.disconnected();
            } else if (answer == Answer.GONE) {
                return Verdict.SESSION_GONE;
            } else if (deadline.isOverAfterReply(call.age().toMillis(), answer == Answer.WORKS)) {
                return Verdict.TOO_LATE;
            } else if (!isLogged) {
                isLogged = true;
                LoanLog.LOG.log(
                        Level.INFO,
                        "The database is back, and a call under the key " + connection.loan.scope.keyName
                                + " goes on waiting, because its answer can still come.");
            }
        } while (!call.endsWithin(ASK_MILLIS));
        return Verdict.OVER;
    }

    /**
     * Ends the session before the call fails, so that a retry meets neither its row locks nor its commit. A close can't be withheld,
     * because it gives the connection back whenever its rollback ends. Its session is ended after the abort, like any other.
     */
    private void giveUp() {
        try {
            if (connection.withhold() && !endsSessionInTime()) {
                LoanLog.LOG.log(
                        Level.WARNING,
                        "A call under the key " + connection.loan.scope.keyName
                                + " has had no answer since an outage, and"
                                + " Highlander can't end its session on the server, which may keep its rows locked."
                                + " If work hangs, end that session yourself.");
            }
        } finally {
            cut.run();
        }
    }

    private boolean endsSessionInTime() {
        return CompletableFuture.supplyAsync(() -> connection.ending.end(session, Moment.now()), DetachedCall.THREADS)
                .completeOnTimeout(false, AbortedSessions.WAIT_MILLIS, MILLISECONDS)
                .join();
    }

    /**
     * After a timeout, or a reset from a firewall, the server still has the session. But a reset can also come from Pgpool-II, which may
     * have given the session to a stranger at any time since the call. With a timeout, the session is the call's own until just before the
     * driver closes the socket, and the last statement of a batch may have begun long after the call.
     */
    private void endSessionIfBroken() {
        if (connection.isBroken()) {
            long toleranceNanos = SessionQuestion.State.TOLERANCE.toNanos();
            long abortNanos = Moment.ago(call.age()).nanos() + toleranceNanos;
            Moment timedOut = call.timedOut;
            if (timedOut != null) {
                abortNanos = Math.max(abortNanos, timedOut.nanos() - toleranceNanos);
            }
            connection.ending.end(session, new Moment(abortNanos));
        }
    }
}
