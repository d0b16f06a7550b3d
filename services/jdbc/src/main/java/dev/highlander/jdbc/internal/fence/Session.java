package dev.highlander.jdbc.internal.fence;

import dev.highlander.jdbc.internal.connection.Abort;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** A driver's own connection, with the session that it has at one moment. */
record Session(Connection driver, SessionMarks marks) {
    /** Null unless {@code driver} is the own connection of a driver for Postgres, MySQL or MariaDB. */
    static @Nullable Session of(@Nullable Connection driver) {
        SessionMarks marks = driver == null ? null : SessionMarks.of(driver);
        return driver == null || marks == null ? null : new Session(driver, marks);
    }

    boolean isIdle() throws SQLException {
        return marks.stateOf(driver) == TransactionState.IDLE;
    }

    boolean isReplaced() {
        return marks.isReplacedIn(driver);
    }

    /** Asks the socket first, because a driver that is reconnecting does not answer. */
    boolean isClosed() {
        return (marks.socket != null && marks.socket.isClosed()) || Abort.hasClosed(driver);
    }
}
