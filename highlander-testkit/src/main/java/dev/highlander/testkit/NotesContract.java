package dev.highlander.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Locks;
import dev.highlander.lock.Messages;
import dev.highlander.lock.Notes;
import dev.highlander.testkit.LocksContract.Ability;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The part of {@link LocksContract} that tests notes, in which drains and pauses are stored. */
abstract class NotesContract extends JobsContract {
    @Test
    void a_load_finds_the_notes_that_any_node_of_the_namespace_has_written_and_no_other() throws Exception {
        Notes writer = notes(open("writer"));
        Notes reader = notes(open("reader"));
        Notes elsewhere = notes(openInAnotherNamespace("elsewhere"));
        String id = UUID.randomUUID().toString();
        String longest = "it's \\ ? %".repeat(Messages.MAX_LENGTH).substring(0, Messages.MAX_LENGTH);

        assertThat(await(writer.replace(id, "", longest))).isTrue();
        assertThat(await(reader.load())).contains(Map.of(id, longest));
        assertThat(await(elsewhere.load())).contains(Map.of());

        assertThat(await(writer.replace(id, longest, ""))).isTrue();
        assertThat(await(reader.load())).contains(Map.of());
    }

    @Test
    void listeners_have_the_notes_when_a_load_completes() throws Exception {
        Notes reader = overriding(notes(open("reader")), "load");
        BlockingQueue<Map<String, String>> told = new LinkedBlockingQueue<>();
        reader.listen(told::add);
        assertThat(told.poll(patience().toNanos(), TimeUnit.NANOSECONDS)).isEmpty();
        String id = UUID.randomUUID().toString();
        await(notes(open("writer")).keep(id, "a note"));

        List<Map<String, String>> toldBefore = await(reader.load().thenApply(_ -> List.copyOf(told)));
        assertThat(toldBefore).contains(Map.of(id, "a note"));
    }

    @Test
    void a_note_is_replaced_only_if_it_is_exactly_the_expected_one() throws Exception {
        Notes notes = overriding(notes(open("a")), "replace");
        String id = UUID.randomUUID().toString();
        assertThat(await(notes.replace(id, "one", "two"))).isFalse();
        assertThat(await(notes.replace(id, "", ""))).isTrue();
        assertThat(await(notes.replace(id, "", "one"))).isTrue();

        for (String other : List.of("", "ONE", "one ", "on", "on_", "two")) {
            assertThat(await(notes.replace(id, other, "two")))
                    .as("replaced \"%s\"", other)
                    .isFalse();
            assertThat(await(notes.replace(id, other, "")))
                    .as("removed \"%s\"", other)
                    .isFalse();
        }

        assertThat(await(notes.replace(id, "one", "one"))).isTrue();
        assertThat(await(notes.replace(id, "one", "One"))).isTrue();
        assertThat(await(notes.load())).contains(Map.of(id, "One"));
    }

    @Test
    void of_racing_writers_that_expect_the_same_note_exactly_one_succeeds() throws Exception {
        List<Notes> writers = List.of(overriding(notes(open("a")), "replace"), notes(open("b")), notes(open("c")));
        String id = UUID.randomUUID().toString();
        for (int round = 0; round < turns(); round++) {
            String expected = await(writers.get(0).load()).orElseThrow().getOrDefault(id, "");
            boolean removes = round % 3 == 2; // so that the next round races for a new note
            List<CompletionStage<List<String>>> writes = new ArrayList<>();
            for (Notes writer : writers) {
                String text = removes ? "" : round + " by " + writes.size();
                writes.add(writer.replace(id, expected, text).thenApply(won -> won ? List.of(text) : List.of()));
            }
            List<String> written = new ArrayList<>();
            for (CompletionStage<List<String>> write : writes) {
                written.addAll(await(write));
            }

            assertThat(written)
                    .containsExactly(await(writers.get(1).load()).orElseThrow().getOrDefault(id, ""));
        }
    }

    /** Skips the test unless the service stores notes. */
    private Notes notes(Locks locks) throws Exception {
        needs(Ability.NOTES, locks.notes().isPresent(), "this service has no notes");
        awaitReady(locks);
        Notes notes = locks.notes().orElseThrow();
        needs(Ability.NOTES, await(notes.keep(UUID.randomUUID().toString(), "")), "this service stores no notes");
        return notes;
    }

    /** Skips the test if the service has only the default of a method, which promises less. */
    private Notes overriding(Notes notes, String method) {
        needs(
                Ability.ATOMIC_NOTES,
                Arrays.stream(notes.getClass().getMethods())
                        .noneMatch(each -> each.getName().equals(method) && each.getDeclaringClass() == Notes.class),
                "this service has the default of Notes." + method);
        return notes;
    }
}
