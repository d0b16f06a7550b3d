package dev.highlander.jdbc.internal.sql;

import dev.highlander.internal.access.ClosedSessions;
import dev.highlander.internal.access.ConnectingDirectory;
import dev.highlander.internal.access.KeptConnection;
import dev.highlander.internal.access.LastTerm;
import dev.highlander.internal.access.LastTerm.End;
import dev.highlander.internal.access.LeasedDirectory;
import dev.highlander.internal.database.PostgresPrimary;
import dev.highlander.jdbc.internal.connection.Connector;
import dev.highlander.jdbc.internal.connection.DataSourceConnector;
import dev.highlander.jdbc.internal.connection.LogIns;
import dev.highlander.jdbc.internal.protocol.TableRules;
import dev.highlander.jdbc.internal.sql.TableSql.Sql;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Holder;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory.Entry;
import dev.highlander.lock.KeyDirectory.Roster;
import dev.highlander.lock.KeyDirectory.State;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Subscription;
import dev.highlander.time.Time;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Reads the holder of each key from the tables of a database, without joining as a node. */
public final class TableDirectory {
    /** The name of a node that only carries the requests of a visitor. The roster leaves it out. */
    public static final String VISITOR = "highlander-visitor";

    private static final long LOOK_MILLIS = 100;
    /** Leaves time for a URL whose first host does not answer. */
    private static final Duration LOG_IN_LIMIT = Duration.ofSeconds(20);

    private static final int CHECK_SECONDS = 5;

    private final Connector connector;
    private final @Nullable String schema;
    private final boolean isPortable;
    private final KeptConnection<Connection> kept;
    private final Lock reading = new ReentrantLock();
    /** The last heartbeat of each life, kept from one reading to the next. */
    private final Map<String, Beat> beats = new HashMap<>();

    private interface Directory extends ConnectingDirectory, LeasedDirectory {}

    private interface Question<T> {
        T ask(Connection connection) throws SQLException, RefusedException, InterruptedException;
    }

    /** A row of {@link TableSql#DIRECTORY}. */
    private record Row(String id, Key key, Holder holder, String life, Lease lease) {
        static Row read(ResultSet row) throws SQLException {
            return new Row(
                    row.getString(1),
                    Key.parse(AsciiText.read(row.getString(2))),
                    Tables.holder(row.getString(4), row.getLong(3)),
                    row.getString(5),
                    Lease.of(Duration.ofMillis(row.getLong(6))));
        }
    }

    /** A row of {@link TableSql#KEYS}. */
    private record Claimed(String id, LastTerm term) {

        /** A token is the time of its take, in milliseconds. */
        static Claimed read(ResultSet row) throws SQLException {
            String id = row.getString(1);
            Key key = Key.parse(AsciiText.read(row.getString(2)));
            Optional<String> node = Optional.ofNullable(row.getString(3)).map(AsciiText::read);
            String life = row.getString(4).strip();
            long token = row.getLong(5);
            Duration lease = Duration.ofMillis(row.getLong(6));
            End end = life.equals("-")
                    ? End.STOPPED
                    : node.isPresent() || LifeId.releasesItsKeys(life) ? End.OPEN : End.UNKNOWN;
            return new Claimed(
                    id,
                    new LastTerm(
                            key, token, end, node, Optional.of(Instant.ofEpochMilli(token)), node.map(_ -> lease)));
        }
    }

    /** A row of {@link TableSql#NODES}. */
    private record Member(String life, String name, Lease lease) {
        static Member read(ResultSet row) throws SQLException {
            return new Member(
                    row.getString(1), AsciiText.read(row.getString(2)), Lease.of(Duration.ofMillis(row.getLong(3))));
        }
    }

    /**
     * The last heartbeat of a life.
     *
     * @param since when this heartbeat was first read, by {@link System#nanoTime}
     * @param seen whether the heartbeat came while this object was watching
     */
    private record Beat(long count, long since, boolean seen) {}

    /** A null schema means the connection's default schema. */
    public TableDirectory(Connector connector, @Nullable String schema, boolean isPortable) {
        this.isPortable = isPortable;
        this.connector = connector;
        this.schema = schema == null ? null : checkSchema(schema);
        // Highlander's timeouts stay set on the connection, so a pool must not hand it out again.
        this.kept = new KeptConnection<>(
                System::nanoTime,
                TableDirectory::works,
                used -> LogIns.close(used, connector instanceof DataSourceConnector));
    }

    public static String checkSchema(String name) {
        if (name.isBlank() || !name.equals(name.strip())) {
            throw new IllegalArgumentException("The schema \"" + name
                    + "\" is blank, or has blanks at its ends. Remove the blanks, or leave the setting out.");
        }
        return name;
    }

    /**
     * Returns the directory of held keys: those of {@code namespace}, and numeric keys, which belong to no namespace.
     *
     * <p>A reading waits until each holder has sent a heartbeat, which takes 0.2 of its lease. A holder that sends none for
     * half of its lease is shown as silent, and a glance waits only that long. After 1.25 leases of silence the holder is left
     * out, because any node may take its keys.
     */
    public ConnectingDirectory of(Namespace namespace) {
        return new Directory() {
            @Override
            public Subscription keepConnection() {
                return connector.borrows() ? () -> {} : kept.keep();
            }

            @Override
            public List<Entry> read() throws InterruptedException {
                return entries(namespace, TableDirectory::deadAfter);
            }

            @Override
            public List<Entry> glance() throws InterruptedException {
                return entries(namespace, TableDirectory::silentAfter);
            }

            @Override
            public Roster roster() throws InterruptedException {
                return names(namespace);
            }

            @Override
            public List<Duration> leases() throws InterruptedException {
                return ask(connection -> first(on(connection), TableSql.NODES, Member::read)).stream()
                        .filter(node -> LifeId.mayBeOf(node.life, namespace) && !node.name.equals(VISITOR))
                        .map(node -> node.lease.length())
                        .toList();
            }

            @Override
            public Optional<String> writeRefusal() throws InterruptedException {
                return ask(connection -> readOnly(on(connection)));
            }

            @Override
            public Optional<List<LastTerm>> lastTerms() throws InterruptedException {
                return Optional.of(ask(connection -> claimed(on(connection), namespace)).stream()
                        .filter(term -> term.token() > 0)
                        .toList());
            }
        };
    }

    /**
     * Reads the notes of a namespace, by their ids. Empty if the table is missing.
     *
     * @throws LocksUnavailableException if the database can't be asked, or the table can't be read
     */
    public Optional<Map<String, String>> notes(Namespace namespace) throws InterruptedException {
        return ask(connection -> new NoteTable(on(connection), KeyId.of(namespace)).read());
    }

    /** Lets a visitor use the records of jobs on the connection of this directory, until {@code work} returns. */
    public <T> T withJobTable(Namespace namespace, Function<JobTable, T> work) throws InterruptedException {
        return ask(connection -> {
            Statements statements = on(connection);
            TableLocation location = new TableLocation(statements.dialect(), statements.fullPrefix(), "");
            JobTable table = new JobTable(Statements.at(connection, location), namespace, false);
            table.refuseReplica(connector.where());
            return work.apply(table);
        });
    }

    private <T> T ask(Question<T> question) throws InterruptedException {
        try (KeptConnection<Connection>.Use use = kept.use(this::open)) {
            return question.ask(use.connection());
        } catch (RefusedException e) {
            throw unavailable(e.problem(), e);
        } catch (SQLException e) {
            throw unavailable(Problems.of(e, connector.where()), e);
        }
    }

    /** For questions that use {@link #beats}. */
    private <T> T askInTurn(Question<T> question) throws InterruptedException {
        reading.lockInterruptibly();
        try {
            return ask(question);
        } finally {
            reading.unlock();
        }
    }

    /**
     * Waits for no heartbeat. So the row of a dead node counts as connected until another node deletes it, or until this object
     * has seen it silent for 1.25 leases.
     */
    private Roster names(Namespace namespace) throws InterruptedException {
        return askInTurn(connection -> {
            Statements statements = on(connection);
            Set<String> holders = new HashSet<>();
            Set<Key> keys = new HashSet<>();
            for (LastTerm term : claimed(statements, namespace)) {
                keys.add(term.key());
                term.node().ifPresent(holders::add);
            }
            List<Member> members = statements.query(Sql.of(TableSql.NODES), Member::read);
            readBeats(statements);
            long now = System.nanoTime();
            List<String> connected = members.stream()
                    .filter(node -> LifeId.mayBeOf(node.life, namespace) && !node.name.equals(VISITOR))
                    .filter(node -> beats.containsKey(node.life) && silence(node.life, now) <= deadAfter(node.lease))
                    .map(Member::name)
                    .toList();
            return new Roster(Optional.of(connected), holders, keys);
        });
    }

    private Connection open() throws InterruptedException {
        return ClosedSessions.outwait(this::logIn, Problems::isAtConnectionLimit);
    }

    /** Connects with a time limit, because some drivers wait for ever for a frozen server. */
    private Connection logIn() throws InterruptedException {
        LogIns logIns = new LogIns(Time.system(), connector, "directory");
        CompletableFuture<Connection> logIn = logIns.next();
        try {
            return logIn.get(LOG_IN_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw unavailable(Problems.noReply(connector.where(), LOG_IN_LIMIT), e);
        } catch (ExecutionException e) {
            Throwable why = Objects.requireNonNullElse(e.getCause(), e);
            throw unavailable(Problems.of(why, connector.where()), why);
        } finally {
            logIn.cancel(false); // A connection that comes later is closed.
            logIns.close();
        }
    }

    private static boolean works(Connection connection) {
        try {
            return connection.isValid(CHECK_SECONDS);
        } catch (SQLException | RuntimeException _) {
            return false;
        }
    }

    /** Asks for the server's settings, because a write could also fail for this user alone. */
    private Optional<String> readOnly(Statements statements) throws SQLException {
        if (statements.dialect() == Dialect.POSTGRES) {
            return statements.tryToQuery(Sql.of(PostgresPrimary.WRITE_REFUSAL), row -> row.getString(1)).stream()
                    .findFirst();
        }
        try {
            var _ = Admission.checkRole(statements, connector.where());
            return Optional.empty();
        } catch (RefusedException e) {
            return Optional.of(e.problem().what());
        }
    }

    private Statements on(Connection connection) throws SQLException, RefusedException {
        return Statements.on(connection, Lease.DEFAULT, schema, isPortable);
    }

    private List<Entry> entries(Namespace namespace, ToLongFunction<Lease> timeout) throws InterruptedException {
        return askInTurn(connection -> {
            Statements statements = on(connection);
            List<Row> rows = rows(statements, namespace);
            while (true) {
                readBeats(statements);
                if (!rows.stream().allMatch(row -> beats.containsKey(row.life))) {
                    rows = rows(statements, namespace); // another node may have the key now
                    continue;
                }
                long now = System.nanoTime();
                if (rows.stream()
                        .allMatch(
                                row -> isAlive(row, now) || silence(row.life, now) > timeout.applyAsLong(row.lease))) {
                    return rows.stream()
                            .filter(row -> silence(row.life, now) <= deadAfter(row.lease))
                            .map(row -> new Entry(
                                    row.key,
                                    isAlive(row, now) ? State.HELD : State.SILENT,
                                    Optional.of(row.holder),
                                    Optional.empty()))
                            .toList();
                }
                TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
            }
        });
    }

    private static LocksUnavailableException unavailable(Problem problem, Throwable cause) {
        return new LocksUnavailableException(problem.toString(), cause);
    }

    private boolean isAlive(Row row, long now) {
        return beat(row.life).seen && silence(row.life, now) <= silentAfter(row.lease);
    }

    private long silence(String life, long now) {
        return now - beat(life).since;
    }

    private Beat beat(String life) {
        return Objects.requireNonNull(beats.get(life));
    }

    private static long silentAfter(Lease lease) {
        return lease.heartbeat() + lease.replyLimit();
    }

    private static long deadAfter(Lease lease) {
        return new TableRules(lease).deadAfter(lease.nanos());
    }

    /** Runs the first query of a reading, and explains a refusal. */
    private <T> List<T> first(Statements statements, String query, Statements.RowReader<T> reader) throws SQLException {
        try {
            return statements.query(Sql.of(query), reader);
        } catch (SQLException e) {
            Errors.rethrowUnlessRefused(e);
            Set<String> schemas = statements.dialect().hasSchemas() ? statements.schemasWithTables() : Set.of();
            throw unavailable(Problems.unreadable(e, connector.where(), schemas), e);
        }
    }

    private List<LastTerm> claimed(Statements statements, Namespace namespace) throws SQLException {
        return first(statements, TableSql.KEYS, Claimed::read).stream()
                .filter(row -> KeyId.of(row.term.key(), namespace).equals(row.id))
                .map(Claimed::term)
                .toList();
    }

    private List<Row> rows(Statements statements, Namespace namespace) throws SQLException {
        return first(statements, TableSql.DIRECTORY, Row::read).stream()
                .filter(row -> KeyId.of(row.key, namespace).equals(row.id))
                .toList();
    }

    private void readBeats(Statements statements) throws SQLException {
        Map<String, Long> counts = statements.queryMap(Sql.of(TableSql.POLL), row -> row.getLong(2));
        long now = System.nanoTime();
        counts.forEach((life, count) -> {
            Beat last = beats.get(life);
            if (last == null || last.count != count) {
                beats.put(life, new Beat(count, now, last != null));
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
