package dev.highlander.cli.place;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.Request;
import dev.highlander.cli.InProcess;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.internal.access.LastTerm;
import dev.highlander.internal.access.LastTerm.End;
import dev.highlander.internal.job.request.Departures;
import dev.highlander.internal.job.request.Forget;
import dev.highlander.internal.job.request.ForgetNode;
import dev.highlander.internal.request.DirectorySnapshot;
import dev.highlander.internal.request.NodeNames;
import dev.highlander.job.JobSpec;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Key;
import dev.highlander.lock.LockSettings;
import dev.highlander.postgres.internal.session.Query;
import dev.highlander.spi.Access;
import dev.highlander.spi.LockServiceProvider.Context;
import dev.highlander.spi.LockServices;
import dev.highlander.supervisor.ChildSpec;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The traces in a database of a node with singletons alone, after that node has stopped or vanished. */
@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
class MissingKeysTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Key KEY = Key.of("importer");

    private final PostgresServer server = PostgresServer.shared(18);
    private final String database = server.newDatabase();
    private final String role = "node_" + database;

    private void execute(String sql) throws SQLException {
        try (Connection admin = server.connect(database);
                Statement statement = admin.createStatement()) {
            statement.execute(sql);
        }
    }

    private List<String> rowsOfLocks() throws SQLException {
        try (Connection admin = server.connect(database)) {
            String table =
                    Query.one(admin, "select tablename from pg_tables where tablename ~ '^highlander_(key|ledger)'");
            return Query.texts(admin, "select t::text from " + table + " t order by 1");
        }
    }

    private static LockSettings settings(String kind, String url) {
        return kind.equals("tables")
                ? LockSettings.of("tables:" + url)
                : LockSettings.of(url).set("ledger", "true");
    }

    private static Highlander holder(LockSettings settings) {
        Highlander node = Highlander.connect(settings);
        // With many keys, a node on tables leaves before it has released them all.
        for (int i = 0; i < 20; i++) {
            var _ = node.start(i == 0 ? KEY : Key.number(i), ChildSpec.service("idle-" + i, () -> () -> {}));
        }
        await().atMost(TIMEOUT)
                .until(() ->
                        node.singletons().stream().allMatch(each -> each.term().isPresent()));
        return node;
    }

    private static LastTerm awaitVacancy(Access access) {
        return await().atMost(TIMEOUT)
                .until(
                        () -> Optional.ofNullable(Departures.read(access, DirectorySnapshot.of(access), List.of())
                                .vacant()
                                .get(KEY)),
                        Optional::isPresent)
                .orElseThrow();
    }

    private static List<End> endsOfVacantKeys(Access access) throws InterruptedException {
        return Departures.read(access, DirectorySnapshot.of(access), List.of()).vacant().values().stream()
                .map(LastTerm::end)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"ledger", "tables"})
    void a_key_is_missing_until_it_is_forgotten_which_changes_no_lock(String kind) throws Exception {
        execute("create role " + role + " superuser login password 'x'");
        LockSettings settings = settings(kind, server.url(database));
        try (Access access = LockServices.of(Context.PLAIN).find(settings).visit()) {
            String name;
            try (Highlander doomed = holder(settings(
                    kind,
                    "jdbc:postgresql://127.0.0.1:" + server.port() + "/" + database + "?password=x&user=" + role))) {
                name = doomed.locks().node().name();
                execute("alter role " + role + " nologin");
                execute("select pg_terminate_backend(pid, 30000) from pg_stat_activity where usename = '" + role + "'");
            }
            var _ = access.withMessages((nodes, notes, timeout) -> true); // as an open page does
            LastTerm lost = awaitVacancy(access);
            assertThat(lost.end()).isEqualTo(End.OPEN);

            List<String> before = rowsOfLocks();
            // On tables, the messages of a visitor have a short lease, which a stall of this machine may end.
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> Forget.request(Request.forget(KEY), access, List.of())
                            .succeeded());
            assertThat(awaitVacancy(access).end()).isEqualTo(End.REMOVED);
            assertThat(endsOfVacantKeys(access)).contains(End.OPEN);
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> ForgetNode.request(NodeNames.machineOf(name), access, "ops")
                            .succeeded());
            assertThat(endsOfVacantKeys(access)).containsOnly(End.REMOVED);
            assertThat(rowsOfLocks()).isEqualTo(before);
            assertThat(access.keys().roster().nodes()).contains(name);
            assertThat(access.withJobRecords(records -> records.readAll().size())
                            .intValue())
                    .isZero();

            holder(settings).close();
            LastTerm next = awaitVacancy(access);
            assertThat(((LastTerm.Source) access.keys()).lastTerms().orElseThrow())
                    .extracting(LastTerm::end)
                    .containsOnly(End.STOPPED);
            assertThat(next.token()).isGreaterThan(lost.token());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ledger", "tables"})
    void a_renamed_job_is_only_a_note_and_the_command_in_that_note_removes_it(String kind) {
        LockSettings settings = settings(kind, server.url(database));
        JobSpec stays = JobSpec.of("stays", Schedule.fixedRate(Duration.ofDays(1)), run -> {});
        JobSpec old = JobSpec.of("old", stays.schedule(), run -> {
            throw new IllegalStateException();
        });
        Map<String, String> locks =
                Map.of("HIGHLANDER_LOCKS", (kind.equals("tables") ? "tables:" : "") + server.url(database));
        try (Highlander node = Highlander.connect(settings)) {
            var before = node.start(node.jobs("shop", stays, old));
            InProcess.ask(
                    answer -> answer.status() == 1 && answer.out().toString().contains("start shop --job old"),
                    locks,
                    "status",
                    "--check");
            before.close();
            var _ = node.start(node.jobs("shop", stays));

            assertThat(InProcess.ask(answer -> answer.status() == 0, locks, "status", "--check")
                            .out()
                            .toString())
                    .contains("forget shop --job old");
            InProcess.ask(answer -> answer.status() == 0, locks, "forget", "shop", "--job", "old");
        }
    }
}
