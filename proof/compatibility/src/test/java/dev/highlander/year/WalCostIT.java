package dev.highlander.year;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.embedded.PostgresServer;
import dev.highlander.upgrade.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Measures the WAL and the transaction ids of two agents, from one checkpoint until the next is due, and scales them to a day. */
@Tag("drills")
class WalCostIT {
    private static final Duration WINDOW = Duration.ofMinutes(5);

    /** Autovacuum's first visits to a new server write more WAL than an idle agent does in hours. */
    private static final Duration WARM_UP = Duration.ofMinutes(3);

    private static final String QUIET = "restart: always, shell: 'echo begun; exec sleep 3600'";
    private static final String EACH_MINUTE = "every: 1m, keep-output: false, shell: 'echo begun'";

    /** The first lines fill the kept output, as a day of printing does. */
    private static final String PRINTING =
            "restart: always, shell: 'line() { echo $(date -Ins) sent $(cat /proc/sys/kernel/random/uuid); };"
                    + " for i in $(seq 1500); do line; done; echo begun; while sleep 3; do line; done'";

    private final List<Setup> setups = new ArrayList<>();
    private final List<Process> agents = new ArrayList<>();

    @TempDir
    Path folder;

    private record Setup(String name, PostgresServer server, Path log) {}

    private record Position(long walBytes, long transactionId) {}

    @Test
    void of_a_day() throws Exception {
        try {
            start("advisory locks, a quiet daemon", false, QUIET);
            start("advisory locks, a job each minute", false, EACH_MINUTE);
            start("advisory locks, a line every 3 s", false, PRINTING);
            start("the same without kept output", false, "keep-output: false, " + PRINTING);
            start("SQL tables, a quiet daemon", true, QUIET);
            for (Setup each : setups) {
                await().atMost(WINDOW)
                        .untilAsserted(() -> assertThat(each.log).content().contains("begun"));
            }
            measure();
        } finally {
            agents.forEach(Process::destroy);
            agents.forEach(agent -> agent.onExit().join());
            setups.forEach(each -> each.server.close());
        }
    }

    private void start(String name, boolean inTables, String job) throws Exception {
        PostgresServer server = PostgresServer.builder()
                .major(18)
                .setting("full_page_writes", "on")
                .setting("wal_level", "replica")
                .start();
        Path log = folder.resolve(setups.size() + ".log");
        setups.add(new Setup(name, server, log));
        Path file = Files.writeString(
                folder.resolve(setups.size() + ".yaml"),
                "jobs:\n  work: {user: " + System.getProperty("user.name") + ", " + job + "}\n");
        for (String node : List.of("a", "b")) {
            String locks = inTables ? "tables:" + server.url() : server.libpqUrl("postgres");
            ProcessBuilder agent = Version.present().command(List.of("agent", "--node", node, file.toString()));
            agent.environment().put("HIGHLANDER_LOCKS", locks);
            agents.add(agent.redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                    .start());
        }
    }

    private void measure() throws SQLException {
        runFor(WARM_UP);
        List<Position> first = new ArrayList<>();
        for (Setup each : setups) {
            first.add(checkpoint(each.server));
        }
        runFor(WINDOW);
        long windows = Duration.ofDays(1).dividedBy(WINDOW);
        for (int i = 0; i < setups.size(); i++) {
            Position last = checkpoint(setups.get(i).server);
            System.out.printf(
                    Locale.ROOT,
                    "%s: %.0f MB of WAL and %d transaction ids a day%n",
                    setups.get(i).name,
                    (last.walBytes - first.get(i).walBytes) * windows / 1e6,
                    (last.transactionId - first.get(i).transactionId) * windows);
        }
    }

    private void runFor(Duration time) {
        await().during(time)
                .atMost(time.multipliedBy(2))
                .until(() -> agents.stream().allMatch(Process::isAlive));
    }

    private static Position checkpoint(PostgresServer server) throws SQLException {
        try (Connection admin = server.connect("postgres")) {
            admin.createStatement().execute("checkpoint");
            ResultSet row = admin.createStatement()
                    .executeQuery(
                            "select pg_current_wal_insert_lsn() - '0/0', txid_snapshot_xmax(txid_current_snapshot())");
            assertThat(row.next()).isTrue();
            return new Position(row.getLong(1), row.getLong(2));
        }
    }
}
