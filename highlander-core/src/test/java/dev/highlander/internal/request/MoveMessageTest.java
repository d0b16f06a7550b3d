package dev.highlander.internal.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.request.MoveMessage.Contenders;
import dev.highlander.internal.request.MoveMessage.Contends;
import dev.highlander.internal.request.MoveMessage.Leave;
import dev.highlander.internal.request.MoveMessage.Share;
import dev.highlander.lock.Key;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Nodes of different versions ask each other to leave keys to others. The file has the format between nodes, so never change a line or what
 * it means here. A new kind of message gets a new line.
 */
class MoveMessageTest {
    private static final Path FILE = Path.of("src/test/resources/promises/moves.txt");
    private static final Key KEY = Key.of("mail relay");

    private static Map<String, MoveMessage> meanings() {
        Map<String, MoveMessage> all = new TreeMap<>();
        all.put("contenders mail+relay", new Contenders(KEY));
        all.put("contends 7 mail+relay has node%3A7", new Contends("7", KEY, Share.HAS, "node:7"));
        all.put("contends 7 mail+relay leaves b", new Contends("7", KEY, Share.LEAVES, "b"));
        all.put(
                "contends 7 mail+relay leaves b obeys No.",
                new Contends("7", KEY, Share.LEAVES, "b", "No.", false, false));
        all.put("contends 7 mail+relay has b refuses No.", new Contends("7", KEY, Share.HAS, "b", "No.", true, false));
        all.put("contends 7 mail+relay has b obeys  follows", new Contends("7", KEY, Share.HAS, "b", "", false, true));
        all.put("contends 7 mail+relay waits b", new Contends("7", KEY, Share.WAITS, "b"));
        all.put(
                "leave 7 mail+relay 10000 anna+on+ops-1%3A99",
                new Leave("7", KEY, 10_000_000_000L, "anna on ops-1:99", ""));
        all.put("leave 7 mail+relay 10000 ben web-2", new Leave("7", KEY, 10_000_000_000L, "ben", "web-2"));
        all.put("had mail+relay 12 waits", new MoveMessage.Had(KEY, 12, Share.WAITS));
        all.put("awaits 8 web-1 backup%2C+dump", new MoveMessage.Awaits("8", "web-1", "backup, dump"));
        return all;
    }

    @Test
    void nodes_of_all_versions_understand_each_other() throws IOException {
        Map<String, MoveMessage> meanings = meanings();

        assertThat(Files.readAllLines(FILE)).containsExactlyElementsOf(meanings.keySet());
        meanings.forEach((said, meaning) -> {
            assertThat(MoveMessage.parse(said)).containsExactly(meaning);
            assertThat(MoveMessage.write(List.of(meaning))).containsExactly(said);
        });
    }

    @Test
    void what_is_unknown_or_broken_is_left_out() {
        assertThat(MoveMessage.parse("who relay;contends 7 relay sleeps b;contends 7 relay;contenders relay and-more"))
                .containsExactly(new Contenders(Key.of("relay")));
        for (String broken :
                List.of("-1 a", "86400001 a", "9223372036854775807 a", "ten a", "1 a%0Ab", "1 " + "a".repeat(1001))) {
            assertThat(MoveMessage.parse("leave 7 relay " + broken)).as(broken).isEmpty();
        }
    }
}
