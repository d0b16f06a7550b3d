package dev.highlander.internal.shared;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.shared.GossipMessage.Copy;
import dev.highlander.internal.shared.GossipMessage.Digest;
import dev.highlander.internal.shared.GossipMessage.Purpose;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Nodes of different versions compare their records. The file has the format between nodes, so never change a line or its meaning here. A
 * new kind of message gets a new line.
 */
class GossipMessageTest {
    private static final Path FILE = Path.of("src/test/resources/promises/gossip.txt");
    private static final SharedRecord RECORD = new SharedRecord("8", new Stamp(2, 3, "x"), "go key relay 1766 anna");

    @Test
    void nodes_of_all_versions_understand_each_other() throws IOException {
        Map<String, GossipMessage> meanings = new TreeMap<>();
        meanings.put("copy 8 go+key+relay+1766+anna%3Bstamp+2+3+x", new Copy(RECORD));
        meanings.put("digest 7 answers 8", new Digest("7", Purpose.ANSWERS, "8"));
        meanings.put("digest 7 compares 8", new Digest("7", Purpose.COMPARES, "8"));
        meanings.put("digest 7 joins 8", new Digest("7", Purpose.JOINS, "8"));

        assertThat(Files.readAllLines(FILE)).containsExactlyElementsOf(meanings.keySet());
        meanings.forEach((said, meaning) -> {
            assertThat(GossipMessage.parse(said)).containsExactly(meaning);
            assertThat(GossipMessage.write(meaning)).isEqualTo(said);
        });
    }

    @Test
    void nodes_of_all_versions_compute_the_same_digest() {
        Gossip gossip = new Gossip("7", record -> false);
        gossip.offer(RECORD, 0);
        gossip.offer(new SharedRecord("10", new Stamp(0, 4, "y"), "anything"), 0);

        assertThat(gossip.hash()).isEqualTo(SharedRecord.nameOf("10;stamp 0 4 y;8;stamp 2 3 x;"));
    }

    @Test
    void a_stamp_has_the_token_the_version_and_the_id() {
        assertThat(RECORD.text()).isEqualTo("go key relay 1766 anna;stamp 2 3 x");
        assertThat(SharedRecord.of("8", RECORD.text())).isEqualTo(RECORD);
        assertThat(SharedRecord.of("8", RECORD.text() + " and-more;roll 9 all")).isEqualTo(RECORD);
    }

    @Test
    void a_text_without_a_valid_stamp_precedes_all_others() {
        for (String rest :
                List.of("", ";stamp 2 3", ";stamp -1 3 x", ";stamp 0 -1 x", ";stamp 0 9223372036854775807 x")) {
            assertThat(SharedRecord.of("8", "go" + rest)).isEqualTo(new SharedRecord("8", Stamp.NONE, "go" + rest));
        }
        assertThat(new Stamp(0, 0, "a")).isGreaterThan(Stamp.NONE);
    }

    @Test
    void unknown_and_broken_messages_are_left_out() {
        assertThat(GossipMessage.parse("who relay;digest 7 sleeps 8;digest 7 joins;copy 8;digest 7 joins 8 and-more"))
                .containsExactly(new Digest("7", Purpose.JOINS, "8"));
    }
}
