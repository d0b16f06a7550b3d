package dev.highlander.drills;

import static dev.highlander.drills.fault.Fault.CRASH;
import static dev.highlander.drills.fault.Fault.FREEZE_GROUP;
import static dev.highlander.drills.fault.Fault.FREEZE_NODE;
import static dev.highlander.drills.fault.Fault.FREEZE_SHORT;
import static dev.highlander.drills.fault.Fault.PROMOTION;
import static dev.highlander.drills.fault.Fault.PROMOTION_LOST_TAIL;
import static dev.highlander.drills.fault.Fault.RESTART_FAST;
import static dev.highlander.drills.fault.Fault.RESTART_IMMEDIATE;
import static dev.highlander.drills.fault.Fault.SIGKILL;
import static dev.highlander.drills.fault.Fault.SIGTERM;
import static dev.highlander.drills.fault.Fault.SILENCE;
import static dev.highlander.drills.fault.Fault.SILENCE_FROM_SERVER;
import static dev.highlander.drills.fault.Fault.SILENCE_TO_SERVER;
import static dev.highlander.drills.fault.Fault.TERMINATE_BACKEND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.drills.NodeArguments.Mode;
import dev.highlander.drills.fault.Fault;
import dev.highlander.drills.judge.BoundsKept;
import dev.highlander.drills.judge.Report;
import dev.highlander.drills.judge.Verdict;
import dev.highlander.drills.site.Servers;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.lock.Bounds.Mishap;
import dev.highlander.lock.Lease;
import dev.highlander.postgres.DatabaseUrl;
import dev.highlander.postgres.PostgresLocks;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Three JVMs, a real Postgres, faults on whoever runs the child, and the judge. With {@code -Pthorough}
 * each kind strikes once or twice, with {@code -Pdrills} at least eight times.
 */
@Tag("thorough")
class DrillIT {
    private static final String URL = "postgres://127.0.0.1/drills";

    /** The judge counts a holder that stalls beyond its lease as a second copy, and short drills share the machine with other tests. */
    private static final Lease LEASE = Drills.LONG ? Drills.LEASE : Lease.of(Duration.ofSeconds(5));

    /** A hand-written lock whose keep-alive is late by two thirds of this has two holders for good, without a fault. */
    private static final Lease NAIVE_LEASE = Lease.of(Duration.ofSeconds(Drills.LONG ? 3 : 8));

    /** All but the promotions, which take a standby. */
    private static final Fault[] ALL = {
        SIGTERM,
        SIGKILL,
        FREEZE_NODE,
        FREEZE_SHORT,
        SILENCE,
        SILENCE_TO_SERVER,
        SILENCE_FROM_SERVER,
        TERMINATE_BACKEND,
        RESTART_FAST,
        RESTART_IMMEDIATE,
        CRASH
    };

    private final long seed = Drills.seed();

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void no_fault_makes_two_run_and_whoever_makes_sure_of_its_term_writes_no_stray_line() throws InterruptedException {
        assertThat(faultsOn("a task that makes sure of its term", Mode.CAREFUL_TASK)
                        .strays())
                .isEmpty();
    }

    /** A task that does not check its term goes on after a thaw until it is interrupted. That may take longer than one line. */
    @Test
    @Tag("drills")
    void a_task_meets_its_successor_only_for_a_moment_after_a_thaw() throws InterruptedException {
        faultsOn("a task", Mode.TASK);
    }

    private Verdict faultsOn(String what, Mode mode) throws InterruptedException {
        List<Fault> faults = Drills.each(Drills.LONG ? 8 : 1, seed, ALL);

        Verdict verdict = run("Faults on " + what, DrillNode.class, mode, faults);

        Drills.assertNeverTwo(mode == Mode.TASK ? verdict.withoutThaws() : verdict, faults);
        BoundsKept kept = BoundsKept.of(verdict, PostgresLocks.guarantee(DatabaseUrl.parse(URL), LEASE));
        System.out.println(kept);
        assertThat(kept.checked()).contains(Mishap.CRASH, Mishap.HANG, Mishap.PARTITION);
        if (Drills.LONG) {
            assertThat(kept.broken(longestPoll())).isEmpty();
        }
        return verdict;
    }

    /** The server that granted is gone for good, and in half of the promotions with all of the last term. */
    @ParameterizedTest(name = "with a ledger: {0}")
    @MethodSource("withAndWithoutLedger")
    void no_promotion_and_no_crash_makes_two_run(boolean ledger) throws InterruptedException {
        List<Fault> faults = Drills.LONG
                ? Drills.each(10, seed, PROMOTION, PROMOTION_LOST_TAIL, RESTART_IMMEDIATE, CRASH)
                : List.of(PROMOTION, PROMOTION_LOST_TAIL, CRASH);
        Cluster.Setup setup = new Cluster.Setup(DrillNode.class, Mode.TASK, LEASE, Drills.logs("promotions"), ledger);
        Verdict verdict;
        try (Servers servers = Servers.pair(18);
                Cluster cluster = Cluster.start(servers, setup, Listener.none())) {
            Drill.on(cluster, seed).run(faults);
            verdict = cluster.verdict();
        }
        System.out.println(Report.of(
                "Promotions and crashes, two hosts, lease " + LEASE.length().toSeconds() + " s, "
                        + (ledger ? "with" : "without") + " a ledger, seed " + seed,
                verdict));

        Drills.assertNeverTwo(verdict, faults);
    }

    private static Stream<Boolean> withAndWithoutLedger() {
        return Drills.LONG ? Stream.of(false, true) : Stream.of(true);
    }

    /** A command can't check its term. So after a thaw it runs beside its successor, until its node has found and signalled it. */
    @Test
    @Tag("drills")
    void a_command_meets_its_successor_only_for_a_moment_after_a_thaw() throws InterruptedException {
        List<Fault> faults = Drills.each(12, seed, FREEZE_GROUP, SIGTERM);

        Verdict verdict = run("Faults on a command", DrillNode.class, Mode.COMMAND, faults);

        Drills.assertHit(verdict, faults);
        assertThat(verdict.takeovers()).allMatch(takeover -> takeover.took().isPresent());
        assertThat(verdict.outOfOrder()).as("tokens out of order").isEmpty();
        assertThat(verdict.overlapsAfter(FREEZE_GROUP))
                .as("only a freeze leads to an overlap")
                .hasSameSizeAs(verdict.overlaps())
                .allMatch(nanos -> nanos < Duration.ofMillis(150).toNanos());
    }

    /** What the silence of the judge above is worth. */
    @Test
    void the_judge_sees_the_overlaps_of_a_hand_written_lock() throws InterruptedException {
        List<Fault> faults = Drills.LONG
                ? Drills.each(5, seed, SILENCE, FREEZE_NODE, TERMINATE_BACKEND, RESTART_IMMEDIATE)
                : List.of(SILENCE, FREEZE_NODE);

        Verdict verdict = run("Faults on a hand-written lock", NaiveNode.class, Mode.TASK, faults);

        Drills.assertHit(verdict, faults);
        assertThat(faults)
                .allSatisfy(fault -> assertThat(verdict.overlapsAfter(fault))
                        .as("overlaps after " + fault)
                        .isNotEmpty()
                        .allMatch(nanos -> nanos > 0));
    }

    /** From one look at a key to the next, where a lease is as short as here: three quarters of it. */
    private static Duration longestPoll() {
        return LEASE.length().multipliedBy(3).dividedBy(4);
    }

    private Verdict run(String title, Class<?> node, Mode mode, List<Fault> faults) throws InterruptedException {
        Path logs = Drills.logs(node.getSimpleName() + "-" + mode);
        Lease lease = node == NaiveNode.class ? NAIVE_LEASE : LEASE;
        Verdict verdict;
        try (PostgresServer server = PostgresServer.start(18);
                Cluster cluster = Cluster.start(server, new Cluster.Setup(node, mode, lease, logs), Listener.none())) {
            Drill drill = node == NaiveNode.class ? Drill.onNaive(cluster, seed) : Drill.on(cluster, seed);
            drill.run(faults);
            verdict = cluster.verdict();
        }
        System.out.println(Report.of(title + ", lease " + lease.length().toSeconds() + " s, seed " + seed, verdict));
        return verdict;
    }
}
