package dev.highlander.internal.placement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.placement.PlacementMessage.Gone;
import dev.highlander.internal.placement.PlacementMessage.Has;
import dev.highlander.internal.placement.PlacementMessage.Next;
import dev.highlander.internal.placement.PlacementMessage.Takes;
import dev.highlander.lock.Messages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The file has the format between nodes, so never change a line or what it means here. A new kind of message gets a new line. */
class PlacementMessageTest {
    private static final Path FILE = Path.of("src/test/resources/promises/placements.txt");

    private static Map<String, PlacementMessage> meanings() {
        int relay = PlacementMessage.hash("mail-relay");
        Map<String, PlacementMessage> all = new TreeMap<>();
        all.put("balances 7", new PlacementMessage.Balances("7"));
        all.put("gone 7", new Gone("7"));
        all.put("has 7 node%3A7 12 ask", new Has("7", "node:7", 12, true));
        all.put("has 7 node%3A7 12 tell", new Has("7", "node:7", 12, false));
        all.put("next 7 77b7", new Next("7", List.of(relay)));
        all.put("takes 7 first ", new Takes("7", true, List.of()));
        all.put("takes 7 more AAAB____77b7", new Takes("7", false, List.of(1, 0xffffff, relay)));
        return all;
    }

    @Test
    void nodes_of_all_versions_understand_each_other() throws IOException {
        Map<String, PlacementMessage> meanings = meanings();

        assertThat(Files.readAllLines(FILE)).containsExactlyElementsOf(meanings.keySet());
        meanings.forEach((said, meaning) -> {
            assertThat(PlacementMessage.parse(said)).containsExactly(meaning);
            assertThat(PlacementMessage.write(List.of(meaning))).containsExactly(said);
        });
    }

    @Test
    void what_is_unknown_or_broken_is_left_out() {
        assertThat(PlacementMessage.parse("contenders relay;has 7 b;has 7 b many ask;next 7 ?;gone 7 and-more"))
                .containsExactly(new Gone("7"));
    }

    @Test
    void a_full_message_fits_in_a_text() {
        String id = "123e4567-e89b-12d3-a456-426614174000";
        List<Integer> max = Collections.nCopies(PlacementMessage.MAX_KEYS, 0xffffff);

        assertThat(PlacementMessage.write(List.of(new Takes(id, true, max))))
                .allMatch(text -> text.length() <= Messages.MAX_LENGTH);
    }
}
