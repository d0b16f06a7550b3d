package dev.highlander.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.Reason;
import dev.highlander.Singleton;
import dev.highlander.State;
import dev.highlander.Term;
import dev.highlander.Transition;
import dev.highlander.WhenStuck;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Real nodes on a network that splits and heals. */
@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
class ClusterSplitsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** Tests count terms and conflicts, so a pause of the machine must not end a lease. Each split takes this long. */
    private static final Duration SILENCE = Duration.ofSeconds(12);

    /** {@code -Dcluster.keys=500} sets the number of keys. */
    private static final int KEYS = Integer.getInteger("cluster.keys", 100);

    private final String cluster = "splits-" + UUID.randomUUID();
    private final Loopback network = new Loopback();
    private final List<Running> nodes = new ArrayList<>();

    /** A node whose singletons run until they are interrupted. */
    private static final class Running {
        private final String name;
        private final ClusterLocks locks;
        private final Highlander highlander;
        private final List<Singleton> singletons = new ArrayList<>();
        private final ConcurrentLinkedQueue<Transition> transitions = new ConcurrentLinkedQueue<>();
        private final ConcurrentLinkedQueue<Overlap> overlaps = new ConcurrentLinkedQueue<>();

        Running(String name, ClusterLocks locks) {
            this.name = name;
            this.locks = locks;
            this.highlander = Highlander.with(locks)
                    .whenStuck(WhenStuck.REPORT)
                    .withoutShutdownHook()
                    .listener(transitions::add);
            locks.listenToOverlaps(overlaps::add);
        }

        void start(String key) {
            singletons.add(highlander.start(highlander.task(key, term -> new CountDownLatch(1).await())));
        }

        long running() {
            return singletons.stream()
                    .filter(singleton -> singleton.state() == State.RUNNING)
                    .count();
        }

        boolean runs(String key) {
            return singletons.stream()
                    .anyMatch(singleton -> singleton.key().equals(Key.of(key)) && singleton.state() == State.RUNNING);
        }

        /** The token of the term that runs here. */
        OptionalLong tokenOf(String key) {
            return singletons.stream()
                    .filter(singleton -> singleton.key().equals(Key.of(key)) && singleton.state() == State.RUNNING)
                    .flatMap(singleton -> singleton.term().stream())
                    .mapToLong(Term::token)
                    .findFirst();
        }

        long stoppedFor(Reason reason) {
            return transitions.stream()
                    .filter(transition -> transition.reason() == reason && transition.to() == State.STOPPING)
                    .count();
        }

        void close() {
            singletons.forEach(Singleton::close);
            locks.close();
        }
    }

    @AfterEach
    void closeAll() {
        network.heal();
        nodes.forEach(Running::close);
    }

    private Running node(String name, int quorum) {
        ClusterBuilder builder = ClusterLocks.builder()
                .transport(network.transport(name))
                .timings(Loopback.withSilence(SILENCE))
                .lease(Lease.of(SILENCE))
                .node(Node.named(name));
        Running node = new Running(name, (quorum > 0 ? builder.quorum(quorum) : builder).join(cluster));
        nodes.add(node);
        return node;
    }

    private List<Running> nodes(int count, int quorum) {
        for (int i = 0; i < count; i++) {
            node("node-" + i, quorum);
            awaitMembers(i + 1, nodes);
        }
        return nodes;
    }

    private static void awaitMembers(int count, List<Running> of) {
        await(() -> of.stream().allMatch(node -> node.locks.members() == count));
    }

    private static void await(Callable<Boolean> what) {
        Awaitility.await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(100)).until(what);
    }

    private long running(String key) {
        return nodes.stream().filter(node -> node.runs(key)).count();
    }

    /** Waits until one node runs the child, and returns it. */
    private Running awaitRunner(String key) {
        return Awaitility.await()
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(100))
                .until(() -> nodes.stream().filter(node -> node.runs(key)).toList(), running -> running.size() == 1)
                .get(0);
    }

    private Running runnerOf(String key) {
        return nodes.stream().filter(node -> node.runs(key)).findFirst().orElseThrow();
    }

    @Test
    void each_side_runs_one_and_after_the_heal_the_oldest_goes_on_and_both_are_told() {
        nodes(4, 0).forEach(node -> node.start("job"));
        Running oldest = awaitRunner("job");
        assertThat(oldest.locks.guarantee().neverTwo()).isFalse();
        List<Running> others = nodes.stream().filter(node -> node != oldest).toList();
        List<Running> there = others.subList(0, 2);
        List<Running> here = List.of(oldest, others.get(2));

        network.split(names(here), names(there));
        await(() -> here.stream().filter(node -> node.runs("job")).count() == 1
                && there.stream().filter(node -> node.runs("job")).count() == 1);
        Running loser = there.get(0).runs("job") ? there.get(0) : there.get(1);
        network.heal();

        await(() -> running("job") == 1
                && loser.stoppedFor(Reason.CONFLICT) == 1
                && loser.overlaps.size() == 1
                && oldest.overlaps.size() == 1);
        assertThat(oldest.runs("job")).as("the winner goes on").isTrue();
        assertThat(oldest.stoppedFor(Reason.CONFLICT)).as("undisturbed").isZero();
        Overlap receipt = oldest.overlaps.element();
        assertThat(receipt.winner().node()).isEqualTo(oldest.name);
        assertThat(receipt.loser().node()).isEqualTo(loser.name);
        assertThat(receipt.length()).isPositive();

        oldest.close();
        nodes.remove(oldest);
        await(() -> running("job") == 1);
    }

    @Test
    void the_small_side_stops_its_children_and_only_then_the_other_one_starts() {
        nodes(3, 2).forEach(node -> node.start("job"));
        Running cutOff = awaitRunner("job");
        List<Running> majority = nodes.stream().filter(node -> node != cutOff).toList();
        List<String> order = new CopyOnWriteArrayList<>();
        nodes.forEach(node -> node.singletons.get(0).listen(transition -> {
            boolean runs = transition.to() == State.RUNNING && node != cutOff; // what came before may be told only now
            if (runs || (transition.from().hasChild() && !transition.to().hasChild())) {
                order.add(node.name + (runs ? " runs" : " is down"));
            }
        }));

        network.split(names(List.of(cutOff)), names(majority));

        await(() -> majority.stream().anyMatch(node -> node.runs("job")));
        assertThat(cutOff.runs("job")).isFalse();
        await(() -> order.size() >= 2);
        assertThat(order.get(0)).isEqualTo(cutOff.name + " is down");
        await(() -> cutOff.locks
                .condition()
                .problem()
                .filter(problem -> problem.code().equals("NO_QUORUM"))
                .isPresent());
        assertThat(cutOff.locks.condition().phase()).isEqualTo(Condition.Phase.CONNECTING);
        network.heal();
        await(() -> cutOff.locks.condition().equals(Condition.ready()) && running("job") == 1);
    }

    /** {@code -Dcluster.seeds=N} repeats the split N times, with four other nodes each time. */
    @Test
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void ten_nodes_of_which_four_are_cut_off_and_all_keys_conflict_at_once() {
        Random random = new Random(1);
        List<Running> shuffled = new ArrayList<>(nodes(10, 0));
        for (int key = 0; key < KEYS; key++) {
            Collections.shuffle(shuffled, random);
            for (Running node : shuffled) {
                node.start("key-" + key);
            }
        }
        await(() -> nodes.stream().mapToLong(Running::running).sum() == KEYS);
        for (int seed = 0; seed < Integer.getInteger("cluster.seeds", 1); seed++) {
            Collections.shuffle(shuffled, new Random(seed));
            cutOff(seed, shuffled.subList(0, 4), shuffled.subList(4, 10));
        }
    }

    private void cutOff(int seed, List<Running> four, List<Running> six) {
        network.split(names(four), names(six));
        await(() -> four.stream().mapToLong(Running::running).sum() == KEYS
                && six.stream().mapToLong(Running::running).sum() == KEYS);
        Set<Long> oldest = new HashSet<>();
        for (int key = 0; key < KEYS; key++) {
            String name = "key-" + key;
            oldest.add(nodes.stream()
                    .flatMap(node -> node.tokenOf(name).stream().boxed())
                    .min(Long::compare)
                    .orElseThrow());
        }
        nodes.forEach(node -> {
            node.transitions.clear();
            node.overlaps.clear();
        });

        long healed = System.nanoTime();
        network.heal();
        await(() -> nodes.stream().mapToLong(Running::running).sum() == KEYS
                && nodes.stream()
                                .mapToLong(node -> node.stoppedFor(Reason.CONFLICT))
                                .sum()
                        == KEYS);
        System.out.printf(
                "Cluster: seed %d, one of each of %d keys %d ms after the heal; all see each other within %d ms%n",
                seed,
                KEYS,
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - healed),
                Loopback.FAST.heal().toMillis());

        Set<Long> left = new HashSet<>();
        for (int key = 0; key < KEYS; key++) {
            String name = "key-" + key;
            assertThat(running(name)).as(name).isEqualTo(1);
            left.add(runnerOf(name).tokenOf(name).orElseThrow());
        }
        assertThat(left).as("the older term of each key, undisturbed").isEqualTo(oldest);
        await(() -> nodes.stream().mapToLong(node -> node.overlaps.size()).sum() == 2L * KEYS);
    }

    /** {@code -Dcluster.splits=N} splits and heals N times. */
    @Test
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void however_often_it_splits_and_heals_two_are_never_left() {
        int splits = Integer.getInteger("cluster.splits", 1);
        nodes(3, 0).forEach(node -> node.start("job"));
        await(() -> running("job") == 1);
        for (int split = 0; split < splits; split++) {
            Running alone = nodes.get(split % 3);
            List<Running> pair = nodes.stream().filter(node -> node != alone).toList();

            network.split(names(List.of(alone)), names(pair));
            await(() -> alone.runs("job") && pair.stream().anyMatch(node -> node.runs("job")));
            network.heal();

            awaitMembers(3, nodes);
            await(() -> running("job") == 1);
            assertThat(running("job")).isEqualTo(1);
        }
    }

    private static List<String> names(List<Running> of) {
        return of.stream().map(node -> node.name).toList();
    }
}
