package dev.highlander.postgres.internal.session;

import dev.highlander.internal.database.PgpoolAnswers;
import dev.highlander.internal.database.PostgresPrimary;
import dev.highlander.lock.Lease;
import dev.highlander.postgres.internal.protocol.Intervals;
import dev.highlander.postgres.internal.protocol.ProtocolProblems;
import dev.highlander.postgres.internal.schema.Timeline;
import dev.highlander.postgres.internal.session.LedgerAdmission.LedgerAccess;
import dev.highlander.postgres.internal.session.LockRequests.Places;
import dev.highlander.postgres.internal.text.DatabaseEncoding;
import dev.highlander.postgres.internal.url.ServerSettings;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;

/**
 * The checks that a new session passes before it may hold locks. Each has its own {@link Problems problem}.
 *
 * <p>An interrupted hold waits for them, so they take only three round trips: {@link #greet} changes nothing behind a pooler, {@link
 * #prepare} does nothing that other nodes rely on, and {@link #join} takes the shared locks.
 *
 * <p>The settings make the server end the session of a silent node soon after its lease. They only make takeovers faster.
 * Safety rests on the settle of the new holder, whatever the server does.
 */
public final class Admission {
    /** CockroachDB and others give their own name. YugabyteDB adds to the version. */
    private static final Pattern POSTGRES = Pattern.compile("PostgreSQL (?!\\S*-YB-|.*Redshift)");

    private final Connection connection;
    private final Connector.Waker waker;
    private final SessionSettings settings;
    private final ReservationMark mark;
    private final JdbcNeighbours neighbours;
    private final Migrations migrations;
    private final Set<String> failing;

    private boolean isDirect;
    private int backend;
    private int clientPort;
    private boolean showsLog;
    private @Nullable Places places;
    private @Nullable String serverStart;
    private String storeIdentity = "";

    /** {@code failing} belongs to {@link Batch}, and is the same for all sessions of a node. */
    Admission(
            Connector.Link link,
            SessionSettings settings,
            ReservationMark mark,
            JdbcNeighbours neighbours,
            Migrations migrations,
            Set<String> failing) {
        this.connection = link.connection();
        this.waker = link.waker();
        this.settings = settings;
        this.mark = mark;
        this.neighbours = neighbours;
        this.migrations = migrations;
        this.failing = failing;
    }

    /**
     * The result of an admission.
     *
     * @param backend the number of the session's backend
     * @param timeline how to read the timeline of the server
     * @param serverStart when the server has started, or null if it refuses to tell
     * @param storeIdentity tells this server and database from all others but their copies; empty if the server refuses to tell
     * @param ledger the ledger that the session keeps, or null
     */
    record Admitted(
            int backend,
            Timeline timeline,
            Places places,
            @Nullable String serverStart,
            String storeIdentity,
            @Nullable LedgerAccess ledger) {}

    /**
     * Admits the session, or throws.
     *
     * @param poolerCheck runs if the session's backend differs from the one that the driver logged in to, which suggests a pooler
     * @param otherLease gets the milliseconds of a lease for which this session is refused
     */
    Admitted admit(PoolerCheck poolerCheck, LongConsumer otherLease) throws Exception {
        // Warnings of the log-in do not matter here. A collation of another version causes one each time.
        connection.clearWarnings();
        Query.keepTogether(connection);
        PGConnection driver = connection.unwrap(PGConnection.class);
        int threshold = driver.getPrepareThreshold();
        driver.setPrepareThreshold(0);
        greet(driver.getBackendPID());
        if (!isDirect) {
            poolerCheck.pass();
            connection.clearWarnings(); // with client_min_messages = log, its commits cause some
        }
        // Nothing above may change the session, because a pooler might give it to other clients.
        prepare();
        boolean mayPrepareStatements = threshold > 0 && !isBehindPgpool();
        Admitted admitted = join(showsLog ? Timeline.OF_LOG : Timeline.of(connection), otherLease);
        if (mayPrepareStatements) {
            driver.setPrepareThreshold(threshold);
        }
        return admitted;
    }

    /**
     * Pgpool-II stalls if a notification crosses a request for a prepared statement. It then waits for the answer to the Bind, which the
     * server withholds until the Sync. A request that begins with a Parse is safe, because Pgpool adds a Flush to that.
     *
     * <p>Pgpool may pass on the backend's number, so only the port proves that nothing stands in between.
     */
    private boolean isBehindPgpool() throws SQLException {
        if (waker instanceof WakeableSocket socket && socket.getLocalPort() == clientPort) {
            return false;
        }
        Connection driver = Query.driverOf(connection);
        String url = String.valueOf(driver.getMetaData().getURL());
        try {
            return PgpoolAnswers.isInFrontOf(driver, url, new SessionConnection.Asker(driver)::isBehindPgpool);
        } catch (SQLException e) {
            Problems.rethrowIfOfConnection(e);
            return false; // another proxy has refused the question in its own way
        }
    }

    private void greet(int loggedInTo) throws SQLException, RefusedException {
        Batch batch = new Batch(connection);
        batch.ask("select pg_catalog.version()", List.of(), Admission::refuseOthers);
        batch.ask(
                Sql.LIMIT_SILENCE + Sql.IF_BACKEND_IS,
                List.of(silence(Duration.ZERO), loggedInTo),
                rows -> isDirect = rows.next());
        batch.send();
    }

    private void prepare() throws SQLException, RefusedException {
        Batch batch = new Batch(connection, failing);
        batch.add(Sql.CATALOG_FIRST);
        batch.ask(Sql.IDENTITY, List.of(), this::identify);
        applySettings(batch);
        batch.ask(Sql.PLACES, List.of(), rows -> places = Places.of(rows));
        batch.attempt(
                "select " + Timeline.OF_LOG.sql() + " where not pg_is_in_recovery()",
                List.of(),
                rows -> showsLog = rows.next());
        batch.attempt(
                "select extract(epoch from pg_postmaster_start_time())::text",
                List.of(),
                rows -> serverStart = rows.next() ? rows.getString(1) : null);
        batch.attempt(
                "select system_identifier || ' ' || d.oid from pg_control_system(), pg_database d where datname = current_database()",
                List.of(),
                rows -> storeIdentity = rows.next() ? rows.getString(1) : "");
        batch.attempt("select inet_client_port()", List.of(), rows -> clientPort = rows.next() ? rows.getInt(1) : 0);
        mark.checkRights(batch);
        neighbours.findTables(batch);
        batch.send();
    }

    private Admitted join(Timeline timeline, LongConsumer otherLease) throws SQLException, RefusedException {
        Batch batch = new Batch(connection);
        checkSettings(batch);
        if (!isDirect) {
            batch.sendOnce(); // a pooler that has lost the settings might leave the locks to another client
            batch = new Batch(connection);
        }
        ForcedFlush.probe(batch); // a start needs this, so a refusal should show before a key is taken
        // The mark is the first lock, because a holder that sees a node without it may stop its run.
        mark.take(connection, batch);
        takeLeaseLock(batch, otherLease);
        listening(settings.channel()).forEach(batch::add);
        LedgerAdmission ledger = new LedgerAdmission(connection, settings, timeline);
        ledger.prepare(batch);
        batch.sendOnce();
        Places known = Objects.requireNonNull(places);
        return new Admitted(
                backend, timeline, known, serverStart, storeIdentity, ledger.admit(known.database(), migrations));
    }

    /** Refuses other databases that speak the protocol of Postgres. Their advisory locks may not be exclusive. */
    private static void refuseOthers(ResultSet row) throws SQLException, RefusedException {
        row.next();
        String version = row.getString(1);
        if (!POSTGRES.matcher(version).lookingAt()) {
            throw new RefusedException(Problems.notPostgres(version));
        }
    }

    /**
     * Prepares a new connection that holds no locks. The server's own functions come first in the search path, and the server
     * ends the session if its client is cut off.
     *
     * <p>No statement is prepared, because the connection may later listen {@linkplain #isBehindPgpool behind Pgpool-II}. Behind a
     * pooler, other clients may get the session. So the search path is changed there only if it names {@code pg_catalog}, which otherwise
     * comes first anyway.
     *
     * @return whether the connection is direct
     * @throws RefusedException if the search path or the role must be changed, but the pooler shares the session
     */
    public static boolean admitVisitor(Connection connection, Connector connector) throws Exception {
        Query.keepTogether(connection);
        connection.unwrap(PGConnection.class).setPrepareThreshold(0);
        // This comes first, because a cut during an earlier statement would leave the session open.
        boolean isDirect = limitSilence(connection, Duration.ZERO);
        if (isDirect) {
            Query.run(connection, Sql.CATALOG_FIRST);
        } else if (Query.one(connection, Sql.PATH_NAMES_CATALOG) != null) {
            PoolerCheck.passAsVisitor(connection, connector);
            Query.run(connection, Sql.CATALOG_FIRST);
        } else if (PoolRights.mayChangeRole(connection, connector.pool())) {
            PoolerCheck.passAsVisitor(connection, connector);
        }
        return isDirect;
    }

    /** Like {@link #admitVisitor}, for a connection that never listens. It prepares its statements unless it is behind a pooler. */
    public static void admitWriter(Connection connection, Connector connector) throws Exception {
        Query.keepTogether(connection);
        PGConnection driver = connection.unwrap(PGConnection.class);
        int threshold = driver.getPrepareThreshold();
        if (admitVisitor(connection, connector)) {
            driver.setPrepareThreshold(threshold);
        }
    }

    /**
     * Makes the server end the session after it has been idle for {@code planned} plus a default lease. A session behind a
     * pooler is left alone, because the setting might reach other clients.
     *
     * @return false if the session was left alone
     */
    public static boolean limitSilence(Connection connection, Duration planned) throws SQLException {
        int backend = connection.unwrap(PGConnection.class).getBackendPID();
        return Query.one(connection, Sql.LIMIT_SILENCE + Sql.IF_BACKEND_IS, silence(planned), backend) != null;
    }

    private static String silence(Duration planned) {
        return Long.toString(
                Math.min(Integer.MAX_VALUE, planned.plus(Lease.DEFAULT.length()).toMillis()));
    }

    public static void listen(Connection connection, String channel) throws SQLException {
        Query.run(connection, String.join(";\n", listening(channel)));
    }

    private static List<String> listening(String channel) {
        // This call drops notifications that no session still needs. Without it, older servers such as 14.20 and 17.7
        // fail the LISTEN (58P01) if the transaction of a queued notification has been frozen.
        return List.of("select pg_notification_queue_usage()", "listen \"" + channel + "\"");
    }

    private void identify(ResultSet row) throws SQLException, RefusedException {
        row.next();
        backend = row.getInt(1);
        if (row.getInt(2) < 140_000) {
            throw new RefusedException(Problems.tooOld(row.getString(3)));
        }
        if (row.getBoolean(4)) {
            throw new RefusedException(ProtocolProblems.inRecovery());
        }
        if (row.getBoolean(5)) {
            throw new RefusedException(Problems.readOnly());
        }
        if (settings.synchronous() && row.getString(7).isBlank()) {
            throw new RefusedException(Problems.notSynchronous());
        }
        if (row.getInt(6) > 0) {
            throw new RefusedException(Problems.locksHeld());
        }
    }

    private Map<String, String> neededSettings() {
        Map<String, String> needed = ServerSettings.needed(settings.lease());
        // The server reports a cancelled wait for a standby only as a warning. Lower levels don't affect results.
        needed.put("client_min_messages", "warning");
        return needed;
    }

    private void applySettings(Batch batch) {
        Lease lease = settings.lease();
        batch.add(Sql.LIMIT_SILENCE, Long.toString(Intervals.silenceMillis(lease)));
        Map<String, String> useful = ServerSettings.useful(lease);
        useful.put(
                "application_name", DatabaseEncoding.ofSession(settings.node().name()));
        // The statements are always the same, and each takes longer to plan than to execute.
        useful.put("plan_cache_mode", "force_generic_plan");
        useful.put("jit", "off");
        // Otherwise a backslash in a parameter of a simple query causes a warning, which ends the session.
        useful.put("standard_conforming_strings", "on");
        // At a stricter level, a table that ALTER TABLE has just rewritten looks empty, so its reservations would be
        // missed.
        useful.put("default_transaction_isolation", "read committed");
        for (Map.Entry<String, String> setting : neededSettings().entrySet()) {
            batch.add(Sql.SET, setting.getKey(), setting.getValue());
        }
        for (Map.Entry<String, String> setting : useful.entrySet()) {
            batch.attempt(Sql.SET, List.of(setting.getKey(), setting.getValue()), null);
        }
    }

    /** Only a later transaction can show that the settings last. */
    private void checkSettings(Batch batch) {
        for (Map.Entry<String, String> setting : neededSettings().entrySet()) {
            batch.ask(Sql.READ_SETTING, List.of(setting.getKey()), row -> {
                String got = row.next() ? row.getString(1) : null;
                if (!setting.getValue().equals(got)) {
                    throw new RefusedException(Problems.settingLost(setting.getKey(), setting.getValue(), got));
                }
            });
        }
    }

    /**
     * Rule 9: takes a shared lock whose second number is the lease. The lock shows other nodes this node's lease and whether
     * it keeps a ledger, even while this node is frozen. It also proves that the server has advisory locks. The lock is taken
     * before the other nodes' locks are read, so if two nodes connect at once, at least one sees the other.
     */
    private void takeLeaseLock(Batch batch, LongConsumer otherLease) {
        int nodes = settings.leaseLock().classId();
        int lease = settings.leaseLock().objId();
        batch.add(Sql.TAKE_SHARED_LOCK, nodes, lease);
        batch.ask(Sql.SHOWN_LEASE_LOCK, List.of(nodes, lease), row -> {
            if (!row.next() || row.getInt(1) != 1) {
                throw new RefusedException(Problems.locksNotShown());
            }
        });
        batch.ask(PostgresPrimary.only(Sql.OTHER_LEASE), List.of(nodes, lease, lease), row -> {
            if (row.next()) {
                refuseOther(row.getInt(1), otherLease);
            }
        });
    }

    /** {@code theirs} is another node's lease. It is negative if that node keeps the ledger. */
    private void refuseOther(int theirs, LongConsumer otherLease) throws RefusedException {
        if (settings.keepsLedger() && theirs <= 0) {
            return;
        }
        otherLease.accept(Math.abs((long) theirs));
        if (!settings.keepsLedger()) {
            throw new RefusedException(
                    theirs < 0
                            ? LedgerProblems.othersKeepOne(-theirs)
                            : ProtocolProblems.leaseDiffers(settings.lease(), theirs));
        }
        throw new RefusedException(LedgerProblems.othersKeepNone(theirs));
    }
}
