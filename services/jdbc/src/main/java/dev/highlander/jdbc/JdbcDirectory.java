package dev.highlander.jdbc;

import dev.highlander.jdbc.internal.connection.LogIns;
import dev.highlander.jdbc.internal.connection.UrlConnector;
import dev.highlander.jdbc.internal.protocol.TableRules;
import dev.highlander.jdbc.internal.session.AsciiText;
import dev.highlander.jdbc.internal.session.Errors;
import dev.highlander.jdbc.internal.session.KeyId;
import dev.highlander.jdbc.internal.session.Problems;
import dev.highlander.jdbc.internal.session.RefusedException;
import dev.highlander.jdbc.internal.session.Statements;
import dev.highlander.jdbc.internal.session.TableSql;
import dev.highlander.jdbc.internal.session.TableSql.Sql;
import dev.highlander.jdbc.internal.session.Tables;
import dev.highlander.lock.Holder;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Namespace;
import dev.highlander.time.Time;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Tells who holds which key in the tables of a database, without being a node there. */
public final class JdbcDirectory {
    private static final long LOOK_MILLIS = 100;
    /** Leaves time for a URL whose first host is silent. */
    private static final Duration LOG_IN_LIMIT = Duration.ofSeconds(20);

    private final UrlConnector connector;
    private final @Nullable String schema;
    /** The last heartbeat of each run, kept from one reading to the next. */
    private final Map<String, Beat> beats = new HashMap<>();

    /**
     * A key that a node holds.
     *
     * @param silent whether that node has sent no heartbeat for half of its lease. It may be frozen, cut off or dead.
     */
    public record Held(Key key, Holder holder, boolean silent) {}

    /** A row of the join. */
    private record Row(String id, Key key, Holder holder, String run, Lease lease) {}

    /**
     * The last heartbeat of a run.
     *
     * @param since when it was first read, by {@link System#nanoTime}
     * @param seen whether it came while this object was watching
     */
    private record Beat(long count, long since, boolean seen) {}

    /** For the database at a JDBC URL, which may contain user and password. */
    public JdbcDirectory(String url) {
        this.connector = new UrlConnector(url, new Properties());
        this.schema = null;
    }

    /** For tables in a {@linkplain JdbcLocks.Builder#schema named schema}. */
    public JdbcDirectory(String url, String schema) {
        this.connector = new UrlConnector(url, new Properties());
        this.schema = JdbcLocks.checkSchema(schema);
    }

    /**
     * Reads the keys of a namespace that are held, and those that are numbers. This blocks until each holder has sent a
     * heartbeat, which takes 0.2 of its lease. A holder that sends none for 1.25 leases holds nothing any more, because any
     * node may take its keys.
     *
     * @throws UnavailableException if the tables can't be read
     */
    public List<Held> read(Namespace namespace) throws InterruptedException {
        return read(namespace, JdbcDirectory::deadAfter);
    }

    /**
     * Does the same, but waits for half of a lease at most, and shows a holder as silent until it holds nothing any more. This
     * is for callers who look again and again.
     *
     * @throws UnavailableException if the tables can't be read
     */
    public List<Held> glance(Namespace namespace) throws InterruptedException {
        return read(namespace, JdbcDirectory::silentAfter);
    }

    /**
     * Reads the {@linkplain JdbcLocks#notes() notes} of a namespace, by their ids. There are none where the table is missing.
     *
     * @throws UnavailableException if the database can't be asked
     */
    public Map<String, String> notes(Namespace namespace) {
        try (Connection connection = open()) {
            return Tables.notes(on(connection), KeyId.of(namespace));
        } catch (SQLException e) {
            if (Errors.isRefused(e)) {
                return Map.of();
            }
            throw new UnavailableException(Problems.of(e, connector.where()), e);
        }
    }

    /** Some drivers wait for ever for a server that is frozen. */
    private Connection open() {
        LogIns logIns = new LogIns(Time.system(), connector, "directory");
        try {
            return logIns.next()
                    .orTimeout(LOG_IN_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        } catch (CompletionException e) {
            Throwable why = Objects.requireNonNullElse(e.getCause(), e);
            throw new UnavailableException(
                    why instanceof TimeoutException
                            ? Problems.noReply(connector.where(), LOG_IN_LIMIT)
                            : Problems.of(why, connector.where()),
                    why);
        } finally {
            logIns.close();
        }
    }

    private Statements on(Connection connection) throws SQLException {
        try {
            return Statements.on(connection, Lease.DEFAULT, schema);
        } catch (RefusedException e) {
            throw new UnavailableException(e.problem(), e);
        }
    }

    private synchronized List<Held> read(Namespace namespace, ToLongFunction<Lease> patience)
            throws InterruptedException {
        try (Connection connection = open()) {
            Statements statements = on(connection);
            List<Row> rows = firstRows(statements, namespace);
            while (true) {
                readBeats(statements);
                if (!rows.stream().allMatch(row -> beats.containsKey(row.run))) {
                    rows = rows(statements, namespace); // another node may have the key now
                    continue;
                }
                long now = System.nanoTime();
                if (rows.stream()
                        .allMatch(row -> isAlive(row, now) || silence(row, now) > patience.applyAsLong(row.lease))) {
                    return rows.stream()
                            .filter(row -> silence(row, now) <= deadAfter(row.lease))
                            .map(row -> new Held(row.key, row.holder, !isAlive(row, now)))
                            .toList();
                }
                TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
            }
        } catch (SQLException e) {
            throw new UnavailableException(Problems.of(e, connector.where()), e);
        }
    }

    private boolean isAlive(Row row, long now) {
        return beat(row).seen && silence(row, now) <= silentAfter(row.lease);
    }

    private long silence(Row row, long now) {
        return now - beat(row).since;
    }

    private Beat beat(Row row) {
        return Objects.requireNonNull(beats.get(row.run));
    }

    private static long silentAfter(Lease lease) {
        return lease.heartbeat() + lease.replyLimit();
    }

    private static long deadAfter(Lease lease) {
        return new TableRules(lease).deadAfter(lease.nanos());
    }

    private List<Row> firstRows(Statements statements, Namespace namespace) throws SQLException {
        try {
            return rows(statements, namespace);
        } catch (SQLException e) {
            if (!Errors.isRefused(e)) {
                throw e;
            }
            Set<String> schemas = statements.dialect().hasSchemas() ? statements.schemasWithTables() : Set.of();
            throw new UnavailableException(Problems.unreadable(e, connector.where(), schemas), e);
        }
    }

    private static List<Row> rows(Statements statements, Namespace namespace) throws SQLException {
        return statements
                .query(
                        Sql.of(TableSql.DIRECTORY),
                        row -> new Row(
                                row.getString(1),
                                Key.parse(AsciiText.read(row.getString(2))),
                                Tables.holder(row.getString(4), row.getLong(3)),
                                row.getString(5),
                                Lease.of(Duration.ofMillis(row.getLong(6)))))
                .stream()
                .filter(row -> KeyId.of(row.key, namespace).equals(row.id))
                .toList();
    }

    private void readBeats(Statements statements) throws SQLException {
        Map<String, Long> counts = statements.queryMap(Sql.of(TableSql.POLL), row -> row.getLong(2));
        long now = System.nanoTime();
        counts.forEach((run, count) -> {
            Beat last = beats.get(run);
            if (last == null || last.count != count) {
                beats.put(run, new Beat(count, now, last != null));
            }
        });
        beats.keySet().retainAll(counts.keySet());
    }

    /** The URL of the database, without user and password. */
    @Override
    public String toString() {
        return connector.where();
    }
}
