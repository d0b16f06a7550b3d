package dev.highlander.internal.reservation;

import dev.highlander.internal.database.Moment;
import dev.highlander.internal.database.SessionQuestion.Answer;
import dev.highlander.lock.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.annotation.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;

/**
 * Ends the sessions of the connections that one node has aborted in an outage, as soon as it has reconnected. The server may never hear of
 * such an abort, so the transaction could commit after the next term has read its rows, or keep them locked for hours.
 *
 * <p>Each session is remembered by the thread that has aborted its connection, for as long as the outage lasts.
 */
public final class AbortedSessions {
    /** How long a start, or a call that is given up, waits for the end of a session. */
    public static final long WAIT_MILLIS = 3_000;

    /** Far more than a pool has, and no new connection can be opened in a network cut. */
    private static final int MAX_SESSIONS = 1_000;

    private static final long AFTER_FAILURE_MILLIS = 1_000;
    private static final long AFTER_SIGNAL_MILLIS = 50;

    /** The session of an aborted connection. */
    public interface Session {
        Moment borrow();

        /** Sends a question that changes nothing, and waits for its answer. */
        boolean reachesServer();

        /** Blocks. Returns null if the node does not reach its database. */
        @Nullable
        Answer end();
    }

    private static final class Entry {
        final Key key;
        final CompletableFuture<Boolean> over = new CompletableFuture<>();
        boolean wasAwaited;

        Entry(Key key) {
            this.key = key;
        }
    }

    @GuardedBy("this")
    private final List<Entry> entries = new ArrayList<>();

    @GuardedBy("this")
    private @Nullable Moment reconnect;

    @GuardedBy("this")
    private boolean isConnected = true;

    @GuardedBy("this")
    private boolean isClosed;

    public synchronized void setConnected(boolean isNow) {
        if (isNow && !isConnected) {
            reconnect = Moment.now();
            notifyAll();
        }
        isConnected = isNow;
    }

    /** Forgets all sessions. */
    public synchronized void close() {
        isClosed = true;
        notifyAll();
    }

    /** Blocks until the session is gone, or nothing can or need be done about it. Returns whether it is gone. */
    public boolean end(Key key, Session session) {
        Entry entry = new Entry(key.normal());
        try {
            return remember(entry) && hasMetOutage(session) && endWhenConnected(session);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            forget(entry);
        }
    }

    /**
     * Without an outage, the server hears of the abort. A question reveals a cut that the node has not noticed yet. An earlier cut counts
     * too, because TCP may not retransmit for minutes after it.
     */
    private boolean hasMetOutage(Session session) {
        return wasDisconnectedSince(session.borrow())
                || !session.reachesServer()
                || wasDisconnectedSince(session.borrow());
    }

    private synchronized boolean wasDisconnectedSince(Moment borrow) {
        return !isConnected || (reconnect != null && reconnect.nanos() >= borrow.nanos());
    }

    private boolean endWhenConnected(Session session) throws InterruptedException {
        long waitedMillis = 0;
        while (waitedMillis < WAIT_MILLIS && awaitConnection()) {
            Answer answer = session.end();
            if (answer == null) {
                pause(AFTER_FAILURE_MILLIS);
            } else if (answer == Answer.SILENT) {
                pause(AFTER_SIGNAL_MILLIS);
                waitedMillis += AFTER_SIGNAL_MILLIS;
            } else {
                return answer == Answer.GONE;
            }
        }
        return false;
    }

    /** Returns false if the node has closed instead. */
    private synchronized boolean awaitConnection() throws InterruptedException {
        while (!isConnected && !isClosed) {
            wait();
        }
        return !isClosed;
    }

    @SuppressWarnings("WaitNotInLoop") // an early end only hastens the next question
    private synchronized void pause(long millis) throws InterruptedException {
        wait(millis);
    }

    private synchronized boolean remember(Entry entry) {
        return !isClosed && entries.size() < MAX_SESSIONS && entries.add(entry);
    }

    private synchronized void forget(Entry entry) {
        entries.remove(entry);
        entry.over.complete(true);
    }

    /** Whether {@link #awaitEnd} has anything to wait for. */
    public boolean delaysStart(Key key) {
        return !unawaited(key).isEmpty();
    }

    /** Waits for the sessions of {@code key} for which no earlier start has waited, but for {@link #WAIT_MILLIS} at most. */
    public void awaitEnd(Key key) throws InterruptedException {
        List<CompletableFuture<?>> ends = new ArrayList<>();
        synchronized (this) {
            for (Entry each : unawaited(key)) {
                each.wasAwaited = true;
                ends.add(each.over);
                notifyAll();
            }
        }
        try {
            CompletableFuture.allOf(ends.toArray(new CompletableFuture<?>[0])).get(WAIT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException _) {
            // The work starts, and the sessions can still end later.
        }
    }

    private synchronized List<Entry> unawaited(Key key) {
        List<Entry> found = new ArrayList<>();
        for (Entry each : entries) {
            if (isConnected && !each.wasAwaited && each.key.equals(key.normal())) {
                found.add(each);
            }
        }
        return found;
    }
}
