package dev.highlander.jdbc.internal.connection;

import dev.highlander.jdbc.internal.connection.DetachedCall.Work;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;

/** Takes the connections of a thread that works for a singleton without having its term, as the handler of a message does. */
public interface Borrower {
    ThreadLocal<Borrower> OF_THREAD = new ThreadLocal<>();

    /** Runs {@code request}, which calls {@code source}. */
    Connection borrow(DataSource source, Work<Connection> request) throws SQLException;
}
