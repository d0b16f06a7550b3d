package dev.highlander.twins;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.drills.JavaCommand;
import dev.highlander.drills.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the scenarios of {@link TwinDrill} side by side. {@code proof/drills/README.md} has the options. */
@Tag("drills")
class TwinDrillTest {
    /** Each scenario needs about 1 GB of memory. */
    private static final int MAX_AT_ONCE = Integer.getInteger("drills.trials", 10);

    private static final Duration SCENARIO_LIMIT = Duration.ofMinutes(20);

    @TempDir
    Path scratch;

    @Test
    void on_postgres_no_work_is_worse_off_than_its_twins() throws Exception {
        drill(Stream.concat(
                Stream.of(Fault.values()).map(fault -> new Scenario(Setup.POSTGRES, fault, Crew.ALL)),
                scenarios(Fault.FREEZE, Crew.JOBS, Setup.POSTGRES)));
    }

    @Test
    void in_other_setups_no_work_is_worse_off_than_its_twins() throws Exception {
        Setup[] setups = {Setup.TLS, Setup.PGBOUNCER, Setup.TOMCAT, Setup.VIRTUAL_THREADS, Setup.FENCE};
        drill(Stream.of(
                        // The remedies for a transaction that blocks the next term.
                        scenarios(Fault.CUT_60, Crew.ALL, Setup.FENCE, Setup.KEEPALIVES),
                        // Only the fence can end a session in these.
                        scenarios(Fault.CUT_60, Crew.JOBS_AND_LOOPS, Setup.PGBOUNCER, Setup.MARIADB),
                        // The standby takes over, and waits for rows of the instance that is cut off.
                        scenarios(Fault.CUT_60, Crew.JOBS, Setup.TWO_INSTANCES),
                        // This pool connects on the borrower's thread, so it is back before the node.
                        scenarios(Fault.RESTART, Crew.JOBS, Setup.TOMCAT),
                        // In these, Highlander can't ask the server about a session.
                        scenarios(Fault.FORGOTTEN, Crew.JOBS, Setup.PGBOUNCER, Setup.MARIADB),
                        // A loop that loses its key would free a connection.
                        scenarios(Fault.FORGOTTEN, Crew.JOBS, Setup.FULL_POOL),
                        scenarios(Fault.FAILOVER, Crew.JOBS, Setup.FULL_POOL),
                        scenarios(Fault.FAILOVER, Crew.JOBS_AND_LOOPS, Setup.TLS),
                        scenarios(Fault.FAILOVER, Crew.ALL, Setup.MARIADB),
                        scenarios(Fault.FAILOVER, Crew.ALL, setups),
                        scenarios(Fault.CUT_30, Crew.ALL, Setup.MARIADB),
                        scenarios(Fault.CUT_30, Crew.ALL, setups))
                .flatMap(group -> group));
    }

    private static Stream<Scenario> scenarios(Fault fault, Crew crew, Setup... setups) {
        return Stream.of(setups).map(setup -> new Scenario(setup, fault, crew));
    }

    private void drill(Stream<Scenario> all) throws IOException, InterruptedException {
        Pattern wanted = Pattern.compile(System.getProperty("drills.scenario", ""));
        List<Scenario> chosen =
                all.filter(each -> wanted.matcher(each.toString()).find()).toList();
        assertThat(chosen).as("scenarios that match drills.scenario").isNotEmpty();
        Files.setPosixFilePermissions(scratch, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path logs = Files.createTempDirectory(Files.createDirectories(Path.of("target", "drills")), "twins-");
        Map<Scenario, NodeProcess> drills = new LinkedHashMap<>();
        try {
            for (Scenario scenario : chosen) {
                await().atMost(SCENARIO_LIMIT)
                        .until(() -> drills.values().stream()
                                        .filter(NodeProcess::isAlive)
                                        .count()
                                < MAX_AT_ONCE);
                new Launcher(Path.of(required("drills.released")), scratch).archiveClasses(logs);
                NodeProcess drill = start(scenario, logs.resolve(scenario.toString()));
                drills.put(scenario, drill);
                // If all JVMs started at once, they could starve a running node of its heartbeats.
                await().atMost(SCENARIO_LIMIT)
                        .until(() ->
                                !drill.isAlive() || Files.exists(drill.log().resolveSibling(TwinDrill.STARTED)));
            }
            List<Scenario> failed = new ArrayList<>();
            for (Scenario scenario : chosen) {
                NodeProcess drill = drills.get(scenario);
                if (!drill.awaitEnd(SCENARIO_LIMIT) || drill.exitCode() != 0) {
                    failed.add(scenario);
                }
                System.out.println(scenario + "\n" + Files.readString(drill.log()));
            }
            assertThat(failed)
                    .as("failed scenarios, whose logs are in %s", logs.toAbsolutePath())
                    .isEmpty();
        } finally {
            drills.values().forEach(NodeProcess::close);
        }
    }

    private NodeProcess start(Scenario scenario, Path logs) throws IOException {
        List<String> command = new ArrayList<>(JavaCommand.of(
                TwinDrill.class,
                List.of(
                        scenario.setup().name(),
                        scenario.fault().name(),
                        scenario.crew().name(),
                        required("drills.released"),
                        logs.toString(),
                        scratch.toString())));
        command.add(1, "-Dhighlander.drills=short"); // without fsync, which could stall a heartbeat
        command.addAll(0, List.of("unshare", "--net"));
        return NodeProcess.start("drill", Files.createDirectories(logs).resolve("drill.out"), command);
    }

    private static String required(String property) {
        return Objects.requireNonNull(
                System.getProperty(property), property + " is not set. Run this drill with .ci/full.");
    }
}
