package dev.highlander.jdbc.internal.loan;

import java.sql.SQLException;
import java.sql.Wrapper;

/** A getter that Highlander calls for its own needs. The application has not asked for it, so its failure must have no effect there. */
interface OwnQuestion<T> {
    int UNKNOWN = -1;

    int askOf(T target) throws SQLException;

    /** Returns {@link #UNKNOWN} after a failure. HikariCP is bypassed, because it evicts a connection whose driver says "not supported". */
    static <T extends Wrapper> int ask(T target, Class<T> type, OwnQuestion<T> question) {
        try {
            boolean isOfHikari = target.getClass().getName().startsWith("com.zaxxer.hikari.");
            return question.askOf(isOfHikari ? target.unwrap(type) : target);
        } catch (SQLException | RuntimeException | AbstractMethodError _) {
            return UNKNOWN;
        }
    }
}
