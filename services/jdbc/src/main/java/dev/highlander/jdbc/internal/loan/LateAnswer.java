package dev.highlander.jdbc.internal.loan;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import dev.highlander.internal.shared.SessionQuestion.Answer;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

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

    /** How long the session gets to end. The cut may take another 1.5 s. */
    private static final long END_MILLIS = 3_000;

    private static final long END_AGAIN_MILLIS = 50;

    /** How long the session of an aborted call is remembered while the node is disconnected. */
    private static final Duration RECONNECT_WAIT = Duration.ofMinutes(5);

    private enum Verdict {
        /** The call has ended, or somebody else has cut its connection. */
        OVER,
        SESSION_GONE,
        TOO_LATE
    }

    void await() {
        switch (watch()) {
            case OVER -> endSessionIfAborted();
            case SESSION_GONE -> cut.run();
            case TOO_LATE -> giveUp();
        }
    }

    private Verdict watch() {
        AnswerDeadline deadline = new AnswerDeadline();
        boolean isLogged = false;
        do {
            Answer answer = session.ask(false);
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

    /** Ends the session before the call fails, so that a retry meets neither its row locks nor its commit. */
    private void giveUp() {
        if (connection.withhold()) {
            try {
                endSession();
            } finally {
                cut.run();
            }
        } else {
            // A close gives the connection back whenever its rollback ends, so only an abort keeps it from the pool.
            cut.run();
            endSessionIfAborted();
        }
    }

    /** The server may never hear of the abort, as after a time limit. Each later run would then hang on the rows of that session. */
    private void endSessionIfAborted() {
        if (session.hasPid() && call.endsWithin(END_MILLIS) && connection.isAborted()) {
            Duration lastAge = call.age().plus(RECONNECT_WAIT);
            while (session.ask(true) == null && call.age().compareTo(lastAge) < 0) {
                LockSupport.parkNanos(MILLISECONDS.toNanos(ASK_MILLIS));
            }
            endSession();
        }
    }

    private void endSession() {
        CompletableFuture<Boolean> isGone = new CompletableFuture<>();
        DetachedCall.THREADS.execute(() -> {
            Answer answer = session.ask(true);
            while (answer != null && answer != Answer.GONE && answer != Answer.UNKNOWN && !isGone.isDone()) {
                LockSupport.parkNanos(MILLISECONDS.toNanos(END_AGAIN_MILLIS));
                answer = session.ask(true);
            }
            isGone.complete(answer == Answer.GONE);
        });
        if (!isGone.completeOnTimeout(false, END_MILLIS, MILLISECONDS).join()) {
            LoanLog.LOG.log(
                    Level.WARNING,
                    "A call under the key " + connection.loan.scope.keyName + " has had no answer since an outage, and"
                            + " Highlander can't end its session on the server, which may keep its rows locked."
                            + " If work hangs, end that session yourself.");
        }
    }
}
