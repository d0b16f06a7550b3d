package dev.highlander.store.internal.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;

import dev.highlander.internal.shared.SharedRecord;
import dev.highlander.internal.shared.Stamp;
import dev.highlander.internal.shared.VolatileStore;
import dev.highlander.lock.Namespace;
import dev.highlander.store.memory.MemoryStore;
import dev.highlander.store.spi.Store;
import dev.highlander.testkit.ManualTime;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class NoteMemoryTest {
    private static final String ID = UUID.randomUUID().toString();

    private final ManualTime time = ManualTime.create();
    private MemoryStore data = new MemoryStore();
    private long losses;
    private boolean isDown;
    private Runnable afterList = () -> {};

    private final Store server = (Store) Proxy.newProxyInstance(
            Store.class.getClassLoader(), new Class<?>[] {Store.class, VolatileStore.class}, (self, method, words) -> {
                if (method.getName().equals("losses")) {
                    return losses;
                }
                if (isDown) {
                    throw new IllegalStateException("down");
                }
                Object answer = method.invoke(data, words);
                Runnable once = afterList;
                afterList = () -> {};
                once.run();
                return answer;
            });
    private final Shelf shelf = Shelf.notes(() -> server, Namespace.DEFAULT, time);
    private final NoteMemory node = new NoteMemory(shelf, time);

    private Map<String, String> request(String content, long version) {
        time.advance(Duration.ofSeconds(1));
        String text = new SharedRecord(ID, new Stamp(0, version, "id"), content).text();
        shelf.put(ID, text);
        return Map.of(ID, text);
    }

    private void loseAll() {
        data = new MemoryStore();
        losses++;
        time.advance(Duration.ofSeconds(1));
    }

    @Test
    void a_pause_is_written_back_after_an_outage_of_any_length() {
        Map<String, String> pause = request("pause", 1);
        assertThat(node.readAll()).isEqualTo(pause);

        isDown = true;
        for (int i = 0; i < 100; i++) {
            time.advance(Duration.ofSeconds(10));
            assertThatRuntimeException().isThrownBy(node::readAll);
        }
        loseAll();
        isDown = false;

        assertThat(node.readAll()).isEqualTo(pause);
        assertThat(shelf.readAll()).isEqualTo(pause);
    }

    @Test
    void a_loss_right_after_a_read_is_not_overlooked() {
        Map<String, String> pause = request("pause", 1);
        node.readAll();

        afterList = this::loseAll;

        assertThat(node.readAll()).isEqualTo(pause);
        assertThat(node.readAll()).isEqualTo(pause);
    }

    @Test
    void a_note_that_vanishes_without_a_loss_stays_deleted() {
        request("pause", 1);
        node.readAll();

        shelf.put(ID, "");

        assertThat(node.readAll()).isEmpty();
    }

    @Test
    void a_resume_replaces_the_pause_that_a_node_which_missed_it_has_written_back() {
        NoteMemory cutOff = new NoteMemory(shelf, time);
        request("pause", 1);
        cutOff.readAll();
        Map<String, String> resume = request("resume", 2);
        node.readAll();

        loseAll();
        cutOff.readAll();

        assertThat(node.readAll()).isEqualTo(resume);
        assertThat(cutOff.readAll()).isEqualTo(resume);
    }

    @Test
    void a_resume_after_the_loss_stays_although_its_stamp_is_lower() {
        request("pause", 7);
        node.readAll();

        loseAll();
        Map<String, String> resume = request("resume", 1);

        assertThat(node.readAll()).isEqualTo(resume);
    }

    @Test
    void a_reader_that_has_not_followed_the_notes_writes_nothing_back() {
        request("pause", 1);
        node.readAll();
        request("resume", 2);

        time.advance(Duration.ofMinutes(1));
        loseAll();

        assertThat(node.readAll()).isEmpty();
    }
}
