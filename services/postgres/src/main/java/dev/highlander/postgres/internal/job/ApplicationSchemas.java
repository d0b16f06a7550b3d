package dev.highlander.postgres.internal.job;

import dev.highlander.postgres.internal.schema.LedgerTable;
import dev.highlander.postgres.internal.session.PoolRights;
import dev.highlander.postgres.internal.session.Problems;
import dev.highlander.postgres.internal.session.Query;
import dev.highlander.postgres.internal.session.SideTables;
import dev.highlander.postgres.internal.session.TableAccess;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * The schemas that an application's framework names for its tables. They are a place for {@code highlander_jobs} if no schema has that
 * table, and the search path permits none.
 *
 * <p>Nodes need not agree on these schemas, because only one of them creates the table, and all find it in any schema. No table that
 * holds locks may go here, because those are looked up in one place, so nodes with different settings would each get their own.
 */
record ApplicationSchemas(List<String> names) {
    static final ApplicationSchemas NONE = new ApplicationSchemas(List.of());

    /**
     * Finds a schema if it has tables of the application and is not a tenant's, which could be dropped or handed out with that tenant.
     * Tenants have the same tables, so a schema counts as a tenant's if another has most of its names. The tables of libraries prove
     * nothing about that, because unrelated applications have them too.
     */
    private static final String IS_FIT = "with t as (select n.nspname, c.relname, n.nspname = ? as own,"
            + " c.relname ~* '^(flyway_|databasechangelog|shedlock|qrtz_|batch_|spring_session)' as common"
            + " from pg_class c join pg_namespace n on n.oid = c.relnamespace"
            + " where c.relkind in ('r', 'p') and c.relpersistence <> 't' and c.relname !~ '^highlander_'"
            + " and not exists (select from pg_depend d where d.classid = c.tableoid and d.objid = c.oid and d.deptype = 'e')),"
            + " mine as (select relname from t where own and not common)"
            + " select '' where exists (select from t where own) and not exists (select from t join mine using (relname)"
            + " where not own group by nspname having 2 * count(*) > (select count(*) from mine))";

    /** From Postgres 15 on, the schema public belongs to a role that stands for the owner of the database. */
    private static final String GRANT_TO_OWNER =
            "select format('grant select on %s to %s with grant option', ?::text, nspowner::regrole)"
                    + " from pg_namespace where nspname = ? and not pg_has_role(case nspowner when to_regrole('pg_database_owner')::oid"
                    + " then (select datdba from pg_database where datname = current_database()) else nspowner end,"
                    + " coalesce(nullif(?::oid, 0), to_regrole(quote_ident(current_user))::oid), 'usage')";

    /**
     * Returns the grant for a new {@code table} in any schema whose owner could not read it. Without it, that role's {@code pg_dump} would
     * fail, and so would {@code grant ... on all tables} in its migrations.
     */
    static List<String> grantsToOwner(Connection on, LedgerTable table, PoolRights.Creator creator)
            throws SQLException {
        return askCatalog(on, GRANT_TO_OWNER, table.sql(), table.schema(), creator.role());
    }

    /** Returns the rights in each schema that is fit for the table, in the order of {@link #names}. */
    List<TableAccess> places(Connection on, PoolRights pool) throws SQLException {
        List<TableAccess> places = new ArrayList<>();
        for (String name : names) {
            if (!askCatalog(on, IS_FIT, name).isEmpty()) {
                places.add(SideTables.JOBS.access(on, name, pool));
            }
        }
        return places;
    }

    /** A role that may not read the catalog can't tell whose schema it is. */
    private static List<String> askCatalog(Connection on, String query, Object... values) throws SQLException {
        try {
            return Query.texts(on, query, values);
        } catch (SQLException e) {
            Problems.rethrowUnlessDenied(e);
            return List.of();
        }
    }
}
