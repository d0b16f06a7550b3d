package dev.highlander.jdbc.internal.session;

import dev.highlander.jdbc.internal.connection.Connector;
import dev.highlander.jdbc.internal.session.JobLink.Failure;
import dev.highlander.jdbc.internal.session.JobLink.Work;
import dev.highlander.jdbc.internal.sql.JobTable;
import dev.highlander.jdbc.internal.sql.Problems;
import dev.highlander.jdbc.internal.sql.TableDirectory;
import dev.highlander.jdbc.internal.sql.TablePlace;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Key;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Namespace;
import dev.highlander.spi.NoteBoard;
import dev.highlander.spi.OutputStore;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** The records of jobs in the table {@code highlander_job}, and their output. Callers take turns on one {@link JobLink}. */
public final class TableJobRecords implements JobRecords, OutputStore.Source, AutoCloseable {
    /** A firewall may drop an idle connection in silence, so the first attempt gives up early. */
    private static final Duration FIRST_LIMIT = Duration.ofSeconds(5);

    private static final Duration TURN_LIMIT = Duration.ofSeconds(30);

    private final Connector connector;
    private final JobLink link;
    private final Tables tables;
    private final BooleanSupplier isReached;
    private final boolean isVisitor;
    private final Lock turn = new ReentrantLock(true);
    /** Whether the table was usable, and no statement was refused since. */
    private volatile boolean isPresent;

    private volatile boolean hasConnected;

    /** Finds the tables. It blocks for a bounded time. */
    interface Tables {
        TablePlace place() throws InterruptedException;
    }

    /** {@code isReached} tells whether the node's first connection works. */
    TableJobRecords(Connector connector, Namespace namespace, String node, Tables tables, BooleanSupplier isReached) {
        this(connector, new JobLink(connector, namespace, node), tables, isReached, false);
    }

    private TableJobRecords(
            Connector connector, JobLink link, Tables tables, BooleanSupplier isReached, boolean isVisitor) {
        this.connector = connector;
        this.link = link;
        this.tables = tables;
        this.isReached = isReached;
        this.isVisitor = isVisitor;
    }

    public static TableJobRecords ofVisitor(Connector connector, Namespace namespace, TablePlace place) {
        JobLink link = new JobLink(connector, namespace, TableDirectory.VISITOR);
        return new TableJobRecords(connector, link, () -> place, () -> false, true);
    }

    /** A pool or a limit that was sized for one connection must not stop the jobs, so it counts as an absence. */
    @Override
    public Optional<Problem> absence() {
        if (isPresent) {
            return Optional.empty();
        }
        try {
            Optional<Problem> absence = call(table -> table.absence(isVisitor), any -> true);
            isPresent = absence.isEmpty();
            return absence;
        } catch (Failure e) {
            if (e.kind == Failure.Kind.NO_CONNECTION && !hasConnected && isReached.getAsBoolean()) {
                return Optional.of(Problems.oneConnectionOnly(e.problem));
            }
            throw e;
        }
    }

    @Override
    public Map<String, String> read(Collection<String> ids) {
        return ids.isEmpty() ? Map.of() : call(table -> table.read(ids), any -> true);
    }

    @Override
    public Map<String, String> readAll() {
        return call(JobTable::readAll, any -> true);
    }

    /** A second attempt that finds another text proves nothing, because the first attempt may have written it. */
    @Override
    public boolean replace(String id, String expected, String text) {
        NoteBoard.check(id, text);
        return call(table -> table.replace(id, expected, text), written -> written);
    }

    @Override
    public Optional<OutputStore> outputs() {
        return Optional.of(new Outputs());
    }

    private final class Outputs implements OutputStore {
        @Override
        public String version(Key key) {
            return call(table -> table.outputs().version(key), any -> true);
        }

        @Override
        public boolean replace(Key key, String expected, String version, byte[] content) {
            return call(table -> table.outputs().replace(key, expected, version, content, Instant.now()), any -> true);
        }

        @Override
        public Optional<byte[]> read(Key key) {
            return call(table -> table.outputs().read(key), any -> true);
        }

        @Override
        public void remove(Key key) {
            var unused = call(table -> table.outputs().remove(key), any -> true);
        }

        @Override
        public void retain(Collection<Key> keys) {
            var unused = call(table -> table.outputs().retain(keys, Instant.now()), any -> true);
        }
    }

    private <T> T call(Work<T> work, Predicate<T> isCertainAfterFailure) {
        try {
            TablePlace place = tables.place();
            if (!turn.tryLock(TURN_LIMIT.toNanos(), TimeUnit.NANOSECONDS)) {
                throw new LocksUnavailableException(
                        Problems.noReply(connector.where(), TURN_LIMIT).toString(), null);
            }
            try {
                return twice(place, work, isCertainAfterFailure);
            } finally {
                turn.unlock();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LocksUnavailableException("Interrupted while waiting for the records of jobs.", e);
        }
    }

    /** The first connection may have died while it was idle, here or in a pool. */
    private <T> T twice(TablePlace place, Work<T> work, Predicate<T> isCertainAfterFailure)
            throws InterruptedException {
        Work<T> connected = table -> {
            hasConnected = true;
            return work.on(table);
        };
        try {
            return link.call(place, FIRST_LIMIT, connected);
        } catch (Failure first) {
            if (first.kind != Failure.Kind.BROKEN) {
                isPresent &= first.kind != Failure.Kind.REFUSED;
                throw first;
            }
            T result = link.call(place, JobLink.LIMIT, connected);
            if (!isCertainAfterFailure.test(result)) {
                throw first;
            }
            return result;
        }
    }

    @Override
    public void close() {
        link.close();
    }
}
