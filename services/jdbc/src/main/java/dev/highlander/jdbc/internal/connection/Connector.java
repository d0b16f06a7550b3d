package dev.highlander.jdbc.internal.connection;

import java.sql.Connection;
import java.sql.SQLException;

/** Makes connections that belong to Highlander alone until they are closed. */
public interface Connector {
    /** Blocks for as long as the driver likes. */
    Connection open() throws SQLException;

    /** For people; without a password. */
    String where();
}
