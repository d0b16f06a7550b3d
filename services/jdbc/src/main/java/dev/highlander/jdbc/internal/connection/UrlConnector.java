package dev.highlander.jdbc.internal.connection;

import dev.highlander.spi.WrappingDrivers;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Properties;

/** Opens connections to a JDBC URL. */
public final class UrlConnector implements Connector {
    private final String url;
    private final Properties properties;

    public UrlConnector(String url, Properties properties) {
        this.url = url;
        this.properties = (Properties) properties.clone();
        String inner = WrappingDrivers.removedFrom(url);
        if (inner.startsWith("jdbc:postgresql:")) {
            // One message for each statement: a network cut between Execute and Sync would leave rows locked.
            setDefault("preferQueryMode", "simple");
            // A pooler in transaction mode does not know statements that an earlier transaction prepared.
            setDefault("prepareThreshold", "0");
        } else if (inner.startsWith("jdbc:mysql:")) {
            // Falling back to the URL's first host blocks a heartbeat for as long as that host does not answer.
            setDefault("secondsBeforeRetrySource", "0");
            setDefault("queriesBeforeRetrySource", "0");
        } else if (inner.startsWith("jdbc:sqlserver:")) {
            // The columns are varchar, and their indexes don't serve a comparison with nvarchar.
            setDefault("sendStringParametersAsUnicode", "false");
        }
    }

    private void setDefault(String property, String value) {
        if (!url.contains(property)) {
            properties.putIfAbsent(property, value);
        }
    }

    @Override
    public Connection open() throws SQLException {
        try {
            return DriverManager.getConnection(url, properties);
        } catch (SQLException | RuntimeException e) {
            String message = String.valueOf(e.getMessage());
            String hidden = PublicUrl.hiddenIn(message, url);
            if (hidden.equals(message) && !message.contains(url)) {
                throw e;
            }
            // The URL may contain a password, and logs show causes too. So the new exception has no cause.
            throw e instanceof SQLException sql
                    ? new SQLException(hidden, sql.getSQLState(), sql.getErrorCode())
                    : new SQLException(hidden);
        }
    }

    @Override
    public String where() {
        return PublicUrl.of(url);
    }
}
