package dev.highlander.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.drills.AgentDrill;
import dev.highlander.drills.fault.Fault;
import dev.highlander.drills.judge.AgentVerdict;
import dev.highlander.drills.judge.BoundsKept;
import dev.highlander.lock.Bounds.Mishap;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Three packaged agents are stopped, killed, frozen, cut off, drained and reloaded, and single runs are stopped. */
@EnabledOnOs(OS.LINUX)
@Tag("drills")
class AgentDrillIT {
    private static final int FAULTS = Integer.getInteger("drills.faults", 36);
    private static final List<String> LEASE = List.of("--lease", Long.getLong("drills.lease", 8) + "s");

    private final long seed = Long.getLong("drills.seed", System.nanoTime() & 0xffff);

    @Test
    void no_job_runs_twice_or_is_lost_in_silence() throws Exception {
        try (Packaged packaged = Packaged.warm()) {
            assumeTrue(packaged.works("perl -MTime::HiRes -e 1"), "There is no Perl for the commands");
            // As root, the agent refuses a job file in a checkout that belongs to another user.
            Path logs = Files.createTempDirectory("agent-drill-");
            System.out.println("Agents: seed " + seed + ", logs in " + logs);
            int kinds = AgentDrill.FAULTS.size();
            AgentVerdict verdict;
            try (AgentDrill drill = new AgentDrill(packaged.command(), LEASE, logs, seed)) {
                verdict = drill.run(Fault.each((FAULTS + kinds - 1) / kinds, seed, AgentDrill.FAULTS));
            }
            BoundsKept bounds = BoundsKept.of(
                    verdict.daemons(), CommandDrillIT.promised(packaged, CommandDrillIT.Service.POSTGRES, LEASE));
            System.out.println(verdict.report("Agents, " + String.join(" ", LEASE) + ", seed " + seed) + bounds);

            assertThat(verdict.violations()).isEmpty();
            assertThat(verdict.partings(AgentDrill.TOGETHER)).isEmpty();
            assertThat(Set.copyOf(verdict.nodesOf(AgentDrill.TOGETHER))).hasSizeGreaterThan(1);
            assertThat(bounds.checked()).contains(Mishap.CRASH);
            assertThat(bounds.broken(Duration.ZERO)).isEmpty();
            assertThat(verdict.runsHitBy(Fault.DRAIN)).isPositive();
        }
    }
}
