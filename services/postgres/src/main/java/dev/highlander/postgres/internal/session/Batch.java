package dev.highlander.postgres.internal.session;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * Statements of an admission that share a round trip. The server executes them in their order, before any answer is read.
 *
 * <p>They also share a transaction. So a local setting lasts until the end of the batch, and no request of the protocol belongs in one,
 * because the rules depend on the order of their commits.
 */
final class Batch {
    /** Reads all rows of a statement. */
    interface Answer {
        void read(ResultSet rows) throws SQLException, RefusedException;
    }

    private record Step(
            String sql, List<?> parameters, @Nullable Answer answer, boolean isOptional) {
        String id() {
            return sql + parameters;
        }
    }

    private final Connection connection;
    private final Set<String> failing;
    private final List<Step> steps = new ArrayList<>();

    Batch(Connection connection) {
        this(connection, new HashSet<>());
    }

    /** {@code failing} remembers the optional statements that have failed. They are sent last and alone, until they succeed. */
    Batch(Connection connection, Set<String> failing) {
        this.connection = connection;
        this.failing = failing;
    }

    void add(String sql, Object... parameters) {
        steps.add(new Step(sql, List.of(parameters), null, false));
    }

    void ask(String sql, List<?> parameters, Answer answer) {
        steps.add(new Step(sql, parameters, answer, false));
    }

    /** Adds a statement whose failure {@link #send} ignores. {@code answer} is then not called. */
    void attempt(String sql, List<?> parameters, @Nullable Answer answer) {
        steps.add(new Step(sql, parameters, answer, true));
    }

    /**
     * Sends statements that may be repeated. An error hides all answers, although one of them may explain it. So after an error, the
     * statements are sent again one by one.
     */
    void send() throws SQLException, RefusedException {
        List<Step> together = new ArrayList<>();
        List<Step> alone = new ArrayList<>();
        for (Step step : steps) {
            (failing.contains(step.id()) ? alone : together).add(step);
        }
        try {
            execute(together);
        } catch (SQLException e) {
            if (hasEnded(e)) {
                throw e;
            }
            alone = steps;
        }
        for (Step step : alone) {
            executeAlone(step);
        }
    }

    /** Sends statements that must not be repeated, such as those that take an advisory lock, which outlasts a rollback. */
    void sendOnce() throws SQLException, RefusedException {
        execute(steps);
    }

    private void executeAlone(Step step) throws SQLException, RefusedException {
        try {
            execute(List.of(step));
            failing.remove(step.id());
        } catch (SQLException e) {
            if (!step.isOptional || hasEnded(e)) {
                throw e;
            }
            failing.add(step.id());
        }
    }

    private boolean hasEnded(SQLException e) throws SQLException {
        return Problems.isOfConnection(e) || connection.isClosed();
    }

    private void execute(List<Step> some) throws SQLException, RefusedException {
        StringJoiner sql = new StringJoiner(";"); // no blank may come before a comment for Pgpool-II
        List<Object> parameters = new ArrayList<>();
        for (Step step : some) {
            sql.add(step.sql);
            parameters.addAll(step.parameters);
        }
        try (PreparedStatement statement = connection.prepareStatement(sql.toString())) {
            Query.set(statement, parameters.toArray()).execute();
            for (Step step : some) {
                if (Query.isLimited(step.sql)) {
                    statement.getMoreResults();
                }
                if (step.answer != null) {
                    step.answer.read(statement.getResultSet());
                }
                statement.getMoreResults();
            }
        }
    }
}
