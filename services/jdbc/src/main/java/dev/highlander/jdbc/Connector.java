package dev.highlander.jdbc;

import java.sql.Connection;
import java.sql.SQLException;

/** Makes connections that belong to Highlander alone until they are closed. */
interface Connector {
    /** Blocks for as long as the driver likes. */
    Connection open() throws SQLException;

    /** For people; without a password. */
    String where();
}
