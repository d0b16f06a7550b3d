package dev.highlander.postgres.internal.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.embedded.PgBouncer;
import dev.highlander.embedded.Pool;
import dev.highlander.embedded.Pool.LogIn;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.embedded.ServerCertificate;
import dev.highlander.lock.Key;
import dev.highlander.postgres.Nodes;
import dev.highlander.postgres.PostgresLocks;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Highlander logs in where a pool does, as whom it does, and with the same encryption. */
@Tag("thorough")
final class PoolLogInTest {
    private static final String WHERE =
            "select current_user || ' ' || ssl from pg_stat_ssl where pid = pg_backend_pid()";

    @TempDir
    private static Path directory;

    private static PostgresServer server;

    @BeforeAll
    static void start() throws Exception {
        server = PostgresServer.start(18);
        ServerCertificate right = ServerCertificate.of(directory, "ip:127.0.0.1");
        server.certificate(right.certificate(), right.key());
        Files.writeString(directory.resolve("right.pem"), right.certificate());
        Files.writeString(
                directory.resolve("wrong.pem"),
                ServerCertificate.of(directory, "dns:elsewhere").certificate());
        execute("create role app login");
        server.access("host all app 127.0.0.1/32 scram-sha-256");
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static void execute(String sql) throws SQLException {
        try (Connection admin = server.connect("postgres");
                Statement statement = admin.createStatement()) {
            statement.execute(sql);
        }
    }

    /** Those that the version of each pool has. */
    static Stream<Pool> pools() {
        boolean provider = Stream.of(HikariDataSource.class.getMethods())
                .anyMatch(method -> method.getName().equals("setCredentialsProvider"));
        return Stream.of(Pool.values()).filter(pool -> provider || pool != Pool.HIKARI_WITH_A_PROVIDER);
    }

    private static LogIn logIn(String password) throws SQLException {
        execute("alter role app password '" + password + "'");
        return new LogIn("jdbc:postgresql://127.0.0.1:" + server.port() + "/postgres", "app", password);
    }

    private static String where(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(WHERE)) {
            row.next();
            return row.getString(1);
        }
    }

    private static String highlander(DataSource pool) throws Exception {
        try (Connection connection = UrlConnector.of(pool, new Properties(), "pooled", Nodes.LEASE)
                .connect(10_000)
                .connection()) {
            return where(connection);
        }
    }

    private static String itself(DataSource pool) throws SQLException {
        try (Connection connection = pool.getConnection()) {
            return where(connection);
        }
    }

    private static void close(DataSource pool) throws Exception {
        if (pool instanceof AutoCloseable closeable) {
            closeable.close();
        }
    }

    @ParameterizedTest
    @MethodSource("pools")
    void with_the_same_password_before_and_after_it_has_changed(Pool kind) throws Exception {
        LogIn logIn = logIn("first");
        DataSource pool = kind.open(logIn, Map.of());
        try {
            assertThat(highlander(pool))
                    .as("before the pool's first connection")
                    .isEqualTo("app true");
            assertThat(itself(pool)).isEqualTo("app true");

            logIn.password = logIn("second").password;
            kind.rotate(pool, logIn);

            assertThat(highlander(pool)).isEqualTo("app true");
        } finally {
            close(pool);
        }
    }

    @ParameterizedTest
    @MethodSource("pools")
    void with_the_encryption_that_the_pool_was_told_beside_its_url(Pool kind) throws Exception {
        LogIn logIn = logIn("first");
        for (String certificate : new String[] {"right.pem", "wrong.pem"}) {
            Map<String, String> verified = Map.of(
                    "sslmode",
                    "verify-full",
                    "sslrootcert",
                    directory.resolve(certificate).toString());
            DataSource pool = kind.open(logIn, kind == Pool.HIKARI_WITH_A_CLASS ? asBeanHasThem(verified) : verified);
            try {
                if (certificate.equals("right.pem")) {
                    assertThat(highlander(pool)).isEqualTo("app true");
                    assertThat(itself(pool)).isEqualTo("app true");
                } else {
                    assertThatThrownBy(() -> highlander(pool)).isInstanceOf(SQLException.class);
                }
            } finally {
                close(pool);
            }
        }
    }

    private static Map<String, String> asBeanHasThem(Map<String, String> properties) {
        return Map.of("sslMode", properties.get("sslmode"), "sslRootCert", properties.get("sslrootcert"));
    }

    @ParameterizedTest
    @MethodSource("pools")
    @Execution(ExecutionMode.CONCURRENT)
    void through_a_pooler_that_gives_each_client_a_session(Pool kind, @TempDir Path files) throws Exception {
        assumeTrue(PgBouncer.isInstalled(), PgBouncer.missing());
        for (String mode : new String[] {"session", "transaction"}) {
            try (PgBouncer pooler = PgBouncer.start(server, mode, files, Map.of());
                    Nodes nodes = new Nodes(server)) {
                String url = "jdbc:postgresql://127.0.0.1:" + pooler.port() + "/postgres";
                DataSource pool = kind.open(new LogIn(url, "anybody", "x"), Map.of());
                try {
                    PostgresLocks locks = nodes.open(PostgresLocks.builder()
                            .dataSource(pool)
                            .namespace(nodes.namespace)
                            .lease(Nodes.LEASE));
                    if (mode.equals("session")) {
                        nodes.startFirst(locks, Key.of("relay"));
                        assertThat(nodes.awaitStart().term().isHeld()).isTrue();
                    } else {
                        assertThat(Nodes.awaitRefusal(locks).code()).isEqualTo("POOLER");
                    }
                } finally {
                    close(pool);
                }
            }
        }
    }
}
