package dev.highlander.postgres.internal.session;

import dev.highlander.lock.Namespace;
import dev.highlander.postgres.internal.schema.Channels;
import dev.highlander.postgres.internal.schema.LedgerSchema;
import dev.highlander.postgres.internal.schema.LedgerTable;
import dev.highlander.postgres.internal.session.PoolRights.Creator;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * The tables beside a ledger, which serve all namespaces of its schema.
 *
 * <p>They are created together, when a node connects. A table that appears later, for instance at a handover, stops the
 * logical replication of its database.
 */
public enum SideTables {
    RUNS("highlander_runs", "How the runs of commands ended that need a key of Highlander.", """
                classid integer not null, -- the lock: as in pg_locks
                objid integer not null,
                objsubid integer not null,
                token bigint not null, -- of the term
                key text not null,
                node text not null,
                began timestamp with time zone not null,
                ended timestamp with time zone not null,
                status integer,
                succeeded boolean not null,
                primary key (classid, objid, objsubid, token)
            """),
    NOTES("highlander_notes", "What nodes of Highlander are told when they start, such as that a key is paused.", """
                namespace text not null, -- its hash
                id uuid not null,
                note text not null,
                primary key (namespace, id)
            """),
    TICKS("highlander_ticks", "The latest tick of each cron schedule that runs as a singleton of Highlander.", """
                namespace text,
                key text,
                schedule text,
                tick timestamptz not null,
                token bigint not null, -- of the latest term
                node text not null,
                primary key (namespace, key, schedule)
            """),
    JOBS("highlander_jobs", "The next tick and the latest runs of each job of Highlander.", """
                namespace text not null, -- its hash
                id uuid not null,
                record text not null,
                primary key (namespace, id)
            """),
    OUTPUTS("highlander_outputs", "The last output of each job of a Highlander agent. It may hold secrets.", """
                namespace text not null, -- its hash
                id uuid not null,
                version text not null,
                retained timestamptz not null,
                content bytea not null,
                primary key (namespace, id)
            """);

    /** The tables that come with a ledger, and get its grants. Only an agent creates {@link #OUTPUTS}. */
    public static final Set<SideTables> OF_EVERY_LEDGER = Collections.unmodifiableSet(EnumSet.range(RUNS, JOBS));

    /** Two sessions that create a table at once would disturb each other. */
    private static final String ALONE = "pg_advisory_xact_lock(" + Channels.nodes(Namespace.DEFAULT) + ", 0)";

    /** The schemas that have a table of some name, the oldest table first. */
    private static final String EVERYWHERE =
            "select n.nspname from pg_class c join pg_namespace n on n.oid = c.relnamespace"
                    + " where c.relname = ? and c.relkind in ('r', 'p') and c.relpersistence <> 't' order by c.oid";

    /**
     * The tables that are missing beside a ledger, if the pool's role or this one may create them. Ticks are looked up by the search path, so a
     * new table must not hide one that is in use.
     */
    private static final String MISSING = "select t from pg_namespace n, unnest(?::text[]) t where n.nspname = ?"
            + " and exists (select from pg_class l where l.relnamespace = n.oid and l.relname = ?)"
            + " and (? or has_schema_privilege(n.oid, 'CREATE')) and not exists (select from pg_class c where c.relname = t::name"
            + " and (c.relnamespace = n.oid"
            + " or t = ? and pg_table_is_visible(c.oid) and n.nspname = any (current_schemas(false))))";

    private static final String OF_LEDGER =
            " from pg_class c join pg_namespace n on n.oid = c.relnamespace and n.nspname = ? and c.relname = ?";

    /** The statements that give a table the grants of the ledger. */
    private static final String GRANTS = "select format('grant %s on %s to %s%s', a.privilege_type, ?::text,"
            + " case a.grantee when 0 then 'public' else a.grantee::regrole::text end,"
            + " case when a.is_grantable then ' with grant option' end)" + OF_LEDGER
            + ", aclexplode(coalesce(c.relacl, acldefault('r', c.relowner))) a";

    /** The statement that gives a table to the ledger's owner, if this role may do that. */
    private static final String OWNER = "select format('alter table %s owner to %s', ?::text, c.relowner::regrole)"
            + OF_LEDGER
            + " where current_setting('is_superuser')::bool or has_schema_privilege(c.relowner, n.oid, 'CREATE')"
            + " and pg_has_role(c.relowner,"
            + " case when current_setting('server_version_num')::int < 160000 then 'MEMBER' else 'SET' end)";

    private final String table;
    private final String comment;
    private final String columns;

    SideTables(String table, String comment, String columns) {
        this.table = table;
        this.comment = comment;
        this.columns = columns;
    }

    String tableName() {
        return table;
    }

    public LedgerTable in(String schema) {
        return new LedgerTable(schema, table);
    }

    /** The statements that create the table, and let {@code roles} use it. They do no harm if it exists. */
    public List<String> statements(String schema, Collection<String> roles) {
        String name = in(schema).sql();
        List<String> create = List.of(
                "create table if not exists " + name + " (\n" + columns + ")",
                "comment on table " + name + " is '" + comment + "'");
        return LedgerSchema.withGrants(create, in(schema), roles);
    }

    /** The rights on this table in {@code schema}. The pool's role counts for the right to create it. */
    public TableAccess access(Connection connection, String schema, PoolRights pool) throws SQLException {
        TableAccess own = TableAccess.of(connection, in(schema));
        return own.exists()
                        || own.creates()
                        || !pool.creatorIn(connection, schema).isPool()
                ? own
                : new TableAccess(own.table(), own.role(), 0, false, false, false, true);
    }

    /** Finds this table. Creates a missing one if this role may, because a stored ledger may have no tables beside it. */
    public TableAccess created(Connection connection, LedgerTable ledger, PoolRights pool, long lockMillis)
            throws SQLException {
        TableAccess access = access(connection, ledger.schema(), pool);
        if (access.exists() || !access.creates()) {
            return access;
        }
        complete(connection, ledger, pool, lockMillis);
        return TableAccess.of(connection, access.table());
    }

    /** Finds the tables of this name in all schemas, the oldest first. */
    public List<TableAccess> everywhere(Connection connection) throws SQLException {
        List<TableAccess> all = new ArrayList<>();
        for (String schema : Query.texts(connection, EVERYWHERE, table)) {
            all.add(TableAccess.of(connection, in(schema)));
        }
        return all;
    }

    /** Creates this table without a ledger and executes {@code grants}, unless another node has just created it in any schema. */
    public void createOnly(Connection connection, String schema, Creator creator, List<String> grants, long lockMillis)
            throws SQLException {
        List<String> all = new ArrayList<>(creation(schema, creator));
        all.addAll(grants);
        String body = "begin if not exists ("
                + EVERYWHERE.replace("?", "'" + table + "'") + ") then "
                + String.join("; ", all) + "; end if; end";
        String block = "do E'" + body.replace("\\", "\\\\").replace("'", "''") + "'"; // a name could end a dollar quote
        createAlone(connection, creator, lockMillis, List.of(block));
    }

    /** Creates this table beside a ledger, but without the ledger's grants. */
    public void createWithoutGrants(Connection connection, String schema, PoolRights pool, long lockMillis)
            throws SQLException {
        Creator creator = pool.creatorIn(connection, schema);
        createAlone(connection, creator, lockMillis, creation(schema, creator));
    }

    private List<String> creation(String schema, Creator creator) {
        return creator.withGrants(statements(schema, List.of()), in(schema));
    }

    private static void createAlone(Connection connection, Creator creator, long lockMillis, List<String> statements)
            throws SQLException {
        List<String> all = new ArrayList<>(List.of("select " + ALONE));
        all.addAll(creator.become());
        all.addAll(statements);
        Query.together(connection, lockMillis, all);
    }

    /**
     * Creates all missing tables, with the owner and the grants of {@code ledger}. If the pool's role creates them, it stays
     * their owner. Does nothing if the ledger is gone, or if neither role may create tables in its schema.
     */
    public static void complete(Connection connection, LedgerTable ledger, PoolRights pool, long lockMillis)
            throws SQLException {
        String schema = ledger.schema();
        String names = "{" + RUNS.table + "," + NOTES.table + "," + TICKS.table + "," + JOBS.table + "}";
        Creator creator = pool.creatorIn(connection, schema);
        List<String> missing =
                Query.texts(connection, MISSING, names, schema, ledger.name(), creator.isPool(), TICKS.table);
        if (missing.isEmpty()) {
            return;
        }
        List<String> all = new ArrayList<>();
        for (SideTables each : OF_EVERY_LEDGER) {
            if (missing.contains(each.table)) {
                all.addAll(each.creation(schema, creator));
                for (String sql : creator.isPool() ? List.of(GRANTS) : List.of(GRANTS, OWNER)) {
                    all.addAll(Query.texts(connection, sql, each.in(schema).sql(), schema, ledger.name()));
                }
            }
        }
        createAlone(connection, creator, lockMillis, all);
    }
}
