package dev.highlander.drills;

import dev.highlander.drills.fault.Fault;
import dev.highlander.drills.fault.SilentProxy;
import dev.highlander.drills.site.Servers;
import dev.highlander.drills.site.Site;
import dev.highlander.embedded.LocalServer;
import dev.highlander.embedded.MySqlServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** One server of Postgres or MariaDB. Unlike {@link Servers}, it ends all connections of a node, and not only that of its locks. */
record SqlSite(LocalServer server) implements Site {
    static final List<Fault> FAULTS = List.of(Fault.TERMINATE_BACKEND, Fault.CRASH);

    @Override
    public List<Integer> ports() {
        return List.of(server.port());
    }

    @Override
    public String url(List<Integer> ports) {
        return server.url(ports.get(0));
    }

    @Override
    public void strike(Fault fault, String holder, List<SilentProxy> wires) {
        switch (fault) {
            case TERMINATE_BACKEND -> {
                try {
                    endConnections(wires.get(0));
                } catch (SQLException e) {
                    throw new DrillException("The connections of " + holder + " were not ended.", e);
                }
            }
            case CRASH -> {
                server.crash();
                server.startAgain();
            }
            default -> throw new IllegalArgumentException("One SQL server has no drill for this: " + fault);
        }
    }

    private void endConnections(SilentProxy wire) throws SQLException {
        boolean isMariaDb = server instanceof MySqlServer;
        List<Integer> ports = wire.portsAtServer();
        List<Long> sessions = new ArrayList<>();
        try (Connection connection = DriverManager.getConnection(server.url(server.port()));
                Statement statement = connection.createStatement()) {
            try (ResultSet rows = statement.executeQuery(
                    isMariaDb
                            ? "select id, substring_index(host, ':', -1) from information_schema.processlist"
                                    + " where host like '%:%'"
                            : "select pid, client_port from pg_stat_activity")) {
                while (rows.next()) {
                    if (ports.contains(rows.getInt(2))) {
                        sessions.add(rows.getLong(1));
                    }
                }
            }
            for (long session : sessions) {
                try {
                    statement.execute(isMariaDb ? "kill " + session : "select pg_terminate_backend(" + session + ")");
                } catch (SQLException e) {
                    if (e.getErrorCode() != 1094) { // The session has ended meanwhile.
                        throw e;
                    }
                }
            }
        }
    }

    @Override
    public void close() {
        server.close();
    }
}
