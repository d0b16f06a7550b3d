package dev.highlander.drills;

import static dev.highlander.drills.fault.Fault.FORGED_DEATH;
import static dev.highlander.drills.fault.Fault.FREEZE_AND_SIGKILL;
import static dev.highlander.drills.fault.Fault.FREEZE_NODE;
import static dev.highlander.drills.fault.Fault.FREEZE_SHORT;
import static dev.highlander.drills.fault.Fault.SIGKILL;
import static dev.highlander.drills.fault.Fault.SIGTERM;
import static dev.highlander.drills.fault.Fault.SILENCE;
import static dev.highlander.drills.fault.Fault.SILENCE_FROM_SERVER;
import static dev.highlander.drills.fault.Fault.TERMINATE_BACKEND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.drills.NodeArguments.Mode;
import dev.highlander.drills.fault.Fault;
import dev.highlander.drills.judge.Report;
import dev.highlander.drills.judge.Verdict;
import dev.highlander.embedded.PostgresServer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The same with nodes that listen for each other: whoever is killed is taken over from at once, and nobody else. Deaths are
 * forged where this machine lets us.
 */
@Tag("drills")
class CertificateDrillIT {
    /** A settle counts from the last announced heartbeat before the fault, which may have been late. */
    private static final long MIN_SETTLE = Drills.LEASE.settle() - 2 * Drills.LEASE.heartbeat();

    private final long seed = Drills.seed();

    @Test
    void no_fault_makes_two_run_with_certificates_either_and_a_death_is_known_at_once() throws InterruptedException {
        List<Fault> faults = new ArrayList<>(Drills.each(
                21,
                seed,
                SIGTERM,
                SIGKILL,
                SIGKILL,
                FREEZE_AND_SIGKILL,
                FREEZE_NODE,
                FREEZE_SHORT,
                SILENCE,
                SILENCE_FROM_SERVER,
                TERMINATE_BACKEND));
        boolean forges = Forger.canForge();
        if (forges) {
            faults.addAll(Drills.each(21, seed, FORGED_DEATH));
        }
        Cluster.Setup setup =
                new Cluster.Setup(DrillNode.class, Mode.LISTENING_TASK, Drills.LEASE, Drills.logs("certificates"));
        Verdict verdict;
        try (PostgresServer server = PostgresServer.start(18);
                Cluster cluster = Cluster.start(server, setup, Listener.none())) {
            Drill.on(cluster, seed).afterCalmOf(Drills.LEASE.heartbeat()).run(faults);
            verdict = cluster.verdict();
        }
        System.out.println(Report.of(
                "Faults with certificates of death, lease 1 s, "
                        + (!forges
                                ? "no deaths forged: that takes privileges"
                                : Forger.hasFirewall() ? "deaths forged by a firewall" : "deaths forged by the kernel")
                        + ", seed " + seed,
                verdict));

        Drills.assertHit(verdict, faults);
        assertThat(verdict.overlaps()).as("overlaps").isEmpty();
        assertThat(verdict.stale()).as("stale lines").isEmpty();
        assertThat(verdict.outOfOrder()).as("tokens out of order").isEmpty();
        for (Fault kill : List.of(SIGKILL, FREEZE_AND_SIGKILL)) {
            assertThat(verdict.takeovers())
                    .filteredOn(takeover -> takeover.fault() == kill)
                    .as("without a settle: most after %s", kill)
                    .filteredOn(takeover -> takeover.took().orElseThrow() < MIN_SETTLE)
                    .hasSizeGreaterThan(
                            (int) faults.stream().filter(kill::equals).count() / 2);
        }
        assertThat(verdict.takeovers())
                .filteredOn(takeover -> takeover.fault() == FORGED_DEATH)
                .as("with a settle: each whose death is forged")
                .allMatch(takeover -> takeover.took().orElseThrow() >= MIN_SETTLE);
    }
}
