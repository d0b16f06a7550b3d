package dev.highlander.postgres.internal.schema;

import dev.highlander.lock.Lease;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** The statements that create a ledger. They do no harm if it is there already. */
public final class LedgerSchema {
    /** The privileges that a node needs on the table. */
    public static final List<String> PRIVILEGES = List.of("SELECT", "INSERT", "UPDATE", "DELETE");

    /** The columns in their order, each with its type as {@code format_type} prints it. */
    public static final List<String> COLUMNS = List.of(
            "classid integer",
            "objid integer",
            "objsubid integer",
            "token bigint",
            "term bigint",
            "key text",
            "node text",
            "run uuid",
            "address text",
            "lease_millis integer",
            "system_id bigint",
            "timeline bigint",
            "started timestamp with time zone",
            "ended timestamp with time zone",
            "how text",
            "reason text");

    /** The SQLSTATE for missing privileges. */
    public static final String NOT_ALLOWED = "42501";

    private LedgerSchema() {}

    /** The statements, and the grants that {@code roles} need to write in {@code table}. */
    public static List<String> withGrants(List<String> statements, LedgerTable table, Collection<String> roles) {
        List<String> all = new ArrayList<>(statements);
        roles.forEach(role -> all.addAll(grants(table, role)));
        return all;
    }

    /** {@code ceiling} is the longest lease that a node may have. An existing ceiling is raised to it, and never lowered. */
    public static List<String> statements(LedgerTable table, Lease ceiling) {
        String ledger = table.sql();
        List<String> all = new ArrayList<>();
        all.add("create table if not exists " + ledger + " (\n"
                + "    classid integer not null, -- the lock: as in pg_locks\n"
                + "    objid integer not null,\n"
                + "    objsubid integer not null, -- 1 and 2 as in pg_locks, 0 in the row of the namespace\n"
                + "    token bigint not null, -- of the namespace: where those begin\n"
                + "    term bigint, -- of the namespace: the last token before a restore\n"
                + "    key text, -- of the namespace: the OID of this table\n"
                + "    node text,\n"
                + "    run uuid,\n"
                + "    address text,\n"
                + "    lease_millis integer not null, -- of the namespace: the longest that a node may have\n"
                + "    system_id bigint, -- the history in which it was written; of the namespace: in which it is\n"
                + "    timeline bigint,\n"
                + "    started timestamp with time zone, -- of the namespace: since when it is open there\n"
                + "    ended timestamp with time zone,\n"
                + "    how text,\n"
                + "    reason text,\n"
                + "    primary key (classid, objid, objsubid, token),\n"
                + "    check (lease_millis between " + Lease.MIN.toMillis() + " and " + Lease.MAX.toMillis() + "),\n"
                + "    check ((system_id is null) = (timeline is null)),\n"
                + "    check ((how is null) = (ended is null) and how in ('clean', 'lost')),\n"
                + "    check (case objsubid when 0 then classid = 0 and objid = 0 and how is null\n"
                + "        else objsubid in (1, 2) and token > 0 and term is not null and key is not null and node is not null\n"
                + "            and run is not null and timeline is not null and started is not null end)\n"
                + ")");
        all.add("create unique index if not exists " + LedgerTable.quoted(table.name() + "_namespace") + " on " + ledger
                + " (objsubid) where objsubid = 0");
        all.add("create index if not exists " + LedgerTable.quoted(table.name() + "_ended") + " on " + ledger
                + " (ended) where ended is not null");
        all.add("comment on table " + ledger + " is 'Which node held which key of Highlander, and how each term ended."
                + " Nodes start by what it says: change nothing here while they run.'");
        all.add("insert into " + ledger + " as l (classid, objid, objsubid, token, lease_millis) values (0, 0, 0, 0, "
                + ceiling.length().toMillis() + ")\n    on conflict (objsubid) where objsubid = 0"
                + " do update set lease_millis = greatest(l.lease_millis, excluded.lease_millis)");
        return all;
    }

    /** The grants that {@code role} needs to write in the ledger. */
    public static List<String> grants(LedgerTable table, String role) {
        String to = " to " + LedgerTable.quoted(role);
        return List.of(
                "grant usage on schema " + LedgerTable.quoted(table.schema()) + to,
                "grant " + String.join(", ", PRIVILEGES).toLowerCase(java.util.Locale.ROOT) + " on " + table.sql()
                        + to);
    }
}
