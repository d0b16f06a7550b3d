package dev.highlander.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cluster.internal.protocol.ClusterKey;
import dev.highlander.cluster.internal.protocol.ClusterMessage;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Ack;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Ask;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Beat;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Change;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Confirms;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Goodbye;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Grants;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Overlapped;
import dev.highlander.cluster.internal.protocol.ClusterMessage.PossibleHolders;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Refuses;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Report;
import dev.highlander.cluster.internal.protocol.ClusterMessage.ReportedTerm;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Revoked;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Revokes;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Rival;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Said;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Stage;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Term;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Told;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Who;
import dev.highlander.cluster.internal.protocol.Peer;
import dev.highlander.cluster.internal.protocol.ViewId;
import dev.highlander.lock.Key;
import dev.highlander.lock.Loss;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/**
 * Members of different versions form one cluster, so each has to read the messages of the others. The files have the format between
 * members, so never change a line or its sample. Add a line for each new kind of message.
 */
class PromisedMessagesTest {
    private static final Path FOLDER = Path.of("src/test/resources/promises");

    private static final Peer PEER = new Peer(1, -2);
    private static final ViewId VIEW = new ViewId(3, PEER);
    private static final ClusterKey TEXT = new ClusterKey("default", Key.of("mail-relay"));
    private static final ClusterKey NUMBER = new ClusterKey("", Key.number(-42));
    private static final ClusterKey PAIR = new ClusterKey("", Key.pair(-1, 7));
    private static final Who WHO = new Who("node-ä", new UUID(5, -6), 5000, 2);
    private static final Contender WINNER =
            new Contender("node-ä", new UUID(5, -6), 7, Instant.parse("2026-01-02T03:04:05.000006Z"));
    private static final Contender LOSER = new Contender("node-b", new UUID(-7, 8), 6, Instant.EPOCH);

    private static final Map<String, ClusterMessage> SAMPLES = new TreeMap<>(Map.ofEntries(
            Map.entry(
                    "report",
                    new Report(
                            VIEW,
                            4,
                            5,
                            WHO,
                            6,
                            new PossibleHolders(true, List.of(PEER)),
                            List.of(
                                    new ReportedTerm(TEXT, 7, 8, Stage.STARTING),
                                    new ReportedTerm(NUMBER, 9, 10, Stage.RUNNING),
                                    new ReportedTerm(PAIR, 11, 12, Stage.ENDING)),
                            List.of(TEXT))),
            Map.entry("change", new Change(VIEW, List.of(new Term(TEXT, 4)), List.of(NUMBER), List.of(PAIR), 5)),
            Map.entry("beat", new Beat(VIEW, 4, 5)),
            Map.entry("ack", new Ack(VIEW, 4, 5)),
            Map.entry("grants", new Grants(VIEW, 4, List.of(new Term(TEXT, 5)))),
            Map.entry("confirms", new Confirms(VIEW, 4, List.of(new Term(TEXT, 5)), 6, false)),
            Map.entry("confirms-open", new Confirms(VIEW, 4, List.of(), 6, true)),
            Map.entry(
                    "revokes",
                    new Revokes(
                            VIEW,
                            List.of(
                                    new Revoked(TEXT, 4, Loss.CONFLICT, Optional.of(new Rival(PEER, WINNER))),
                                    new Revoked(TEXT, 5, Loss.DISCONNECTED, Optional.empty()),
                                    new Revoked(TEXT, 6, Loss.EXPIRED, Optional.empty()),
                                    new Revoked(TEXT, 7, Loss.QUORUM, Optional.empty()),
                                    new Revoked(TEXT, 8, Loss.REVOKED, Optional.empty())))),
            Map.entry("refuses", new Refuses(VIEW, WHO)),
            Map.entry("ask", new Ask(VIEW, 4, TEXT)),
            Map.entry("told", new Told(VIEW, 4, Optional.of(WINNER))),
            Map.entry("told-nobody", new Told(VIEW, 4, Optional.empty())),
            Map.entry(
                    "overlapped",
                    new Overlapped(
                            VIEW,
                            new Overlap(Key.of("mail-relay"), WINNER, LOSER, Instant.EPOCH, Instant.ofEpochSecond(1)))),
            Map.entry("said", new Said(VIEW, "default", "who mail-relay")),
            Map.entry("goodbye", new Goodbye(VIEW, new PossibleHolders(false, List.of(PEER))))));

    @Test
    void each_message_is_written_in_the_recorded_format() throws Exception {
        assertThat(SAMPLES.entrySet().stream()
                        .map(each -> each.getKey() + " " + HexFormat.of().formatHex(WireFormat.write(each.getValue()))))
                .containsExactlyElementsOf(Files.readAllLines(FOLDER.resolve("messages.txt")));
    }

    @Test
    void each_recorded_message_is_read() throws Exception {
        for (String line : Files.readAllLines(FOLDER.resolve("messages.txt"))) {
            String[] nameAndBytes = line.split(" ", 2);
            byte[] bytes = HexFormat.of().parseHex(nameAndBytes[1]);
            assertThat(WireFormat.read(bytes, 0, bytes.length)).isEqualTo(SAMPLES.get(nameAndBytes[0]));
        }
    }

    @Test
    void each_kind_of_message_is_recorded() {
        assertThat(SAMPLES.values().stream().<Class<?>>map(Object::getClass))
                .as("Add a sample for each new kind, and its line to messages.txt")
                .contains(ClusterMessage.class.getPermittedSubclasses());
    }

    @Test
    void each_recorded_sealed_message_is_opened() throws Exception {
        byte[] sealed = HexFormat.of()
                .parseHex(Files.readString(FOLDER.resolve("sealed.txt")).strip());
        Seal seal = new Seal(new ClusterSecret("a secret of more than sixteen characters"), "orders", problem -> {});

        assertThat(seal.open(sealed, 0, sealed.length)).isEqualTo("a message".getBytes(StandardCharsets.UTF_8));
    }
}
