package dev.highlander.internal.shared;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.job.RunRequestMessage;
import dev.highlander.internal.location.LocationMessage;
import dev.highlander.internal.placement.PlacementMessage;
import dev.highlander.internal.request.MoveMessage;
import dev.highlander.internal.request.StandstillMessage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each kind of message between nodes has a recorded sample. The tests of each type read and write these samples. */
class PromisedTextsTest {
    @Test
    void each_kind_of_message_is_recorded() throws IOException {
        assertRecorded(LocationMessage.class, "locations.txt", LocationMessage::parse);
        assertRecorded(MoveMessage.class, "moves.txt", MoveMessage::parse);
        assertRecorded(StandstillMessage.class, "standstills.txt", StandstillMessage::parse);
        assertRecorded(GossipMessage.class, "gossip.txt", GossipMessage::parse);
        assertRecorded(PlacementMessage.class, "placements.txt", PlacementMessage::parse);
        assertRecorded(RunRequestMessage.class, "run-now.txt", RunRequestMessage::parse);
    }

    private static <M> void assertRecorded(Class<M> type, String name, Function<String, List<M>> parser)
            throws IOException {
        Path file = Path.of("src/test/resources/promises", name);

        assertThat(Files.readAllLines(file).stream()
                        .flatMap(line -> parser.apply(line).stream())
                        .<Class<?>>map(Object::getClass))
                .as("Add a line to %s for each new kind, and its meaning to %sTest", file, type.getSimpleName())
                .containsAll(kinds(type).toList());
    }

    private static Stream<Class<?>> kinds(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses()).flatMap(PromisedTextsTest::kinds)
                : Stream.of(type);
    }
}
