package dev.highlander.jdbc.internal.connection;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Properties;

/** Makes connections that belong to Highlander alone until they are closed. */
public interface Connector {
    /** May block without limit, depending on the driver. */
    Connection open() throws SQLException;

    /** Whether {@link #open} takes a connection from the application's data source, which may be a pool. */
    default boolean borrows() {
        return false;
    }

    /** The properties that the driver gets beside the URL, as far as they are known. */
    Properties driverProperties();

    /** Describes the database for messages, without a password. */
    String where();
}
