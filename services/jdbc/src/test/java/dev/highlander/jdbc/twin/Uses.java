package dev.highlander.jdbc.twin;

import static dev.highlander.jdbc.twin.Borrower.resultsOf;
import static dev.highlander.jdbc.twin.Borrower.rowsOf;
import static dev.highlander.jdbc.twin.Borrower.warnings;
import static java.sql.Connection.TRANSACTION_READ_COMMITTED;
import static java.sql.Connection.TRANSACTION_READ_UNCOMMITTED;
import static java.sql.Connection.TRANSACTION_REPEATABLE_READ;
import static java.sql.Connection.TRANSACTION_SERIALIZABLE;

import java.io.IOException;
import java.io.StringReader;
import java.sql.CallableStatement;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.sql.Types;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.postgresql.PGConnection;

/** The table of the uses of JDBC. Each begins with three orders, and runs several times on one pool. */
final class Uses {
    private static final Set<Server> ALL = Set.of(Server.values());
    private static final Set<Server> POSTGRES = Set.of(Server.POSTGRES);
    private static final Set<Server> BOTH_MYSQL = Set.of(Server.MYSQL, Server.MARIADB);

    static final String BILL = "update orders set bills = bills + 1";
    private static final String READ = "select id, bills from orders order by id";
    private static final String INSERT = "insert into orders (bills) values (7)";
    private static final String DUPLICATE = "insert into orders values (1, 0)";
    private static final String PAGE = "select sql_calc_found_rows n from numbers order by n limit 2";
    private static final String WARN = "select cast('1x' as signed) + 0 from orders where id = 1";

    private Uses() {}

    static List<Use> on(Server server) {
        return Stream.of(statements(), transactions(), snapshots(), sessionState(), streams(), failures())
                .flatMap(List::stream)
                .filter(use -> use.servers().contains(server))
                .toList();
    }

    private static Use use(String name, Set<Server> servers, Consumer<Borrower> script) {
        return new Use(name, servers, script, "", true);
    }

    private static List<Use> statements() {
        return List.of(
                use("no statement", ALL, it -> {}),
                use("a query", ALL, it -> it.sql(READ)),
                use(
                        "writes",
                        ALL,
                        it -> it.sql(INSERT, BILL, "delete from orders where id = 3", READ)
                                .commit()),
                use("a write without a commit", ALL, it -> it.sql(BILL)),
                use(
                        "a batch",
                        ALL,
                        it -> it.ask("counts", c -> batch(c, INSERT, BILL)).commit()),
                use(
                        "a prepared batch with generated keys",
                        ALL,
                        it -> it.ask("keys", Uses::insertBatch).commit()),
                use(
                        "a generated key",
                        ALL,
                        it -> it.ask("key", Uses::insertWithKey).commit()),
                use("a call", ALL, it -> it.ask("results", Uses::callProcedure).commit()),
                use(
                        "an updatable result",
                        ALL,
                        it -> it.call("update", Uses::updateRow).commit()),
                use(
                        "a procedure that commits",
                        POSTGRES,
                        it -> it.sql("call bill_in_steps()").commit()),
                use("a statement outside a transaction", POSTGRES, it -> it.sql("vacuum audit")),
                use("COPY", POSTGRES, it -> it.ask("rows", Uses::copy).commit()),
                use(
                        "LOCK TABLES",
                        BOTH_MYSQL,
                        it -> it.sql("lock tables orders write", BILL).commit().sql("unlock tables")));
    }

    private static List<Use> transactions() {
        return List.of(
                isolation("READ UNCOMMITTED", TRANSACTION_READ_UNCOMMITTED),
                isolation("READ COMMITTED", TRANSACTION_READ_COMMITTED),
                isolation("REPEATABLE READ", TRANSACTION_REPEATABLE_READ),
                isolation("SERIALIZABLE", TRANSACTION_SERIALIZABLE),
                use(
                        "a rollback, then a commit",
                        ALL,
                        it -> it.begin().sql(INSERT).rollback().sql(BILL).commit()),
                use(
                        "a commit by setAutoCommit",
                        ALL,
                        it -> it.begin().sql(BILL).call("end", c -> c.setAutoCommit(true))),
                use("a transaction in SQL", ALL, it -> it.sql("begin", BILL, "rollback", "begin", INSERT, "commit")),
                use("a transaction that is left open", ALL, it -> it.begin().sql(BILL)),
                use(
                        "a rollback to a savepoint",
                        ALL,
                        it -> it.begin()
                                .sql(BILL)
                                .call("attempt", c -> attempt(c, INSERT))
                                .sql(READ)
                                .commit()),
                use(
                        "a rollback to a leading savepoint",
                        ALL,
                        it -> it.begin()
                                .call("attempt", c -> attempt(c, INSERT))
                                .sql(BILL)
                                .commit()),
                use(
                        "an error after a leading savepoint",
                        ALL,
                        it -> it.begin()
                                .sql(
                                        "savepoint own",
                                        DUPLICATE,
                                        "rollback to savepoint own",
                                        BILL,
                                        "release savepoint own")
                                .commit()),
                use(
                        "a read-only connection",
                        ALL,
                        it -> it.call("read-only", c -> c.setReadOnly(true))
                                .sql(READ)
                                .begin()
                                .sql(READ, BILL)
                                .rollback()),
                use(
                        "SET TRANSACTION READ ONLY",
                        ALL,
                        it -> it.begin().sql("set transaction read only", BILL).rollback()),
                use(
                        "SET TRANSACTION ISOLATION LEVEL",
                        ALL,
                        it -> it.begin()
                                .sql("set transaction isolation level serializable", BILL)
                                .commit()));
    }

    /** Another session commits between two reads, except where the first read would block it. */
    private static Use isolation(String name, int level) {
        return use("a transaction in " + name, ALL, it -> {
            it.begin(level).sql(level == TRANSACTION_SERIALIZABLE ? READ : "select count(*) from audit");
            it.inOtherSession("insert into audit values (1)")
                    .sql(BILL, "select count(*) from audit")
                    .commit();
        });
    }

    private static List<Use> snapshots() {
        return List.of(
                leading("nothing", ALL, it -> {}),
                leading("setSavepoint", ALL, it -> it.call("savepoint", Connection::setSavepoint)),
                leading(ALL, "savepoint own"),
                leading(ALL, "savepoint own", "rollback to savepoint own"),
                leading(POSTGRES, "set local lock_timeout = '60s'"),
                leading(POSTGRES, "show lock_timeout"),
                leading(POSTGRES, "set constraints all deferred"),
                leading(POSTGRES, "/* archive */ lock table orders"),
                leading(POSTGRES, "set local lock_timeout = '60s'; lock table orders"),
                leading(POSTGRES, "listen news"),
                leading(POSTGRES, "unlisten *", "notify news"),
                leading(POSTGRES, "savepoint own", "lock table orders", "release savepoint own"),
                leading(
                        "SET, setSavepoint and LOCK",
                        POSTGRES,
                        it -> it.sql("set local lock_timeout = '60s'")
                                .call("savepoint", Connection::setSavepoint)
                                .sql("lock table orders")),
                leading(BOTH_MYSQL, "set @own = 1"),
                leading(BOTH_MYSQL, "start transaction"));
    }

    private static Use leading(Set<Server> servers, String... statements) {
        return leading(String.join("; ", statements), servers, it -> it.sql(statements));
    }

    /** The first query sees the other session's row only if nothing has taken a snapshot before it. */
    private static Use leading(String name, Set<Server> servers, Consumer<Borrower> start) {
        return use("the snapshot after " + name, servers, it -> {
            start.accept(it.begin(TRANSACTION_REPEATABLE_READ));
            it.inOtherSession("insert into audit values (1)")
                    .sql("select count(*) from audit", BILL)
                    .commit();
        });
    }

    private static List<Use> sessionState() {
        String storeFoundRows = "update orders set bills = found_rows() where id = 1";
        return List.of(
                use("FOUND_ROWS() in a query", BOTH_MYSQL, it -> it.sql(PAGE, "select found_rows()")),
                use(
                        "FOUND_ROWS() in the first write",
                        BOTH_MYSQL,
                        it -> it.sql(PAGE, storeFoundRows).commit()),
                use(
                        "FOUND_ROWS() in a later transaction",
                        BOTH_MYSQL,
                        it -> it.sql(PAGE).begin().sql("select found_rows()")),
                use(
                        "FOUND_ROWS() in the next borrow",
                        BOTH_MYSQL,
                        it -> it.sql(BILL).commit().sql(PAGE)),
                use(
                        "ROW_COUNT()",
                        BOTH_MYSQL,
                        it -> it.sql(BILL, "select row_count()", BILL).commit()),
                use(
                        "LAST_INSERT_ID()",
                        BOTH_MYSQL,
                        it -> it.sql(INSERT).commit().sql("select last_insert_id()")),
                use("lastval()", POSTGRES, it -> it.sql(INSERT).commit().sql("select lastval()")),
                use("the warnings of a query", BOTH_MYSQL, it -> it.sql(WARN, "show warnings")),
                use(
                        "the warnings of a write",
                        BOTH_MYSQL,
                        it -> it.sql("insert ignore into orders values (1, 0)", "show warnings")
                                .ask("of the connection", c -> warnings(c.getWarnings()))
                                .commit()),
                use(
                        "a notice",
                        POSTGRES,
                        it -> it.sql("do 'begin raise notice ''billed''; end'")
                                .ask("of the connection", c -> warnings(c.getWarnings()))
                                .commit()),
                use(
                        "user variables",
                        BOTH_MYSQL,
                        it -> it.sql("select @own", "set @own = 5", "update orders set bills = @own")
                                .commit()),
                use(
                        "a setting of the session",
                        POSTGRES,
                        it -> it.sql("set lock_timeout = '61s'", BILL).commit()),
                use("the locks during a read", ALL, Borrower::locks),
                use(
                        "an own named lock",
                        BOTH_MYSQL,
                        it -> it.sql("select get_lock(database(), 0)", BILL).commit()),
                use(
                        "release_all_locks()",
                        BOTH_MYSQL,
                        it -> it.sql(BILL, "do release_all_locks()", BILL).commit()),
                use(
                        "an own advisory lock",
                        POSTGRES,
                        it -> it.sql("select pg_try_advisory_lock(7)", BILL)
                                .commit()
                                .sql("select pg_advisory_unlock(7)")),
                use(
                        "pg_advisory_unlock_all()",
                        POSTGRES,
                        it -> it.sql(BILL, "select pg_advisory_unlock_all()", BILL)
                                .commit()),
                use(
                        "SET LOCAL ROLE",
                        POSTGRES,
                        it -> it.begin().sql("set local role tenant", BILL).commit()),
                use(
                        "SET LOCAL ROLE and a savepoint",
                        POSTGRES,
                        it -> it.begin()
                                .sql("set local role tenant")
                                .call("attempt", c -> attempt(c, INSERT))
                                .sql(BILL)
                                .commit()),
                use(
                        "SET ROLE and RESET ROLE",
                        POSTGRES,
                        it -> it.sql("set role tenant", BILL)
                                .commit()
                                .sql("reset role")
                                .commit()),
                use(
                        "SET ROLE until the close",
                        POSTGRES,
                        it -> it.sql("set role tenant", BILL).commit()));
    }

    private static List<Use> streams() {
        Set<Server> mySql = Set.of(Server.MYSQL);
        return List.of(
                unfinished("stream", mySql, Integer.MIN_VALUE),
                unfinished("stream of a statement that the server has prepared", mySql, Integer.MIN_VALUE)
                        .withParameters("&useCursorFetch=true"),
                unfinished("cursor", mySql, 5).withParameters("&useCursorFetch=true"),
                unfinished("stream", Set.of(Server.POSTGRES, Server.MARIADB), 5),
                use(
                        "a cursor with hold",
                        POSTGRES,
                        it -> it.sql("close all", "declare own cursor with hold for " + READ)
                                .commit()
                                .sql("fetch own")));
    }

    private static Use unfinished(String kind, Set<Server> servers, int fetchSize) {
        return use(
                "an unfinished " + kind,
                servers,
                it -> it.begin().sql(BILL).commit().ask("first row", c -> {
                    PreparedStatement statement = c.prepareStatement("select n from numbers order by n");
                    statement.setFetchSize(fetchSize);
                    ResultSet rows = statement.executeQuery();
                    return rows.next() + " " + rows.getInt(1);
                }));
    }

    private static List<Use> failures() {
        return List.of(
                use("wrong SQL", ALL, it -> it.sql("wrong", BILL).commit()),
                use("a duplicate key", ALL, it -> it.sql(BILL, DUPLICATE, READ).commit()),
                use(
                        "a batch that fails",
                        ALL,
                        it -> it.ask("counts", c -> batch(c, BILL, DUPLICATE, BILL))
                                .commit()),
                use(
                        "a failed transaction that is left open",
                        ALL,
                        it -> it.begin().sql(BILL, DUPLICATE)),
                use(
                        "a call after the close",
                        ALL,
                        it -> it.sql(BILL)
                                .commit()
                                .call("close", Connection::close)
                                .sql(BILL)),
                use(
                        "a query timeout",
                        ALL,
                        it -> it.inOtherSession("begin", BILL)
                                .ask("timeout", Uses::billWithinASecond)
                                .rollback()
                                .sql(READ)
                                .inOtherSession("rollback")),
                // On a virtual thread, an interrupt closes the socket of plain code. A singleton is spared that on
                // purpose, because a
                // graceful stop interrupts it.
                use("an interrupt before a statement", ALL, Uses::interruptBefore)
                        .onlyOnPlatformThreads(),
                use("an interrupt during a statement", ALL, Uses::interruptDuring)
                        .onlyOnPlatformThreads());
    }

    private static void interruptBefore(Borrower it) {
        Thread.currentThread().interrupt();
        it.sql(BILL).commit().ask("interrupted", c -> Thread.interrupted());
    }

    private static void interruptDuring(Borrower it) {
        Thread worker = Thread.currentThread();
        CompletableFuture<Void> interrupter = it.inOtherSession("begin", BILL).onceBlocked(() -> {
            worker.interrupt();
            it.inOtherSession("rollback");
        });
        it.sql(BILL).commit().ask("interrupted", c -> Thread.interrupted());
        interrupter.join();
    }

    private static String batch(Connection connection, String... statements) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.addBatch(sql);
            }
            return Arrays.toString(statement.executeBatch());
        }
    }

    private static String insertBatch(Connection connection) throws SQLException {
        try (PreparedStatement insert =
                connection.prepareStatement("insert into orders (bills) values (?)", new String[] {"id"})) {
            for (int bills = 1; bills <= 3; bills++) {
                insert.setInt(1, bills);
                insert.addBatch();
            }
            return Arrays.toString(insert.executeBatch()) + rowsOf(insert.getGeneratedKeys());
        }
    }

    private static String insertWithKey(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            return statement.executeUpdate(INSERT, Statement.RETURN_GENERATED_KEYS) + " "
                    + rowsOf(statement.getGeneratedKeys());
        }
    }

    private static String callProcedure(Connection connection) throws SQLException {
        try (CallableStatement call = connection.prepareCall("{call bill(?, ?)}")) {
            call.setInt(1, 2);
            call.registerOutParameter(2, Types.INTEGER);
            return resultsOf(call, call.execute()) + " " + call.getInt(2);
        }
    }

    private static void updateRow(Connection connection) throws SQLException {
        try (Statement statement =
                        connection.createStatement(ResultSet.TYPE_SCROLL_INSENSITIVE, ResultSet.CONCUR_UPDATABLE);
                ResultSet rows = statement.executeQuery(READ)) {
            rows.next();
            rows.updateInt("bills", rows.getInt("bills") + 1);
            rows.updateRow();
        }
    }

    private static long copy(Connection connection) throws SQLException {
        try {
            return connection
                    .unwrap(PGConnection.class)
                    .getCopyAPI()
                    .copyIn("copy orders (bills) from stdin", new StringReader("8\n9\n"));
        } catch (IOException e) {
            throw new SQLException(e);
        }
    }

    private static void attempt(Connection connection, String sql) throws SQLException {
        Savepoint savepoint = connection.setSavepoint();
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
        connection.rollback(savepoint);
    }

    private static int billWithinASecond(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.setQueryTimeout(1);
            return statement.executeUpdate(BILL);
        }
    }
}
