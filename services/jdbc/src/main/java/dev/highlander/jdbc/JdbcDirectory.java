package dev.highlander.jdbc;

import dev.highlander.jdbc.internal.connection.UrlConnector;
import dev.highlander.jdbc.internal.sql.TableDirectory;
import dev.highlander.lock.Holder;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Namespace;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/**
 * Reads the holder of each key from the tables of a database, without joining as a node. Its methods block, and throw
 * {@link UnavailableException} if the tables can't be read.
 *
 * @deprecated {@link dev.highlander.Status#of(dev.highlander.lock.LockSettings)} does this for every lock service
 */
@Deprecated(since = "0.3.0")
public final class JdbcDirectory {
    private final TableDirectory tables;

    /**
     * A key that a node holds.
     *
     * @param silent whether that node has sent no heartbeat for half of its lease. It may be frozen, cut off or dead.
     */
    public record Held(Key key, Holder holder, boolean silent) {}

    /** Reads the database at a JDBC URL, which may contain user and password. */
    public JdbcDirectory(String url) {
        this.tables = new TableDirectory(new UrlConnector(url, new Properties()), null, false);
    }

    /** Reads the tables in a {@linkplain JdbcLocks.Builder#schema named schema}. */
    public JdbcDirectory(String url, String schema) {
        this.tables = new TableDirectory(new UrlConnector(url, new Properties()), schema, false);
    }

    /** Reads the keys that are held. Waits until each holder has sent a heartbeat, but at most 1.25 times that holder's lease. */
    public List<Held> read(Namespace namespace) throws InterruptedException {
        return held(tables.of(namespace));
    }

    /** Reads the keys that are held. Waits at most half a lease for a holder's heartbeat, and then shows the holder as silent. */
    public List<Held> glance(Namespace namespace) throws InterruptedException {
        return held(tables.of(namespace)::glance);
    }

    /** Reads the {@linkplain JdbcLocks#notes() notes} of a namespace, by their ids. */
    public Map<String, String> notes(Namespace namespace) {
        try {
            return tables.notes(namespace).orElse(Map.of());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UnavailableException(
                    new LocksUnavailableException("Interrupted while reading the drains and pauses.", e));
        } catch (LocksUnavailableException e) {
            throw new UnavailableException(e);
        }
    }

    private static List<Held> held(KeyDirectory directory) throws InterruptedException {
        try {
            return directory.read().stream()
                    .map(entry -> new Held(
                            entry.key(), entry.holder().orElseThrow(), entry.state() == KeyDirectory.State.SILENT))
                    .toList();
        } catch (LocksUnavailableException e) {
            throw new UnavailableException(e);
        }
    }

    /** The URL of the database, without user and password. */
    @Override
    public String toString() {
        return tables.toString();
    }
}
