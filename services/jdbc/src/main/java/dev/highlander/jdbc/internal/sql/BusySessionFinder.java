package dev.highlander.jdbc.internal.sql;

import dev.highlander.internal.database.PostgresSessionQuery;
import dev.highlander.internal.database.SessionQuestion;
import dev.highlander.internal.database.SilentTransaction;
import dev.highlander.jdbc.internal.connection.SessionAsker;
import dev.highlander.jdbc.internal.protocol.Reply;
import dev.highlander.jdbc.internal.sql.TableSql.Sql;
import dev.highlander.lock.Condition.Problem;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds the sessions that may be executing a statement, on Postgres, MySQL and MariaDB, and silent transactions on Postgres. */
record BusySessionFinder(Statements sqlExecutor) {
    /** Covers the whole server, because a session can write to any database, and a procedure changes the one that is shown. */
    private static final String SELECT_CLIENTS =
            "select id, user, command <> 'Sleep' and command not like 'Binlog Dump%'"
                    + " and id <> connection_id() from information_schema.processlist"
                    + " where command not in ('Daemon', 'Connect') and user <> 'system user'";

    private record Client(String id, String user, boolean isBusy) {}

    Reply busySessions() throws SQLException {
        try {
            return switch (sqlExecutor.dialect()) {
                case POSTGRES ->
                    new Reply.BusySessions(sqlExecutor.queryMap(
                            sqlExecutor.onPrimary(Sql.of(PostgresSessionQuery.BUSY_SESSIONS)),
                            row -> row.getString(2)));
                case MYSQL, MARIADB -> busyInProcessList();
                case SQL_SERVER, ORACLE, H2, HSQLDB, OTHER -> new Reply.BusySessions(Map.of());
            };
        } catch (SQLException e) {
            return refusalReply(e);
        }
    }

    Reply silentTransactions(long silenceMillis) throws SQLException {
        if (sqlExecutor.dialect() != Dialect.POSTGRES) {
            return new Reply.SilentTransactions(List.of());
        }
        try {
            return new Reply.SilentTransactions(sqlExecutor.query(
                    Sql.of(PostgresSessionQuery.SILENT_TRANSACTIONS, silenceMillis),
                    row -> new SilentTransaction(
                            row.getInt(1),
                            row.getString(2),
                            row.getString(3),
                            Duration.ofMillis(row.getLong(4)),
                            row.getBoolean(5))));
        } catch (SQLException e) {
            return refusalReply(e);
        }
    }

    /** Other databases than Postgres get a query too, because its reply proves that the node is connected. */
    SessionQuestion.Answer answer(SessionQuestion question) throws SQLException {
        if (sqlExecutor.dialect() != Dialect.POSTGRES) {
            sqlExecutor.tryToExecute("select id from highlander_server");
            return SessionQuestion.Answer.UNKNOWN;
        }
        try {
            return question.askPostgres(new SessionAsker(sqlExecutor.connection()));
        } catch (SQLException e) {
            Errors.rethrowUnlessRefused(e);
            return SessionQuestion.Answer.FORBIDDEN;
        }
    }

    /** Throws only errors that concern the locks too, because an exception ends the connection. */
    private static Reply refusalReply(SQLException e) throws SQLException {
        Errors.Meaning meaning = Errors.meaningOf(e);
        if (meaning == Errors.Meaning.UNREACHABLE || meaning == Errors.Meaning.READ_ONLY) {
            throw e;
        }
        return sessionsHiddenReply(Problems.text(e), "Let the user of the locks read the server's list of sessions.");
    }

    /**
     * Without the privilege PROCESS, the list silently omits other users, but the server's counters include them. A client explains a
     * counted connection only if it is listed both before and after the count, or a new client could mask a hidden one.
     */
    private Reply busyInProcessList() throws SQLException {
        if (counter("wsrep_cluster_size").orElse(0L) > 1) {
            return sessionsHiddenReply(
                    "each member of a Galera cluster lists only its own", "Lower outlast for a shorter wait.");
        }
        Set<String> before = clients().stream().map(Client::id).collect(Collectors.toSet());
        long connected = counter("Threads_connected").orElse(Long.MAX_VALUE);
        List<Client> clients = clients();
        boolean isComplete = clients.stream().map(Client::user).distinct().count() > 1
                || clients.stream().map(Client::id).filter(before::contains).count() >= connected;
        if (!isComplete && counter("Threads_running").orElse(0L) != 1) {
            return sessionsHiddenReply(
                    "the server hides those of other users",
                    "Let an administrator execute: grant process on *.* to " + sqlExecutor.user()
                            + ". Then restart this node.");
        }
        return new Reply.BusySessions(clients.stream()
                .filter(Client::isBusy)
                .collect(Collectors.toMap(Client::id, each -> "session " + each.id + " of the user " + each.user)));
    }

    private List<Client> clients() throws SQLException {
        return sqlExecutor.query(
                Sql.of(SELECT_CLIENTS), row -> new Client(row.getString(1), row.getString(2), row.getBoolean(3)));
    }

    private Optional<Long> counter(String name) throws SQLException {
        return sqlExecutor.query(Sql.of("show global status like '" + name + "'"), row -> row.getLong(2)).stream()
                .findFirst();
    }

    private static Reply sessionsHiddenReply(String why, String remedy) {
        return new Reply.Unusable(new Problem("PRIVILEGE", "This node can't list all sessions: " + why + ".", remedy));
    }
}
