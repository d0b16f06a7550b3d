package dev.highlander.postgres.internal.session;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Namespace;
import dev.highlander.postgres.internal.protocol.Intervals;
import dev.highlander.postgres.internal.schema.LedgerSchema;
import dev.highlander.postgres.internal.schema.LedgerTable;
import java.time.Duration;
import java.util.List;

/** The problems of sessions with a ledger, each with its remedy. */
public final class LedgerProblems {
    public static final String NO_LEDGER = "NO_LEDGER";

    private LedgerProblems() {}

    /** This node has no ledger, but the namespace has one. */
    static Problem keptByOthers(String where) {
        return new Problem(
                "LEDGER_KEPT",
                "The nodes of this namespace keep a ledger in the table " + where
                        + ", and this node has the ledger turned off, so it would not record there which keys it holds.",
                "Give this node the ledger as well: ledger() in the library, --ledger on the command line. To stop using the ledger, stop all nodes of the namespace and drop the table.");
    }

    /** This node has no ledger, and has seen a node that keeps one. */
    static Problem othersKeepOne(long theirsMillis) {
        return new Problem(
                "LEDGER_KEPT",
                "Another node in this namespace, with a lease of "
                        + Intervals.words(Duration.ofMillis(theirsMillis))
                        + ", keeps a ledger, and this node has the ledger turned off, so it would not record there which keys it holds.",
                "Give this node the ledger as well: ledger() in the library, --ledger on the command line.");
    }

    /** This node keeps the ledger, and has seen a node without one. */
    static Problem othersKeepNone(long theirsMillis) {
        return new Problem(
                "LEDGER_NOT_KEPT",
                "Another node in this namespace, with a lease of "
                        + Intervals.words(Duration.ofMillis(theirsMillis))
                        + ", keeps no ledger, so the ledger would not show which keys that node holds.",
                "Restart that node with the ledger turned on. This node waits until the last node without it is gone.");
    }

    static Problem missing(LedgerTable wanted, boolean schemaIsThere, String role) {
        return new Problem(
                "LEDGER_MISSING",
                schemaIsThere
                        ? "There is no ledger " + wanted + ", and the role " + role
                                + " may not create one in that schema."
                        : "There is no schema " + wanted.schema() + " for the ledger " + wanted + ".",
                "Ask an administrator to run the SQL that \"highlander schema\" prints, with the same namespace and schema and with"
                        + " --grant-to " + role + ".");
    }

    static Problem nowhere(String name, String role) {
        return new Problem(
                "LEDGER_MISSING",
                "There is no ledger " + name + ", and the role " + role
                        + " may not create one in any schema of its search path.",
                "Ask an administrator to run the SQL that \"highlander schema\" prints, with the same namespace and with --grant-to "
                        + role + ".");
    }

    /** A table beside the ledger is missing. */
    public static Problem noSideTable(String code, TableAccess access) {
        return new Problem(
                code,
                "There is no table " + access.table() + ", and the role " + access.role() + " may not create it.",
                "Ask an administrator to run the SQL that \"highlander schema\" prints, with the same namespace and schema and with"
                        + " --grant-to " + access.role() + ".");
    }

    static Problem twice(String name, List<String> schemas) {
        return new Problem(
                "LEDGER_TWICE",
                "The table " + name + " is in several schemas, " + String.join(" and ", schemas)
                        + ", so nodes might keep different ledgers.",
                "Stop all nodes of the namespace, and drop all of these tables but one.");
    }

    static Problem elsewhere(LedgerTable wanted, String schema) {
        return new Problem(
                "LEDGER_ELSEWHERE",
                "The ledger of this namespace is in the schema " + schema + ", not in " + wanted.schema() + ".",
                "Name the schema " + schema
                        + ", or leave the setting out. To move the ledger, stop all nodes of the namespace first.");
    }

    static Problem noTable(LedgerTable table) {
        return new Problem(
                "LEDGER_UNFIT",
                "The ledger " + table + " is not an ordinary logged table, so its rows can't be relied on.",
                "Stop all nodes of the namespace, drop it, and create it with the SQL from \"highlander schema\".");
    }

    static Problem otherColumns(LedgerTable table, List<String> differences) {
        return new Problem(
                "LEDGER_UNFIT",
                "The ledger " + table + " was made for another version: " + String.join(", ", differences) + ".",
                "Use the same version on all nodes. Or stop all of them, drop the table, and create it with the SQL from this version's \"highlander schema\".");
    }

    static Problem mayNot(LedgerTable table, List<String> privileges, String role) {
        return new Problem(
                "LEDGER_PRIVILEGE",
                "The role " + role + " lacks " + String.join(", ", privileges) + " for the ledger " + table + ".",
                "Let its owner execute: " + String.join("; ", LedgerSchema.grants(table, role)) + ".");
    }

    static Problem revoked(LedgerTable table) {
        return new Problem(
                "LEDGER_PRIVILEGE",
                "This node's role has lost a privilege for the ledger " + table
                        + ", so it can't take or release a key.",
                "Grant it USAGE on the schema, and " + String.join(", ", LedgerSchema.PRIVILEGES) + " on the table.");
    }

    static Problem locked(String detail) {
        return new Problem(
                "LEDGER_LOCKED",
                "Somebody has locked the ledger, so no key can be taken or released: " + detail,
                "End the statement that has locked it, such as VACUUM FULL or ALTER TABLE, or the transaction that blocks that statement.");
    }

    static Problem replaced(LedgerTable table) {
        return new Problem(
                "LEDGER_REPLACED",
                "The ledger " + table
                        + " was dropped or restored from a dump, so it no longer shows which nodes held the keys last.",
                "Nothing to do after a restore: this node connects again, and each key starts after a wait of 1.25 leases.");
    }

    public static Problem noHistory(String name) {
        return new Problem(
                NO_LEDGER,
                "There is no table " + name + " in this database, so no history of terms is kept.",
                "To record terms, which say who held a key and when, give all nodes of the namespace the ledger: ledger() in the library, --ledger on the"
                        + " command line. The history of jobs needs no ledger.");
    }

    public static Problem noNotes(Namespace namespace) {
        return new Problem(
                NO_LEDGER,
                "There is no table " + LedgerTable.nameOf(namespace)
                        + " in this database, so drains and pauses can't be stored.",
                "Give all nodes of the namespace the ledger: ledger() in the library, --ledger on the command line.");
    }

    static Problem noTimeline() {
        return new Problem(
                "NO_TIMELINE",
                "The server does not reveal its timeline, so the ledger can't show whether a promotion lost its "
                        + "latest rows.",
                "On Aurora, set rds.logical_replication=1 in the cluster's parameter group and restart it. Or leave the"
                        + " ledger out on all nodes.");
    }

    static Problem emptied(LedgerTable table) {
        return new Problem(
                "LEDGER_EMPTIED",
                "The ledger " + table + " has no row for its namespace, because somebody emptied it.",
                "Stop all nodes of the namespace, and execute what \"highlander schema\" prints.");
    }

    static Problem aboveCeiling(LedgerTable table, Lease ours, Lease ceiling) {
        return new Problem(
                "LEASE_ABOVE_CEILING",
                "This node has a lease of " + Intervals.words(ours.length()) + "; the ledger " + table
                        + " is for leases of at most " + Intervals.words(ceiling.length())
                        + ".",
                "Give this node a shorter lease, or first raise the limit with the SQL that \"highlander schema --lease "
                        + ours.length().toMillis() + "ms\" prints.");
    }
}
