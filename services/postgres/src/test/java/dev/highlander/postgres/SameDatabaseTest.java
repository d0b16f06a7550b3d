package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.embedded.PostgresServer;
import dev.highlander.embedded.ServerCertificate;
import dev.highlander.postgres.internal.session.RefusedException;
import dev.highlander.postgres.internal.session.UrlConnector;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.Driver;
import org.postgresql.PGProperty;
import org.postgresql.hostchooser.GlobalHostStatusTracker;
import org.postgresql.hostchooser.HostStatus;
import org.postgresql.util.HostSpec;

/**
 * Connects by the same text and environment as others do, and compares where each has landed: database, port of the server,
 * user and encryption. Highlander has to land in the same place or to refuse the text with a reason.
 *
 * <p>One server speaks TLS, the other does not.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
final class SameDatabaseTest {
    private static final String WHERE =
            "select current_database() || ' ' || inet_server_port() || ' ' || current_user || ' '"
                    + " || coalesce((select ssl from pg_stat_ssl where pid = pg_backend_pid())::text, 'hidden')";
    private static final String NOWHERE = "nowhere";
    private static final boolean HAS_PSQL = isThere("psql");

    /** Where the driver looks first. */
    private static final String SERVICE_FILE = "org.postgresql.pgservicefile";

    @TempDir
    private static Path home;

    private static PostgresServer plain;
    private static PostgresServer tls;
    private static String password;

    @BeforeAll
    static void start() throws Exception {
        plain = PostgresServer.shared(18);
        tls = PostgresServer.start(18);
        ServerCertificate certificate = ServerCertificate.of(home, "ip:127.0.0.1");
        tls.certificate(certificate.certificate(), certificate.key());
        Files.writeString(home.resolve("right.crt"), certificate.certificate());
        Files.writeString(
                home.resolve("wrong.crt"),
                ServerCertificate.of(home, "ip:127.0.0.1,dns:other").certificate());
        password = tls.url().replaceFirst(".*password=", "");
        try (Connection connection = tls.connect("postgres");
                Statement statement = connection.createStatement()) {
            statement.execute("create role app login password 'p:w/1'");
            statement.execute("create database \"my app\"");
            statement.execute("create database app");
        }
        write(
                ".pgpass",
                "# comment",
                "127.0.0.1:" + plain.port() + ":*:postgres:" + plain.url().replaceFirst(".*password=", ""),
                "*:*:*:postgres:" + password,
                "127.0.0.1:*:my\\ app:app:no",
                "127.0.0.1:*:*:app:p\\:w/1");
        write(
                ".pg_service.conf",
                "[other]",
                "port=1",
                "[tls]",
                "# comment",
                "port=" + tls.port(),
                "dbname=my app",
                "port=2");
        write(
                "services",
                "[full]",
                "host=127.0.0.1",
                "port=" + tls.port(),
                "dbname=postgres",
                "user=postgres",
                "password=" + password,
                "sslmode=require");
        System.setProperty(SERVICE_FILE, home.resolve("services").toString());
    }

    private static void write(String name, String... lines) throws IOException {
        Path file = Files.writeString(home.resolve(name), String.join("\n", lines) + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    @AfterAll
    static void stop() {
        System.clearProperty(SERVICE_FILE);
        tls.close();
    }

    /** {tls} and {plain} are the ports of the servers, {home} is the directory of the files. */
    private static String filled(String text) {
        return text.replace("{tls}", Integer.toString(tls.port()))
                .replace("{plain}", Integer.toString(plain.port()))
                .replace("{home}", home.toString())
                .replace("{password}", password);
    }

    private static Map<String, String> environment(String variables) {
        Map<String, String> environment = new LinkedHashMap<>();
        environment.put("HOME", home.toString());
        for (String each :
                variables.isBlank() ? new String[0] : filled(variables).strip().split(" +")) {
            String[] pair = each.split("=", 2);
            environment.put(pair[0], pair[1]);
        }
        return environment;
    }

    private static String psql(String text, Map<String, String> environment) throws Exception {
        ProcessBuilder builder = new ProcessBuilder("psql", "-X", "-w", "-t", "-A", "-c", WHERE, "-d", text);
        builder.environment().keySet().removeIf(name -> name.startsWith("PG"));
        builder.environment().putAll(environment);
        Process psql = builder.redirectError(ProcessBuilder.Redirect.DISCARD).start();
        String said = new String(psql.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        return psql.waitFor() == 0 ? said : NOWHERE;
    }

    private static boolean isThere(String program) {
        try {
            return new ProcessBuilder(program, "--version").start().waitFor() == 0;
        } catch (IOException | InterruptedException e) {
            return false;
        }
    }

    private static String where(Connection connection) throws SQLException {
        try (connection;
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(WHERE)) {
            row.next();
            return row.getString(1);
        }
    }

    /** Empty if the text is refused. */
    private static String highlander(String text, Map<String, String> environment) throws Exception {
        DatabaseUrl url;
        try {
            url = DatabaseUrl.parse(text, environment);
        } catch (IllegalArgumentException e) {
            assertThat(e.getMessage()).endsWith(".");
            return "";
        }
        try {
            return where(new UrlConnector(url.parsed(), new Properties(), "same")
                    .connect(3000)
                    .connection());
        } catch (SQLException | RefusedException e) {
            return NOWHERE;
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            '' | postgres://postgres@127.0.0.1:{tls}/postgres
            '' | postgres://postgres@127.0.0.1:{tls}/my%20app
            '' | postgres://postgres@127.0.0.1:{tls}
            '' | postgres://app:p%3Aw%2F1@127.0.0.1:{tls}/
            '' | postgres://app@127.0.0.1:{tls}?sslmode=require
            '' | postgres://app:@127.0.0.1:{tls}/postgres
            '' | postgres://app:wrong@127.0.0.1:{tls}/postgres
            '' | postgres://postgres@127.0.0.1:{plain}/postgres?port={tls}
            '' | postgres://postgres@127.0.0.2:1/postgres?host=127.0.0.1&port={tls}
            '' | postgres://app@127.0.0.1:{tls}/postgres?user=postgres&dbname=app
            '' | postgres://postgres@nowhere.invalid:{tls}/postgres?hostaddr=127.0.0.1
            '' | postgres:///postgres?hostaddr=127.0.0.1&port={tls}&user=postgres
            '' | postgres://postgres@127.0.0.1:1,127.0.0.1:{tls}/postgres
            '' | postgres://postgres@127.0.0.1,127.0.0.1/postgres?port={tls}
            '' | postgres://postgres@127.0.0.1:{tls}/?dbname=
            '' | host=127.0.0.1 port={tls} user=postgres dbname='my app'
            '' | host = 127.0.0.1 port={tls} user=postgres dbname=my\\ app
            '' | host=127.0.0.1 port={tls} user=postgres sslmode=disable
            '' | postgres://postgres@127.0.0.1:{tls}/postgres?sslmode=disable
            '' | postgres://postgres@127.0.0.1:{tls}/postgres?sslmode=allow
            '' | postgres://postgres@127.0.0.1:{tls}/postgres?ssl=true
            '' | postgres://postgres@127.0.0.1:{plain}/postgres?ssl=true
            '' | postgres://postgres@127.0.0.1:{plain}/postgres?sslmode=require
            '' | postgres://postgres@127.0.0.1:{plain}/postgres?sslmode=prefer
            '' | postgres://postgres@127.0.0.1:{tls}/postgres?sslmode=verify-full
            '' | postgres://postgres@127.0.0.1:{tls}/postgres?sslmode=verify-full&sslrootcert={home}/right.crt
            '' | postgres://postgres@127.0.0.1:{tls}/postgres?sslmode=verify-full&sslrootcert=system
            '' | postgres://postgres@127.0.0.1:{tls}/postgres?sslmode=verify-ca&sslrootcert={home}/wrong.crt
            '' | postgres://postgres@127.0.0.1:{tls}/postgres?sslmode=require&sslrootcert={home}/wrong.crt
            '' | postgres://postgres@127.0.0.1:{tls}/postgres?sslmode=require&sslrootcert={home}/none.crt
            '' | postgres://postgres@127.0.0.1:{tls}/postgres?keepalives_idle=30&keepalives_count=3&client_encoding=UTF8
            '' | postgres://postgres@127.0.0.1:{tls}/postgres?channel_binding=require
            '' | postgres://postgres@127.0.0.1:{plain}/postgres?channel_binding=require
            '' | postgres://postgres@127.0.0.1:{tls}/postgres?options=-c%20role%3Dapp
            '' | postgres:///?service=tls&host=127.0.0.1&user=postgres
            PGSERVICE=tls | postgres://postgres@127.0.0.1/
            PGSERVICE=tls | postgres://postgres@127.0.0.1:{plain}/postgres
            PGSERVICE=none | postgres://postgres@127.0.0.1:{tls}/postgres
            PGSERVICEFILE={home}/services | postgres:///?service=full
            PGSERVICEFILE={home}/services PGPORT={plain} PGSSLMODE=disable | postgres:///?service=full
            PGSERVICEFILE={home}/services PGSERVICE=full | postgres:///app
            PGHOST=127.0.0.1 PGPORT={tls} PGUSER=postgres PGDATABASE=app | postgres://
            PGHOST=127.0.0.1 PGPORT={tls} PGUSER=postgres PGDATABASE=app | postgres:///postgres
            PGHOST=127.0.0.1 PGPORT={tls} PGUSER=app | user=postgres
            PGHOSTADDR=127.0.0.1 PGPORT={tls} PGUSER=postgres | postgres://nowhere.invalid/postgres
            PGPORT={tls} PGUSER=app PGPASSWORD=p:w/1 | postgres://127.0.0.1/postgres
            PGPORT={tls} PGUSER=app PGPASSWORD=wrong | postgres://127.0.0.1/postgres
            PGPORT={plain} | postgres://postgres@127.0.0.1:{tls}/postgres
            PGSSLMODE=require | postgres://postgres@127.0.0.1:{plain}/postgres
            PGSSLMODE=verify-full | postgres://postgres@127.0.0.1:{tls}/postgres
            PGSSLMODE=verify-full PGSSLROOTCERT={home}/right.crt | postgres://postgres@127.0.0.1:{tls}/postgres
            PGSSLMODE=verify-full PGSSLROOTCERT={home}/right.crt | postgres://postgres@127.0.0.1:{tls}/postgres?sslmode=disable
            PGSSLROOTCERT={home}/wrong.crt | postgres://postgres@127.0.0.1:{tls}/postgres?sslmode=require
            PGREQUIRESSL=1 | postgres://postgres@127.0.0.1:{plain}/postgres
            PGSSLMODE=disable | postgres://postgres@127.0.0.1:{tls}/postgres
            PGCHANNELBINDING=require | postgres://postgres@127.0.0.1:{plain}/postgres
            PGOPTIONS=-crole=app | postgres://postgres@127.0.0.1:{tls}/postgres
            PGPASSFILE={home}/none | postgres://postgres@127.0.0.1:{tls}/postgres
            PGTARGETSESSIONATTRS=read-write | postgres://postgres@127.0.0.1:{tls}/postgres
            """)
    void the_text_leads_to_where_psql_lands(String variables, String text) throws Exception {
        assumeTrue(HAS_PSQL, "There is no psql on the PATH (Debian's package postgresql-client has it).");
        Map<String, String> environment = environment(variables);

        String psql = psql(filled(text), environment);

        String highlander = highlander(filled(text), environment);
        assertThat(highlander.isEmpty() ? NOWHERE : highlander).isEqualTo(psql);
    }

    @Test
    void a_server_to_which_other_connections_fail_at_the_same_moment_is_not_passed_over() throws Exception {
        HostSpec server = new HostSpec("127.0.0.1", tls.port());
        AtomicBoolean over = new AtomicBoolean();
        Thread failing = new Thread(() -> {
            while (!over.get()) {
                GlobalHostStatusTracker.reportHostStatus(server, HostStatus.ConnectFail);
            }
        });
        failing.start();
        try {
            String text = filled("postgres://postgres@127.0.0.1:1,127.0.0.1:{tls}/postgres");
            assertThat(highlander(text, environment(""))).isNotEqualTo(NOWHERE).isNotEmpty();
        } finally {
            over.set(true);
            failing.join();
        }
    }

    /** Each leads psql to a server, or would do so elsewhere, in a way that the driver can't follow. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            '' | postgres://postgres@127.0.0.1:{tls}/postgres?host=/cloudsql/project:region:instance
            '' | postgres://%2Ftmp/postgres
            '' | host=@abstract
            PGHOST=/tmp | postgres://postgres@:{tls}/postgres
            '' | postgres://postgres@localhost/postgres?hostaddr=127.0.0.1&sslmode=verify-full
            '' | postgres://127.0.0.1:{tls}/postgres?sslmode=verify-full&sslrootcert={home}/right.crt&sslcrl={home}/right.crt
            '' | postgres://127.0.0.1:{tls}/postgres?ssl_min_protocol_version=TLSv1.3
            '' | postgres://127.0.0.1:{tls}/postgres?target_session_attrs=standby
            PGTARGETSESSIONATTRS=prefer-standby | postgres://127.0.0.1:{tls}/postgres
            PGSSLMODE=full | postgres://127.0.0.1:{tls}/postgres
            '' | postgres://127.0.0.1:{tls}?application_name=a@127.0.0.2
            """)
    void a_way_that_the_driver_can_not_follow_is_refused(String variables, String text) throws Exception {
        assertThat(highlander(filled(text), environment(variables))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            jdbc:postgresql://127.0.0.1:{tls}/postgres?user=postgres&password={password}
            jdbc:postgresql://127.0.0.1:{tls}/my+app?user=postgres&password={password}
            jdbc:postgresql://127.0.0.1:{tls}/my%20app?user=postgres&password={password}&sslmode=disable
            jdbc:postgresql://127.0.0.1:{tls}/?user=app&password=p:w/1
            jdbc:postgresql:///?host=127.0.0.1&port={tls}&dbname=app&user=postgres&password={password}
            jdbc:postgresql://127.0.0.1:1/app?PGPORT={tls}&user=postgres&password={password}
            jdbc:postgresql://127.0.0.1:1,127.0.0.1:{tls}/app?user=postgres&password={password}
            jdbc:postgresql://?service=full
            jdbc:postgresql://127.0.0.1:{tls}/app?service=full
            jdbc:postgresql://?service=none
            jdbc:postgresql://127.0.0.1:{plain}/postgres?ssl=true&user=postgres&password={password}
            jdbc:postgresql://127.0.0.1:{tls}/postgres?ssl=true&user=postgres&password={password}&sslrootcert={home}/right.crt
            jdbc:postgresql://127.0.0.1:{tls}/postgres?sslmode=verify-ca&user=postgres&password={password}&sslrootcert={home}/wrong.crt
            """)
    void a_jdbc_url_leads_to_where_the_driver_lands(String text) throws Exception {
        Properties properties = new Properties();
        // Otherwise, the driver passes over a server for 10 s after another case has failed on purpose.
        properties.setProperty(PGProperty.HOST_RECHECK_SECONDS.getName(), "-1");
        String driver;
        try {
            driver = where(new Driver().connect(filled(text), properties));
        } catch (SQLException e) {
            driver = NOWHERE;
        }

        String highlander = highlander(filled(text), Map.of("PGHOST", "nowhere.invalid", "PGSSLMODE", "disable"));

        assertThat(highlander.isEmpty() ? NOWHERE : highlander).isEqualTo(driver);
    }
}
