package dev.highlander.drills;

import static dev.highlander.drills.fault.Fault.FREEZE_NODE;
import static dev.highlander.drills.fault.Fault.FREEZE_SHORT;
import static dev.highlander.drills.fault.Fault.SEVERED;
import static dev.highlander.drills.fault.Fault.SIGKILL;
import static dev.highlander.drills.fault.Fault.SIGTERM;
import static dev.highlander.drills.fault.Fault.SILENCE;
import static dev.highlander.drills.fault.Fault.SILENCE_FROM_SERVER;
import static dev.highlander.drills.fault.Fault.SILENCE_TO_SERVER;
import static dev.highlander.drills.fault.Fault.TERMINATE_BACKEND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.drills.NodeArguments.Mode;
import dev.highlander.drills.fault.Fault;
import dev.highlander.drills.judge.Report;
import dev.highlander.drills.judge.Verdict;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.lock.Lease;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The faults after which a standby counts its settle from an announced heartbeat. The module's README has the options. */
@Tag("drills")
class AnnouncementDrillIT {
    private static final Lease LEASE = Lease.of(Duration.ofSeconds(Long.getLong("drills.lease", 2)));
    private static final Fault[] ROUND = {
        SEVERED,
        SEVERED,
        SEVERED,
        SEVERED,
        FREEZE_NODE,
        FREEZE_NODE,
        FREEZE_NODE,
        SILENCE,
        SILENCE,
        SILENCE_TO_SERVER,
        SILENCE_FROM_SERVER,
        FREEZE_SHORT,
        TERMINATE_BACKEND,
        SIGKILL,
        SIGTERM
    };

    @Test
    void no_fault_makes_two_run_and_a_silent_holder_is_replaced_sooner() throws InterruptedException {
        long seed = Drills.seed();
        int rounds = (Integer.getInteger("drills.faults", 150) + ROUND.length - 1) / ROUND.length;
        List<Fault> faults = Drills.each(rounds, seed, ROUND);
        Optional<Path> released =
                Optional.ofNullable(System.getProperty("drills.released")).map(Path::of);
        released.ifPresent(
                jar -> assertThat(jar).as("-Ddrills.released").isAbsolute().isRegularFile());
        Cluster.Setup setup = new Cluster.Setup(
                DrillNode.class, Mode.CAREFUL_TASK, LEASE, Drills.logs("announcements"), false, released);
        Verdict verdict;
        try (PostgresServer server = PostgresServer.start(18);
                Cluster cluster = Cluster.start(server, setup, Listener.none())) {
            // After so long a calm, a standby that counts from an early announcement does not wait at all.
            Drill.on(cluster, seed).afterCalmOf(LEASE.settle()).run(faults);
            verdict = cluster.verdict();
        }
        System.out.println(Report.of(
                "Faults with announced heartbeats"
                        + released.map(jar -> ", node-1 of " + jar).orElse("") + ", lease "
                        + LEASE.length().toSeconds() + " s, seed " + seed,
                verdict));

        Drills.assertNeverTwo(verdict, faults);
        // Without announcements, the server's timeout of 1.1 leases and a settle follow the last check.
        assertThat(verdict.takeovers())
                .filteredOn(takeover ->
                        List.of(FREEZE_NODE, SILENCE, SILENCE_TO_SERVER).contains(takeover.fault()))
                .as("takeovers from a silent holder")
                .anyMatch(takeover -> takeover.took().orElseThrow() < 2 * LEASE.nanos());
    }
}
