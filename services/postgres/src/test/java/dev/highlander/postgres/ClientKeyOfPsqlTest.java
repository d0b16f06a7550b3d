package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.embedded.PostgresServer;
import dev.highlander.postgres.internal.session.Query;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A key that psql takes either works, or the message names a command that converts it. The tests run that command. */
@Tag("thorough")
final class ClientKeyOfPsqlTest {
    private static final Logger LOGGER = Logger.getLogger("dev.highlander.postgres");

    @TempDir
    private static Path files;

    private static PostgresServer server;

    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final Handler handler = new Handler() {
        @Override
        public void publish(LogRecord line) {
            if (line.getLevel().equals(Level.WARNING)) {
                warnings.add(line.getMessage());
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    @TempDir
    private Path home;

    /** The role app logs in by its certificate, and the role other without one. */
    @BeforeAll
    static void start() throws Exception {
        assumeTrue(shell("command -v openssl || true").contains("openssl"), "There is no openssl on the PATH.");
        shell("""
                set -e
                openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=test -keyout ca.key -out ca.crt
                openssl genpkey -algorithm RSA -out rsa.key
                openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out ec.key
                for k in rsa ec; do
                  openssl req -new -key $k.key -subj /CN=app | openssl x509 -req -CA ca.crt -CAkey ca.key -CAcreateserial -out $k.crt
                  openssl pkey -in $k.key -traditional -out $k-traditional.key
                done
                """);
        server = PostgresServer.start(18);
        server.certificate(Files.readString(files.resolve("ca.crt")), Files.readString(files.resolve("ca.key")));
        server.setting("ssl_ca_file", "server.crt");
        try (Connection connection = server.connect("postgres");
                Statement statement = connection.createStatement()) {
            statement.execute("create role app login; create role other login");
        }
        server.access("hostssl all app all cert", "host all app all reject", "hostssl all other all trust");
    }

    @AfterAll
    static void stop() {
        if (server != null) {
            server.close();
        }
    }

    @BeforeEach
    void listen() {
        LOGGER.addHandler(handler);
    }

    @AfterEach
    void stopListening() {
        LOGGER.removeHandler(handler);
    }

    @ParameterizedTest
    @CsvSource({"rsa", "ec"})
    void a_key_in_pkcs8_works_by_its_name_and_in_the_home_directory(String algorithm) throws Exception {
        assertThat(logIn("app", named(algorithm, files.resolve(algorithm + ".key"))))
                .isEqualTo("app");

        install(algorithm + ".crt", "postgresql.crt");
        install(algorithm + ".key", "postgresql.key");

        assertThat(logIn("app", "")).isEqualTo("app");
    }

    @ParameterizedTest
    @CsvSource({"rsa", "ec"})
    void a_traditional_key_works_after_the_conversion_that_the_message_names(String algorithm) throws Exception {
        String problem = refusal("app", named(algorithm, files.resolve(algorithm + "-traditional.key")));

        assertThat(problem).contains("CERTIFICATE");
        convertAsAdvised(problem);
        assertThat(logIn("app", named(algorithm, files.resolve(algorithm + "-traditional.pk8"))))
                .isEqualTo("app");
    }

    @Test
    void a_traditional_key_in_the_home_directory_works_after_the_conversion() throws Exception {
        install("rsa.crt", "postgresql.crt");
        Path key = install("rsa-traditional.key", "postgresql.key");

        String problem = refusal("app", "");

        assertThat(problem).contains("refused the log-in", key.toString());
        convertAsAdvised(problem);
        assertThat(logIn("app", "")).isEqualTo("app");
    }

    @ParameterizedTest
    @CsvSource({"rsa-traditional.key, rw-------", "rsa.key, rw-r--r--"})
    void an_unusable_key_in_the_home_directory_does_not_keep_other_roles_out(String name, String permissions)
            throws Exception {
        install("rsa.crt", "postgresql.crt");
        Path key = install(name, "postgresql.key");
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString(permissions));

        assertThat(logIn("other", "")).isEqualTo("other");

        assertThat(warnings).anyMatch(warning -> warning.contains("can't read its key " + key));
    }

    @Test
    void a_key_that_is_missing_is_named() {
        String problem = refusal("app", named("rsa", files.resolve("none.key")));

        assertThat(problem).contains("CERTIFICATE", "none.key");
    }

    @Test
    void a_certificate_that_is_dropped_for_the_authorities_of_the_system_gets_a_warning() throws Exception {
        Path certificate = install("rsa.crt", "named.crt");

        String untrusted = refusal("app", "&sslmode=verify-full&sslrootcert=system&sslcert=" + certificate);

        assertThat(untrusted).contains("is not trusted");
        assertThat(warnings)
                .anyMatch(warning -> warning.contains(certificate + " is not sent, because of sslrootcert=system"));
    }

    @Test
    void a_list_of_revoked_certificates_gets_one_warning_where_psql_would_read_it() throws Exception {
        Path revoked = install("ca.crt", "root.crl");
        assertThat(logIn("other", "")).isEqualTo("other");
        assertThat(warnings).noneMatch(warning -> warning.contains(revoked.toString()));

        install("ca.crt", "root.crt");
        assertThat(List.of(logIn("other", ""), logIn("other", ""))).containsOnly("other");

        assertThat(warnings)
                .filteredOn(warning -> warning.contains(revoked.toString()))
                .hasSize(1);
    }

    private static String named(String algorithm, Path key) {
        return "&sslcert=" + files.resolve(algorithm + ".crt") + "&sslkey=" + key;
    }

    private Path install(String file, String as) throws IOException {
        Path copy = Files.createDirectories(home.resolve(".postgresql")).resolve(as);
        Files.copy(files.resolve(file), copy);
        return Files.setPosixFilePermissions(copy, PosixFilePermissions.fromString("rw-------"));
    }

    private String logIn(String role, String parameters) {
        String text =
                "postgres://" + role + "@127.0.0.1:" + server.port() + "/postgres?connect_timeout=60" + parameters;
        DatabaseUrl url = DatabaseUrl.parse(text, Map.of("HOME", home.toString(), "PGSSLMODE", "require"));
        return Visits.ask(url, "test", link -> Query.one(link.connection(), "select current_user::text"));
    }

    private String refusal(String role, String parameters) {
        UnavailableException refused = catchThrowableOfType(UnavailableException.class, () -> logIn(role, parameters));
        assertThat(refused).as("the refusal of the log-in").isNotNull();
        return refused.getMessage();
    }

    private static void convertAsAdvised(String problem) throws Exception {
        assertThat(problem).contains("\"openssl ");
        shell(problem.replaceFirst("(?s).*\"(openssl [^\"]*)\".*", "$1"));
    }

    private static String shell(String script) throws Exception {
        Process shell = new ProcessBuilder("sh", "-c", script)
                .directory(files.toFile())
                .redirectErrorStream(true)
                .start();
        String said = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(shell.waitFor()).as(said).isZero();
        return said;
    }
}
