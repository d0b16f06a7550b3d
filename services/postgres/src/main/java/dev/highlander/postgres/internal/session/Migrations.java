package dev.highlander.postgres.internal.session;

import dev.highlander.internal.database.EmptiedSchemas;
import dev.highlander.postgres.internal.schema.LedgerTable;
import dev.highlander.time.Time;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Lets the application's migrations go first in an emptied database. Reads the catalog for {@link EmptiedSchemas}, which decides. */
public final class Migrations {
    /** Leaves out the tables of extensions, which outlast a reset, and those that a transaction may be dropping. */
    private static final String TABLES = "select c.relname || ' ' || c.oid from pg_class c"
            + " join pg_namespace n on n.oid = c.relnamespace where n.nspname = ? and c.relkind in ('r', 'p')"
            + " and not exists (select from pg_depend d where d.classid = c.tableoid and d.objid = c.oid and d.deptype = 'e')"
            + " and c.oid not in (select relation from pg_locks where locktype = 'relation' and mode = 'AccessExclusiveLock')";

    private final EmptiedSchemas schemas = new EmptiedSchemas();
    private final PoolRights pool;
    private final Time time;

    public Migrations(PoolRights pool, Time time) {
        this.pool = pool;
        this.time = time;
    }

    /** Names the schema in which the node would create a table anew, if there is one. */
    public interface Place {
        @Nullable
        String schema() throws SQLException;
    }

    /** Watches the schema of the ledger, and the first of the search path. */
    void watch(Connection on, LedgerTable ledger) throws SQLException {
        watch(on, ledger, () -> pool.firstSchema(on));
    }

    /** Watches the schema of a table that the node uses, and the one in which it would create that table anew. */
    public void watch(Connection on, LedgerTable table, Place anew) throws SQLException {
        if (schemas.isOutdated()) {
            String first = anew.schema();
            if (first != null && !first.equals(table.schema())) {
                schemas.remember(first, tablesOf(on, first));
            }
            schemas.remember(table.schema(), tablesOf(on, table.schema()));
        }
    }

    /** Call this before a table is created. */
    public void refuseIfAwaited(Connection on) throws SQLException, RefusedException {
        boolean isPermitted = true;
        for (String schema : schemas.watched()) {
            isPermitted &= schemas.permits(schema, tablesOf(on, schema), time.nanos());
        }
        if (!isPermitted) {
            throw new RefusedException(EmptiedSchemas.PROBLEM);
        }
    }

    /** A role that may not read the catalog sees no table of the application, and so never waits for one. */
    private static Set<String> tablesOf(Connection on, String schema) throws SQLException {
        try {
            return Set.copyOf(Query.texts(on, TABLES, schema));
        } catch (SQLException e) {
            Problems.rethrowUnlessDenied(e);
            return Set.of();
        }
    }
}
