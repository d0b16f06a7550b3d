package dev.highlander.internal.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.lock.LocksUnavailableException;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StoredRequestsTest {
    private final NotesInMemory notes = new NotesInMemory();
    private final StoredRequests store = new StoredRequests(notes);

    private static String text(long token, long version, String content) {
        return new SharedRecord("", new Stamp(token, version, "a"), content).text();
    }

    private long write(String name, long known) throws InterruptedException {
        return store.write(name, "new", known).stamp().version();
    }

    @Test
    void a_version_is_above_all_stored_ones_and_the_known_one() throws InterruptedException {
        notes.keep("other", text(0, 7, "old"));

        assertThat(write("job", 3)).isEqualTo(8);
        assertThat(write("job", 20)).isEqualTo(21);
    }

    @Test
    void a_note_with_a_token_is_not_replaced() {
        notes.beforeNextWrite(() -> notes.keep("job", text(5, 1, "of a term")));

        assertThatThrownBy(() -> write("job", 100))
                .isInstanceOf(LocksUnavailableException.class)
                .hasMessageContaining("token");
        assertThat(notes.all()).containsEntry("job", text(5, 1, "of a term"));
    }

    @Test
    void racing_writers_get_different_versions() throws InterruptedException {
        notes.beforeNextWrite(() -> notes.keep("job", text(0, 1, "rival")));

        assertThat(write("job", 0)).isEqualTo(2);
    }

    @Test
    void a_writer_that_always_loses_the_race_gives_up() {
        StoredRequests contested = new StoredRequests(new NotesInMemory() {
            @Override
            protected boolean isStill(String id, String expected) {
                return false;
            }
        });

        assertThatThrownBy(() -> contested.write("job", "new", 0))
                .isInstanceOf(LocksUnavailableException.class)
                .hasMessageContaining("Other processes changed the same drain or pause");
    }

    @Test
    void a_note_without_a_stamp_is_read_and_replaced() throws InterruptedException {
        notes.keep("job", "old");

        assertThat(StoredRequests.recordsIn(notes.all())).containsExactly(new SharedRecord("job", Stamp.NONE, "old"));
        assertThat(write("job", 0)).isEqualTo(1);
    }

    @Test
    void a_forged_version_blocks_no_write() throws InterruptedException {
        write("job", Long.MAX_VALUE);
        write("job", Long.MAX_VALUE / 2);

        SharedRecord last = store.write("job", "last", 0);
        assertThat(StoredRequests.recordsIn(notes.all())).containsExactly(last);
    }

    @Test
    void pruning_keeps_requests_that_stand_or_have_just_been_written() throws InterruptedException {
        notes.keep("job", text(0, 1, "stands"));
        for (int version = 2; version < Gossip.MAX_SPENT + 4; version++) {
            notes.keep("r" + version, text(0, version, "spent"));
        }
        Map<String, String> read = notes.all();
        notes.keep("r2", text(0, 999, "stands"));

        store.prune(read, record -> record.content().equals("spent"));

        assertThat(notes.all())
                .hasSize(Gossip.MAX_SPENT + 2)
                .containsKeys("job", "r2")
                .doesNotContainKey("r3");
    }
}
