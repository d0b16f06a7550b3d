package dev.highlander.twins;

import dev.highlander.embedded.LocalServer;
import dev.highlander.embedded.MySqlServer;
import dev.highlander.embedded.PgBouncer;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.embedded.ServerCertificate;
import dev.highlander.embedded.Shutdown;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The servers of a scenario, with a database for each twin. */
final class Servers implements AutoCloseable {
    /** The settings that {@code docs/data.md} recommends. */
    private static final String KEEPALIVES = """
            alter role app set tcp_keepalives_idle = '60s';
            alter role app set tcp_keepalives_interval = '10s';
            alter role app set tcp_keepalives_count = 18;
            alter role app set tcp_user_timeout = '240s'""";

    private final Setup setup;
    private final Path scratch;
    private final int port;
    private LocalServer primary;
    private @Nullable PostgresServer standby;

    /** Other users must be able to reach {@code scratch}, because PgBouncer does not run as root. */
    Servers(Scenario scenario, Path scratch) throws Exception {
        this.setup = scenario.setup();
        this.scratch = scratch;
        primary = setup == Setup.MARIADB
                ? MySqlServer.start(MySqlServer.Make.MARIADB)
                : postgres().start();
        var admin = new JdbcTemplate(new DriverManagerDataSource(primary.url(primary.port())));
        if (primary instanceof PostgresServer server) {
            admin.execute("create role app login password 'app'");
            if (setup == Setup.KEEPALIVES) {
                admin.execute(KEEPALIVES);
            } else if (setup == Setup.TLS) {
                ServerCertificate own = ServerCertificate.of(scratch, "ip:127.0.0.1");
                server.certificate(own.certificate(), own.key());
            }
            if (scenario.fault() == Fault.FAILOVER) {
                standby = postgres().standbyOf(server).start();
            }
        }
        for (Twin twin : Twin.values()) {
            admin.execute("create database " + database(twin) + (setup == Setup.MARIADB ? "" : " owner app"));
        }
        port = openToApplications();
    }

    private static PostgresServer.Builder postgres() {
        return PostgresServer.builder().setting("max_connections", "200");
    }

    private int openToApplications() throws IOException {
        if (setup != Setup.PGBOUNCER) {
            return primary.port();
        }
        var settings = Map.of(
                "default_pool_size", "50", "max_client_conn", "300", "ignore_startup_parameters", "extra_float_digits");
        return PgBouncer.start(
                        (PostgresServer) primary, "transaction", Files.createTempDirectory(scratch, "pooler"), settings)
                .port();
    }

    /** The port in the applications' URL. */
    int port() {
        return port;
    }

    String urlOfApplication(Twin twin) {
        String address = "//127.0.0.1:" + port + "/" + database(twin);
        return setup == Setup.MARIADB
                ? "jdbc:mariadb:" + address + "?user=root&sslMode=DISABLED"
                : "jdbc:postgresql:" + address + "?user=app&password=app" + setup.urlOptions();
    }

    /** Leads straight to the present primary, as its administrator. */
    String urlOfDrill(Twin twin) {
        return primary instanceof PostgresServer server ? server.url(database(twin)) : urlOfApplication(twin);
    }

    private static String database(Twin twin) {
        return "twin_" + Names.of(twin);
    }

    /** Lets the standby catch up, so that a failover loses no commit. */
    void awaitStandby() {
        if (standby != null) {
            standby.awaitReplayOf((PostgresServer) primary);
        }
    }

    /** Ends all sessions at once. An orderly stop could open a gate first, so that a slow statement would commit by chance. */
    void crash() {
        if (primary instanceof PostgresServer server) {
            server.stop(Shutdown.IMMEDIATE);
        } else {
            primary.crash();
        }
    }

    void startAgain() {
        primary.startAgain();
    }

    /** Puts a new server at the crashed one's address. MariaDB has no standby here, so its new server takes over the disk. */
    void failOver(Network network) throws IOException {
        if (standby == null) {
            network.healOnlyNewConnections();
            startAgain();
        } else {
            standby.promote();
            primary = standby;
            network.redirect(port, openToApplications());
            network.healOnlyNewConnections();
        }
    }

    /** The poolers and the other Postgres clean up after themselves when this JVM ends. */
    @Override
    public void close() {
        primary.close();
    }
}
