package dev.highlander.sample;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.embedded.PostgresServer;
import dev.highlander.jobs.FiveJobs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.StringUtils;

/**
 * Instances with five scheduled jobs on a real Postgres. The one that runs them is killed, frozen and drained in turn, or
 * restarted by devtools. The table of runs shows whether a job ran twice at once, or twice for one tick.
 */
@Timeout(value = 60, unit = TimeUnit.MINUTES) // for a machine that is busy, and with -Pdrills
class ScheduledJobsIT {
    private static final boolean LONG = "long".equals(System.getProperty("highlander.drills"));
    private static final int ROUNDS = LONG ? 5 : 1;
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final List<String> JOBS = List.of("cron", "catch-up", "rate", "delay", "once");
    private static final String[] SETTINGS = {
        "--highlander.postgres.ledger=true",
        "--highlander.outlast=8s",
        "--spring.task.scheduling.pool.size=5",
        "--spring.sql.init.mode=never"
    };

    private final PostgresServer server = PostgresServer.shared(18);
    private final String database = server.newDatabase();
    private final List<Instance> instances = new ArrayList<>();

    @BeforeEach
    void table() throws SQLException {
        try (Connection connection = server.connect(database);
                Statement statement = connection.createStatement()) {
            statement.execute(
                    "create table ran (id bigserial primary key, job text not null, node text not null,"
                            + " token bigint not null, tick timestamptz not null, began timestamptz not null, ended timestamptz)");
        }
    }

    @AfterEach
    void end() {
        instances.forEach(Instance::close);
    }

    @Test
    void no_job_runs_twice_at_once_and_no_tick_twice_while_instances_are_killed_frozen_and_drained() throws Exception {
        Instance[] holders = {start()};
        awaitAllJobs("0", holders);
        for (int round = 0; round < ROUNDS; round++) {
            Instance frozen = start();
            String latest = latestRun();
            for (Instance holder : holders) {
                holder.kill();
            }
            awaitAllJobs(latest, frozen);

            Instance drained = start();
            latest = latestRun();
            frozen.freeze();
            awaitAllJobs(latest, drained);
            // One of the two is enough: the latest tick may come just when an instance begins.
            assertThat(frozen.log() + drained.log())
                    .as("what became due while nobody held the key")
                    .containsPattern("catchUp.* runs late for its tick of ");
            frozen.thaw(); // it halts if it was frozen in a run that does not end at once
            Instance last = start();
            await().atMost(TIMEOUT).until(() -> last.log().contains("Started FiveJobs"));
            latest = latestRun();
            drained.drain();
            holders = new Instance[] {frozen, last};
            awaitAllJobs(latest, holders);
            assertThat(rows("select job, token from ran where ended is null and node = '" + drained.name() + "'"))
                    .as("runs that a drained instance did not finish")
                    .isEmpty();
        }
        assertOneRunAtATimeAndForEachTick();
    }

    @Test
    void devtools_end_the_jobs_and_begin_them_anew_when_they_restart_the_application(@TempDir Path watched)
            throws Exception {
        Instance instance =
                Instance.startWithDevtools(watched, FiveJobs.class, "jobs-devtools", server.url(database), SETTINGS);
        instances.add(instance);
        awaitAllJobs("0", instance);
        String latest = latestRun();

        Files.writeString(watched.resolve("changed"), "");

        awaitAllJobs(latest, instance);
        assertThat(instance.log()).contains("Restarting due to");
        assertOneRunAtATimeAndForEachTick();
        assertThat(rows("select job, id from ran a where ended is null"
                        + " and exists (select from ran b where b.job = a.job and b.id > a.id)"))
                .as("runs that the restart has cut off")
                .isEmpty();
    }

    private void assertOneRunAtATimeAndForEachTick() throws SQLException {
        assertThat(rows(
                        "select job, node, token, id from (select *, max(token) over (partition by job order by began) as greatest"
                                + " from ran) as rows where token < greatest"))
                .as("runs under an earlier term than one before them")
                .isEmpty();
        assertThat(rows("select a.job, a.node, a.began, a.ended, b.node, b.began from ran a join ran b"
                        + " on a.job = b.job and a.began < b.began and a.ended > b.began"))
                .as("runs that ended after the next had begun")
                .isEmpty();
        assertThat(rows("select job, tick, count(*) from ran group by 1, 2 having count(*) > 1"))
                .as("ticks that began twice")
                .isEmpty();
    }

    private Instance start() throws Exception {
        String name = "jobs-" + (instances.size() + 1);
        String[] settings = StringUtils.addStringToArray(SETTINGS, "--spring.main.web-application-type=none");
        Instance instance = Instance.start(FiveJobs.class, name, server.url(database), settings);
        instances.add(instance);
        return instance;
    }

    private String latestRun() throws SQLException {
        return rows("select max(id) from ran").get(0);
    }

    /** Until each job has run on one of these in a later term than until the run {@code latest}. One runs once in a term. */
    private void awaitAllJobs(String latest, Instance... any) {
        String names = Stream.of(any).map(each -> "'" + each.name() + "'").collect(Collectors.joining(", "));
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(
                        () -> assertThat(rows("select distinct job from ran a where ended is not null and node in ("
                                        + names
                                        + ") and token > (select coalesce(max(token), 0) from ran b where b.job = a.job"
                                        + " and b.id <= " + latest + ")"))
                                .containsExactlyInAnyOrderElementsOf(JOBS));
    }

    private List<String> rows(String sql) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (Connection connection = server.connect(database);
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            while (row.next()) {
                List<String> columns = new ArrayList<>();
                for (int i = 1; i <= row.getMetaData().getColumnCount(); i++) {
                    columns.add(String.valueOf(row.getString(i)));
                }
                rows.add(String.join(" ", columns));
            }
        }
        return rows;
    }
}
