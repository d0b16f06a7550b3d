package dev.highlander.jdbc.twin;

import static org.awaitility.Awaitility.await;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/** Uses one borrowed connection, and notes all that an application can observe. */
final class Borrower {
    interface Question {
        Object ask(Connection connection) throws SQLException;
    }

    interface Action {
        void run(Connection connection) throws SQLException;
    }

    private final Server server;
    private final Connection connection;
    private final Connection other;
    private final BiConsumer<String, String> notes;

    /** @param other a session outside the pool, in auto-commit mode */
    Borrower(Server server, Connection connection, Connection other, BiConsumer<String, String> notes) {
        this.server = server;
        this.connection = connection;
        this.other = other;
        this.notes = notes;
    }

    /** Notes the answer or the exception, and goes on either way. */
    Borrower ask(String subject, Question question) {
        try {
            notes.accept(subject, String.valueOf(question.ask(connection)));
        } catch (SQLException e) {
            notes.accept(subject, e.getClass().getSimpleName() + " " + e.getSQLState() + " " + e.getErrorCode());
        }
        return this;
    }

    Borrower call(String subject, Action action) {
        return ask(subject, same -> {
            action.run(same);
            return "returns";
        });
    }

    /** Notes the results and warnings of each statement. */
    Borrower sql(String... statements) {
        for (String sql : statements) {
            ask(sql, same -> {
                try (Statement statement = same.createStatement()) {
                    return resultsOf(statement, statement.execute(sql));
                }
            });
        }
        return this;
    }

    /** Notes each value under the label of its column. */
    Borrower columns(String query) {
        return call("columns", same -> {
            try (Statement statement = same.createStatement();
                    ResultSet row = statement.executeQuery(query)) {
                while (row.next()) {
                    for (int column = 1; column <= row.getMetaData().getColumnCount(); column++) {
                        String label = row.getMetaData().getColumnLabel(column);
                        notes.accept(label.toLowerCase(Locale.ROOT), String.valueOf(row.getString(column)));
                    }
                }
            }
        });
    }

    Borrower locks() {
        return ask("locks", same -> valueOf(same, server.locks()));
    }

    Borrower begin() {
        return call("begin", same -> same.setAutoCommit(false));
    }

    Borrower begin(int isolation) {
        return call("isolation", same -> same.setTransactionIsolation(isolation))
                .begin();
    }

    /** Does nothing in auto-commit mode, so that a use works in both modes. */
    Borrower commit() {
        return call("commit", same -> {
            if (!same.getAutoCommit()) {
                same.commit();
            }
        });
    }

    Borrower rollback() {
        return call("rollback", same -> {
            if (!same.getAutoCommit()) {
                same.rollback();
            }
        });
    }

    Borrower inOtherSession(String... statements) {
        execute(other, List.of(statements));
        return this;
    }

    /** Runs {@code action} on another thread once this borrower waits for a row of the other session. */
    CompletableFuture<Void> onceBlocked(Runnable action) {
        Runnable task = () -> {
            await().atMost(Duration.ofMinutes(1))
                    .pollInterval(Duration.ofMillis(10))
                    .until(() -> valueOf(other, server.waitingWrites()).equals("1"));
            action.run();
        };
        return CompletableFuture.runAsync(task, Thread::startVirtualThread);
    }

    static void execute(Connection connection, List<String> statements) {
        try (Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    static String valueOf(Connection connection, String query) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            return String.join(", ", rowsOf(statement.executeQuery(query)));
        }
    }

    /** Reads all results of an execution, and then its warnings. */
    static String resultsOf(Statement statement, boolean firstHasRows) throws SQLException {
        List<Object> results = new ArrayList<>();
        boolean hasRows = firstHasRows;
        while (hasRows || statement.getUpdateCount() != -1) {
            results.add(hasRows ? rowsOf(statement.getResultSet()) : statement.getUpdateCount());
            hasRows = statement.getMoreResults();
        }
        return results + " " + warnings(statement.getWarnings());
    }

    static List<String> rowsOf(ResultSet result) throws SQLException {
        List<String> rows = new ArrayList<>();
        while (result.next()) {
            List<String> values = new ArrayList<>();
            for (int column = 1; column <= result.getMetaData().getColumnCount(); column++) {
                values.add(result.getString(column));
            }
            rows.add(String.join("|", values));
        }
        return rows;
    }

    static String warnings(SQLWarning first) {
        List<String> all = new ArrayList<>();
        for (SQLWarning each = first; each != null; each = each.getNextWarning()) {
            all.add(each.getMessage());
        }
        return "warnings " + all;
    }
}
