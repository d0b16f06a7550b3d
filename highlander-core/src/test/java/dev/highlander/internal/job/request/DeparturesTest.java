package dev.highlander.internal.job.request;

import static dev.highlander.internal.access.LastTerm.End.OPEN;
import static dev.highlander.internal.access.LastTerm.End.REMOVED;
import static dev.highlander.internal.access.LastTerm.End.STOPPED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.access.LastTerm;
import dev.highlander.internal.access.LastTerm.End;
import dev.highlander.internal.job.record.KeyRecords;
import dev.highlander.internal.job.request.Departures.Scope;
import dev.highlander.internal.request.DirectorySnapshot;
import dev.highlander.internal.request.NodeNames;
import dev.highlander.internal.shared.KeyShelf;
import dev.highlander.lock.Holder;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.spi.NoteBoard;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DeparturesTest {

    private static final Key KEY = Key.of("importer");

    private final Map<String, String> texts = new HashMap<>();
    private Optional<List<LastTerm>> ofService = Optional.empty();
    private int writes;

    private final KeyShelf shelf = new KeyShelf() {
        @Override
        public Map<String, String> readKeyRecords() {
            return Map.copyOf(texts);
        }

        @Override
        public boolean replaceKeyRecord(String id, String expected, String text) {
            NoteBoard.check(id, text);
            assertThat(texts.getOrDefault(id, "")).isEqualTo(expected);
            texts.compute(id, (same, old) -> text.isEmpty() ? null : text);
            writes++;
            return true;
        }
    };

    private static LastTerm term(Key key, String node, long token, End end) {
        return new LastTerm(key, token, end, Optional.of(node), Optional.empty(), Optional.empty());
    }

    private KeyRecords records() {
        return new KeyRecords(shelf, shelf.readKeyRecords());
    }

    private void publish(String node, long token, End end) {
        records().publish(NodeNames.machineOf(node), node, List.of(term(KEY, node, token, end)), "a:1"::equals);
    }

    private Departures read(String... living) {
        return Departures.of(ofService, records().terms(), List.of(living));
    }

    private Optional<End> end(String... living) {
        return Optional.ofNullable(read(living).vacant().get(KEY)).map(LastTerm::end);
    }

    @Test
    void the_last_holder_decides_whichever_agent_wrote_last() {
        publish("a", 5, OPEN);
        publish("b", 4, STOPPED);
        assertThat(end("a")).isEmpty();
        assertThat(end()).contains(OPEN);

        publish("b", 6, STOPPED);
        assertThat(end()).contains(STOPPED);
    }

    @Test
    void the_key_of_a_connected_agent_is_known_but_not_vacant() {
        publish("a", 5, OPEN);

        assertThat(read("a").vacant()).isEmpty();
        assertThat(read("a").recordedKeys()).containsExactly(KEY);
    }

    @Test
    void an_agent_knows_more_than_the_lock_service_only_about_its_own_term() {
        ofService = Optional.of(List.of(term(KEY, "a", 5, STOPPED)));
        publish("a", 5, OPEN);
        assertThat(end()).contains(OPEN);

        publish("a", 5, REMOVED);
        assertThat(end("a")).contains(REMOVED);

        ofService = Optional.of(List.of(term(KEY, "java", 6, OPEN)));
        assertThat(end("a")).contains(OPEN);
    }

    @Test
    void a_standby_that_died_is_known_until_it_is_forgotten() {
        publish("a", 5, OPEN);
        publish("b", 0, OPEN);
        publish("c", 0, OPEN);
        publish("c", 0, STOPPED);
        assertThat(read("a").deadAgents()).isEqualTo(Map.of(KEY, List.of("b")));

        records().retire(KEY, List.of("b"));
        assertThat(read("a").deadAgents()).isEmpty();
        assertThat(end()).contains(OPEN);
    }

    @Test
    void a_forgotten_key_is_missed_again_after_a_later_term() {
        ofService = Optional.of(List.of(term(KEY, "a", 5, OPEN)));
        records().retire(term(KEY, "a", 5, OPEN));
        assertThat(end()).contains(REMOVED);

        ofService = Optional.of(List.of(term(KEY, "a", 6, OPEN)));
        assertThat(end()).contains(OPEN);
    }

    @Test
    void a_restart_without_the_job_removes_it() {
        publish("a", 5, OPEN);
        records().publish("a", "a", List.of(), any -> false);

        assertThat(end("a")).contains(REMOVED);
    }

    @Test
    void an_agent_replaces_only_the_ended_processes_of_its_machine() {
        publish("a:1", 5, OPEN);
        publish("a:2", 6, OPEN);
        publish("a:3", 0, STOPPED);

        assertThat(read().deadAgents()).isEqualTo(Map.of(KEY, List.of("a:2")));
    }

    @Test
    void rollouts_with_new_names_leave_no_pile_of_records() {
        for (int i = 1; i <= 20; i++) {
            publish("pod-" + i, i, OPEN);
            publish("pod-" + i, i, STOPPED);
        }
        assertThat(texts).hasSize(1);
    }

    @Test
    void a_replaced_agent_is_dropped_only_after_a_later_term() {
        publish("pod-1", 5, OPEN);
        List<LastTerm> dead = records().foundByNewcomer("pod-2");
        publish("pod-2", 0, OPEN);
        records().removeOutdated(dead);
        assertThat(end("pod-2")).contains(OPEN);

        publish("pod-2", 6, OPEN);
        publish("standby", 0, OPEN);
        records().removeOutdated(dead);
        assertThat(read("pod-2").deadAgents()).isEqualTo(Map.of(KEY, List.of("standby")));
        assertThat(texts).hasSize(2);
        assertThat(records().foundByNewcomer("pod-2")).as("after a restart").isEmpty();
    }

    @Test
    void many_keys_take_few_writes_and_none_without_a_change() {
        List<LastTerm> own = IntStream.range(0, 200)
                .mapToObj(i -> term(Key.of("job " + i), "a", 5, OPEN))
                .toList();
        records().publish("a", "a", own, any -> false);
        records().publish("a", "a", own, any -> false);

        assertThat(writes).isEqualTo(2);
        assertThat(read().vacant()).hasSize(200);
    }

    @Test
    void the_stored_format_stays_readable_and_widens_the_scope() {
        assertThat(read().scope()).isEqualTo(Scope.NOTHING);
        texts.put(
                "id",
                "key-term importer 5 OPEN a 1000 8000;key-term b 5 STOPPED a 1 1 more;key-term c 5 REMOVED a 1 1;later");

        assertThat(read().scope()).isEqualTo(Scope.KEYS_OF_AGENTS);
        assertThat(read().vacant().values())
                .extracting(LastTerm::end)
                .containsExactlyInAnyOrder(OPEN, STOPPED, REMOVED);
    }

    private record Directory(List<Entry> read, LongSupplier tokens) implements KeyDirectory, LastTerm.Source {
        @Override
        public Optional<List<LastTerm>> lastTerms() {
            return Optional.of(List.of(term(KEY, "a", tokens.getAsLong(), OPEN)));
        }

        Map<Key, LastTerm> vacant() throws InterruptedException {
            return Departures.read(() -> this, DirectorySnapshot.NONE, List.of())
                    .vacant();
        }
    }

    @Test
    void a_term_that_begins_during_the_reading_is_no_death() throws InterruptedException {
        Holder holder = new Holder("a", Optional.empty(), OptionalLong.of(5), Optional.empty());

        assertThat(new Directory(List.of(), () -> 5).vacant()).containsKey(KEY);
        assertThat(new Directory(List.of(KeyDirectory.Entry.held(KEY, holder)), () -> 5).vacant())
                .isEmpty();
        assertThat(new Directory(List.of(), new AtomicLong()::incrementAndGet).vacant())
                .isEmpty();
    }
}
