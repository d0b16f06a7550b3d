package dev.highlander.jdbc.internal.connection;

import dev.highlander.internal.access.ClosedSessions;
import dev.highlander.internal.thread.Untraced;
import dev.highlander.time.Time;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import javax.annotation.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;

/**
 * Opens the connections of one node. A log-in may take longer than any request: a driver first waits for each unresponsive host
 * of its URL. So a log-in continues when its request is given up, and the connection serves a later request.
 */
public final class LogIns {
    private final Time time;
    private final Connector connector;
    private final String node;

    @GuardedBy("this")
    private CompletableFuture<Connection> latest = new CompletableFuture<>();

    @GuardedBy("this")
    private @Nullable Connection spare;

    @GuardedBy("this")
    private Time.@Nullable Fork loggingIn;

    @GuardedBy("this")
    private boolean closed;

    public LogIns(Time time, Connector connector, String node) {
        this.time = time;
        this.connector = connector;
        this.node = node;
    }

    /**
     * Returns a spare connection, or begins a new log-in. It does not wait for earlier log-ins, which may hang for ever. Cancel
     * the result to give up.
     */
    public synchronized CompletableFuture<Connection> next() {
        latest = new CompletableFuture<>();
        if (spare != null) {
            latest.complete(spare);
            spare = null;
        }
        beginAnother();
        return latest;
    }

    /** Begins one more log-in if the result of {@link #next} still waits. The first log-in that ends completes that result. */
    public synchronized void beginAnother() {
        if (!latest.isDone()) {
            loggingIn = time.fork("highlander-jdbc-log-in " + node, Untraced.of(this::logIn));
        }
    }

    private void logIn() {
        Connection opened;
        try {
            opened = connector.open();
        } catch (SQLException | RuntimeException | LinkageError e) {
            fail(e);
            return;
        }
        if (!offer(opened)) {
            close(opened, false);
        }
    }

    private synchronized void fail(Throwable why) {
        latest.completeExceptionally(why);
    }

    private synchronized boolean offer(Connection opened) {
        if (latest.complete(opened)) {
            return true;
        }
        if (closed || spare != null || !latest.isCompletedExceptionally()) {
            return false;
        }
        spare = opened;
        return true;
    }

    public synchronized void close() {
        closed = true;
        if (spare != null) {
            abort(spare);
            spare = null;
        }
    }

    /** Closes, and interrupts a log-in that was cancelled. A pool may otherwise keep that thread waiting for ever. */
    public synchronized void giveUp() {
        close();
        if (loggingIn != null && latest.isCancelled()) {
            loggingIn.interrupt();
        }
    }

    /** Closes a connection even if it is busy, and returns at once. */
    public void abort(Connection open) {
        ClosedSessions.add(); // the next log-in may come before that thread runs
        var _ = time.fork("highlander-jdbc-abort " + node, () -> close(open, true));
    }

    /**
     * Aborts a used connection first. Otherwise its pool would not notice that the connection is broken or has other settings.
     */
    public static void close(Connection open, boolean used) {
        try (open) {
            if (used) {
                Abort.inDriver(open);
            }
        } catch (SQLException | RuntimeException _) {
            // The connection is closed already, or the database will notice that it is gone.
        }
        ClosedSessions.add();
    }
}
