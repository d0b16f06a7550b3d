package dev.highlander;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.node.OpenSingleton;
import dev.highlander.internal.placement.PlacementMachine;
import dev.highlander.lock.Key;
import dev.highlander.lock.Messages;
import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.StopReason;
import dev.highlander.testkit.ManualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A hundred singletons on five nodes, in virtual time. */
@Tag("slow")
class SpreadOverNodesTest {
    private static final int KEYS = 100;
    private static final List<String> FIVE = List.of("a", "b", "c", "d", "e");
    private static final Logger LOG = Logger.getLogger("dev.highlander");

    private final ManualTime time = ManualTime.create();
    private final SharedLocks locks = new SharedLocks(time);
    private final Map<String, List<Singleton>> up = new LinkedHashMap<>();
    private final Map<Key, Integer> starts = new HashMap<>();

    @BeforeAll
    static void saysNothingOfTheManyStarts() {
        LOG.setLevel(Level.OFF);
    }

    @AfterAll
    static void speaksAgain() {
        LOG.setLevel(null);
    }

    /** Has no threads, so that all happens in virtual time. */
    private static final class Job implements Child {
        private final CompletableFuture<Exit> ended = new CompletableFuture<>();

        @Override
        public CompletionStage<Exit> ended() {
            return ended;
        }

        @Override
        public void stop(StopReason why, long killBy) {
            ended.complete(Exit.stopped());
        }

        @Override
        public void kill(StopReason why) {
            ended.complete(Exit.stopped());
        }

        @Override
        public boolean isPrompt() {
            return true;
        }
    }

    private void start(String node) {
        start(node, KEYS);
    }

    private void start(String node, int keys) {
        Highlander highlander = Highlander.with(locks.open(node))
                .withoutShutdownHook()
                .listener(change -> {
                    if (change.to() == State.RUNNING) {
                        starts.merge(change.key(), 1, Integer::sum);
                    }
                });
        up.put(
                node,
                IntStream.range(0, keys)
                        .mapToObj(i -> highlander.start(ChildSpec.of("job-" + i, Job::new)))
                        .toList());
        time.advance(Duration.ofSeconds(2));
    }

    private void stop(String node) {
        up.remove(node).forEach(singleton -> ((OpenSingleton) singleton).beginToClose());
        time.advance(Duration.ofSeconds(3));
    }

    private void kill(String node) {
        up.remove(node);
        locks.kill(node);
    }

    /** Their states on all nodes, and who claims them. */
    private List<String> notRunning() {
        return IntStream.range(0, KEYS)
                .filter(i -> up.values().stream().noneMatch(all -> all.get(i).isRunning()))
                .mapToObj(i -> "job-" + i + " "
                        + up.values().stream().map(all -> all.get(i).state()).toList() + " claimed by "
                        + locks.claimants(Key.of("job-" + i)))
                .toList();
    }

    private Map<String, Integer> load() {
        Map<String, Integer> load = new LinkedHashMap<>();
        up.forEach((node, all) ->
                load.put(node, (int) all.stream().filter(Singleton::isRunning).count()));
        assertThat(load.values().stream().mapToInt(Integer::intValue).sum())
                .as("each runs once: %s, but these: %s", load, notRunning())
                .isEqualTo(KEYS);
        return load;
    }

    /** Four nodes have a share of the keys, and the one that was started last has none. */
    private void balance() {
        FIVE.forEach(this::start);
        stop("a");
        start("a");
        assertThat(load().values()).containsExactly(25, 25, 25, 25, 0);
    }

    @Test
    void keys_that_come_free_one_by_one_spread_and_nobody_waits_for_them() {
        FIVE.forEach(this::start);
        assertThat(load()).containsEntry("a", KEYS);

        for (Singleton each : up.get("a")) {
            each.stepDown(Duration.ofMinutes(1));
            time.advance(Duration.ofSeconds(1));
        }

        assertThat(load().values()).allMatch(keys -> keys <= 30);
        assertThat(locks.waits).hasSize(KEYS).containsOnly(Duration.ZERO);
    }

    @Test
    void the_keys_of_a_node_that_dies_spread_while_they_settle() {
        balance();
        locks.waits.clear();

        kill("b");
        time.advance(Duration.ofSeconds(11));

        assertThat(load().values()).allMatch(keys -> keys <= 30);
        assertThat(locks.waits).containsOnly(Duration.ZERO);
    }

    @Test
    void a_rolling_restart_moves_each_key_at_most_twice() {
        balance();
        starts.clear();

        for (String node : List.copyOf(up.keySet())) {
            stop(node);
            start(node);
        }

        assertThat(load().values()).allMatch(keys -> keys <= 30);
        assertThat(starts.values()).allMatch(moves -> moves <= 2);
    }

    @Test
    void a_drained_node_is_empty_within_a_grace_and_its_keys_spread() {
        FIVE.forEach(this::start);

        locks.open("operator").messages().orElseThrow().send(RequestText.of("standstill node a 1766 passing anna"));
        time.advance(Duration.ofSeconds(5));

        assertThat(load()).containsEntry("a", 0);
        assertThat(load().values()).allMatch(keys -> keys <= 30);
    }

    /** The messages are those of {@code highlander move}. */
    @Test
    void nobody_waits_for_a_key_that_was_moved_once_it_has_arrived() {
        List.of("a", "b", "c").forEach(node -> start(node, 1));
        Messages operator = locks.open("operator").messages().orElseThrow();
        Map<String, String> ids = new HashMap<>();
        operator.listen(text -> {
            String[] words = text.split(" ", -1);
            if (words[0].equals("contends")) {
                ids.put(words[4], words[1]);
            }
        });
        operator.send("contenders job-0");
        time.advance(Duration.ofSeconds(1));

        for (String pause : List.of("10000", "0")) {
            operator.send("leave " + ids.get("a") + " job-0 " + pause + " anna;leave " + ids.get("c") + " job-0 "
                    + pause + " anna");
            time.advance(Duration.ofSeconds(1));
            assertThat(up.get("b").get(0).isRunning()).isTrue();
        }
        stop("b");

        assertThat(locks.waits).containsExactly(Duration.ZERO, Duration.ZERO);
        assertThat(locks.claimants(Key.of("job-0"))).hasSize(1);
    }

    /** As each {@code highlander run} is. */
    @Test
    void nodes_with_one_singleton_say_nothing_and_all_claim_it() {
        List<String> said = new ArrayList<>();
        locks.loses = text -> !said.add(text);

        FIVE.forEach(node -> start(node, 1));
        assertThat(locks.claimants(Key.of("job-0"))).containsExactly("b", "c", "d", "e");
        stop("a");
        time.advance(Duration.ofMinutes(2));

        assertThat(locks.waits).containsExactly(Duration.ZERO);
        assertThat(said).isEmpty();
    }

    @Test
    void no_key_is_free_for_longer_than_a_turn_whatever_dies() {
        assertNoKeyIsFreeForLongerThanATurn();
        assertThat(locks.waits).anyMatch(wait -> wait.compareTo(Duration.ZERO) > 0);
    }

    @Test
    void no_key_is_free_for_longer_than_a_turn_when_messages_get_lost() {
        Random random = new Random(7);
        locks.loses = text -> random.nextInt(3) == 0;

        assertNoKeyIsFreeForLongerThanATurn();
    }

    /** Nodes stop or die, several at once too, and start again. */
    private void assertNoKeyIsFreeForLongerThanATurn() {
        Duration max = Duration.ofNanos(PlacementMachine.TURN_NANOS);
        Random random = new Random(5);
        FIVE.forEach(this::start);
        for (int i = 0; i < 30; i++) {
            List<String> nodes = new ArrayList<>(up.keySet());
            for (int dead = random.nextInt(nodes.size()); dead > 0; dead--) {
                String node = nodes.remove(random.nextInt(nodes.size()));
                if (random.nextBoolean()) {
                    kill(node);
                } else {
                    up.remove(node).forEach(singleton -> ((OpenSingleton) singleton).beginToClose());
                }
            }
            time.advance(Duration.ofMillis(random.nextInt(5000)));
            FIVE.stream().filter(node -> !up.containsKey(node)).forEach(this::start);
        }
        time.advance(Duration.ofSeconds(15));

        assertThat(load()).hasSize(5);
        assertThat(locks.waits).allMatch(wait -> wait.compareTo(max) <= 0);
    }
}
