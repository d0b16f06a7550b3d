package dev.highlander.internal.hint;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Standstill;
import dev.highlander.Standstill.Kind;
import dev.highlander.internal.hint.MoveMessage.Begin;
import dev.highlander.internal.hint.MoveMessage.Contenders;
import dev.highlander.internal.hint.MoveMessage.Contends;
import dev.highlander.internal.hint.MoveMessage.End;
import dev.highlander.internal.hint.MoveMessage.Leave;
import dev.highlander.internal.hint.MoveMessage.Obeys;
import dev.highlander.internal.hint.MoveMessage.Present;
import dev.highlander.internal.hint.MoveMessage.Share;
import dev.highlander.internal.hint.MoveMessage.Standstills;
import dev.highlander.lock.Key;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Nodes of different versions ask each other to leave keys to others. The file has what earlier versions say: never change a line or
 * what it means here. A new kind of message gets a new line.
 */
class MoveMessageTest {
    private static final Path FILE = Path.of("src/test/resources/promises/moves.txt");
    private static final Key KEY = Key.of("mail relay");

    private static Map<String, MoveMessage> meanings() {
        Map<String, MoveMessage> all = new TreeMap<>();
        all.put("contenders mail+relay", new Contenders(KEY));
        all.put("contends 7 mail+relay has node%3A7", new Contends("7", KEY, Share.HAS, "node:7"));
        all.put("contends 7 mail+relay leaves b", new Contends("7", KEY, Share.LEAVES, "b"));
        all.put("contends 7 mail+relay waits b", new Contends("7", KEY, Share.WAITS, "b"));
        all.put(
                "leave 7 mail+relay 10000 anna+on+ops-1%3A99",
                new Leave("7", KEY, 10_000_000_000L, "anna on ops-1:99"));
        Standstill drained = new Standstill(Kind.NODE, "web-1", "anna", Instant.ofEpochMilli(1766), true);
        all.put("go key mail+relay 1766 anna", new End(Kind.KEY, "mail relay", Instant.ofEpochMilli(1766), "anna"));
        all.put("obeys 7 8 busy b", new Obeys("7", "8", true, "b"));
        all.put("obeys 7 8 idle b", new Obeys("7", "8", false, "b"));
        all.put("standstill node web-1 1766 lasting anna", new Begin(drained));
        all.put("standstills", new Standstills());
        all.put(
                "stands key mail+relay 1766 passing anna",
                new Present(new Standstill(Kind.KEY, "mail relay", "anna", Instant.ofEpochMilli(1766), false)));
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
        assertThat(MoveMessage.parse("standstill city a 1 lasting b;standstill node a b lasting c;go node a 1"))
                .isEmpty();
    }
}
