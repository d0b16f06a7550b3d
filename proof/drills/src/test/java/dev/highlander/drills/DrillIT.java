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
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Three JVMs, a real Postgres, faults on whoever runs the child, and the judge. In every build three faults strike; with
 * {@code -Pthorough} each kind strikes once or twice, with {@code -Pdrills} at least twenty times.
 */
class DrillIT {
    private static final String URL = "postgres://127.0.0.1/drills";

    /** A hand-written lock whose keep-alive is late by two thirds of this has two holders for good, without a fault. */
    private static final Lease NAIVE_LEASE = Lease.of(Duration.ofSeconds(3));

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
    void no_crash_no_freeze_and_no_silence_makes_two_run() throws InterruptedException {
        assertThat(faultsOnACarefulTask(SIGKILL, FREEZE_NODE, SILENCE).strays()).isEmpty();
    }

    @Test
    @Tag("thorough")
    void no_fault_makes_two_run_and_whoever_makes_sure_of_its_term_writes_no_stray_line() throws InterruptedException {
        assertThat(faultsOnACarefulTask(ALL).strays()).isEmpty();
    }

    private Verdict faultsOnACarefulTask(Fault... kinds) throws InterruptedException {
        return faultsOn("a task that makes sure of its term", Mode.CAREFUL_TASK, kinds);
    }

    /**
     * One that does not make sure goes on after a freeze until the watchdog has had its turn: for one line, and for more on
     * a machine that is too busy to let the watchdog run.
     */
    @Test
    @EnabledIfSystemProperty(named = "highlander.drills", matches = "long", disabledReason = "runs with -Pdrills")
    void no_fault_makes_two_run() throws InterruptedException {
        faultsOn("a task", Mode.TASK, ALL);
    }

    private Verdict faultsOn(String what, Mode mode, Fault... kinds) throws InterruptedException {
        List<Fault> faults = Drills.each(Drills.LONG ? 20 : 1, seed, kinds);

        Verdict verdict = run("Faults on " + what, DrillNode.class, mode, faults);

        Drills.assertNeverTwo(verdict, faults);
        BoundsKept kept = BoundsKept.of(verdict, PostgresLocks.guarantee(DatabaseUrl.parse(URL), Drills.LEASE));
        System.out.println(kept);
        assertThat(kept.checked()).contains(Mishap.CRASH, Mishap.HANG, Mishap.PARTITION);
        if (Drills.LONG) {
            assertThat(kept.broken(longestPoll())).isEmpty();
        }
        return verdict;
    }

    /** The server that granted is gone for good, and in half of the promotions with all of the last term. */
    @ParameterizedTest(name = "with a ledger: {0}")
    @Tag("thorough")
    @MethodSource("withAndWithoutLedger")
    void no_promotion_and_no_crash_makes_two_run(boolean ledger) throws InterruptedException {
        List<Fault> faults = Drills.LONG
                ? Drills.each(50, seed, PROMOTION, PROMOTION_LOST_TAIL, RESTART_IMMEDIATE, CRASH)
                : List.of(PROMOTION, PROMOTION_LOST_TAIL, CRASH);
        Cluster.Setup setup =
                new Cluster.Setup(DrillNode.class, Mode.TASK, Drills.LEASE, Drills.logs("promotions"), ledger);
        Verdict verdict;
        try (Servers servers = Servers.pair(18);
                Cluster cluster = Cluster.start(servers, setup, Listener.none())) {
            Drill.on(cluster, seed).run(faults);
            verdict = cluster.verdict();
        }
        System.out.println(Report.of(
                "Promotions and crashes, two hosts, lease 1 s, " + (ledger ? "with" : "without") + " a ledger, seed "
                        + seed,
                verdict));

        Drills.assertNeverTwo(verdict, faults);
    }

    private static Stream<Boolean> withAndWithoutLedger() {
        return Drills.LONG ? Stream.of(false, true) : Stream.of(true);
    }

    /** After a thaw, a command goes on until it is killed. A busy machine takes its time for that. */
    @Test
    @EnabledIfSystemProperty(named = "highlander.drills", matches = "long", disabledReason = "runs with -Pdrills")
    void a_frozen_node_and_its_command_do_not_meet_their_successor() throws InterruptedException {
        List<Fault> faults = Drills.each(20, seed, FREEZE_GROUP, SIGTERM);

        Verdict verdict = run("Faults on a command", DrillNode.class, Mode.COMMAND, faults);

        Drills.assertNeverTwo(verdict, faults);
    }

    /** What the silence of the judge above is worth. */
    @Test
    @Tag("thorough")
    void the_judge_sees_the_overlaps_of_a_hand_written_lock() throws InterruptedException {
        List<Fault> faults =
                Drills.each(Drills.LONG ? 5 : 1, seed, SILENCE, FREEZE_NODE, TERMINATE_BACKEND, RESTART_IMMEDIATE);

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
        return Drills.LEASE.length().multipliedBy(3).dividedBy(4);
    }

    private Verdict run(String title, Class<?> node, Mode mode, List<Fault> faults) throws InterruptedException {
        Path logs = Drills.logs(node.getSimpleName() + "-" + mode);
        Lease lease = node == NaiveNode.class ? NAIVE_LEASE : Drills.LEASE;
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
