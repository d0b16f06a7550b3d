package dev.highlander.postgres.internal.session;

import dev.highlander.lock.Lease;
import dev.highlander.lock.Namespace;
import dev.highlander.postgres.internal.protocol.Lineage;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The part of {@link Admission} for the ledger. It finds the table, or creates it if this role may, and refuses one that
 * can't be relied on. It runs after the lease locks were compared.
 */
public final class LedgerAdmission {
    private static final System.Logger LOG = System.getLogger("dev.highlander.postgres");

    private final Connection connection;
    private final Namespace namespace;
    private final Lease lease;
    private final @Nullable String wantedSchema;
    private final Timeline timeline;
    private final long lockMillis;
    private final PoolRights pool;

    LedgerAdmission(Connection connection, SessionSettings settings, Timeline timeline) {
        this.connection = connection;
        this.namespace = settings.namespace();
        this.lease = settings.lease();
        this.wantedSchema = settings.schema();
        this.timeline = timeline;
        this.lockMillis = settings.lockMillis();
        this.pool = settings.pool();
    }

    LedgerAccess admit() throws SQLException, RefusedException {
        if (timeline == Timeline.UNKNOWN) {
            throw new RefusedException(LedgerProblems.noTimeline());
        }
        prepareSession();
        LedgerTable found = find();
        LedgerTable table = found == null ? create() : found;
        long role = pool.roleFor(connection, table.name());
        Lineage present = present();
        long database = number("select oid from pg_database where datname = current_database()");
        LedgerAccess access = PoolRights.as(connection, role, () -> enter(table, present, database, role));
        complete(table);
        return access;
    }

    private LedgerAccess enter(LedgerTable table, Lineage present, long database, long role)
            throws SQLException, RefusedException {
        checkPrivileges(table);
        checkColumns(table);
        long oid = number("select ?::regclass::oid", table.sql()); // first, so that checks notice any later restore
        Lease ceiling = ceiling(table);
        if (lease.nanos() > ceiling.nanos()) {
            throw new RefusedException(LedgerProblems.aboveCeiling(table, lease, ceiling));
        }
        long system = present.system();
        LedgerSql sql = LedgerSql.of(table, timeline);
        Query.update(connection, sql.enter(), system, system, system);
        Query.update(connection, sql.recognize());
        return new LedgerAccess(table, present, ceiling, database, oid, role);
    }

    private long number(String sql, Object... parameters) throws SQLException {
        return Long.parseLong(Query.texts(connection, sql, parameters).get(0));
    }

    private void prepareSession() throws SQLException {
        // Plans are made once, on a table that may be empty then.
        Query.run(connection, "set enable_seqscan = off");
        // Each statement sees all earlier commits, and never fails because of a concurrent session.
        Query.run(connection, "set default_transaction_isolation = 'read committed'");
        // Another session's lock on the table must not end this session: running keys don't need the table.
        Query.run(connection, "set lock_timeout = " + lockMillis);
        // Rows that a policy hides must cause an error, and not look like missing rows.
        Query.run(connection, "set row_security = off");
        // The types of columns are compared by their names.
        Query.run(connection, "set quote_all_identifiers = off");
    }

    private @Nullable LedgerTable find() throws SQLException, RefusedException {
        Found found = only(connection, namespace);
        if (found == null) {
            return null;
        }
        LedgerTable table = found.table;
        if (wantedSchema != null && !table.schema().equals(wantedSchema)) {
            throw new RefusedException(
                    LedgerProblems.elsewhere(new LedgerTable(wantedSchema, table.name()), table.schema()));
        }
        if (!found.plain) {
            throw new RefusedException(LedgerProblems.noTable(table));
        }
        return table;
    }

    /** A relation of a ledger's name, and whether it is a plain table that survives a crash. */
    public record Found(LedgerTable table, boolean plain) {}

    /**
     * Finds the ledger of a namespace, or returns null.
     *
     * @throws RefusedException if there are several, so that the search path would decide
     */
    public static @Nullable Found only(Connection connection, Namespace namespace)
            throws SQLException, RefusedException {
        List<Found> found = all(connection, namespace);
        if (found.size() > 1) {
            throw new RefusedException(LedgerProblems.twice(
                    found.get(0).table.name(),
                    found.stream().map(each -> each.table.schema()).toList()));
        }
        return found.isEmpty() ? null : found.get(0);
    }

    /** Finds the ledgers of a namespace in all schemas. Any role can see them. */
    public static List<Found> all(Connection connection, Namespace namespace) throws SQLException {
        String name = LedgerTable.nameOf(namespace);
        return Query.all(
                connection,
                Sql.LEDGERS,
                List.of(name),
                row -> new Found(new LedgerTable(row.getString(1), name), row.getBoolean(2)));
    }

    private LedgerTable create() throws SQLException, RefusedException {
        String name = LedgerTable.nameOf(namespace);
        String role = Query.one(connection, "select current_user");
        LedgerTable table;
        if (wantedSchema == null) {
            String first = pool.firstSchema(connection);
            if (first == null) {
                throw new RefusedException(LedgerProblems.nowhere(name, String.valueOf(role)));
            }
            table = new LedgerTable(first, name);
        } else {
            table = new LedgerTable(wantedSchema, name);
            String may = Query.one(
                    connection,
                    "select has_schema_privilege(nspname, 'CREATE')::text from pg_namespace where nspname = ?",
                    wantedSchema);
            if (!"true".equals(may) && !pool.creatorIn(connection, wantedSchema).isPool()) {
                throw new RefusedException(LedgerProblems.missing(table, may != null, String.valueOf(role)));
            }
        }
        create(table);
        return Objects.requireNonNullElse(find(), table); // a faster node may have chosen another schema
    }

    /**
     * Creates the table under a lock, so that the second of two nodes finds the table of the first. It is a session lock,
     * because the server ends an idle session but not an idle transaction. An error ends the session too, and so frees the
     * lock.
     */
    private void create(LedgerTable table) throws SQLException, RefusedException {
        String lock = "(" + Channels.nodes(namespace) + ", 0)";
        Query.one(connection, "select pg_advisory_lock" + lock);
        if (find() == null) {
            PoolRights.Creator creator = pool.creatorIn(connection, table.schema());
            List<String> all = new ArrayList<>(creator.become());
            all.addAll(creator.withGrants(LedgerSchema.statements(table, lease), table));
            Query.together(connection, lockMillis, all);
        }
        Query.one(connection, "select pg_advisory_unlock" + lock);
        connection.clearWarnings();
    }

    /** No key depends on the tables beside the ledger, so the node is admitted without them. */
    private void complete(LedgerTable table) throws SQLException {
        try {
            SideTables.complete(connection, table, pool, lockMillis);
        } catch (SQLException e) {
            if (Problems.isOfConnection(e)) {
                throw e;
            }
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Highlander could not create the tables beside the ledger " + table + ": " + Problems.message(e)
                            + " Let an administrator execute what \"highlander schema\" prints.");
        }
    }

    private void checkPrivileges(LedgerTable table) throws SQLException, RefusedException {
        List<String> missing = new ArrayList<>();
        if (!"true".equals(Query.one(connection, "select has_schema_privilege(?, 'USAGE')::text", table.schema()))) {
            missing.add("USAGE on the schema");
        }
        String look = "select p from unnest(?::text[]) p, pg_class c join pg_namespace n on n.oid = c.relnamespace"
                + " where n.nspname = ? and c.relname = ? and not has_table_privilege(c.oid, p)";
        String needed = "{" + String.join(",", LedgerSchema.PRIVILEGES) + "}";
        missing.addAll(
                Query.all(connection, look, List.of(needed, table.schema(), table.name()), row -> row.getString(1)));
        if (!missing.isEmpty()) {
            throw new RefusedException(LedgerProblems.mayNot(
                    table, missing, String.valueOf(Query.one(connection, "select current_user"))));
        }
    }

    private void checkColumns(LedgerTable table) throws SQLException, RefusedException {
        String look = "select a.attname || ' ' || format_type(a.atttypid, a.atttypmod) from pg_attribute a"
                + " join pg_class c on c.oid = a.attrelid join pg_namespace n on n.oid = c.relnamespace"
                + " where n.nspname = ? and c.relname = ? and a.attnum > 0 and not a.attisdropped order by a.attnum";
        List<String> columns =
                Query.all(connection, look, List.of(table.schema(), table.name()), row -> row.getString(1));
        List<String> differences = new ArrayList<>();
        LedgerSchema.COLUMNS.stream()
                .filter(column -> !columns.contains(column))
                .forEach(column -> differences.add("it lacks the column " + column));
        columns.stream()
                .filter(column -> !LedgerSchema.COLUMNS.contains(column))
                .forEach(column -> differences.add("it has a column " + column));
        if (!differences.isEmpty()) {
            throw new RefusedException(LedgerProblems.otherColumns(table, differences));
        }
    }

    private Lease ceiling(LedgerTable table) throws SQLException, RefusedException {
        String millis = Query.one(connection, "select lease_millis::text from " + table.sql() + " where objsubid = 0");
        if (millis == null) {
            throw new RefusedException(LedgerProblems.emptied(table));
        }
        return Lease.of(Duration.ofMillis(Long.parseLong(millis)));
    }

    private Lineage present() throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(
                        "select s.system_identifier, " + timeline.sql() + " from pg_control_system() s")) {
            row.next();
            return new Lineage(row.getLong(1), row.getLong(2));
        }
    }
}
