package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.Highlander;
import dev.highlander.WhenStuck;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.internal.node.OpenSingleton;
import dev.highlander.internal.reservation.ReservationStatus.Kind;
import dev.highlander.jdbc.JdbcLocks;
import dev.highlander.jdbc.datasource.TermDataSource;
import dev.highlander.job.JobSpec;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Locks;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import javax.net.SocketFactory;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The URLs of a primary and of its replica differ only in {@code cloudSqlInstance}, as with the connector of Google Cloud SQL. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
public final class CloudSqlTest {
    private static final String BLOCKS = "select pg_advisory_xact_lock(1)";

    @ParameterizedTest(name = "in tables: {0}, host: {1}, instance in the URL: {2}")
    @CsvSource({"false, '', true", "false, localhost, false", "true, '', false"})
    void a_run_leaves_the_silent_instance_of_the_locks_and_goes_on_waiting_for_another(
            boolean inTables, String host, boolean isInUrl) throws Exception {
        CompletableFuture<String> onPrimary = new CompletableFuture<>();
        CompletableFuture<String> onReplica = new CompletableFuture<>();
        try (Nodes primary = new Nodes();
                Nodes replica = new Nodes(PostgresServer.shared(14));
                SilentProxy way = new SilentProxy(primary.server.port())) {
            String database = primary.server.newDatabase();
            replica.server.createDatabase(database);
            try (Connection primaryBlocker = block(primary, database);
                    Connection replicaBlocker = block(replica, database);
                    HikariDataSource primaryPool = pool(primary.server.url(database), host, way.port(), isInUrl);
                    HikariDataSource replicaPool =
                            pool(replica.server.url(database), host, replica.server.port(), isInUrl);
                    Locks locks = inTables
                            ? JdbcLocks.builder()
                                    .dataSource(primaryPool)
                                    .lease(Nodes.LEASE)
                                    .connect()
                            : PostgresLocks.builder()
                                    .dataSource(primaryPool)
                                    .lease(Nodes.LEASE)
                                    .connect()) {
                Highlander node = Highlander.with(locks).whenStuck(WhenStuck.REPORT);
                JobSpec writes =
                        JobSpec.of("writes", Schedule.oncePerTerm(), run -> onPrimary.complete(waitIn(primaryPool)));
                JobSpec reads =
                        JobSpec.of("reads", Schedule.oncePerTerm(), run -> onReplica.complete(waitIn(replicaPool)));
                String waiting = " from pg_stat_activity where datname = '" + database + "' and wait_event = 'advisory'"
                        + " and query = '" + BLOCKS + "'";
                try (OpenSingleton jobs = (OpenSingleton) node.start(node.jobs("export", writes, reads))) {
                    eventually(() -> primary.ask("select count(*)" + waiting).equals("1"));
                    eventually(() -> replica.ask("select count(*)" + waiting).equals("1"));
                    eventually(() -> jobs.view().reservation().kind() == Kind.RESERVED);

                    way.fallSilent();
                    eventually(() -> jobs.view().reservation().kind() == Kind.WITHOUT_LOCK);
                    primary.execute("select pg_terminate_backend(pid)" + waiting);
                    way.admitNew();

                    assertThat(onPrimary).succeedsWithin(Nodes.TIMEOUT).isEqualTo("08003");
                    primaryBlocker.rollback();
                    replicaBlocker.rollback();
                    assertThat(onReplica).succeedsWithin(Nodes.TIMEOUT).isEqualTo("ok");
                }
            }
        }
    }

    private static Connection block(Nodes on, String database) throws SQLException {
        Connection blocker = on.server.connect(database);
        blocker.setAutoCommit(false);
        blocker.createStatement().execute(BLOCKS);
        return blocker;
    }

    private static HikariDataSource pool(String direct, String host, int port, boolean isInUrl) {
        HikariDataSource pool = new HikariDataSource();
        String url = direct.replaceFirst("//[^/]*", "//" + host) + "&socketFactory=" + Connector.class.getName();
        String instance = "project:region:" + port;
        pool.setJdbcUrl(isInUrl ? url + "&cloudSqlInstance=" + instance : url);
        if (!isInUrl) {
            pool.addDataSourceProperty("cloudSqlInstance", instance);
        }
        pool.setMaximumPoolSize(1);
        return pool;
    }

    private static String waitIn(DataSource pool) {
        try (Connection connection = TermDataSource.of(pool).getConnection()) {
            connection.createStatement().execute(BLOCKS);
            return "ok";
        } catch (SQLException e) {
            return e.getSQLState();
        }
    }

    private static void eventually(Callable<Boolean> condition) {
        await().atMost(Nodes.TIMEOUT).until(condition);
    }

    /** Like Google's factory, this ignores the URL's host and returns a connected socket. The name of an instance ends with its port. */
    public static final class Connector extends SocketFactory {
        private final int port;

        public Connector(Properties settings) {
            port = Integer.parseInt(settings.getProperty("cloudSqlInstance").replaceFirst(".*:", ""));
        }

        @Override
        public Socket createSocket() throws IOException {
            return new Socket(InetAddress.getLoopbackAddress(), port);
        }

        @Override
        public Socket createSocket(String host, int ignored) throws IOException {
            return createSocket();
        }

        @Override
        public Socket createSocket(String host, int ignored, InetAddress from, int own) throws IOException {
            return createSocket();
        }

        @Override
        public Socket createSocket(InetAddress host, int ignored) throws IOException {
            return createSocket();
        }

        @Override
        public Socket createSocket(InetAddress host, int ignored, InetAddress from, int own) throws IOException {
            return createSocket();
        }
    }
}
