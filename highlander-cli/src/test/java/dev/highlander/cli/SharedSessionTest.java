package dev.highlander.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.Highlander;
import dev.highlander.cli.InProcess.Answer;
import dev.highlander.cli.input.ExitStatus;
import dev.highlander.embedded.PgBouncer;
import dev.highlander.embedded.Ports;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Node;
import dev.highlander.postgres.internal.session.Query;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A PgBouncer in transaction mode has a single session for all its clients. No node and no command may change that session. */
@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
class SharedSessionTest extends Commands {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** Includes the backend, because a new session would hide what was left in the old one. */
    private static final String STATE = """
            select 'backend ' || pg_backend_pid() || ' of ' || current_user
            union all select name || ' = ' || setting from pg_settings where source = 'session'
                and name not in ('application_name', 'DateStyle', 'TimeZone') -- PgBouncer sets these for each client
            union all select 'lock ' || objid from pg_locks where locktype = 'advisory' and pid = pg_backend_pid()
            union all select 'listen ' || pg_listening_channels()
            union all select 'prepared ' || statement from pg_prepared_statements
            union all select 'temporary ' || relname from pg_class where relnamespace = pg_my_temp_schema()
            order by 1""";

    /** The lists run side by side, because their commands mostly wait for answers. */
    private static final List<List<String>> COMMANDS = List.of(
            List.of("status", "explain --connect --lease 8s", "where report", "history", "logs report", "start report"),
            List.of("step-down other"),
            List.of("move other --to a"),
            List.of("forget other"),
            List.of("drain b --force", "undrain b --force"),
            List.of("pause third --force", "resume third --force"));

    private final PostgresServer server = PostgresServer.shared(18);
    private final String database = server.newDatabase();
    private PgBouncer pooler;
    private String url;

    @BeforeEach
    void startPooler(@TempDir Path files) {
        assumeTrue(PgBouncer.isInstalled(), PgBouncer.missing());
        pooler = PgBouncer.start(server, "transaction", files, Map.of("default_pool_size", "1"));
        url = "jdbc:postgresql://127.0.0.1:" + pooler.port() + "/" + database + "?user=postgres";
    }

    @AfterEach
    void stopPooler() {
        if (pooler != null) {
            pooler.close();
        }
    }

    private List<String> state() throws SQLException {
        try (Connection client = DriverManager.getConnection(url + "&prepareThreshold=0")) {
            Query.update(client, "listen application");
            return Query.texts(client, STATE);
        }
    }

    private static Answer run(String locks, String command) {
        Answer answer = InProcess.run(Map.of("HIGHLANDER_LOCKS", locks), command.split(" ", -1));
        assertThat(answer.status()).as("%s", answer).isNotEqualTo(ExitStatus.USAGE);
        return answer;
    }

    private static void runCommands(String locks) {
        COMMANDS.stream()
                .map(list -> CompletableFuture.runAsync(
                        () -> list.forEach(command -> run(locks, command)), work -> new Thread(work).start()))
                .toList()
                .forEach(CompletableFuture::join);
    }

    @ParameterizedTest
    @ValueSource(strings = {"public", "public, pg_catalog"})
    void commands_on_advisory_locks_leave_nothing(String searchPath) throws Exception {
        try (Connection admin = server.connect(database)) {
            Query.update(admin, "alter database " + database + " set search_path = " + searchPath);
        }
        try (Highlander direct =
                Highlander.connect(LockSettings.of(server.url(database)).set("ledger", "true"))) {
            await().atMost(TIMEOUT).until(() -> direct.locks().condition().isReached());
            List<String> before = state();

            runCommands(url);
            run(url, "page --http " + Ports.take());
            assertThat(state()).isEqualTo(before);
            assertThat(run(url, "status").err()).anyMatch(line -> line.contains("[POOLER]"));
        }
    }

    @Test
    void a_refused_node_leaves_nothing() throws Exception {
        List<String> before = state();
        Path jobs = Files.writeString(
                directory.resolve("jobs.yaml"),
                "jobs:\n  report:\n    command: [date]\n    every: 1h\n    user: " + System.getProperty("user.name"));

        for (String command : List.of("run --key report --once-per 1h -- true", "agent " + jobs)) {
            Wrapper node = killLater(Wrapper.start(
                    Map.of("HIGHLANDER_LOCKS", url, "HIGHLANDER_JOB_RECORDS", "true"), command.split(" ", -1)));
            assertThat(node.await()).as("%s", node).isEqualTo(ExitStatus.REFUSED);
            assertThat(state()).as(command).isEqualTo(before);
            assertThat(node.awaitErr("[POOLER]")).contains("highlander.locks=jdbc");
        }
    }

    @Test
    void a_node_and_commands_on_tables_leave_nothing() throws Exception {
        List<String> before = state();
        LockSettings tables =
                LockSettings.of("tables:" + url).node(Node.named("a")).lease(Lease.of(Duration.ofSeconds(8)));
        try (Highlander node = Highlander.connect(tables)) {
            node.schedule("report", Schedule.fixedRate(Duration.ofHours(1)), run -> {});
            await().atMost(TIMEOUT).until(() -> node.jobs().get(0).lastSuccess().isPresent());
            assertThat(state()).isEqualTo(before);

            runCommands("tables:" + url);
            killLater(Wrapper.start("page", "--locks", "tables:" + url, "--http", "" + Ports.take()))
                    .awaitOut("The page is at");
        }
        assertThat(state()).isEqualTo(before);
    }
}
