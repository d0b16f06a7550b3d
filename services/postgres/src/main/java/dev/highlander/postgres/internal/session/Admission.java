package dev.highlander.postgres.internal.session;

import dev.highlander.lock.Lease;
import dev.highlander.postgres.internal.protocol.Intervals;
import dev.highlander.postgres.internal.protocol.ProtocolProblems;
import dev.highlander.postgres.internal.url.ServerSettings;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;

/**
 * The checks that a new session passes before it may hold locks. Each has its own {@link Problems problem}.
 *
 * <p>The settings make the server end the session of a silent node soon after its lease. They only make takeovers faster.
 * Safety rests on the settle of the new holder, whatever the server does.
 */
public final class Admission {
    /** CockroachDB and others give their own name. YugabyteDB adds to the version. */
    private static final Pattern POSTGRES = Pattern.compile("PostgreSQL (?!\\S*-YB-|.*Redshift)");

    private final Connection connection;
    private final SessionSettings settings;
    private final PoolerCheck poolerCheck;

    /**
     * {@code poolerCheck} runs if the session's backend differs from the one that the driver logged in to, which suggests a
     * pooler.
     */
    Admission(Connection connection, SessionSettings settings, PoolerCheck poolerCheck) {
        this.connection = connection;
        this.settings = settings;
        this.poolerCheck = poolerCheck;
    }

    /**
     * The result of an admission.
     *
     * @param backend the number of the session's backend
     * @param timeline how to read the timeline of the server
     * @param ledger the ledger that the session keeps, or null
     */
    record Admitted(
            int backend, Timeline timeline, @Nullable LedgerAccess ledger) {}

    /** {@code otherLease} gets the milliseconds of a lease for which this session is refused. */
    Admitted admit(ReservationMark mark, LongConsumer otherLease) throws Exception {
        // Warnings of the log-in do not matter here. A collation of another version causes one each time.
        connection.clearWarnings();
        connection.setAutoCommit(true);
        PGConnection driver = connection.unwrap(PGConnection.class);
        int threshold = driver.getPrepareThreshold();
        driver.setPrepareThreshold(0);
        refuseOthers();
        if (!limitSilence(connection, Duration.ZERO)) {
            poolerCheck.pass();
            connection.clearWarnings(); // with client_min_messages = log, its commits cause some
        }
        // Nothing above may change the session, because a pooler might give it to other clients.
        driver.setPrepareThreshold(threshold);
        Query.run(connection, Sql.CATALOG_FIRST);
        int backend = identify();
        applySettings();
        mark.take(connection); // first, because a holder that sees a node without the mark may stop its run
        takeLeaseLock(otherLease);
        Timeline timeline = timeline();
        LedgerAccess access = ledger(timeline);
        listen(connection, settings.channel());
        return new Admitted(backend, timeline, access);
    }

    /** Refuses other databases that speak the protocol of Postgres. Their advisory locks may not be exclusive. */
    private void refuseOthers() throws SQLException, RefusedException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("select pg_catalog.version()")) {
            row.next();
            String version = row.getString(1);
            if (!POSTGRES.matcher(version).lookingAt()) {
                throw new RefusedException(Problems.notPostgres(version));
            }
        }
    }

    /**
     * Prepares a new connection that holds no locks. The server's own functions come first in the search path, and the server
     * ends the session if its client is cut off.
     *
     * <p>Behind a pooler, other clients may get the session. So no statement is prepared there, and the search path is changed only
     * if it names {@code pg_catalog}, which otherwise comes first anyway.
     *
     * @return whether the connection is direct
     * @throws RefusedException if the search path or the role must be changed, but the pooler shares the session
     */
    public static boolean admitVisitor(Connection connection, Connector connector) throws Exception {
        PGConnection driver = connection.unwrap(PGConnection.class);
        int threshold = driver.getPrepareThreshold();
        driver.setPrepareThreshold(0);
        // This comes first, because a cut during an earlier statement would leave the session open.
        boolean isDirect = limitSilence(connection, Duration.ZERO);
        if (isDirect) {
            driver.setPrepareThreshold(threshold);
            Query.run(connection, Sql.CATALOG_FIRST);
        } else if (Query.one(connection, Sql.PATH_NAMES_CATALOG) != null) {
            PoolerCheck.passAsVisitor(connection, connector);
            Query.run(connection, Sql.CATALOG_FIRST);
        } else if (PoolRights.mayChangeRole(connection, connector.pool())) {
            PoolerCheck.passAsVisitor(connection, connector);
        }
        return isDirect;
    }

    /**
     * Makes the server end the session after it has been idle for {@code planned} plus a default lease. A session behind a
     * pooler is left alone, because the setting might reach other clients.
     *
     * @return false if the session was left alone
     */
    public static boolean limitSilence(Connection connection, Duration planned) throws SQLException {
        long millis =
                Math.min(Integer.MAX_VALUE, planned.plus(Lease.DEFAULT.length()).toMillis());
        int backend = connection.unwrap(PGConnection.class).getBackendPID();
        return Query.one(connection, Sql.LIMIT_SILENCE + Sql.IF_BACKEND_IS, Long.toString(millis), backend) != null;
    }

    public static void listen(Connection connection, String channel) throws SQLException {
        // This call drops notifications that no session still needs. Without it, older servers such as 14.20 and 17.7
        // fail the LISTEN (58P01) if the transaction of a queued notification has been frozen.
        Query.run(connection, "select pg_notification_queue_usage()");
        Query.run(connection, "listen \"" + channel + "\"");
    }

    /** Finds the ledger, or checks that there is none: nodes with a ledger rely on every node to write there. */
    private @Nullable LedgerAccess ledger(Timeline timeline) throws SQLException, RefusedException {
        if (settings.keepsLedger()) {
            return new LedgerAdmission(connection, settings, timeline).admit();
        }
        List<LedgerAdmission.Found> kept = LedgerAdmission.all(connection, settings.namespace());
        if (!kept.isEmpty()) {
            throw new RefusedException(
                    LedgerProblems.keptByOthers(kept.get(0).table().toString()));
        }
        return null;
    }

    /** Tries the functions that a start needs, so that a refusal shows before a key is taken. */
    private Timeline timeline() throws SQLException {
        Query.run(connection, Sql.EMIT);
        return Timeline.of(connection);
    }

    private int identify() throws SQLException, RefusedException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(Sql.IDENTITY)) {
            row.next();
            int backend = row.getInt(1);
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
            return backend;
        }
    }

    private void applySettings() throws SQLException, RefusedException {
        Lease lease = settings.lease();
        Map<String, String> needed = ServerSettings.needed(lease);
        // The server reports a cancelled wait for a standby only as a warning. Lower levels don't affect results.
        needed.put("client_min_messages", "warning");
        Query.one(connection, Sql.LIMIT_SILENCE, Long.toString(Intervals.silenceMillis(lease)));
        Map<String, String> useful = ServerSettings.useful(lease);
        useful.put(
                "application_name", DatabaseEncoding.ofSession(settings.node().name()));
        // The statements are always the same, and each takes longer to plan than to execute.
        useful.put("plan_cache_mode", "force_generic_plan");
        useful.put("jit", "off");
        // At a stricter level, a table that ALTER TABLE has just rewritten looks empty, so its reservations would be
        // missed.
        useful.put("default_transaction_isolation", "read committed");
        for (Map.Entry<String, String> setting : needed.entrySet()) {
            set(setting.getKey(), setting.getValue());
        }
        for (Map.Entry<String, String> setting : useful.entrySet()) {
            try {
                set(setting.getKey(), setting.getValue());
            } catch (SQLException e) {
                if (connection.isClosed()
                        || e.getSQLState() == null
                        || e.getSQLState().startsWith("08")) {
                    throw e;
                }
            }
        }
        for (Map.Entry<String, String> setting : needed.entrySet()) {
            String got = Query.one(connection, Sql.READ_SETTING, setting.getKey());
            if (!setting.getValue().equals(got)) {
                throw new RefusedException(Problems.settingLost(setting.getKey(), setting.getValue(), got));
            }
        }
    }

    private void set(String name, String value) throws SQLException {
        Query.one(connection, "select set_config(?, ?, false)", name, value);
    }

    /**
     * Rule 9: takes a shared lock whose second number is the lease. The lock shows other nodes this node's lease and whether
     * it keeps a ledger, even while this node is frozen. It also proves that the server has advisory locks. The lock is taken
     * before the other nodes' locks are read, so if two nodes connect at once, at least one sees the other.
     */
    private void takeLeaseLock(LongConsumer otherLease) throws SQLException, RefusedException {
        int nodes = settings.leaseLock().classId();
        int lease = settings.leaseLock().objId();
        Query.one(connection, Sql.TAKE_SHARED_LOCK, nodes, lease);
        if (!"1".equals(Query.one(connection, Sql.SHOWN_LEASE_LOCK, nodes, lease))) {
            throw new RefusedException(Problems.locksNotShown());
        }
        String other = Query.one(connection, Sql.OTHER_LEASE, nodes, lease, lease);
        if (other != null) {
            refuseOther(Integer.parseInt(other), otherLease);
        }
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
