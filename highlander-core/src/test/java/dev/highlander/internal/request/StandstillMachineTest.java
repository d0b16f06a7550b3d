package dev.highlander.internal.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Standstill;
import dev.highlander.Standstill.Kind;
import dev.highlander.internal.request.StandstillMachine.Action;
import dev.highlander.internal.request.StandstillMessage.Begin;
import dev.highlander.internal.request.StandstillMessage.Change;
import dev.highlander.internal.request.StandstillMessage.End;
import dev.highlander.internal.request.StandstillMessage.ListStandstills;
import dev.highlander.internal.shared.Gossip;
import dev.highlander.internal.shared.GossipMessage;
import dev.highlander.internal.shared.SharedRecord;
import dev.highlander.internal.shared.Stamp;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Orders of events that are rare in {@link StandstillSimulationTest}, stepped by hand. */
class StandstillMachineTest {
    private static final long ANSWER_NANOS = 1_000_000_000L;
    private static final Begin PAUSE = new Begin(new Standstill(Kind.KEY, "relay", "anna", Instant.EPOCH, false));
    private static final Begin STORED_PAUSE = new Begin(new Standstill(Kind.KEY, "relay", "ben", Instant.EPOCH, true));
    private static final End RESUME = new End(PAUSE.subject(), Instant.EPOCH, "carl");

    private final StandstillMachine machine = new StandstillMachine("7", List.of("web-1"), true, ANSWER_NANOS);
    private final List<String> said = new ArrayList<>();
    private List<SharedRecord> notes = List.of();
    private boolean hasTable = true;
    private boolean isLocked;
    private long now;

    private static SharedRecord record(Change change, long version) {
        return new SharedRecord(change.subject().id(), new Stamp(0, version, "a"), StandstillMessage.write(change));
    }

    private void carryOut(List<Action> first) {
        Queue<Action> actions = new ArrayDeque<>(first);
        for (int steps = 0; !actions.isEmpty(); steps++) {
            assertThat(steps).as("steps without coming to rest").isLessThan(10_000);
            Action action = actions.remove();
            if (action instanceof Action.Say say) {
                said.add(say.text());
            } else if (action instanceof Action.Load load && isLocked) {
                actions.addAll(machine.failed(load.number(), "It is locked.", now));
            } else if (action instanceof Action.Load load) {
                actions.addAll(machine.read(notes, now));
                actions.addAll(machine.loaded(load.number(), hasTable, now));
            }
        }
    }

    private void connect(SharedRecord... stored) {
        notes = List.of(stored);
        carryOut(machine.connected(now));
    }

    private void nextRead(SharedRecord... stored) {
        notes = List.of(stored);
        now += StandstillMachine.READ_NANOS;
        carryOut(machine.tick(now));
    }

    private void hear(String text) {
        carryOut(machine.hear(text, now));
    }

    private void hearCopy(SharedRecord record) {
        hear(GossipMessage.write(new GossipMessage.Copy(record)));
    }

    private Collection<Standstill> obeyed() {
        return machine.standstills().all();
    }

    @Test
    void an_outdated_read_does_not_end_a_newer_pause() {
        connect(record(STORED_PAUSE, 1));
        hearCopy(record(PAUSE, 3));
        nextRead(record(RESUME, 2));

        assertThat(obeyed()).containsExactly(PAUSE.what());
    }

    @Test
    void a_late_text_revives_nothing_while_the_store_is_locked() {
        connect(record(RESUME, 2));
        isLocked = true;
        hear(record(STORED_PAUSE, 1).text());

        assertThat(obeyed()).isEmpty();
        assertThat(machine.trouble()).isEqualTo("It is locked.");
    }

    @Test
    void a_late_text_does_not_revive_a_deleted_note() {
        connect(record(STORED_PAUSE, 1));
        assertThat(obeyed()).containsExactly(STORED_PAUSE.what());
        nextRead();
        isLocked = true;
        hear(record(STORED_PAUSE, 1).text());

        assertThat(obeyed()).isEmpty();
    }

    @Test
    void an_end_that_overtakes_its_pause_wins() {
        connect();
        hear(record(RESUME, 2).text());
        hear(record(PAUSE, 1).text());

        assertThat(obeyed()).isEmpty();
        assertThat(machine.ender(PAUSE.subject().id())).contains("carl");
    }

    @Test
    void a_node_without_a_store_learns_from_others_that_a_stored_pause_has_ended() {
        hasTable = false;
        connect();
        hear(record(STORED_PAUSE, 1).text());
        assertThat(obeyed()).hasSize(1);

        hearCopy(record(RESUME, 2));
        assertThat(obeyed()).isEmpty();
    }

    @Test
    void an_empty_read_does_not_prove_that_there_is_a_store() {
        machine.read(List.of(), now);
        machine.connected(now);
        assertThat(machine.isInformed(now)).isFalse();

        machine.loaded(1, true, now);
        assertThat(machine.isInformed(now)).isTrue();
    }

    @Test
    void a_copy_brings_back_pauses_and_nothing_else() {
        Begin drain = new Begin(new Standstill(Kind.NODE, "web-1", "anna", Instant.EPOCH, false));
        connect();
        assertThat(machine.remembers()).isFalse();

        carryOut(machine.restore(List.of(record(PAUSE, 1), record(drain, 2)), now));

        assertThat(obeyed()).containsExactly(PAUSE.what());
        assertThat(machine.remembered()).containsExactly(record(PAUSE, 1));
    }

    @Test
    void only_foreign_texts_are_ignored() {
        assertThat(StandstillMachine.ignores(record(PAUSE, 1).text())).isFalse();
        assertThat(StandstillMachine.ignores(GossipMessage.write(new GossipMessage.Copy(record(PAUSE, 1)))))
                .isFalse();
        assertThat(StandstillMachine.ignores("hello")).isTrue();
    }

    @Test
    void nothing_starts_before_the_first_read_has_ended() {
        assertThat(machine.hasConnected()).isFalse();
        machine.connected(now);
        machine.tick(now + 1);

        assertThat(machine.hasConnected()).isTrue();
        assertThat(machine.isInformed(now + 1)).isFalse();
        assertThat(machine.trouble()).isEmpty();
    }

    @Test
    void no_event_swallows_a_read_that_is_due() {
        connect();
        List<Supplier<List<Action>>> events = List.of(
                () -> machine.read(List.of(), now),
                () -> machine.restore(List.of(), now),
                () -> machine.failed(0, "It is late.", now),
                () -> machine.hear(GossipMessage.write(new GossipMessage.Copy(record(RESUME, 1))), now));
        for (Supplier<List<Action>> event : events) {
            now += StandstillMachine.READ_NANOS;
            List<Action> actions = event.get();
            assertThat(actions).hasAtLeastOneElementOfType(Action.Load.class);
            carryOut(actions);
        }
    }

    @Test
    void a_stored_pause_replaces_an_older_resume_for_nodes_that_can_not_read_the_store() {
        connect();
        hearCopy(record(RESUME, 1));
        nextRead(record(STORED_PAUSE, 2));

        assertThat(machine.remembered()).containsExactly(record(STORED_PAUSE, 2));
    }

    @Test
    void a_deleted_resume_overrules_no_pause() {
        connect(record(RESUME, 2));
        nextRead();
        hear(record(PAUSE, 1).text());

        assertThat(obeyed()).containsExactly(PAUSE.what());
    }

    @Test
    void a_forged_token_blocks_no_request() {
        connect();
        SharedRecord forged = new SharedRecord(
                PAUSE.subject().id(), new Stamp(Long.MAX_VALUE, 1, "a"), StandstillMessage.write(RESUME));
        hearCopy(forged);
        hear(forged.text());
        hear(record(PAUSE, machine.highestVersion() + 1).text());

        assertThat(obeyed()).containsExactly(PAUSE.what());
    }

    @Test
    void a_drain_outlives_the_pruning_of_its_record_and_can_still_be_ended() {
        Begin drain = new Begin(new Standstill(Kind.NODE, "web-1", "anna", Instant.EPOCH, false));
        connect();
        hear(record(drain, 1).text());
        for (int version = 2; version < Gossip.MAX_SPENT + 2; version++) {
            hearCopy(new SharedRecord("r" + version, new Stamp(0, version, "a"), "spent"));
        }
        assertThat(obeyed()).containsExactly(drain.what());

        hear(record(new End(drain.subject(), Instant.EPOCH, "ben"), machine.highestVersion() + 1)
                .text());
        assertThat(obeyed()).isEmpty();
    }

    @Test
    void a_note_without_a_stamp_stays_in_force_until_a_stored_request_replaces_it() {
        SharedRecord note = SharedRecord.of(PAUSE.subject().id(), StandstillMessage.write(STORED_PAUSE));
        connect(note);
        hearCopy(record(RESUME, 1));
        nextRead(note);
        assertThat(obeyed()).containsExactly(STORED_PAUSE.what());

        nextRead(record(RESUME, 2));
        assertThat(obeyed()).isEmpty();
    }

    @Test
    void a_text_without_a_stamp_changes_nothing() {
        connect();
        hear(StandstillMessage.write(PAUSE));

        assertThat(obeyed()).isEmpty();
    }

    @Test
    void a_question_is_answered_unless_it_follows_a_digest() {
        StandstillMachine node = new StandstillMachine("8", List.of("web-2"), false, ANSWER_NANOS);
        hasTable = false;
        connect();
        String digest = said.get(0);

        assertThat(node.hear(digest + ";standstills", now)).noneMatch(Action.Answer.class::isInstance);
        assertThat(node.hear("standstills", now)).contains(new Action.Answer(new ListStandstills()));
    }
}
