package dev.highlander;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.Shutdown;
import dev.highlander.supervisor.StopReason;
import dev.highlander.supervisor.Supervisor;
import dev.highlander.supervisor.TreeMutant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Takes the key from random wrapped trees on a whole node. Each tree also runs without any outage grace, and that run says when each child
 * must be asked to end.
 */
class TreeOutageSimulationTest {
    private static final int SEEDS = Boolean.getBoolean("highlander.thorough") ? 500 : 30;
    private static final long SECOND = 1_000_000_000L;
    private static final long NEVER = Long.MAX_VALUE;

    enum Fault {
        ASKED_EARLY,
        ASKED_LATE,
        KILLED_EARLY,
        KILLED_LATE,
        HALTED_EARLY,
        HALTED_LATE,
        RELEASED_EARLY,
        WRONG_RESERVATION
    }

    /** The activity of the tree when its key is lost. */
    enum Situation {
        WORK,
        STEP_DOWN,
        RESTART_IN_TREE,
        RESTART_OF_WRAPPER,
        SHUTDOWN_IN_RESTART
    }

    @Test
    void each_child_is_asked_in_its_turn_and_has_its_own_outage_grace() throws Exception {
        for (long seed = 0; seed < SEEDS; seed++) {
            assertThat(faultsOf(seed, TreeMutant.NONE)).as("seed " + seed).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "INHERITS_NOTHING, HALTED_EARLY",
        "KILLS_AFTER_SHARE, KILLED_EARLY",
        "SPARES_ALL, KILLED_LATE",
        "ASKS_ALL_AT_ONCE, ASKED_EARLY",
        "ASKS_AFTER_END, ASKED_LATE",
        "RESTART_IS_SHUTDOWN, HALTED_EARLY",
        "SHUTDOWN_IS_RESTART, WRONG_RESERVATION"
    })
    void each_rule_is_needed(TreeMutant mutant, Fault fault) throws Exception {
        for (long seed = 0; !faultsOf(seed, mutant).contains(fault); seed++) {
            assertThat(seed).isLessThan(SEEDS);
        }
    }

    private static Set<Fault> faultsOf(long seed, TreeMutant mutant) throws Exception {
        Run plain = new Run(seed, TreeMutant.NONE, 0);
        Run run = new Run(seed, mutant, 10);
        boolean isShutdown = run.situation == Situation.SHUTDOWN_IN_RESTART;
        long longest = isShutdown
                ? 0
                : run.leaves.stream().mapToLong(leaf -> leaf.outageGrace).max().orElseThrow();
        run.compare(run.reservedNanos, longest, Fault.WRONG_RESERVATION, Fault.WRONG_RESERVATION);
        for (int i = 0; i < run.leaves.size(); i++) {
            Run.Leaf leaf = run.leaves.get(i);
            Run.Leaf same = plain.leaves.get(i);
            long killAt = leaf.outageGrace == 0 || isShutdown ? same.killedAt : run.lostAt + leaf.outageGrace;
            run.compare(leaf.askedAt, same.askedAt, Fault.ASKED_EARLY, Fault.ASKED_LATE);
            run.compare(leaf.killedAt, leaf.endedAt < killAt ? NEVER : killAt, Fault.KILLED_EARLY, Fault.KILLED_LATE);
        }
        long haltAt = run.lostAt + longest + 3 * SECOND;
        boolean mustHalt = run.leaves.stream().anyMatch(leaf -> leaf.endedAt > haltAt);
        run.compare(
                run.stage.halts.at.stream().findFirst().orElse(NEVER),
                mustHalt ? haltAt : NEVER,
                Fault.HALTED_EARLY,
                Fault.HALTED_LATE);
        return run.faults;
    }

    private static final class Run {
        final ReservingStage stage = new ReservingStage();
        final List<Leaf> leaves = new ArrayList<>();
        final Set<Fault> faults = EnumSet.noneOf(Fault.class);
        final Situation situation;
        final long reservedNanos;
        final long lostAt;

        private final SplittableRandom random;
        private final TreeMutant mutant;
        private final int graceStepSeconds;

        @SuppressWarnings("EnumOrdinal") // the seeds take the situations in turn
        Run(long seed, TreeMutant mutant, int graceStepSeconds) throws Exception {
            this.random = new SplittableRandom(seed);
            this.mutant = mutant;
            this.graceStepSeconds = graceStepSeconds;
            this.situation = Situation.values()[(int) (seed % Situation.values().length)];
            Stage.Puppets neighbour = stage.puppets();
            Child root = stage.startRoot(Supervisor.restForOne(
                    ChildSpec.of("neighbour", neighbour), mutant.wrapper(stage.node.wrap(tree("child", 2)))));
            stage.time.advance(ofSeconds(2));
            switch (situation) {
                case WORK -> {}
                case STEP_DOWN -> stage.node.singletons().get(0).stepDown(ofMinutes(10));
                case RESTART_IN_TREE -> leaves.get(0).end();
                case RESTART_OF_WRAPPER, SHUTDOWN_IN_RESTART -> neighbour.last().end(Exit.completed());
            }
            if (situation == Situation.SHUTDOWN_IN_RESTART) {
                root.stop(StopReason.SHUTDOWN, NEVER);
            }
            stage.time.runUntilIdle();
            reservedNanos = stage.record().length().toNanos();
            stage.cutOff();
            lostAt = stage.time.nanos();
            stage.time.advance(ofSeconds(70));
            root.kill(StopReason.SHUTDOWN);
            stage.time.advance(ofSeconds(5));
        }

        /** The first two children are leaves, and the second is slow, so that each situation lasts until the loss. */
        private ChildSpec tree(String id, int depth) {
            ChildSpec[] children = new ChildSpec[random.nextInt(2, 5)];
            for (int i = 0; i < children.length; i++) {
                boolean isTree = leaves.size() >= 2 && depth > 0 && random.nextBoolean();
                children[i] = isTree ? tree("tree-" + i, depth - 1) : leaf("leaf-" + i);
            }
            return mutant.tree(id, Supervisor.oneForAll(children));
        }

        private ChildSpec leaf(String id) {
            boolean isSlow = leaves.size() == 1 || random.nextBoolean();
            int graceSeconds = Math.max(0, random.nextInt(-2, 5)) * graceStepSeconds;
            Leaf leaf = new Leaf(
                    graceSeconds * SECOND, isSlow ? random.nextLong(7 * SECOND, 50 * SECOND) : random.nextLong(SECOND));
            leaves.add(leaf);
            return ChildSpec.of(id, () -> leaf).shutdown(Shutdown.forEver()).outageGrace(ofSeconds(graceSeconds));
        }

        void compare(long actual, long expected, Fault ifLess, Fault ifMore) {
            if (actual != expected) {
                faults.add(actual < expected ? ifLess : ifMore);
            }
        }

        /** Ends a fixed time after it is first asked or killed. */
        private final class Leaf implements Child {
            final long outageGrace;
            long askedAt = NEVER;
            long killedAt = NEVER;
            long endedAt = NEVER;

            private final long stopNanos;
            private final CompletableFuture<Exit> ended = new CompletableFuture<>();

            Leaf(long outageGrace, long stopNanos) {
                this.outageGrace = outageGrace;
                this.stopNanos = stopNanos;
            }

            void end() {
                if (stage.locks.holds().get(0).isReleased()) {
                    faults.add(Fault.RELEASED_EARLY);
                }
                endedAt = stage.time.nanos();
                ended.complete(Exit.stopped());
            }

            @Override
            public CompletionStage<Exit> ended() {
                return ended;
            }

            @Override
            public void stop(StopReason why, long killBy) {
                if (askedAt == NEVER) {
                    askedAt = stage.time.nanos();
                    stage.time.agenda("leaf").at(askedAt + stopNanos, this::end);
                }
            }

            @Override
            public void kill(StopReason why) {
                stop(why, 0);
                killedAt = Math.min(killedAt, stage.time.nanos());
            }
        }
    }
}
