package dev.highlander.lock;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.files.MessageFolder;
import dev.highlander.testkit.ManualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalMessagesTest {
    private static final String ID = new UUID(0, 1).toString();

    @TempDir
    Path directory;

    private final ManualTime time = ManualTime.create();

    private LocalLocks open(String node) {
        return LocalLocks.builder()
                .directory(directory)
                .node(Node.named(node))
                .time(time)
                .open();
    }

    /** {@code highlander move} closes its locks right after its last message. */
    @Test
    void a_message_from_before_the_close_arrives_and_a_later_one_does_not() {
        List<String> heard = new ArrayList<>();
        try (Locks other = open("b")) {
            other.messages().orElseThrow().listen(heard::add);
            time.advance(Duration.ofSeconds(1));

            Locks locks = open("a");
            Messages messages = locks.messages().orElseThrow();
            messages.send("in time");
            locks.close();
            messages.send("too late");
            time.advance(Duration.ofSeconds(1));
        }

        assertThat(heard).containsExactly("in time");
    }

    /** A node that is frozen during {@code highlander resume} misses the message, but must not stay paused for ever. */
    @Test
    void notes_are_told_again_after_a_freeze() {
        Map<String, String> known = new HashMap<>();
        try (LocalLocks node = open("a");
                LocalLocks command = open("b")) {
            command.notes().orElseThrow().keep(ID, "paused");
            time.runUntilIdle();
            node.messages().orElseThrow().listen(text -> {});
            node.notes().orElseThrow().listen(notes -> {
                known.clear();
                known.putAll(notes);
            });
            time.advance(Duration.ofSeconds(20));
            assertThat(known).containsKey(ID);

            command.notes().orElseThrow().keep(ID, "");
            time.leap(MessageFolder.KEPT.plusSeconds(1));
            time.advance(Duration.ofSeconds(1));

            assertThat(known).isEmpty();
        }
    }
}
