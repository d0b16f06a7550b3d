package dev.highlander.postgres.internal.session;

import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Key;
import dev.highlander.postgres.internal.protocol.ProtocolProblems;
import dev.highlander.postgres.internal.schema.LedgerSchema;
import java.io.FileNotFoundException;
import java.net.UnknownHostException;
import java.security.GeneralSecurityException;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.util.List;
import java.util.TimeZone;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.postgresql.util.PSQLException;
import org.postgresql.util.PSQLWarning;
import org.postgresql.util.ServerErrorMessage;

/** The problems of sessions, each with its remedy. No text contains a password. */
public final class Problems {
    /** Finds where a password may begin in third-party messages: at a URL's user, in its query, or after {@code password=}. */
    private static final Pattern SECRET =
            Pattern.compile("(?is)((?:://|jdbc:\\w+:)(?=.*@)|(?:://|jdbc:)[^?;]*[?;]|password=).*");

    private Problems() {}

    // Servers and sessions that can't be relied on.

    static Problem pooler() {
        return new Problem(
                "POOLER",
                "A connection pooler between this node and Postgres works in transaction or statement mode, so a lock would not stay with this node's connection.",
                "Connect to Postgres directly, or switch the pooler to session mode for this database (PgBouncer:"
                        + " pool_mode=session in its line of [databases]). Or keep the keys of all nodes in SQL tables,"
                        + " with a URL that begins with tables:jdbc:postgresql:, or in Spring Boot with highlander.locks=jdbc.");
    }

    static Problem poolerKeepsLocks() {
        return new Problem(
                "POOLER_KEEPS_LOCKS",
                "The connection pooler between this node and Postgres does not reset a session when its client leaves, so the"
                        + " keys of a crashed node would stay locked.",
                "Give the pooler a reset query (PgBouncer: server_reset_query = DISCARD ALL), or connect to Postgres"
                        + " directly.");
    }

    static Problem poolerUnproven(SQLException e) {
        return new Problem(
                "POOLER_UNPROVEN",
                "Highlander could not open the second connection that it needs to check how the pooler shares "
                        + "sessions: " + message(e),
                "Allow the pooler more sessions (PgBouncer: pool_size): one for each node, and one more while a "
                        + "node connects. Or connect to Postgres directly.");
    }

    static Problem settingLost(String name, String wanted, @Nullable String got) {
        return new Problem(
                "SETTING_LOST",
                "The server was told " + name + " = " + wanted + " but says " + (got == null ? "nothing" : got) + ".",
                "Connect to Postgres directly: a pooler or proxy in between drops settings.");
    }

    static Problem notSynchronous() {
        return new Problem(
                "NOT_SYNCHRONOUS",
                "Synchronous heartbeats need a standby to wait for, but the server's synchronous_standby_names "
                        + "is empty.",
                "Name the standbys in synchronous_standby_names, or leave synchronous heartbeats out.");
    }

    static Problem readOnly() {
        return new Problem(
                "READ_ONLY",
                "The session is read-only, so this node can't send notifications to other nodes.",
                "Connect to the primary, and set default_transaction_read_only = off for this role.");
    }

    static Problem tooOld(String version) {
        return new Problem(
                "SERVER_TOO_OLD",
                "The server is Postgres " + version
                        + ", which can't end the session of a node that has stopped responding.",
                "Use Postgres 14 or newer.");
    }

    static Problem notPostgres(String version) {
        return new Problem(
                "NOT_POSTGRES",
                "The server is not PostgreSQL but " + version + ". Highlander has not been tested with its locks.",
                "Use PostgreSQL itself, or a service that runs it.");
    }

    static Problem locksHeld() {
        return new Problem(
                "LOCKS_HELD",
                "The new session already holds an advisory lock, so something else is using it or has used it.",
                "Give Highlander a connection that nobody has used before and that no pooler shares.");
    }

    static Problem locksNotShown() {
        return new Problem(
                "NO_ADVISORY_LOCKS",
                "The server granted an advisory lock that does not appear in pg_locks, so its locks can't be "
                        + "relied on.",
                "Use PostgreSQL itself, not a database that merely speaks its protocol.");
    }

    private static final String ONE_SERVICE =
            "Give all nodes of a namespace the same lock service: PostgresLocks (--locks postgres://...)"
                    + " or JdbcLocks (--locks tables:jdbc:...).";

    static Problem besideTables(String node) {
        return new Problem(
                "BESIDE_TABLES",
                "The node " + node
                        + " keeps its keys locked in tables of this database, but this node uses advisory locks, so a key"
                        + " that both claim may run twice.",
                ONE_SERVICE);
    }

    static Problem heldInTables(Key key, String node) {
        return new Problem(
                "HELD_IN_TABLES",
                "The key " + key + " does not start here, because the node " + node
                        + " holds it in the table highlander_key.",
                ONE_SERVICE);
    }

    static Problem tablesUnreadable(SQLException e) {
        return new Problem(
                "TABLES_UNREADABLE",
                "This node can't see whether a node with JdbcLocks holds the same keys in the table highlander_key: "
                        + message(e),
                ONE_SERVICE);
    }

    public static Problem warned(String warning) {
        return new Problem(
                "WARNED",
                "The server answered with a warning, so the statement may not be durable: " + warning,
                "If a wait for synchronous replication was cancelled, bring its standby back. Otherwise see the server's log.");
    }

    static Problem lockTableShare(int held) {
        return new Problem(
                "LOCK_TABLE_SHARE",
                "This node holds " + held
                        + " keys and leaves others unclaimed, because the server's shared lock table is nearly full.",
                "Raise max_locks_per_transaction (the table's size is that value times max_connections) and restart the server, or run"
                        + " fewer keys.");
    }

    /** The server has executed the statement, and warns of something that needs attention soon. */
    static Problem serverWarns(ServerErrorMessage warning) {
        String detail = warning.getDetail() == null ? "" : " " + warning.getDetail();
        return new Problem(
                "SERVER_WARNS",
                "The server has sent a warning: " + warning.getMessage() + "." + detail,
                warning.getHint() == null ? "See the server's log." : warning.getHint());
    }

    static Problem noConnection(String what) {
        return new Problem(
                "NO_CONNECTION",
                withoutSecrets(what),
                "Give Highlander a data source that opens new connections to Postgres.");
    }

    /** The connection of a program that is not a node has failed after its log-in. */
    public static Problem visitCutShort(SQLException e, String where) {
        return new Problem(
                "CONNECTION_LOST",
                "This program's own connection to Postgres at " + where + " failed, so it can't hear the nodes: "
                        + message(e),
                "Check the server and the network, and try again.");
    }

    /** The problem behind a failed connection or request. */
    public static Problem behind(Throwable t, String where) {
        if (t instanceof RefusedException refused) {
            return refused.problem();
        }
        return t instanceof SQLException e
                ? of(e, where)
                : noConnection("Opening or using a connection failed: " + t + ".");
    }

    static Problem formerSessionStays(SQLException e) {
        return new Problem(
                "PRIVILEGE",
                "This node could not end its earlier session, which may still hold this node's locks: " + message(e),
                "Let its role execute pg_terminate_backend, so that a broken connection does not stop its singletons.");
    }

    // Errors of the server and the driver.

    /** Finds the problem by the error's SQLSTATE. {@code where} names the server without secrets. */
    static Problem of(SQLException e, String where) {
        String state = e.getSQLState() == null ? "" : e.getSQLState();
        String said = message(e);
        if (isOfCertificates(e)) {
            return new Problem(
                    "CERTIFICATE",
                    "The certificate of Postgres at " + where + " is not trusted by this node: " + reason(e),
                    "Set sslrootcert to the certificate of the authority that signed it, and connect to a host name that the server's certificate lists. Or use a "
                            + "weaker sslmode.");
        }
        if (causedBy(e, FileNotFoundException.class)) {
            return new Problem(
                    "CERTIFICATE",
                    "A file for the encrypted connection can't be read: " + reason(e),
                    "Name the right file as sslrootcert, sslcert or sslkey, or use an sslmode that needs none.");
        }
        return switch (state) {
            case "28P01", "28000" ->
                new Problem(
                        "AUTHENTICATION",
                        "Postgres at " + where + " refused the log-in: " + said,
                        "Check user and password, and the server's pg_hba.conf.");
            // The driver reports this if the server asks for a missing password, or lacks required SSL.
            case "08004" ->
                new Problem(
                        "AUTHENTICATION",
                        "Postgres at " + where + " and this node can't agree on how to log in: " + said,
                        "Give the password that the server asks for, or an sslmode that it supports. See its pg_hba.conf.");
            case "3D000" ->
                new Problem(
                        "NO_DATABASE",
                        "Postgres at " + where + " has no such database: " + said,
                        "Create the database or correct its name in the URL.");
            case "42501" ->
                new Problem(
                        "PRIVILEGE",
                        "The role lacks a privilege: " + said,
                        "Grant it; Highlander needs CONNECT on the database, and with a ledger the use of its tables.");
            case "53300" ->
                new Problem(
                        "TOO_MANY_CONNECTIONS",
                        "Postgres at " + where + " has no connection left: " + said,
                        "Raise max_connections, or the role's CONNECTION LIMIT; each node needs one connection, and a second for jobs.");
            case "53200" -> isAbout(e, "Lock") ? lockTableFull(said) : outOfMemory(said);
            case "54000" -> isAbout(e, "Notify") ? queueFull(said) : wraparound(said);
            case "55000" -> isOfClosedDatabase(e) ? closedDatabase(where, said) : functionRefused(where, said);
            case "55P03" -> LedgerProblems.locked(said);
            // The driver tells the server which zone the JVM is in.
            case "22023" ->
                said.contains("TimeZone")
                        ? new Problem(
                                "TIME_ZONE",
                                "Postgres at " + where + " does not know this JVM's time zone, "
                                        + TimeZone.getDefault().getID() + ".",
                                "Start the JVM with -Duser.timezone=UTC, or with another zone that the server knows.")
                        : serverError(state, where, said);
            // Poolers report every error as a protocol violation. Without a server message, the driver raised the error
            // itself.
            case "08P01" ->
                serverMessage(e) == null
                        ? unreachable(e, where, said)
                        : new Problem(
                                "CONNECTION_REFUSED",
                                "Postgres at " + where + ", or a pooler before it, refused the connection: " + said,
                                "Check user, password and database, and the limits and the log of the pooler.");
            // If its messages are not in English, a standby is reported as a read-only server.
            case "25006" -> said.contains("recovery") ? ProtocolProblems.inRecovery() : readOnly();
            case "57P03" ->
                new Problem(
                        "STARTING_OR_STOPPING",
                        "Postgres at " + where + " is starting up or shutting down: " + said,
                        "Nothing to do: nodes keep trying.");
            case "57P05" ->
                new Problem(
                        "SESSION_IDLE",
                        "The server ended this session because it was silent for more than the lease.",
                        "This is expected if this process was frozen or overloaded. Otherwise check the network.");
            // A prepared statement belongs to another client, or ours is gone. So a pooler has changed the session.
            case "42P05", "26000" -> pooler();
            case "57P01", "57P02" ->
                new Problem(
                        "SESSION_ENDED",
                        "The server ended this session: " + said,
                        "Nothing to do: this node connects again.");
            case "0A000" ->
                new Problem(
                        "UNSUPPORTED",
                        "The server lacks a feature that Highlander needs: " + said,
                        "Use PostgreSQL 14 or newer itself, not a database that merely speaks its protocol.");
            default ->
                state.startsWith("08") || state.isEmpty()
                        ? unreachable(e, where, said)
                        : serverError(state, where, said);
        };
    }

    private static Problem unreachable(SQLException e, String where, String said) {
        // The driver's message only says that it could not connect. An unknown host shows in the causes.
        String why = causedBy(e, UnknownHostException.class) ? "no address is known for this host." : said;
        return new Problem(
                "UNREACHABLE",
                "Postgres at " + where + " can't be reached: " + why,
                "Check host, port and network; nodes keep trying.");
    }

    private static Problem closedDatabase(String where, String said) {
        return new Problem(
                "CONNECTION_REFUSED",
                "The database at " + where + " accepts no connections: " + said,
                "Execute \"alter database NAME allow_connections true\" in another database, or correct the name in the URL.");
    }

    private static Problem functionRefused(String where, String said) {
        return new Problem(
                "FUNCTION_REFUSED",
                "Postgres at " + where + " refuses a function that Highlander needs: " + said,
                "On Aurora, set rds.logical_replication=1 in the cluster's parameter group and restart it. Elsewhere,"
                        + " see the server's log.");
    }

    private static Problem serverError(String state, String where, String said) {
        return new Problem(
                "SERVER_ERROR",
                "Postgres at " + where + " reports " + state + ": " + said,
                "See the server's log; nodes keep trying.");
    }

    private static Problem lockTableFull(String said) {
        return new Problem(
                "LOCK_TABLE_FULL",
                "The server's shared lock table is full: " + said,
                "Raise max_locks_per_transaction (the table's size is that value times max_connections) and restart the server, or run"
                        + " fewer keys.");
    }

    private static Problem outOfMemory(String said) {
        return new Problem(
                "OUT_OF_MEMORY",
                "The server has no memory left: " + said,
                "Add memory to its machine, or lower work_mem, shared_buffers and max_connections.");
    }

    private static Problem queueFull(String said) {
        return new Problem(
                "NOTIFY_QUEUE_FULL",
                "The server's queue of notifications is full: " + said,
                "End the listening session with the oldest open transaction, because it keeps the queue from being emptied.");
    }

    private static Problem wraparound(String said) {
        return new Problem(
                "NO_TRANSACTION_NUMBERS",
                "The server refuses to write, because it is running out of transaction numbers: " + said,
                "Run VACUUM in the database that the server's log names. Until then nothing new starts.");
    }

    /**
     * Whether the server's routine that raised the error has {@code word} in its name; true if the routine is unknown. The
     * message is no help, because it is translated.
     */
    private static boolean isAbout(SQLException e, String word) {
        ServerErrorMessage message = serverMessage(e);
        return message == null
                || message.getRoutine() == null
                || message.getRoutine().contains(word);
    }

    private static boolean isOfClosedDatabase(SQLException e) {
        ServerErrorMessage message = serverMessage(e);
        return message != null && "CheckMyDatabase".equals(message.getRoutine());
    }

    private static @Nullable ServerErrorMessage serverMessage(SQLException e) {
        return e instanceof PSQLException said ? said.getServerErrorMessage() : null;
    }

    /**
     * Whether the server aborted a statement because a resource was exhausted or a wait for a lock timed out. The abort does
     * not undo changes to session-level locks.
     */
    public static boolean isLeftUndone(SQLException e) {
        return List.of("53200", "54000", "55P03").contains(String.valueOf(e.getSQLState()));
    }

    /** Whether a statement names a table or a schema that does not exist. */
    public static boolean isOfMissingTable(SQLException e) {
        return List.of("42P01", "3F000").contains(String.valueOf(e.getSQLState()));
    }

    /** The server reports a cancelled wait for a synchronous standby as a success with a warning. */
    static void refuseCancelledCommit(@Nullable SQLWarning first) throws SQLException {
        for (SQLWarning each = first; each != null; each = each.getNextWarning()) {
            ServerErrorMessage said = each instanceof PSQLWarning warning ? warning.getServerErrorMessage() : null;
            if (said != null && "SyncRepWaitForLSN".equals(said.getRoutine())) {
                throw each;
            }
        }
    }

    /** Whether an error ends the connection. Any other is only the server's answer to a statement. */
    public static boolean isOfConnection(SQLException e) {
        String state = String.valueOf(e.getSQLState());
        return !state.matches("[0-9A-Z]{5}") || state.startsWith("08") || state.startsWith("57P");
    }

    /** For callers that go on after a failed statement, which is possible only while the session lasts. */
    static void rethrowIfOfConnection(SQLException e) throws SQLException {
        if (isOfConnection(e)) {
            throw e;
        }
    }

    /**
     * Whether a warning is about the server's upkeep and not about the statement: the queue of notifications or the
     * transaction numbers run out. The server's routine shows this, because the message is translated.
     */
    static boolean isOfUpkeep(ServerErrorMessage warning) {
        return "asyncQueueFillWarning".equals(warning.getRoutine())
                || "GetNewTransactionId".equals(warning.getRoutine());
    }

    /** Whether a warning says that this session tried to give back a lock that it does not hold. */
    static boolean isOfLostLock(ServerErrorMessage warning) {
        return "LockRelease".equals(warning.getRoutine());
    }

    /**
     * Whether a certificate caused the failure. The driver's message only says that it could not connect, so this looks at
     * the causes. A host name mismatch has no cause, but its message names the verifier in every language.
     */
    private static boolean isOfCertificates(SQLException e) {
        return causedBy(e, GeneralSecurityException.class)
                || String.valueOf(e.getMessage()).contains("HostnameVerifier");
    }

    private static boolean causedBy(Throwable e, Class<? extends Throwable> type) {
        for (Throwable each = e; each != null; each = each.getCause()) {
            if (type.isInstance(each)) {
                return true;
            }
        }
        return false;
    }

    /** The message of the innermost cause. */
    private static String reason(Throwable e) {
        Throwable last = e;
        while (last.getCause() != null) {
            last = last.getCause();
        }
        return last.getMessage() + ".";
    }

    /** Whether a refusal may end by itself, when a server is back or other sessions have left. */
    public static boolean mayPass(Problem problem) {
        return mayPassSoon(problem)
                || List.of("LOCK_TABLE_FULL", "NOTIFY_QUEUE_FULL", "OUT_OF_MEMORY", "LEDGER_NOT_KEPT")
                        .contains(problem.code());
    }

    /** Whether a refusal may end at any moment, for instance when a standby is promoted or a pooler has its server back. */
    static boolean mayPassSoon(Problem problem) {
        return List.of("IN_RECOVERY", "READ_ONLY", "CONNECTION_REFUSED", "TOO_MANY_CONNECTIONS")
                .contains(problem.code());
    }

    /** Rule 11: whether another node may start without waiting for this node's lease. No hold outlasts such a problem. */
    static boolean endsHolds(Problem problem) {
        return List.of(
                        "LEASE_DIFFERS",
                        "LEASE_ABOVE_CEILING",
                        "LEDGER_KEPT",
                        "LEDGER_NOT_KEPT",
                        "LEDGER_MISSING",
                        "SCHEMA_EMPTIED",
                        "LEDGER_REPLACED",
                        "LEDGER_EMPTIED")
                .contains(problem.code());
    }

    /** The condition of a node that has this problem and runs nothing. */
    static Condition conditionOf(Problem problem) {
        return isRefusal(problem) ? Condition.refused(problem) : Condition.connecting(problem);
    }

    /** Whether an operator has to fix the problem. Otherwise the node soon tries again. */
    public static boolean isRefusal(Problem problem) {
        return switch (problem.code()) {
            case "UNREACHABLE",
                    "STARTING_OR_STOPPING",
                    "SESSION_IDLE",
                    "SESSION_ENDED",
                    "LOCK_GONE",
                    "DEAF",
                    "WARNED",
                    "LEDGER_LOCKED",
                    "SCHEMA_EMPTIED",
                    "SERVER_ERROR" -> false;
            default -> true;
        };
    }

    /** Cuts off everything after the start of a password, because the password's end can't be recognized. */
    private static String withoutSecrets(String said) {
        return SECRET.matcher(said).replaceFirst("$1***.");
    }

    public static String message(SQLException e) {
        String message = e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
        String line = message.lines().findFirst().orElse(message).strip();
        if (line.regionMatches(true, 0, "fatal: ", 0, 7) || line.regionMatches(true, 0, "error: ", 0, 7)) {
            line = line.substring(7);
        }
        line = withoutSecrets(line);
        return line.endsWith(".") || line.isEmpty() ? line : line + ".";
    }

    public static boolean isAtConnectionLimit(Exception e) {
        return e instanceof SQLException refusal && "53300".equals(refusal.getSQLState());
    }

    /** Returns only if {@code e} says that the role lacks a privilege. */
    public static void rethrowUnlessDenied(SQLException e) throws SQLException {
        if (!LedgerSchema.NOT_ALLOWED.equals(e.getSQLState())) {
            throw e;
        }
    }
}
