package dev.highlander.jdbc.internal.session;

import dev.highlander.internal.shared.ReservationShelf;
import dev.highlander.jdbc.internal.connection.Connector;
import dev.highlander.jdbc.internal.session.JobLink.Failure;
import dev.highlander.jdbc.internal.session.JobLink.Work;
import dev.highlander.jdbc.internal.sql.Problems;
import dev.highlander.jdbc.internal.sql.TableLocation;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Namespace;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** A node's records of jobs. Callers take turns on one {@link JobLink}. */
final class NodeJobRecords extends TableJobRecords implements ReservationShelf.Source, AutoCloseable {
    /** A firewall may drop an idle connection in silence, so the first attempt gives up early. */
    private static final Duration FIRST_LIMIT = Duration.ofSeconds(5);

    private static final Duration TURN_LIMIT = Duration.ofSeconds(30);

    private final Connector connector;
    private final JobLink link;
    private final Tables tables;
    private final BooleanSupplier isEmpty;
    private final ReservationShelf reservations;

    private final Lock turn = new ReentrantLock(true);
    /** Whether the table was usable, and no statement was refused since. */
    private volatile boolean isPresent;

    private volatile boolean hasConnected;

    /** Finds the tables. It blocks for a bounded time. */
    interface Tables {
        TableLocation place() throws InterruptedException;
    }

    /** {@code isEmpty} tells whether the node's first connection shows that there are no records for it. */
    NodeJobRecords(
            Connector connector,
            Namespace namespace,
            String node,
            Tables tables,
            BooleanSupplier isEmpty,
            ReservationShelf reservations) {
        this.connector = connector;
        this.link = new JobLink(connector, namespace, node);
        this.tables = tables;
        this.isEmpty = isEmpty;
        this.reservations = reservations;
    }

    /**
     * A pool or a limit that was sized for one connection must not stop the jobs, so it counts as an absence. But if records are
     * stored, the jobs must wait, or they would repeat ticks.
     */
    @Override
    public Optional<Problem> absence() {
        if (isPresent) {
            return Optional.empty();
        }
        try {
            Optional<Problem> absence = call(table -> table.absence(false), _ -> true);
            isPresent = absence.isEmpty();
            return absence;
        } catch (Failure e) {
            if (e.kind != Failure.Kind.NO_CONNECTION || hasConnected) {
                throw e;
            }
            Problem why = Problems.oneConnectionOnly(e.problem);
            if (!isEmpty.getAsBoolean()) {
                throw new LocksUnavailableException(why.toString(), e);
            }
            return Optional.of(why);
        }
    }

    @Override
    <T> T call(Work<T> work, Predicate<T> isCertainAfterFailure) {
        try {
            TableLocation location = tables.place();
            if (!turn.tryLock(TURN_LIMIT.toNanos(), TimeUnit.NANOSECONDS)) {
                throw new LocksUnavailableException(
                        Problems.noReply(connector.where(), TURN_LIMIT).toString(), null);
            }
            try {
                return twice(location, work, isCertainAfterFailure);
            } finally {
                turn.unlock();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LocksUnavailableException("Interrupted while waiting for the records of jobs.", e);
        }
    }

    /** The first connection may have died while it was idle, here or in a pool. */
    private <T> T twice(TableLocation location, Work<T> work, Predicate<T> isCertainAfterFailure)
            throws InterruptedException {
        Work<T> connected = table -> {
            hasConnected = true;
            return work.on(table);
        };
        try {
            return link.call(location, FIRST_LIMIT, connected);
        } catch (Failure first) {
            if (first.kind != Failure.Kind.BROKEN) {
                isPresent &= first.kind != Failure.Kind.REFUSED;
                throw first;
            }
            T result = link.call(location, JobLink.LIMIT, connected);
            if (!isCertainAfterFailure.test(result)) {
                throw first;
            }
            return result;
        }
    }

    @Override
    public ReservationShelf reservations() {
        return reservations;
    }

    @Override
    public void close() {
        link.close();
    }
}
