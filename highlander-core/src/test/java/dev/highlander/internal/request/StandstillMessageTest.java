package dev.highlander.internal.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Standstill;
import dev.highlander.Standstill.Kind;
import dev.highlander.internal.request.StandstillMessage.Begin;
import dev.highlander.internal.request.StandstillMessage.End;
import dev.highlander.internal.request.StandstillMessage.Here;
import dev.highlander.internal.request.StandstillMessage.ListStandstills;
import dev.highlander.internal.request.StandstillMessage.Present;
import dev.highlander.internal.request.StandstillMessage.Roll;
import dev.highlander.internal.request.StandstillMessage.Stand;
import dev.highlander.internal.request.StandstillMessage.Subject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The file has the messages that nodes of all versions exchange. Never change a line or its meaning; add new ones. */
class StandstillMessageTest {
    private static final Path FILE = Path.of("src/test/resources/promises/standstills.txt");
    private static final Instant AT = Instant.ofEpochMilli(1766);

    private static Map<String, StandstillMessage> meanings() {
        Map<String, StandstillMessage> all = new TreeMap<>();
        all.put("go key mail+relay 1766 anna", new End(new Subject(Kind.KEY, "mail relay"), AT, "anna"));
        all.put(
                "standstill node web-1 1766 lasting anna",
                new Begin(new Standstill(Kind.NODE, "web-1", "anna", AT, true)));
        all.put("standstills", new ListStandstills());
        all.put(
                "stands key mail+relay 1766 passing anna",
                new Present(new Standstill(Kind.KEY, "mail relay", "anna", AT, false)));
        all.put("roll 9 all", new Roll("9", Optional.empty()));
        all.put("roll 9 node web-1", new Roll("9", Optional.of(new Subject(Kind.NODE, "web-1"))));
        all.put(
                "here 9 7 web-1%3A417 web-1 3 still No. 1 web-1",
                new Here("9", "7", "web-1:417", "web-1", 3, Stand.STILL, "No.", List.of("web-1"), "", false, ""));
        all.put(
                "here 9 7 c c 0 still  0  copies",
                new Here("9", "7", "c", "c", 0, Stand.STILL, "", List.of(), "", true, ""));
        all.put(
                "here 9 7 b b 0 apart  0 Refused.",
                new Here("9", "7", "b", "b", 0, Stand.APART, "", List.of(), "Refused.", false, ""));
        all.put(
                "here 9 7 d d 0 free  0   billing",
                new Here("9", "7", "d", "d", 0, Stand.FREE, "", List.of(), "", false, "billing"));
        return all;
    }

    @Test
    void nodes_of_all_versions_understand_each_other() throws IOException {
        Map<String, StandstillMessage> meanings = meanings();

        assertThat(Files.readAllLines(FILE)).containsExactlyElementsOf(meanings.keySet());
        meanings.forEach((said, meaning) -> {
            assertThat(StandstillMessage.parse(said)).containsExactly(meaning);
            assertThat(StandstillMessage.write(meaning)).isEqualTo(said);
        });
    }

    @Test
    void broken_messages_are_left_out() {
        assertThat(
                        StandstillMessage.parse(
                                "standstill city a 1 lasting b;standstill node a b lasting c;go node a 1;roll 9;here 9 7 a a 3 still  2 a;here 9 7 a%0Ab a 3 still  0"))
                .isEmpty();
    }
}
