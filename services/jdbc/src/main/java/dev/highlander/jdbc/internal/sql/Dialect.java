package dev.highlander.jdbc.internal.sql;

import dev.highlander.lock.Messages;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;

/** The differences between the databases. */
public enum Dialect {
    /**
     * The start time is the incarnation: it differs on a promoted standby, and on a server with a restored disk. But the crash of
     * one backend keeps the start time, and loses the last asynchronous commits. So the expression also makes its transaction
     * commit synchronously.
     */
    POSTGRES(
            "postgresql",
            "PostgreSQL",
            "(select to_char(pg_postmaster_start_time() at time zone 'UTC', 'YYYYMMDDHH24MISSUS')"
                    + " from set_config('synchronous_commit', 'on', true))") {
        // Detects the target of logical replication, which accepts writes. A physical standby refuses writes by itself.
        @Override
        List<String> roles() {
            return List.of("select 'REPLICA' from pg_subscription s join pg_subscription_rel r on r.srsubid = s.oid"
                    + " join pg_class c on c.oid = r.srrelid where s.subenabled and c.relname = 'highlander_key'");
        }
    },

    MYSQL(
            "mysql",
            "MySQL",
            "(select concat(@@server_uuid, '/', unix_timestamp() - variable_value)"
                    + " from performance_schema.global_status where variable_name = 'Uptime')") {
        @Override
        String replication() {
            return "select @@log_bin + (select count(*) from performance_schema.replication_connection_status)";
        }

        @Override
        List<String> roles() {
            return List.of(
                    "select case when @@read_only then 'READ_ONLY' end",
                    "select case when @@log_bin and (service_state <> 'ON' or exists (select 1"
                            + " from information_schema.processlist where command like 'Binlog Dump%'))"
                            + " then 'REPLICA_OR_SOURCE' else 'REPLICA' end"
                            + " from performance_schema.replication_connection_status"
                            + " where service_state <> 'OFF' and channel_name not like 'group_replication%'");
        }
    },

    MARIADB(
            "mariadb",
            "MariaDB",
            "(select concat(@@server_id, '/', @@hostname, '/', unix_timestamp() - variable_value)"
                    + " from information_schema.global_status where variable_name = 'UPTIME')") {
        @Override
        String replication() {
            return "select @@log_bin + (select sum(variable_value) from information_schema.global_status"
                    + " where variable_name in ('SLAVES_RUNNING', 'SLAVES_CONNECTED'))";
        }

        @Override
        List<String> roles() {
            return List.of("select case when running > 0 and (not @@log_bin or (connected = 1 and served = 0))"
                    + " then 'REPLICA' when @@read_only not in ('0', 'OFF') then 'READ_ONLY'"
                    + " when running > 0 then 'REPLICA_OR_SOURCE' end from (select"
                    + " sum(variable_name = 'SLAVES_RUNNING' and variable_value <> '0') running,"
                    + " sum(variable_name = 'SLAVE_RUNNING' and variable_value = 'ON') connected,"
                    + " sum(variable_name = 'SLAVES_CONNECTED' and variable_value <> '0') served"
                    + " from information_schema.global_status) s");
        }
    },

    /** The incarnation uses the creation time of {@code tempdb}, which is created anew at each start. */
    SQL_SERVER(
            "sqlserver",
            "Microsoft SQL Server",
            "(select concat(@@servername, '/', convert(varchar(30), create_date, 126))"
                    + " from sys.databases where name = 'tempdb')") {
        @Override
        String replication() {
            return "select count(replica_id) from sys.databases where database_id = db_id()";
        }
    },

    ORACLE(
            "oracle",
            "Oracle",
            "(select d.resetlogs_change# || '/' || d.activation# || '/'"
                    + " || (select to_char(min(startup_time), 'YYYYMMDDHH24MISS') from gv$instance) from v$database d)") {
        // A snapshot standby accepts writes.
        @Override
        List<String> roles() {
            return List.of("select 'REPLICA' from v$database where database_role <> 'PRIMARY'");
        }
    },

    /**
     * H2 may lose commits when its process dies. A temporary table holds the incarnation, because that table vanishes whenever
     * the database closes.
     */
    H2("h2", "H2", "(select here from highlander_here)") {
        @Override
        List<String> atEachConnection() {
            return List.of(
                    "create global temporary table if not exists highlander_here"
                            + " (id integer not null primary key, here varchar(36) not null)",
                    "insert into highlander_here values (1, cast(random_uuid() as varchar(36)))");
        }
    },

    /**
     * HSQLDB is supported in memory only. There an ordinary table can hold the incarnation, because the table ends with the
     * server.
     */
    HSQLDB("hsqldb", "HSQL Database Engine", "(select here from highlander_here)") {
        @Override
        List<String> atEachConnection() {
            return List.of(
                    "create table if not exists highlander_here"
                            + " (id integer not null primary key, here varchar(36) not null)",
                    "insert into highlander_here values (1, cast(uuid() as varchar(36)))");
        }
    },

    /** Any other database, in standard SQL. It has no expression for its incarnation, so only portable nodes use it. */
    OTHER("other", "this database", "");

    static final String READ_ONLY = "READ_ONLY";
    static final String REPLICA = "REPLICA";
    /** The server replicates another server, but may be the active one of two servers that replicate each other. */
    static final String REPLICA_OR_SOURCE = "REPLICA_OR_SOURCE";

    private final String database;
    private final String product;
    private final String incarnation;

    /**
     * Describes a database.
     *
     * @param database its name in JDBC URLs
     * @param product the name that its driver reports
     * @param incarnation an SQL expression for the present incarnation of the server
     */
    Dialect(String database, String product, String incarnation) {
        this.database = database;
        this.product = product;
        this.incarnation = incarnation;
    }

    final String database() {
        return database;
    }

    final String incarnation() {
        return incarnation;
    }

    /**
     * Rule 15: draws the incarnation of one connection. It includes the server's own where that is readable, because a pooler may hide
     * a failover. On Postgres, this expression also makes its commit synchronous.
     */
    final String incarnationOfConnection(boolean includesServer) {
        String literal = "'" + UUID.randomUUID() + "'";
        if (includesServer) {
            return "concat(" + literal + ", " + incarnation + ")";
        }
        return this == POSTGRES
                ? "(select text " + literal + " from set_config('synchronous_commit', 'on', true))"
                : literal;
    }

    /**
     * Returns a query whose result is 0 if the server takes no part in replication. The query is empty for databases whose
     * incarnations never come back.
     */
    String replication() {
        return "";
    }

    /** Queries that return {@link #READ_ONLY}, {@link #REPLICA} or {@link #REPLICA_OR_SOURCE} where that is true. */
    List<String> roles() {
        return List.of();
    }

    /** Statements that make {@link #incarnation} work. Another node may have executed them already. */
    List<String> atEachConnection() {
        return List.of();
    }

    /** Statements that limit each wait of the session for a lock. Without any, each statement gets its own limit. */
    final List<String> limits(long millis) {
        return switch (this) {
            case MYSQL, MARIADB ->
                List.of("set session innodb_lock_wait_timeout = " + seconds(millis) + ", lock_wait_timeout = "
                        + seconds(millis));
            case H2 -> List.of("set lock_timeout " + millis);
            // On SQL Server, a prepared "set lock_timeout" ends with its own call.
            case POSTGRES, SQL_SERVER, ORACLE, HSQLDB, OTHER -> List.of();
        };
    }

    /** Adds a limit of less than a second to a statement, where the limits of a session are whole seconds. */
    final String limited(String statement, long millis) {
        return switch (this) {
            case MYSQL -> statement.replaceFirst("^select ", "select /*+ max_execution_time(" + millis + ") */ ");
            case MARIADB -> "set statement lock_wait_timeout = 0, innodb_lock_wait_timeout = 0 for " + statement;
            case POSTGRES, SQL_SERVER, ORACLE, H2, HSQLDB, OTHER -> statement;
        };
    }

    /** Rounds a limit down to whole seconds, but never to 0, which would mean no limit. */
    static int seconds(long millis) {
        return (int) Math.max(1, millis / 1000);
    }

    /** The rows of an insert, each with the same values. */
    final String rows(String values, int count) {
        return this == ORACLE
                ? String.join(" union all ", Collections.nCopies(count, "select " + values + " from dual"))
                : "values " + String.join(", ", Collections.nCopies(count, "(" + values + ")"));
    }

    /**
     * A condition that a column is exactly the next parameter, which has {@code length} characters. Many collations ignore case, and
     * blanks at the end. In standard SQL, only {@code like} counts those blanks, and {@link Admission} has to check the case.
     */
    final String isExactly(String column, int length) {
        String exact = switch (this) {
            case POSTGRES -> "%s collate \"C\"";
            case MYSQL, MARIADB -> "cast(convert(%s using utf8mb4) as binary)";
            case SQL_SERVER -> "cast(cast(%s as varchar(4000)) as varbinary(4000))";
            case H2 -> "stringtoutf8(%s)";
            case HSQLDB -> "((cast(%s as varchar(4000)) || '.') collate SQL_TEXT)";
            case ORACLE, OTHER -> "%s";
        };
        return exact.replace("%s", column) + " = " + exact.replace("%s", "?")
                + (this == OTHER ? " and " + column + " like '" + "_".repeat(length) + "'" : "");
    }

    /** The SHA-256 of a column's text in UTF-8, as hexadecimal digits. Empty unless it is tested on a server of this kind. */
    final Optional<String> sha256(String column) {
        return switch (this) {
            case POSTGRES -> Optional.of("encode(sha256(convert_to(" + column + "::text, 'UTF8')), 'hex')");
            case MYSQL, MARIADB -> Optional.of("cast(sha2(convert(" + column + " using utf8mb4), 256) as binary)");
            default -> Optional.empty();
        };
    }

    /** The end of a query that reads no table. */
    final String fromNoTable() {
        return this == ORACLE ? " from dual" : this == HSQLDB ? " from (values (0))" : "";
    }

    /** Whether one URL can lead to several sets of tables. In MySQL a schema is a database, which the URL names. */
    public final boolean hasSchemas() {
        return this != MYSQL && this != MARIADB;
    }

    /** Whether Highlander's own tests run on the database whose driver reports this name. */
    final boolean isTested(String reported) {
        return this == OTHER
                ? List.of("SQLite", "Apache Derby").contains(reported)
                : this != ORACLE && this != SQL_SERVER;
    }

    final String product() {
        return product;
    }

    /**
     * The dialect of the server behind a connection. A proxy may report MySQL even in front of MariaDB, and CockroachDB reports
     * PostgreSQL, so this method queries the server's version.
     *
     * @throws RefusedException if Highlander does not know the database, and the node is not portable
     */
    static Dialect of(Connection connection, boolean isPortable) throws SQLException, RefusedException {
        String product = connection.getMetaData().getDatabaseProductName();
        if (product.equals(MYSQL.product) && mentions(connection, "select @@version", MARIADB.product)) {
            return MARIADB;
        }
        if (isPortable && product.equals(POSTGRES.product) && mentions(connection, "select version()", "CockroachDB")) {
            return OTHER;
        }
        List<Dialect> known =
                Arrays.stream(values()).filter(each -> each != OTHER).toList();
        for (Dialect each : known) {
            if (product.startsWith(each.product)) {
                return each;
            }
        }
        if (isPortable) {
            return OTHER;
        }
        throw new RefusedException(Problems.unknownDatabase(
                product, known.stream().map(Dialect::database).toList()));
    }

    private static boolean mentions(Connection connection, String query, String product) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet version = statement.executeQuery(query)) {
            return version.next() && version.getString(1).contains(product);
        }
    }

    /** Finds a dialect by its name in JDBC URLs. It also accepts {@code postgres}. */
    public static Dialect named(String name) {
        String plain = name.toLowerCase(Locale.ROOT).replaceAll("[ _-]", "");
        for (Dialect each : values()) {
            if (each.database.equals(plain) || (each == POSTGRES && plain.equals("postgres"))) {
                return each;
            }
        }
        throw new IllegalArgumentException(
                "There is no schema for the database \"" + name + "\". Use one of " + String.join(", ", names()) + ".");
    }

    public static List<String> names() {
        return Arrays.stream(values()).map(Dialect::database).toList();
    }

    /** Returns the statements that create the tables, each without its semicolon. {@code longestLease} is in milliseconds. */
    public final List<String> schema(long longestLease) {
        String text = textType();
        String number = numberType();
        String end = tableEnd();
        List<String> all = new ArrayList<>();
        all.add("create table highlander_node (\n"
                + "  run_id " + text + "(36) not null primary key,\n"
                + "  beat " + number + " not null,\n"
                + "  freed " + number + " not null,\n"
                + "  lease_ms " + number + " not null,\n"
                + "  name " + text + "(200) not null\n" + end);
        all.add("create table highlander_key (\n"
                + "  key_id " + text + "(64) not null primary key,\n"
                + "  holder " + text + "(36) not null,\n"
                + "  token " + number + " not null,\n"
                + "  name " + text + "(1000) not null\n" + end);
        all.add("create index highlander_key_holder on highlander_key (holder)");
        all.add("create table highlander_server (\n"
                + "  id integer not null primary key,\n"
                + "  settled " + text + "(200) not null,\n"
                + "  longest_lease_ms " + number + " not null\n" + end);
        all.add("create table highlander_message (\n"
                + "  sender " + text + "(36) not null,\n"
                + "  number_sent " + number + " not null,\n"
                + "  namespace_id " + text + "(64) not null,\n"
                + "  text_sent " + text + "(" + Messages.MAX_LENGTH + ") not null,\n"
                + "  primary key (sender, number_sent)\n" + end);
        all.add(create(SideTable.NOTES));
        all.add(create(SideTable.JOBS));
        all.add(create(SideTable.ANNOUNCEMENTS));
        all.add("insert into highlander_server (id, settled, longest_lease_ms) values (1, '-', " + longestLease + ")");
        return all;
    }

    final String create(SideTable side) {
        return switch (side) {
            case NOTES -> textTable(side.table, "note_id");
            case JOBS -> textTable(side.table, "job_id");
            case OUTPUT -> outputTable();
            case ANNOUNCEMENTS -> announcementTable();
        };
    }

    /** Only an agent creates this table, so it is not part of {@link #schema}. */
    public final String outputTable() {
        String bytes = switch (this) {
            case POSTGRES -> "bytea";
            case MYSQL, MARIADB -> "mediumblob";
            case SQL_SERVER -> "varbinary(max)";
            case ORACLE, OTHER -> "blob";
            case H2, HSQLDB -> "varbinary(100000)";
        };
        return "create table " + SideTable.OUTPUT.table + " (\n"
                + "  key_id " + textType() + "(64) not null primary key,\n"
                + "  version_kept " + textType() + "(40) not null,\n"
                + "  retained_ms " + numberType() + " not null,\n"
                + "  bytes_kept " + bytes + " not null\n" + tableEnd();
    }

    private String announcementTable() {
        return "create table " + SideTable.ANNOUNCEMENTS.table + " (\n"
                + "  key_id " + textType() + "(64) not null primary key,\n"
                + "  holder " + textType() + "(36) not null,\n"
                + "  token " + numberType() + " not null,\n"
                + "  processes " + textType() + "(1000) not null\n" + tableEnd();
    }

    private String textTable(String name, String id) {
        return "create table " + name + " (\n"
                + "  namespace_id " + textType() + "(64) not null,\n"
                + "  " + id + " " + textType() + "(36) not null,\n"
                + "  text_kept " + textType() + "(" + Messages.MAX_LENGTH + ") not null,\n"
                + "  primary key (namespace_id, " + id + ")\n" + tableEnd();
    }

    private String textType() {
        return this == ORACLE ? "varchar2" : "varchar";
    }

    private String numberType() {
        return this == ORACLE ? "number(19)" : "bigint";
    }

    private String tableEnd() {
        return this == MYSQL || this == MARIADB ? ") engine=InnoDB" : ")";
    }
}
