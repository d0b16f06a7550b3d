package dev.highlander.jdbc.internal.session;

import dev.highlander.internal.thread.Untraced;
import dev.highlander.jdbc.internal.connection.Connector;
import dev.highlander.jdbc.internal.connection.LogIns;
import dev.highlander.jdbc.internal.protocol.Reply;
import dev.highlander.jdbc.internal.protocol.Request;
import dev.highlander.jdbc.internal.sql.Identity;
import dev.highlander.jdbc.internal.sql.Problems;
import dev.highlander.jdbc.internal.sql.RefusedException;
import dev.highlander.jdbc.internal.sql.ReservationTable.Rights;
import dev.highlander.jdbc.internal.sql.TableLocation;
import dev.highlander.jdbc.internal.sql.Tables;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.time.Time;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One connection and the thread that uses it. Most errors end both, and the session then opens a new link.
 */
final class TableLink {
    private final Time time;
    private final LogIns logIns;
    private final Connector connector;
    private final Identity identity;
    private final Consumer<String> connected;
    private final CompletableFuture<Connection> connection;
    private final BlockingQueue<Job> jobs = new LinkedBlockingQueue<>();
    private final AtomicBoolean over = new AtomicBoolean();
    private @Nullable Tables tables; // used by the thread of this link alone
    private boolean checksRights; // likewise

    /** The result of a request. */
    sealed interface Result {}

    /** The database has replied. A {@code warning} is a problem that an operator should fix nevertheless. */
    record Done(
            Reply reply,
            @Nullable Problem untested,
            @Nullable TableLocation place,
            @Nullable Rights rights,
            @Nullable Problem warning)
            implements Result {}

    record Failed(Problem problem) implements Result {}

    private record Job(Request request, Consumer<Result> result) {}

    /**
     * Begins to log in.
     *
     * @param checksRights whether the first request also finds the rights on reservations. A holder that reconnects has no time for that
     * @param connected gets the URL of the connection before its first request, on the thread of this link
     */
    TableLink(
            Time time,
            LogIns logIns,
            Connector connector,
            Identity identity,
            boolean checksRights,
            Consumer<String> connected) {
        this.checksRights = checksRights;
        this.connected = connected;
        this.time = time;
        this.logIns = logIns;
        this.connector = connector;
        this.identity = identity;
        this.connection = logIns.next();
        var _ = time.fork("highlander-jdbc-connection " + identity.name(), Untraced.of(this::work));
    }

    boolean isOver() {
        return over.get();
    }

    /** {@code result} is called on the thread of this link. */
    void send(Request request, Consumer<Result> result) {
        jobs.add(new Job(request, result));
    }

    /** Closes the connection even if it is busy, and returns at once. */
    void abort() {
        if (!over.getAndSet(true)) {
            connection.cancel(false);
            var _ = connection.thenAccept(logIns::abort);
            jobs.add(new Job(new Request.ReadServer(), _ -> {})); // wakes the thread, which then ends
        }
    }

    private void work() {
        try {
            for (Job job = jobs.take(); !isOver(); job = jobs.take()) {
                Result result = execute(job.request);
                if (isOver()) {
                    return; // the request was given up, so its error only reports the abort
                }
                if (result instanceof Failed failed && (tables == null || !Problems.keepsConnection(failed.problem))) {
                    abort();
                }
                job.result.accept(result);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            abort();
        }
    }

    private Result execute(Request request) throws InterruptedException {
        try {
            if (tables == null) {
                tables = new Tables(connection.get(), identity, time);
                connected.accept(String.valueOf(connection.get().getMetaData().getURL()));
            }
            Reply reply = tables.execute(request);
            if (checksRights) {
                tables.checkRights();
                checksRights = false;
            }
            return new Done(
                    reply,
                    tables.untested(),
                    tables.place(),
                    tables.rights(),
                    tables.warning().orElse(null));
        } catch (RefusedException e) {
            return new Failed(e.problem());
        } catch (ExecutionException e) {
            return new Failed(Problems.of(e.getCause() == null ? e : e.getCause(), connector.where()));
        } catch (SQLException | RuntimeException | LinkageError e) {
            return new Failed(Problems.of(e, connector.where()));
        }
    }
}
