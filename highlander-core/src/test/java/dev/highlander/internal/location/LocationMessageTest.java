package dev.highlander.internal.location;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.location.LocationMessage.At;
import dev.highlander.internal.location.LocationMessage.Gone;
import dev.highlander.internal.location.LocationMessage.Who;
import dev.highlander.lock.Key;
import dev.highlander.lock.Messages;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Nodes of different versions tell each other where keys are. The file has the format between nodes, so never change a line or what it
 * means here. A new kind of message gets a new line.
 */
class LocationMessageTest {
    private static final Path FILE = Path.of("src/test/resources/promises/locations.txt");
    private static final String RUN = "00112233-4455-6677-8899-aabbccddeeff";

    private static Map<String, LocationMessage> meanings() {
        Map<String, LocationMessage> all = new TreeMap<>();
        all.put(
                "at " + RUN
                        + " caf%C3%A9+relay running 17592186044420 1797570000000 node%3A7 http%3A%2F%2F10.0.0.5%3A8080%2F",
                new At(
                        RUN,
                        ReportedLocation.at(
                                Key.of("caf\u00e9 relay"),
                                "node:7",
                                true,
                                Optional.of(URI.create("http://10.0.0.5:8080/")),
                                OptionalLong.of(17_592_186_044_420L),
                                Optional.of(Instant.ofEpochMilli(1_797_570_000_000L)))));
        all.put(
                "at " + RUN + " %23-1%3A7 held - - node-a -",
                new At(
                        RUN,
                        ReportedLocation.at(
                                Key.pair(-1, 7),
                                "node-a",
                                false,
                                Optional.empty(),
                                OptionalLong.empty(),
                                Optional.empty())));
        all.put("gone " + RUN + " mail-relay", new Gone(RUN, Key.of("mail-relay")));
        all.put("who mail-relay", new Who(Key.of("mail-relay")));
        return all;
    }

    @Test
    void nodes_of_all_versions_understand_each_other() throws IOException {
        Map<String, LocationMessage> meanings = meanings();

        assertThat(Files.readAllLines(FILE)).containsExactlyElementsOf(meanings.keySet());
        meanings.forEach((said, meaning) -> {
            assertThat(LocationMessage.parse(said)).containsExactly(meaning);
            assertThat(LocationMessage.write(List.of(meaning))).containsExactly(said);
        });
    }

    @Test
    void what_is_unknown_or_broken_is_left_out_and_the_rest_is_read() {
        assertThat(LocationMessage.parse("who a;step-down b;;who;at x y;who %zz;who %23x;who b and-more"))
                .containsExactly(new Who(Key.of("a")), new Who(Key.of("b")));
        assertThat(LocationMessage.parse("at run key running many 1 node -")).isEmpty();
        assertThat(LocationMessage.parse("at run key running 1 9999999999999999999 node -"))
                .isEmpty();
        assertThat(LocationMessage.parse("at run key running 1 1 node not%20a%20URI"))
                .isEmpty();
    }

    @Test
    void many_messages_take_few_texts_and_the_longest_fits_in_one() {
        LocationMessage longest = new At(
                RUN,
                ReportedLocation.at(
                        Key.of("\u00e9".repeat(100)),
                        "\u00e9".repeat(31),
                        true,
                        Optional.of(URI.create("a:" + "/".repeat(LocationMessage.MAX_ADDRESS_LENGTH - 2))),
                        OptionalLong.of(Long.MIN_VALUE),
                        Optional.of(Instant.ofEpochMilli(Long.MIN_VALUE))));
        List<LocationMessage> many = Collections.nCopies(1000, new Who(Key.of("relay")));

        assertThat(LocationMessage.write(List.of(longest)))
                .singleElement()
                .satisfies(text -> assertThat(text.length()).isLessThan(Messages.MAX_LENGTH));
        List<String> texts = LocationMessage.write(many);
        assertThat(texts).hasSize(3).allMatch(text -> text.length() <= Messages.MAX_LENGTH);
        assertThat(texts.stream().flatMap(text -> LocationMessage.parse(text).stream()))
                .isEqualTo(many);
        assertThat(texts).allMatch(LocationMessage::asks);
        assertThat(LocationMessage.asks("at x who held - - who -")).isFalse();
    }
}
