package dev.highlander.jdbc.internal.connection;

import dev.highlander.internal.settings.WrappingDrivers;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Properties;
import java.util.regex.Pattern;

/** Opens connections to a JDBC URL. */
public final class UrlConnector implements Connector {
    private static final Pattern SEVERAL_HOSTS = Pattern.compile("[^/?]*//[^/?]*,");

    /** The Postgres driver tries a host with TLS and without. Both tries together must take less than a request waits for a log-in. */
    private static final Duration SILENCE_OF_A_HOST = Duration.ofSeconds(4);

    private final String url;
    private final Properties properties;
    private final boolean limitsLogIn;

    public UrlConnector(String url, Properties properties) {
        this.url = url;
        this.properties = (Properties) properties.clone();
        String inner = WrappingDrivers.removedFrom(url);
        this.limitsLogIn = SEVERAL_HOSTS.matcher(inner).lookingAt() && limitLogIn(inner);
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
            // The driver would replace a broken connection in silence, which hides a failover from a portable node.
            setDefault("connectRetryCount", "0");
        }
    }

    /**
     * Two drivers wait for ever for a host that accepts the connection and says nothing, so they would never try the new primary.
     * Returns whether a limit was set.
     */
    private boolean limitLogIn(String inner) {
        if (url.contains("socketTimeout") || properties.containsKey("socketTimeout")) {
            return false;
        }
        if (inner.startsWith("jdbc:postgresql:")) {
            setDefault("socketTimeout", Long.toString(SILENCE_OF_A_HOST.toSeconds()));
        } else if (inner.startsWith("jdbc:mysql:")) {
            setDefault("socketTimeout", Long.toString(SILENCE_OF_A_HOST.toMillis()));
        }
        return properties.containsKey("socketTimeout");
    }

    private void setDefault(String property, String value) {
        if (!url.contains(property)) {
            properties.putIfAbsent(property, value);
        }
    }

    @Override
    public Connection open() throws SQLException {
        try {
            Connection opened = DriverManager.getConnection(url, properties);
            if (limitsLogIn) {
                liftLimit(opened);
            }
            return opened;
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

    /** Statements have limits of their own, which may be longer. */
    private static void liftLimit(Connection opened) throws SQLException {
        try {
            opened.setNetworkTimeout(Runnable::run, 0);
        } catch (SQLException | RuntimeException e) {
            LogIns.close(opened, false);
            throw e;
        }
    }

    @Override
    public Properties driverProperties() {
        return (Properties) properties.clone();
    }

    @Override
    public String where() {
        return PublicUrl.of(url);
    }
}
