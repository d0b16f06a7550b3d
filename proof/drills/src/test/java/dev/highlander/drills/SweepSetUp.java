package dev.highlander.drills;

import dev.highlander.embedded.LocalServer;
import dev.highlander.embedded.MySqlServer;
import dev.highlander.embedded.MySqlServer.Make;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.jdbc.JdbcLocks;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import dev.highlander.postgres.PostgresLocks;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.mariadb.jdbc.MariaDbDataSource;

/** A lock service on a running server. */
final class SweepSetUp implements AutoCloseable {
    static final Lease LEASE = Lease.of(Duration.ofSeconds(4));

    private static final String WAITING_ON_POSTGRES =
            "select concat_ws(', ', state, wait_event, left(query, 60)) from pg_stat_activity"
                    + " where datname = ? and backend_type = 'client backend'"
                    + " and (wait_event_type = 'Lock' or xact_start < now() - ? * interval '1 second')";
    private static final String WAITING_ON_MARIADB =
            "select concat_ws(', ', trx_state, command, left(info, 60)) from information_schema.processlist"
                    + " left join information_schema.innodb_trx on trx_mysql_thread_id = id where db = ?"
                    + " and (trx_state = 'LOCK WAIT' or state like 'Waiting for%lock'"
                    + " or trx_started < now() - interval ? second)";

    enum Service {
        POSTGRES,
        LEDGER,
        TABLES_IN_POSTGRES,
        TABLES_IN_MARIADB
    }

    private final Service service;
    private final boolean isMariaDb;
    private final LocalServer server;
    private final Connection administrator;

    SweepSetUp(Service service, int connections) throws SQLException {
        this.service = service;
        isMariaDb = service == Service.TABLES_IN_MARIADB;
        // No server crashes here, so none has to wait for its disk.
        if (isMariaDb) {
            server = MySqlServer.start(Make.MARIADB);
            administrator = new MariaDbDataSource(server.url(server.port())).getConnection();
            execute("set global max_connections = " + connections + ", innodb_flush_log_at_trx_commit = 0");
            // With the small defaults of the test server, 40 busy databases stall for seconds.
            execute("set global innodb_log_file_size = 268435456");
            execute("set global innodb_buffer_pool_size = 268435456");
        } else {
            PostgresServer postgres = PostgresServer.builder()
                    .setting("max_connections", Integer.toString(connections))
                    .setting("shared_buffers", "128MB")
                    .setting("fsync", "off")
                    .setting("autovacuum", "off")
                    .start();
            postgres.access("host all all 127.0.0.1/32 trust"); // hashing passwords would be most of the work
            server = postgres;
            administrator = DriverManager.getConnection(server.url(server.port()));
        }
    }

    int port() {
        return server.port();
    }

    WireFormat format() {
        return isMariaDb ? new WireFormat.MariaDb() : new WireFormat.Postgres();
    }

    synchronized void execute(String sql) throws SQLException {
        try (Statement statement = administrator.createStatement()) {
            statement.execute(sql);
        }
    }

    Locks open(int port, String database, Namespace namespace, Node node) {
        String url =
                server.url(port).replaceFirst("/\\w+\\?", "/" + database + "?") + (isMariaDb ? "" : "&sslmode=disable");
        if (service == Service.POSTGRES || service == Service.LEDGER) {
            PostgresLocks.Builder builder = PostgresLocks.builder()
                    .url(url)
                    .namespace(namespace)
                    .node(node)
                    .lease(LEASE);
            return (service == Service.LEDGER ? builder.ledger() : builder).connect();
        }
        return JdbcLocks.builder()
                .url(url)
                .namespace(namespace)
                .node(node)
                .lease(LEASE)
                .connect();
    }

    /** On advisory locks, a move reads the keys over a connection of its own. Both ends give that up after a default lease. */
    long readerTimeout() {
        return service == Service.POSTGRES || service == Service.LEDGER ? Lease.DEFAULT.nanos() : 0;
    }

    /** Describes the sessions that wait for a lock, or whose transaction is older than a lease. */
    synchronized List<String> waiting(String database) throws SQLException {
        try (PreparedStatement query =
                administrator.prepareStatement(isMariaDb ? WAITING_ON_MARIADB : WAITING_ON_POSTGRES)) {
            query.setString(1, database);
            query.setLong(2, LEASE.length().toSeconds());
            List<String> sessions = new ArrayList<>();
            try (ResultSet row = query.executeQuery()) {
                while (row.next()) {
                    sessions.add(row.getString(1));
                }
            }
            return sessions;
        }
    }

    @Override
    public void close() throws SQLException {
        try (server) {
            administrator.close();
        }
    }
}
