package dev.highlander.store.internal.protocol;

import static dev.highlander.store.internal.protocol.Poll.Next.PAUSE;
import static dev.highlander.store.internal.protocol.Poll.Next.READ_KEYS;
import static dev.highlander.store.internal.protocol.Poll.Next.READ_LIVES;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.store.spi.Content;
import dev.highlander.store.spi.Item;
import dev.highlander.store.spi.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class PollTest implements Store.Viewer {
    private static final List<Item> MANY =
            IntStream.range(0, 1000).mapToObj(n -> key("key-" + n, "a")).toList();

    private final Poll poll = new Poll(this);
    private final List<List<?>> changes = new ArrayList<>();

    @Test
    void only_changes_are_shown() {
        polls(false, life(1, ""), List.of(key("kept", "a"), key("gone", "a")));
        polls(false, life(1, ""), List.of(key("kept", "a"), key("gone", "a")));
        polls(false, life(2, ""), List.of(key("kept", "a")));

        assertThat(changes).containsExactly(List.of(life(2, "")), List.of("gone"));
    }

    @Test
    void an_idle_node_reads_1000_keys_in_every_tenth_poll_and_shows_no_heartbeat_between() {
        readsOfKeysIn(20, "");
        changes.clear();

        assertThat(readsOfKeysIn(100, "")).isEqualTo(10);
        assertThat(changes).filteredOn(change -> !change.isEmpty()).hasSize(10);
    }

    @Test
    void a_write_makes_one_poll_read_all_keys_and_a_text_makes_several() {
        readsOfKeysIn(15, "");

        assertThat(polls(true, life(99, ""), MANY)).isTrue();
        assertThat(readsOfKeysIn(5, "")).isZero();
        assertThat(readsOfKeysIn(5, "0\nmove")).isEqualTo(5);
    }

    @Test
    void heartbeats_leave_a_view_idle_but_a_text_does_not() {
        readsOfKeysIn(15, "");
        polls(true, life(99, ""), MANY);
        assertThat(poll.isIdle()).isTrue();

        readsOfKeysIn(5, "0\nmove");
        assertThat(poll.isIdle()).isFalse();
    }

    @Test
    void a_free_key_is_shown_with_the_text_that_preceded_its_release() {
        readsAFreedKey();

        assertThat(poll.lives(List.of(life(2, "0\nmove")))).isEqualTo(READ_KEYS);
        assertThat(poll.keys(List.of(key("key", "")))).isEqualTo(PAUSE);
        assertThat(changes).containsExactly(List.of(life(2, "0\nmove"), key("key", "")), List.of());
    }

    @Test
    void a_heartbeat_that_was_read_after_the_keys_is_not_shown() {
        readsAFreedKey();

        assertThat(poll.lives(List.of(life(2, "")))).isEqualTo(PAUSE);
        assertThat(changes).containsExactly(List.of(key("key", "")), List.of());
    }

    @Test
    void a_stream_of_texts_and_releases_does_not_hold_back_the_view() {
        readsAFreedKey();
        poll.lives(List.of(life(2, "0\none")));
        poll.keys(List.of(key("second", "")));
        poll.lives(List.of(life(3, "1\ntwo")));

        assertThat(poll.keys(List.of(key("third", "")))).isEqualTo(PAUSE);
        assertThat(changes).isNotEmpty();
    }

    private void readsAFreedKey() {
        polls(false, life(1, ""), List.of(key("key", "a")));
        poll.resume(false);
        poll.lives(List.of(life(1, "")));
        assertThat(poll.keys(List.of(key("key", "")))).isEqualTo(READ_LIVES);
    }

    private long readsOfKeysIn(int polls, String said) {
        return IntStream.range(0, polls)
                .filter(beat -> polls(false, life(beat, said), MANY))
                .count();
    }

    /** Returns whether the poll has read the keys. */
    private boolean polls(boolean hasWritten, Item life, List<Item> keys) {
        poll.resume(hasWritten);
        return poll.lives(List.of(life)) == READ_KEYS && poll.keys(keys) == PAUSE;
    }

    private static Item life(int beat, String said) {
        return new Item(
                RecordNames.ofLife("a"), "", "v" + beat, new Content("a", 0, beat, 0, Map.of(ParsedRecord.SAID, said)));
    }

    private static Item key(String name, String holder) {
        return new Item(name, "", holder, new Content(holder, 0, 0, 0, Map.of()));
    }

    @Override
    public void all(List<Item> items) {}

    @Override
    public void changed(List<Item> items, List<String> deleted) {
        changes.add(items);
        changes.add(deleted);
    }
}
