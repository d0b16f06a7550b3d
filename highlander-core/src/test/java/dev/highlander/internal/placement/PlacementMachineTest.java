package dev.highlander.internal.placement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.placement.PlacementMachine.Action;
import dev.highlander.internal.placement.PlacementMachine.Part;
import dev.highlander.internal.placement.PlacementMachine.Stage;
import dev.highlander.internal.placement.PlacementMessage.Gone;
import dev.highlander.internal.placement.PlacementMessage.Has;
import dev.highlander.internal.placement.PlacementMessage.Next;
import dev.highlander.lock.Key;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PlacementMachineTest {
    private static final long TURN = PlacementMachine.TURN_NANOS;
    private static final Key ONE = Key.of("one");
    private static final Key TWO = Key.of("two");

    private final Map<String, Node> nodes = new LinkedHashMap<>();
    private final List<PlacementMessage> said = new ArrayList<>();
    private long now = 1;

    /** A machine, and what its node has to do with the keys. */
    private static final class Node {
        private final PlacementMachine machine;
        private final Map<Key, Part> parts = new LinkedHashMap<>();
        private final Set<Key> deferred = new HashSet<>();

        Node(String name) {
            machine = new PlacementMachine("id of " + name, name);
        }

        Node is(Key key, Stage stage) {
            parts.computeIfPresent(
                    key, (same, part) -> new Part(key, part.where(), stage, Mobility.NONE, Failures.NONE));
            return this;
        }

        List<PlacementMessage> carryOut(List<Action> actions) {
            List<PlacementMessage> words = new ArrayList<>();
            for (Action action : actions) {
                if (action instanceof Action.Say say) {
                    words.add(say.what());
                } else if (action instanceof Action.Defer defer) {
                    boolean _ = defer.begins() ? deferred.add(defer.key()) : deferred.remove(defer.key());
                }
            }
            return words;
        }
    }

    private Node node(String name, Placement where, Key... keys) {
        Node node = new Node(name);
        for (Key key : keys) {
            node.parts.put(key, new Part(key, where, Stage.WAITS, Mobility.NONE, Failures.NONE));
        }
        nodes.put(name, node);
        return node;
    }

    private void nodes(String... names) {
        for (String name : names) {
            Node _ = node(name, Placement.ANYWHERE, ONE, TWO);
        }
    }

    /** All nodes hear each other until nobody has anything left to say. */
    private void talk() {
        said.clear();
        List<PlacementMessage> heard = List.of();
        do {
            List<PlacementMessage> next = new ArrayList<>();
            for (Node each : nodes.values()) {
                next.addAll(each.carryOut(each.machine.on(heard, List.copyOf(each.parts.values()), now)));
            }
            heard = next;
            said.addAll(next);
            assertThat(said.size()).as("messages without coming to rest").isLessThan(1000);
        } while (!heard.isEmpty());
    }

    /** The node runs the child, all know that, and then it stops the child. */
    private void giveUp(String node, Key key) {
        nodes.get(node).is(key, Stage.RUNS);
        talk();
        nodes.get(node).is(key, Stage.GIVES);
        talk();
    }

    /** Returns the nodes that would take {@code key} if it came free now. */
    private List<String> claimants(Key key) {
        return nodes.entrySet().stream()
                .filter(each -> each.getValue().parts.get(key).stage() == Stage.WAITS
                        && !each.getValue().deferred.contains(key))
                .map(Map.Entry::getKey)
                .toList();
    }

    @Test
    void a_single_key_without_preferences_costs_no_message() {
        for (String name : List.of("a", "b", "c")) {
            Node _ = node(name, Placement.ANYWHERE, ONE);
        }
        talk();
        nodes.get("a").is(ONE, Stage.GIVES);
        talk();

        assertThat(said).isEmpty();
        assertThat(nodes.get("a").machine.wakeAt()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void idle_nodes_are_silent() {
        nodes("a", "b", "c");
        nodes.get("a").is(ONE, Stage.RUNS);
        talk();

        for (long end = now + 1000 * TURN; now < end; now += TURN) {
            talk();
            assertThat(said).isEmpty();
        }
    }

    @Test
    void two_keys_of_one_node_go_to_different_ones() {
        nodes("a", "b", "c");
        nodes.get("a").is(ONE, Stage.RUNS).is(TWO, Stage.RUNS);
        talk();
        assertThat(claimants(ONE)).containsExactly("b", "c");

        nodes.get("a").is(ONE, Stage.GIVES).is(TWO, Stage.GIVES);
        talk();

        assertThat(claimants(ONE)).hasSize(1);
        assertThat(claimants(TWO)).hasSize(1).isNotEqualTo(claimants(ONE));
    }

    @Test
    void a_key_goes_to_the_node_with_the_fewest_singletons() {
        nodes("a", "b", "c");
        nodes.get("b").is(TWO, Stage.RUNS);
        giveUp("a", ONE);

        assertThat(claimants(ONE)).containsExactly("c");
    }

    @Test
    void of_two_nodes_the_other_one_claims_without_a_word() {
        nodes("a", "b");
        nodes.get("a").is(ONE, Stage.RUNS).is(TWO, Stage.RUNS);
        talk();

        nodes.get("a").is(ONE, Stage.GIVES);
        talk();

        assertThat(said).noneMatch(Next.class::isInstance);
        assertThat(claimants(ONE)).containsExactly("b");
    }

    @Test
    void another_node_is_named_if_the_next_one_is_silent_while_a_child_takes_long_to_stop() {
        nodes("a", "b", "c", "d");
        nodes.get("b").is(TWO, Stage.RUNS);
        giveUp("a", ONE);
        List<String> silent = claimants(ONE);
        assertThat(silent).hasSize(1).isSubsetOf("c", "d");
        nodes.keySet().removeAll(silent);

        now += TURN / 2; // it is named again, and does not answer
        talk();
        now += TURN;
        talk();

        assertThat(claimants(ONE)).hasSize(1).isSubsetOf("c", "d");
    }

    @Test
    void the_next_node_is_named_again_while_a_child_takes_long_to_stop() {
        nodes("a", "b", "c");
        giveUp("a", ONE);
        List<String> next = claimants(ONE);

        for (int i = 0; i < 10; i++) {
            now += TURN / 2;
            assertThat(nodes.get("a").machine.wakeAt()).isLessThanOrEqualTo(now);
            nodes.values().forEach(node -> node.deferred.clear());
            talk();
            assertThat(claimants(ONE)).isEqualTo(next);
        }
    }

    @Test
    void a_node_that_leaves_the_key_or_does_not_know_it_is_not_next() {
        nodes("a", "b", "c");
        Node _ = node("d", Placement.ANYWHERE, TWO, Key.of("three"));
        nodes.get("d").parts.put(ONE, new Part(ONE, Placement.ANYWHERE, Stage.LEAVES, Mobility.NONE, Failures.NONE));
        nodes.get("a").is(ONE, Stage.RUNS);
        nodes.get("b").is(ONE, Stage.LEAVES).is(TWO, Stage.LEAVES);
        nodes.get("c").is(TWO, Stage.RUNS);
        talk();

        nodes.get("a").is(ONE, Stage.GIVES);
        talk();

        assertThat(claimants(ONE)).containsExactly("c");
    }

    @Test
    void a_preferred_node_comes_first_and_an_avoided_one_last() {
        Placement where = Placement.ANYWHERE.preferred(List.of("d", "e")).avoided(List.of("b"));
        List.of("a", "b", "c", "d").forEach(name -> node(name, where, ONE));
        giveUp("a", ONE);
        assertThat(claimants(ONE)).containsExactly("d");

        nodes.get("a").is(ONE, Stage.LEAVES);
        nodes.get("d").is(ONE, Stage.GIVES);
        nodes.values().forEach(node -> node.deferred.clear());
        talk();
        assertThat(claimants(ONE)).containsExactly("c");
    }

    @Test
    void the_keys_of_a_dead_node_are_passed_on_to_those_who_answer() {
        nodes("a", "b", "c", "d");
        talk();
        now++;
        nodes.remove("a");
        nodes.remove("d");
        nodes.get("b").is(ONE, Stage.SETTLES).is(TWO, Stage.SETTLES);
        talk();
        assertThat(nodes.get("b").deferred).isEmpty();

        now += PlacementMachine.ANSWER_NANOS;
        talk();

        assertThat(nodes.get("b").deferred).hasSize(1);
        assertThat(nodes.get("c").deferred).isEmpty();
        assertThat(said).contains(new Next("id of c", List.of(PlacementMessage.hash("one"))));
    }

    @Test
    void a_key_that_was_passed_on_stays_there() {
        nodes("a", "b", "c");
        nodes.get("b").is(TWO, Stage.RUNS);
        talk();
        giveUp("a", ONE);
        nodes.get("c").is(ONE, Stage.SETTLES).is(TWO, Stage.RUNS);

        talk();
        now += PlacementMachine.ANSWER_NANOS;
        talk();

        assertThat(nodes.get("c").deferred).isEmpty();
    }

    @Test
    void a_named_node_keeps_a_key_that_settles_for_long_although_both_prefer_the_other() {
        Node a = node("a", Placement.ANYWHERE.avoided(List.of("a")), ONE);
        Node b = node("b", Placement.ANYWHERE.avoided(List.of("b")), ONE);
        talk();
        a.is(ONE, Stage.SETTLES);
        talk();
        now += PlacementMachine.ANSWER_NANOS;
        talk();
        assertThat(a.deferred).containsExactly(ONE);
        a.is(ONE, Stage.WAITS);
        b.is(ONE, Stage.SETTLES);

        for (long end = now + 10 * TURN; now < end; now += TURN / 4) {
            talk();
            assertThat(b.deferred).isEmpty();
        }
    }

    @Test
    void another_node_is_named_when_the_next_one_does_not_want_the_key_any_more() {
        nodes("a", "b", "c");
        nodes.get("b").is(TWO, Stage.RUNS);
        giveUp("a", ONE);
        assertThat(claimants(ONE)).containsExactly("c");
        nodes.get("c").is(ONE, Stage.LEAVES);
        talk();

        now += TURN / 2;
        talk();

        assertThat(claimants(ONE)).containsExactly("b");
    }

    @Test
    void a_node_counts_the_keys_that_it_is_about_to_get() {
        nodes("a", "b", "c");
        giveUp("a", ONE);

        assertThat(said)
                .filteredOn(Has.class::isInstance)
                .extracting(message -> ((Has) message).singletons())
                .contains(1);
    }

    @Test
    void a_next_node_that_was_to_leave_the_key_claims_it_again() {
        nodes("a", "b", "c");
        nodes.get("a").is(ONE, Stage.RUNS);
        nodes.get("b").is(TWO, Stage.RUNS);
        talk();
        nodes.get("b").deferred.add(ONE);
        nodes.get("c").deferred.add(ONE);

        nodes.get("a").is(ONE, Stage.GIVES);
        talk();

        assertThat(claimants(ONE)).containsExactly("c");
    }

    @Test
    void a_node_without_a_name_goes_by_its_machine() {
        Placement where = Placement.ANYWHERE.preferred(List.of("web-1", "web-2:8080"));

        assertThat(where.rank("web-1:417")).isZero();
        assertThat(where.rank("web-2:8080")).isZero();
        assertThat(where.rank("web-2")).isEqualTo(1);
        assertThat(where.rank("web-1:x")).isEqualTo(1);
        assertThat(Placement.ANYWHERE.rank("web-1")).isZero();
    }

    @Test
    void the_last_word_of_a_node_is_that_it_is_gone() {
        nodes("a", "b", "c");
        talk();

        assertThat(nodes.get("a").machine.end()).containsExactly(new Action.Say(new Gone("id of a")));
        assertThat(nodes.get("a").machine.end()).isEmpty();
    }
}
