package dev.highlander.internal.location;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.location.LocationMachine.Action;
import dev.highlander.internal.location.LocationMachine.Event;
import dev.highlander.lock.Holder;
import dev.highlander.lock.Key;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Nodes a, b and c, whose messages arrive at once unless a test loses them. */
class LocationMachineTest {
    private static final Key RELAY = Key.of("relay");
    private static final long SECOND = 1_000_000_000L;

    private final Map<String, Node> nodes = new LinkedHashMap<>();
    private final ArrayDeque<String> underway = new ArrayDeque<>();
    private final List<String> said = new ArrayList<>();
    private Optional<Holder> holder = Optional.empty();
    private boolean isServiceSilent;
    private long now = 100 * SECOND;

    private final Node a = new Node("a", true);
    private final Node b = new Node("b", true);
    private final Node c = new Node("c", true);

    private final class Node {
        private final String name;
        private final LocationMachine machine;
        private final Map<Key, ReportedLocation> found = new HashMap<>();
        private int questions;

        Node(String name, boolean canSend) {
            double chance = nodes.size() / 10.0;
            this.name = name;
            this.machine = new LocationMachine("run-" + name, canSend, () -> chance);
            nodes.put(name, this);
            on(new Event.Connected(true));
        }

        void on(Event event) {
            for (Action action : machine.on(event, now)) {
                if (action instanceof Action.Say say) {
                    said.add(name + " " + say.text().split(" ", -1)[0]);
                    underway.add(say.text());
                } else if (action instanceof Action.Found where) {
                    found.put(where.where().key(), where.where());
                } else if (action instanceof Action.AskService ask) {
                    questions++;
                    if (!isServiceSilent) {
                        on(new Event.Answered(ask.key(), ask.question(), holder));
                    }
                }
            }
        }

        void has(boolean running, long token) {
            holder = Optional.of(new Holder(name, Optional.empty(), OptionalLong.of(token), Optional.empty()));
            on(new Event.Here(where(running, token)));
            deliver();
        }

        ReportedLocation where(boolean running, long token) {
            return ReportedLocation.at(
                    RELAY,
                    name,
                    running,
                    Optional.of(URI.create("http://" + name)),
                    running ? OptionalLong.of(token) : OptionalLong.empty(),
                    Optional.empty());
        }

        void leaves() {
            holder = Optional.empty();
            on(new Event.Left(RELAY));
            deliver();
        }

        void seeks() {
            on(new Event.Sought(RELAY));
            deliver();
        }

        String sees() {
            return found.getOrDefault(RELAY, ReportedLocation.unknown(RELAY)).toString();
        }
    }

    private void deliver() {
        for (int steps = 0; !underway.isEmpty(); steps++) {
            assertThat(steps).as("steps without coming to rest").isLessThan(10_000);
            String text = underway.remove();
            nodes.values().forEach(each -> each.on(new Event.Heard(text)));
        }
    }

    /** Turns the clock, and wakes machines when they want it. */
    private void pass(long nanos) {
        long end = now + nanos;
        for (int steps = 0; ; steps++) {
            assertThat(steps).as("steps without coming to rest").isLessThan(10_000);
            long next = nodes.values().stream()
                    .mapToLong(each -> each.machine.wakeAt())
                    .min()
                    .orElseThrow();
            if (next > end) {
                now = end;
                return;
            }
            now = Math.max(now, next);
            nodes.values().stream()
                    .filter(each -> each.machine.wakeAt() <= now)
                    .forEach(each -> each.on(new Event.Wake()));
            deliver();
        }
    }

    @Test
    void a_node_has_callers_only_for_a_while_after_it_has_told_its_address() {
        a.has(true, 1);
        assertThat(a.machine.calledUntil()).isLessThan(now);

        b.seeks();
        a.leaves();

        assertThat(a.machine.calledUntil()).isEqualTo(now + LocationMachine.WATCHED_NANOS);
        assertThat(b.machine.calledUntil()).isLessThan(now);
    }

    @Test
    void nobody_says_anything_while_nobody_asks() {
        a.has(false, 1);
        a.has(true, 1);
        a.leaves();
        b.has(true, 2);
        pass(1000 * SECOND);

        assertThat(said).isEmpty();
        assertThat(nodes.values()).allMatch(each -> each.machine.wakeAt() == Long.MAX_VALUE);
    }

    @Test
    void who_looks_for_a_key_hears_at_once_who_runs_it_and_where() {
        a.has(true, 1);

        b.seeks();

        assertThat(b.sees()).isEqualTo("relay runs on a at http://a");
        assertThat(b.questions).isZero();
    }

    @Test
    void a_takeover_is_followed_step_by_step_without_another_question() {
        a.has(true, 1);
        c.seeks();
        said.clear();

        a.leaves();
        assertThat(c.sees()).isEqualTo("relay is free");
        b.has(false, 2);
        assertThat(c.sees()).isEqualTo("relay is held by b at http://b");
        b.has(true, 2);
        assertThat(c.sees()).isEqualTo("relay runs on b at http://b");

        assertThat(said).containsExactly("a gone", "b at", "b at");
    }

    @Test
    void a_new_node_that_has_heard_no_question_is_found_soon_after_a_handover() {
        a.has(true, 1);
        c.seeks();
        Node late = new Node("late", true);

        a.leaves();
        late.has(true, 2);
        assertThat(c.sees()).isEqualTo("relay is free");
        pass(2 * LocationMachine.HANDOVER_NANOS);

        assertThat(c.sees()).isEqualTo("relay runs on late at http://late");
    }

    @Test
    void a_holder_that_died_is_replaced_by_the_next_one_and_its_last_words_change_nothing() {
        a.has(true, 1);
        c.seeks();

        b.has(true, 2);
        c.on(new Event.Heard(LocationMessage.write(List.of(new LocationMessage.At("run-a", a.where(true, 1))))
                .get(0)));
        c.on(new Event.Heard("gone run-a relay"));

        assertThat(c.sees()).isEqualTo("relay runs on b at http://b");
    }

    @Test
    void a_run_without_its_lock_is_found_beside_a_settling_successor_until_it_falls_silent() {
        a.has(true, 1);
        b.has(false, 2);
        c.seeks();
        pass(2 * SECOND);
        for (int i = 0; i < 20; i++) {
            assertThat(c.sees()).isEqualTo("relay runs on a at http://a");
            pass(SECOND);
        }

        nodes.remove("a");
        pass(10 * SECOND);
        assertThat(c.sees()).startsWith("relay is held by b");
    }

    @Test
    void a_run_without_its_lock_is_found_after_the_lock_service_has_named_its_successor() {
        holder = Optional.of(new Holder("b", Optional.empty(), OptionalLong.of(2), Optional.empty()));
        c.seeks();
        pass(2 * SECOND);
        assertThat(c.sees()).isEqualTo("relay is held by b");

        a.on(new Event.Here(a.where(true, 1)));
        deliver();
        pass(10 * SECOND);
        assertThat(c.sees()).isEqualTo("relay runs on a at http://a");
    }

    @Test
    void the_lock_service_is_asked_when_nobody_answers() {
        c.seeks();
        assertThat(c.sees()).isEqualTo("relay has no known location");
        pass(LocationMachine.ANSWER_NANOS);
        assertThat(c.sees()).isEqualTo("relay is free");

        holder = Optional.of(new Holder("old", Optional.empty(), OptionalLong.empty(), Optional.empty()));
        pass(LocationMachine.ASK_NANOS + LocationMachine.ANSWER_NANOS);
        assertThat(c.sees()).isEqualTo("relay is held by old");
    }

    @Test
    void without_messages_the_lock_service_is_asked_each_time() {
        Node mute = new Node("mute", false);
        a.has(true, 1);

        mute.seeks();
        assertThat(mute.sees()).isEqualTo("relay is held by a");
        pass(3 * LocationMachine.ASK_NANOS);

        assertThat(mute.questions).isEqualTo(3);
        assertThat(said).isEmpty();
    }

    @Test
    void the_word_of_a_node_that_has_fallen_silent_counts_for_a_while_and_then_that_of_the_lock_service() {
        a.has(true, 1);
        c.seeks();
        nodes.remove("a"); // it is frozen, and still holds the key

        pass(LocationMachine.TRUST_NANOS - 1);
        assertThat(c.questions).isPositive();
        assertThat(c.sees()).isEqualTo("relay runs on a at http://a");
        pass(1);
        assertThat(c.sees()).isEqualTo("relay is held by a");
        pass(10 * LocationMachine.TRUST_NANOS);
        assertThat(c.sees()).isEqualTo("relay is held by a");
    }

    @Test
    void an_answer_of_the_lock_service_is_void_when_a_node_was_faster() {
        isServiceSilent = true;
        c.seeks();
        pass(LocationMachine.ANSWER_NANOS);
        b.has(true, 2);

        c.on(new Event.Answered(RELAY, 0, Optional.empty()));

        assertThat(c.sees()).isEqualTo("relay runs on b at http://b");
    }

    @Test
    void a_location_that_nobody_confirms_is_unknown() {
        a.has(true, 1);
        c.seeks();
        nodes.remove("a");
        isServiceSilent = true;

        pass(LocationMachine.TRUST_NANOS - 1);
        assertThat(c.sees()).isEqualTo("relay runs on a at http://a");
        pass(1);
        assertThat(c.sees()).isEqualTo("relay has no known location");
    }

    @Test
    void who_is_cut_off_knows_nothing_until_it_is_back_and_has_asked_again() {
        a.has(true, 1);
        c.seeks();

        c.on(new Event.Connected(false));
        assertThat(c.sees()).isEqualTo("relay has no known location");
        b.has(true, 2); // of which c may hear a late word
        pass(100 * SECOND);
        assertThat(c.sees()).isEqualTo("relay has no known location");

        a.leaves();
        c.on(new Event.Connected(true));
        deliver();
        assertThat(c.sees()).isEqualTo("relay runs on b at http://b");
    }

    @Test
    void one_question_serves_all_who_look_for_the_key() {
        a.has(true, 1);
        b.seeks();
        c.seeks();
        said.clear();

        pass(110 * SECOND); // b asks every 5.25 s, and c would after 5.5 s

        assertThat(said).hasSize(40).containsOnly("b who", "a at");
        assertThat(b.sees()).isEqualTo(c.sees()).isEqualTo("relay runs on a at http://a");
    }

    @Test
    void who_doubts_a_location_asks_at_once() {
        a.has(true, 1);
        c.seeks();
        nodes.remove("a");
        holder = Optional.empty();

        c.on(new Event.Doubted(RELAY));
        deliver();
        pass(LocationMachine.ANSWER_NANOS);

        assertThat(c.sees()).isEqualTo("relay is free");
    }

    @Test
    void a_node_that_is_doubted_and_does_not_answer_soon_does_not_count_as_running() {
        a.has(true, 1);
        c.seeks();
        nodes.remove("a");

        c.on(new Event.Doubted(RELAY));
        deliver();
        pass(LocationMachine.ASK_NANOS);

        assertThat(c.sees()).isEqualTo("relay is held by a");
    }

    @Test
    void a_holder_whose_last_word_was_lost_is_soon_replaced_by_one_that_has_heard_no_question() {
        a.has(true, 1);
        c.seeks();
        Node late = new Node("late", true);
        a.has(false, 1); // it stops

        nodes.remove("a");
        late.has(true, 2);
        pass(2 * LocationMachine.CHANGE_NANOS);

        assertThat(c.sees()).isEqualTo("relay runs on late at http://late");
    }

    @Test
    void all_is_quiet_again_when_nobody_looks_any_more() {
        a.has(true, 1);
        c.seeks();
        c.on(new Event.Dropped(RELAY));
        said.clear();
        pass(LocationMachine.WATCHED_NANOS);

        a.has(true, 2);

        assertThat(said).isEmpty();
        assertThat(nodes.values()).allMatch(each -> each.machine.wakeAt() == Long.MAX_VALUE);
    }
}
