package dev.highlander.drills.site;

import dev.highlander.drills.DrillException;
import dev.highlander.drills.fault.Fault;
import dev.highlander.drills.fault.SilentProxy;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.embedded.Shutdown;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Collectors;

/** A new database on a Postgres server, or on a primary and its standby, which change places when the standby is promoted. */
public final class Servers implements Site {
    private final List<PostgresServer> all;
    private final String database;
    private final String urlPrefix;
    private PostgresServer primary;

    private Servers(List<PostgresServer> all, String urlPrefix) {
        this.all = all;
        this.urlPrefix = urlPrefix;
        this.primary = all.get(0);
        this.database = primary.newDatabase();
    }

    /** One alone. */
    public static Servers of(PostgresServer server) {
        return new Servers(List.of(server), "");
    }

    /** One alone, whose URL asks for keys in tables. */
    public static Servers withTables(PostgresServer server) {
        return new Servers(List.of(server), "tables:");
    }

    /** A primary of that major and a standby that streams from it. */
    public static Servers pair(int major) {
        return pair(major, "");
    }

    /** The same, with a prefix for the URL, such as {@code tables:}. */
    public static Servers pair(int major, String urlPrefix) {
        PostgresServer primary = PostgresServer.start(major);
        try {
            return new Servers(
                    List.of(primary, PostgresServer.builder().standbyOf(primary).start()), urlPrefix);
        } catch (RuntimeException e) {
            primary.close();
            throw e;
        }
    }

    private PostgresServer standby() {
        return all.stream()
                .filter(server -> server != primary)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("There is no standby."));
    }

    @Override
    public List<Integer> ports() {
        return all.stream().map(PostgresServer::port).toList();
    }

    /** The URL names each of the servers, and the node looks for the primary among them. */
    @Override
    public String url(List<Integer> ports) {
        String hosts = ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        String url = primary.url(database).replace("127.0.0.1:" + primary.port() + "/", hosts + "/");
        // Tables leave the choice of a host to the driver.
        return urlPrefix + url + (urlPrefix.isEmpty() || all.size() == 1 ? "" : "&targetServerType=primary");
    }

    /** From now on the standby misses what is written. */
    @Override
    public void fallBehind() {
        standby().setting("primary_conninfo", "");
    }

    @Override
    public void strike(Fault fault, String holder, List<SilentProxy> wires) {
        switch (fault) {
            case TERMINATE_BACKEND -> terminateBackend(holder);
            case RESTART_FAST -> primary.restart(Shutdown.FAST);
            case RESTART_IMMEDIATE -> primary.restart(Shutdown.IMMEDIATE);
            case CRASH -> {
                primary.crash();
                primary.startAgain();
            }
            case PROMOTION -> {
                standby().awaitReplayOf(primary);
                primary.stop(Shutdown.FAST);
                changePlaces();
            }
            case PROMOTION_LOST_TAIL -> {
                primary.crash();
                changePlaces();
            }
            default -> throw new IllegalArgumentException("Postgres has no drill for this: " + fault);
        }
    }

    private void terminateBackend(String holder) {
        try (Connection connection = primary.connect(database);
                PreparedStatement statement = connection.prepareStatement("select pg_terminate_backend(pid)"
                        + " from pg_stat_activity where datname = current_database() and application_name = ?"
                        + " and pid in (select pid from pg_locks where locktype = 'advisory' and granted)")) {
            statement.setString(1, holder);
            try (var result = statement.executeQuery()) {
                if (!result.next() || !result.getBoolean(1)) {
                    throw new DrillException("No backend of " + holder + " holds a lock.");
                }
            }
        } catch (SQLException e) {
            throw new DrillException("The backend of " + holder + " was not terminated.", e);
        }
    }

    private void changePlaces() {
        PostgresServer next = standby();
        next.promote();
        primary = next;
    }

    /** Makes a new standby of what was the primary. */
    @Override
    public void repair(Fault fault) {
        if (fault == Fault.PROMOTION || fault == Fault.PROMOTION_LOST_TAIL) {
            standby().follow(primary);
        }
    }

    @Override
    public void close() {
        all.forEach(PostgresServer::close);
    }
}
