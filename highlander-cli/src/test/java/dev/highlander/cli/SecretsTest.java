package dev.highlander.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.embedded.PostgresServer;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Where a password may come from, and where it must not be seen; on a real Postgres, which asks for it. */
@EnabledOnOs(OS.LINUX)
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
class SecretsTest {
    private static final String UNTIL_TERM = "echo up $$; exec sleep 1000";

    @TempDir
    private Path directory;

    private final List<Wrapper> started = new ArrayList<>();
    private final PostgresServer server = PostgresServer.shared(18);
    private final String database = server.newDatabase();
    private final String url = server.libpqUrl(database);
    private final String password = URI.create(url).getUserInfo().split(":", 2)[1];
    private final String open = url.replace(":" + password + "@", "@");

    @AfterEach
    void killAll() {
        started.forEach(Wrapper::close);
        server.dropDatabase(database);
    }

    private Wrapper run(Map<String, String> environment, String... more) throws IOException {
        List<String> args = new ArrayList<>(List.of("run", "--key", "job", "--lease", "8s", "--connect-timeout", "2m"));
        args.addAll(List.of(more));
        args.addAll(List.of("--", "sh", "-c", UNTIL_TERM));
        Wrapper wrapper = Wrapper.start(environment, args.toArray(String[]::new));
        started.add(wrapper);
        return wrapper;
    }

    private Path file(String text, String permissions) throws IOException {
        Path file = Files.writeString(Files.createTempFile(directory, "file", ""), text);
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions));
    }

    /** Empty for a process that has ended meanwhile, as short-lived ones of the guard do. */
    private static String proc(long pid, String what) {
        try {
            return Files.readString(Path.of("/proc", Long.toString(pid), what), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return "";
        }
    }

    /** It shows none for a moment, while it becomes another program. */
    private String environOfChild(Wrapper run) throws Exception {
        long pid = Long.parseLong(run.awaitOut("up ").substring(3));
        return await().atMost(Duration.ofMinutes(2)).until(() -> proc(pid, "environ"), environ -> !environ.isEmpty());
    }

    private void assertUnseen(Wrapper run) throws Exception {
        run.awaitOut("up ");
        for (ProcessHandle one :
                ProcessHandle.of(run.pid()).orElseThrow().descendants().toList()) {
            assertThat(proc(one.pid(), "cmdline")).doesNotContain(password);
        }
        assertThat(proc(run.pid(), "cmdline")).doesNotContain(password);
        assertThat(proc(run.guard().pid(), "environ")).doesNotContain(password);
        assertThat(run.err()).noneMatch(line -> line.contains(password));
    }

    @Test
    void the_driver_does_not_log_the_url_of_tables() throws Exception {
        Wrapper status = Wrapper.start(Map.of("HIGHLANDER_LOCKS", "tables:" + server.url()), "status", "-vv");
        started.add(status);
        status.await();

        assertThat(server.url()).contains(password);
        assertThat(status.err()).anyMatch(line -> line.contains("org.postgresql"));
        assertThat(status.err()).noneMatch(line -> line.contains(password));
    }

    @Test
    void the_variable_of_the_option_is_not_handed_on() throws Exception {
        Wrapper run = run(Map.of("HIGHLANDER_POSTGRES", url, "HIGHLANDER_NAMESPACE", "x", "OTHER", "kept"), "-vv");

        assertThat(environOfChild(run))
                .doesNotContain(password)
                .doesNotContain("HIGHLANDER_NAMESPACE")
                .contains("OTHER=kept", "HIGHLANDER_KEY=job");
        assertUnseen(run);
    }

    @Test
    void database_url_is_the_commands_too() throws Exception {
        Wrapper run = run(Map.of("DATABASE_URL", url));

        assertThat(environOfChild(run)).contains("DATABASE_URL=" + url);
        assertUnseen(run);
    }

    @Test
    void credentials_are_hidden_if_that_is_asked_for() throws Exception {
        Wrapper run =
                run(Map.of("DATABASE_URL", url, "PGPASSWORD", "x", "PGPASSFILE", "/x"), "--hide-credentials", "-vv");

        assertThat(environOfChild(run)).doesNotContain("DATABASE_URL", "PGPASSWORD", "PGPASSFILE", password);
        assertUnseen(run);
    }

    @Test
    void without_a_guard_nothing_is_handed_on_either() throws Exception {
        Wrapper run = run(Map.of("HIGHLANDER_POSTGRES", url, "OTHER", "kept"), "--guard-by=none");

        assertThat(environOfChild(run)).doesNotContain(password).contains("OTHER=kept", "HIGHLANDER_KEY=job");
    }

    @Test
    void a_password_on_the_command_line_is_refused() {
        assertThat(InProcess.output(Map.of(), 64, "run", "--key=job", "--postgres", url, "/bin/sh"))
                .contains("--allow-visible-password")
                .doesNotContain(password);
    }

    @Test
    void a_password_file_is_read() throws Exception {
        Path file = file("127.0.0.1:*:*:postgres:" + password + "\n", "rw-------");

        assertUnseen(run(Map.of("PGPASSFILE", file.toString(), "DATABASE_URL", open), "-vv"));
    }

    @Test
    void a_password_file_that_others_can_read_is_not() throws Exception {
        Path file = file("127.0.0.1:*:*:postgres:" + password + "\n", "rw-r-----");
        Wrapper run = run(Map.of("PGPASSFILE", file.toString(), "DATABASE_URL", open));

        assertThat(run.await()).isEqualTo(78);
        assertThat(run.err().get(0)).contains(file.toString().substring(0, 20), "chmod 600");
        assertThat(run.err())
                .as("after attempts that were too slow")
                .anyMatch(line -> line.contains("[AUTHENTICATION]"));
    }

    @Test
    void a_list_of_revoked_certificates_that_is_not_read_gets_a_warning(@TempDir Path home) throws Exception {
        Path revoked = Files.createDirectory(home.resolve(".postgresql")).resolve("root.crl");
        Files.createFile(revoked);
        Wrapper run = run(Map.of("HOME", home.toString(), "PGSSLMODE", "verify-ca", "DATABASE_URL", open));

        assertThat(run.await()).as("the server has no TLS").isEqualTo(78);
        assertThat(run.err().get(0)).startsWith("highlander: The Java driver does not read " + revoked);
    }

    @Test
    void a_configuration_file_may_have_the_password() throws Exception {
        assertUnseen(run(
                Map.of("HIGHLANDER_CONFIG", file("postgres=" + url, "rw-------").toString()), "-vv"));
    }

    @Test
    void a_configuration_file_that_others_can_read_must_leave_the_password_to_pgpassword() throws Exception {
        String exposed = "--config=" + file("postgres=" + url, "rw----r--");
        assertThat(InProcess.output(Map.of(), 64, "run", "--key=job", exposed, "/bin/sh"))
                .contains("chmod 600")
                .doesNotContain(password);

        assertUnseen(run(Map.of("PGPASSWORD", password), "--config=" + file("postgres=" + open, "rw-r--r--"), "-vv"));
    }

    @Test
    void a_failure_does_not_tell_the_password() throws Exception {
        Wrapper run = run(Map.of("DATABASE_URL", url.replace(database, "no_such")), "-vv");

        assertThat(run.await()).isEqualTo(78);
        assertThat(run.err()).noneMatch(line -> line.contains(password));
    }
}
