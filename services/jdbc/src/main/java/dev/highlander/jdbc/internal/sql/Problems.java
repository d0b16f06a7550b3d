package dev.highlander.jdbc.internal.sql;

import dev.highlander.internal.database.PostgresPrimary;
import dev.highlander.jdbc.internal.protocol.Server;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.time.DurationText;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The problems of a node on tables, each with its remedy. */
public final class Problems {
    /** These problems may end by themselves. After any other problem, the node counts as refused. */
    private static final Set<String> TEMPORARY = Set.of(
            "UNREACHABLE",
            "NO_REPLY",
            "FIRST_WAIT",
            "LOCKED",
            "TOO_MANY_CONNECTIONS",
            "NO_DATABASE",
            "SCHEMA_EMPTIED",
            "DATABASE_ERROR");
    /** After these problems a node tries again soon, since the next attempt may reach a server that is back. */
    private static final Set<String> OUTAGES = Set.of("UNREACHABLE", "NO_REPLY", "READ_ONLY", "DATABASE_ERROR");

    private static final String GRANTS = "select, insert, update and delete on Highlander's tables";
    static final String PRINTER = "\"highlander schema --database NAME\"";

    private static final String SCHEMA_SETTING =
            "schema(...) in Java, highlander.jdbc.schema in Spring Boot, or --jdbc-schema";

    private static final String OR_PORTABLE =
            " Or, if each failover breaks all connections to this database, use the setting portable:"
                    + " portable() in Java, highlander.jdbc.portable=true in Spring Boot, or --portable.";

    private Problems() {}

    public static boolean isTemporary(Problem problem) {
        return TEMPORARY.contains(problem.code());
    }

    public static boolean isOutage(Problem problem) {
        return OUTAGES.contains(problem.code());
    }

    /** Whether the connection can be used further. */
    public static boolean keepsConnection(Problem problem) {
        return Set.of("LOCKED", "NOTES_DENIED", "JOBS_DENIED", "OUTPUT_DENIED").contains(problem.code());
    }

    /**
     * Turns an exception into a problem. Drivers and pools also throw unchecked exceptions, often around a
     * {@link SQLException}.
     */
    public static Problem of(Throwable thrown, String where) {
        Throwable e =
                thrown instanceof SQLException || !(thrown.getCause() instanceof SQLException cause) ? thrown : cause;
        String database = "The database at " + where;
        String said = ": " + text(e) + ".";
        if (said.contains("No suitable driver")) {
            return new Problem(
                    "UNREACHABLE",
                    database + " is unreachable" + said,
                    "Add the JDBC driver of that database to the class path, or correct the URL.");
        }
        // The drivers raise this themselves, without a number. It is temporary, because it ends when another client
        // logs in as that user.
        if (said.contains("Public Key Retrieval is not allowed") || said.contains("RSA public key is not available")) {
            return new Problem(
                    "DATABASE_ERROR",
                    database + " needs TLS or its public key for the first log-in of a user after its start" + said,
                    "Turn TLS on with sslMode in the URL, or name the server's public key with serverRSAPublicKeyFile,"
                            + " which MariaDB's driver calls serverRsaPublicKeyFile.");
        }
        if (e instanceof SQLException sql && isOfRestart(sql)) {
            return new Problem(
                    "UNREACHABLE",
                    database + " is starting, is shutting down or has ended the session" + said,
                    "Nothing to do, unless this lasts.");
        }
        return switch (e instanceof SQLException sql ? Errors.meaningOf(sql) : Errors.Meaning.OTHER) {
            case AUTHENTICATION ->
                new Problem(
                        "AUTHENTICATION",
                        database + " refuses the log-in" + said,
                        "Correct the user and the password of this node's JDBC settings.");
            case TOO_MANY_CONNECTIONS ->
                new Problem(
                        "TOO_MANY_CONNECTIONS",
                        database + " has reached a limit" + said,
                        "Raise that limit, or make the pools smaller.");
            case NO_DATABASE ->
                new Problem(
                        "NO_DATABASE",
                        "The server at " + where + " can't open that database" + said,
                        "Correct its name in the URL, create it, or grant this user access.");
            case READ_ONLY ->
                new Problem(
                        "READ_ONLY",
                        database + " is read-only, or a replica has answered" + said,
                        "Connect to the primary server, not through a proxy that sends reads to replicas.");
            case LOCKED ->
                new Problem(
                        "LOCKED",
                        "Another transaction locks rows or tables of Highlander at " + where + said,
                        "Commit or end that transaction, or find out why commits stall. If it is mysqldump, add --single-transaction.");
            case REFUSED ->
                new Problem(
                        "STATEMENT_REFUSED",
                        database + " refuses a statement" + said,
                        isOfRevokedFunction(e)
                                ? grantOfFunctions("<user>")
                                : "Grant this user " + GRANTS + ". If a table is missing, create it as " + PRINTER
                                        + " prints it.");
            case UNREACHABLE ->
                new Problem("UNREACHABLE", database + " is unreachable" + said, "Start it, or correct the URL.");
            case UNDONE, DUPLICATE, OTHER ->
                new Problem(
                        "DATABASE_ERROR",
                        database + " or its driver reports an error" + said,
                        "Look for the cause in the log of the database.");
        };
    }

    /** The states belong to Postgres, and the number to MySQL and MariaDB. */
    private static boolean isOfRestart(SQLException e) {
        return Set.of("57P01", "57P02", "57P03").contains(String.valueOf(e.getSQLState()))
                || ("08S01".equals(e.getSQLState()) && e.getErrorCode() == 1053);
    }

    /** Postgres gives a denied function the same SQLSTATE as a denied table, but names it in every language. */
    static boolean isOfRevokedFunction(Throwable e) {
        return PostgresPrimary.FUNCTIONS.stream().anyMatch(text(e)::contains);
    }

    static String grantOfFunctions(String user) {
        return "Execute \"grant execute on function " + String.join(", ", PostgresPrimary.FUNCTIONS) + " to " + user
                + "\".";
    }

    static Problem replica(String where, boolean isReplica) {
        return new Problem(
                "READ_ONLY",
                "The database at " + where + (isReplica ? " is a replica of another server." : " is read-only."),
                "Connect to the primary server.");
    }

    static Problem mayBeReplica(String where) {
        return new Problem(
                "MAY_BE_REPLICA",
                "The database at " + where
                        + " replicates another server. Highlander uses it anyway, because it may be the active server of"
                        + " two that replicate each other.",
                "Make sure that all nodes connect to this one server, or two copies will run.");
    }

    static Problem noIdentity(Dialect dialect, String why) {
        return new Problem(
                "NO_IDENTITY",
                "This " + dialect.product()
                        + " server does not report when it was started, so a failover would go unnoticed: " + why + ".",
                switch (dialect) {
                            case ORACLE -> "Grant this user select on sys.v_$database and sys.gv_$instance.";
                            case H2, HSQLDB -> "Let this user create the table highlander_here, or read it.";
                            default -> "Use another database for Highlander's locks.";
                        }
                        + OR_PORTABLE);
    }

    static Problem tablesElsewhere(Set<String> schemas) {
        return new Problem(
                "TABLES_ELSEWHERE",
                "Highlander's tables are in the schema " + String.join(", ", schemas)
                        + ", which this node does not use or"
                        + " may not read. With a second set of tables, two copies could run.",
                "Name that schema with " + SCHEMA_SETTING + ", and grant this user usage on it and " + GRANTS
                        + ". If this application is meant to be separate, give it its own schema.");
    }

    static Problem severalSets(Set<String> schemas) {
        return new Problem(
                "TWO_AUTHORITIES",
                "The schemas " + String.join(", ", schemas)
                        + " each have Highlander's tables. Nodes that use different ones" + " can run a key twice.",
                "Name the schema of this application on all its nodes, with " + SCHEMA_SETTING + ".");
    }

    static Problem heldInSchema(String key, String schema) {
        return new Problem(
                "HELD_ELSEWHERE",
                "This node does not take the key " + key + ", because a node holds it in the tables of the schema "
                        + schema + ".",
                "Name the schema of this application on all its nodes, with " + SCHEMA_SETTING + ".");
    }

    static Problem heldByAdvisoryLock(String key) {
        return new Problem(
                "HELD_ELSEWHERE",
                "This node does not take the key " + key
                        + ", because a session holds its advisory lock, probably on a node that uses PostgresLocks.",
                "Use either PostgresLocks or JdbcLocks on all nodes. A mix of both can run a key twice.");
    }

    static Problem hintsUnreadable(String table) {
        return new Problem(
                "TABLES_UNREADABLE",
                "This node can't read the table " + table
                        + ", so it may miss the addresses of other nodes, or requests to move a key, drain a node or pause a key.",
                "Grant this user " + GRANTS + ". If a table is missing, create it as " + PRINTER + " prints it.");
    }

    static Problem noCertificates(Problem why) {
        return new Problem(
                "NO_CERTIFICATES", "Fast takeover (listen) is off on this node. " + why.what(), why.remedy());
    }

    public static Problem noJobConnection(String where, Duration limit) {
        return new Problem(
                "NO_REPLY",
                "No connection to the database at " + where + " came within " + DurationText.of(limit) + ".",
                "Check the server and the network. If a pool is exhausted, make it larger.");
    }

    public static Problem oneConnectionOnly(Problem why) {
        return new Problem(
                "JOBS_NO_CONNECTION",
                "The records of jobs need a second connection, and this node has never got one. " + why.what(),
                "Allow one more connection in the pool, or in this user's connection limit.");
    }

    public static Problem untested(Dialect dialect) {
        return new Problem(
                "UNTESTED",
                "Highlander is not tested on " + dialect.product() + ".",
                "Run LocksContract on your server, as the guide to testing shows, and try a failover before you rely on it.");
    }

    public static Problem readsElsewhere(String where) {
        return new Problem(
                "READS_ELSEWHERE",
                "This node can't read back what it has written to " + where
                        + ", probably because reads reach another server than writes.",
                "Connect to the primary server, not through a proxy that sends reads to replicas.");
    }

    public static Problem noReply(String where, Duration limit) {
        return new Problem(
                "NO_REPLY",
                "The database at " + where + " sent no reply within " + DurationText.of(limit) + ".",
                "Look for locks, load and network faults there.");
    }

    static Problem noSchema(String schema) {
        return new Problem(
                "NO_SCHEMA",
                "The schema " + schema + " does not exist, or this user may not see it.",
                "Create it, or correct its name in " + SCHEMA_SETTING + ". Upper and lower case differ.");
    }

    static Problem noTables(
            String database, @Nullable String schema, SQLException e, Optional<SQLException> ofCreation) {
        return new Problem(
                "TABLES_MISSING",
                "The tables of Highlander can't be read: " + text(e) + "."
                        + ofCreation
                                .map(why -> " Creating them failed: " + text(why) + ".")
                                .orElse(""),
                "If they exist, grant this user usage on their schema, and " + GRANTS
                        + ". Otherwise let this user create them, or execute the SQL that"
                        + " \"highlander schema --database " + database + "\" prints, or JdbcSchema.sql(\"" + database
                        + "\") returns" + (schema == null ? "." : ", in the schema " + schema + "."));
    }

    /** Adds the promise of a retry to a temporary problem. Only a node may give it, because other programs do not retry. */
    public static Problem ofNode(Problem problem) {
        return isTemporary(problem)
                ? new Problem(problem.code(), problem.what(), problem.remedy() + " This node tries again by itself.")
                : problem;
    }

    /**
     * The problem to report when a program that is not a node can't read the tables. {@code schemas} are the schemas that have
     * the tables.
     */
    public static Problem unreadable(SQLException e, String where, Set<String> schemas) {
        return new Problem(
                "TABLES_UNREADABLE",
                "The tables of Highlander at " + where + " can't be read: " + text(e) + ".",
                schemas.isEmpty()
                        ? "The first node creates them. If they are there, grant this user select on them."
                        : "They are in the schema " + String.join(", ", schemas)
                                + ". Name it with --jdbc-schema, and grant"
                                + " this user usage on it and select on the tables.");
    }

    static Problem unknownDatabase(String product, List<String> known) {
        return new Problem(
                "UNKNOWN_DATABASE",
                "Highlander does not know the database " + product + ", so a failover would go unnoticed.",
                "Use one of " + String.join(", ", known) + "." + OR_PORTABLE);
    }

    static Problem ignoresCase(String where) {
        return new Problem(
                "IGNORES_CASE",
                "The database at " + where
                        + " ignores case when it compares texts, so a node could overwrite a job record that another node has changed in the meantime.",
                "Use a database with a case-sensitive collation.");
    }

    static Problem onDisk() {
        return new Problem(
                "HSQLDB_ON_DISK",
                "HSQLDB loses its last commits in a crash, and Highlander can't detect the loss, so two copies could run.",
                "Use a jdbc:hsqldb:mem: database for tests, and another database where several processes share keys.");
    }

    static Problem unnamedMemory() {
        return new Problem(
                "PRIVATE_DATABASE",
                "Each connection to an in-memory database without a name has a database of its own.",
                "Give it a name, such as jdbc:h2:mem:app, or use a file.");
    }

    static Problem leaseTooLong(Duration lease, Duration longest, @Nullable String schema) {
        return new Problem(
                "LEASE_TOO_LONG",
                "This node's lease of " + DurationText.of(lease) + " is longer than the tables allow, which is "
                        + DurationText.of(longest) + ".",
                "Execute \"update " + (schema == null ? "" : schema + ".") + "highlander_server set longest_lease_ms = "
                        + lease.toMillis()
                        + " where id = 1\" while all nodes are stopped, or give this node a shorter lease.");
    }

    public static Problem firstWait(Duration wait, Server server, boolean rowsAreLost, boolean isPortable) {
        String what = "This node takes no key for " + DurationText.of(wait) + ", because ";
        if (rowsAreLost) {
            return new Problem(
                    "FIRST_WAIT",
                    what + "Highlander's rows were deleted or restored from a dump, and an earlier copy may still run.",
                    "Stop all nodes before you restore or change Highlander's tables.");
        }
        if (isPortable) {
            return new Problem(
                    "FIRST_WAIT",
                    what
                            + "its new connection may lead to another server, which may have lost the locks of other nodes.",
                    "There is nothing to do: this happens once for each connection.");
        }
        if (server.incarnationMayReturn()) {
            return new Problem(
                    "FIRST_WAIT",
                    what + "the server may be replicated, and a failover may have lost the locks of other nodes.",
                    "If the server has no replicas, say so with notReplicated() in Java, highlander.jdbc.not-replicated=true"
                            + " in Spring Boot, or --not-replicated on the"
                            + " command line.");
        }
        return new Problem(
                "FIRST_WAIT",
                what + "the server was started or replaced, and an earlier copy may still run.",
                "There is nothing to do: this happens once after each start of the server.");
    }

    public static String vanishedRow(String key, Duration wait) {
        return "This node does not take the key " + key + " for " + DurationText.of(wait)
                + ", because the table row of that key or of the node that held it"
                + " has vanished, and a copy may still run. To move a key, use \"highlander step-down\" instead of deleting a row.";
    }

    static String text(Throwable e) {
        // Derby only says "see the next exception" if it can't open or create a database.
        if (e instanceof SQLException sql
                && Set.of("XJ040", "XJ041").contains(String.valueOf(sql.getSQLState()))
                && sql.getNextException() != null) {
            return text(sql.getNextException());
        }
        String message = e instanceof SQLException && e.getMessage() != null
                ? e.getMessage().strip()
                : e.toString();
        // MariaDB's driver names the connection, so each attempt would look like a new problem.
        String line = message.lines().findFirst().orElse("").replaceFirst("^\\(conn=-?\\d+\\) ", "");
        return line.endsWith(".") ? line.substring(0, line.length() - 1) : line;
    }

    /** Whether the message of {@code e} is the problem of a connection limit. */
    public static boolean isAtConnectionLimit(Exception e) {
        return String.valueOf(e.getMessage()).endsWith("[TOO_MANY_CONNECTIONS]");
    }
}
