package dev.highlander.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cluster.StatusFormat.Answer;
import dev.highlander.cluster.StatusFormat.Question;
import dev.highlander.cluster.StatusFormat.Visit;
import dev.highlander.cluster.internal.protocol.ClusterKey;
import dev.highlander.cluster.internal.protocol.ClusterMessage.ReportedTerm;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Stage;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Who;
import dev.highlander.cluster.internal.protocol.MemberStatus;
import dev.highlander.lock.Key;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/**
 * The command line of one version asks members of another for their status, and exchanges texts with them. The file has the format of the
 * questions and answers, so never change a line or its sample.
 */
class PromisedVisitsTest {
    private static final Path FILE = Path.of("src/test/resources/promises/visits.txt");
    private static final StatusFormat FORMAT = new StatusFormat("orders", null);
    private static final UUID ID = new UUID(1, -2);
    private static final List<String> TEXTS = List.of("who mail-relay", "standstills");

    @Test
    void questions_are_written_and_read_in_the_recorded_format() throws IOException {
        assertQuestion("status-question", new Question(ID, Optional.empty()));
        assertQuestion("texts-question", new Question(ID, Optional.of(new Visit(new UUID(3, 4), "default", TEXTS))));
        assertQuestion("names-question", new Question(ID, Optional.of(MemberNames.QUESTION)));
    }

    private static void assertQuestion(String name, Question question) throws IOException {
        byte[] frame = assertRecorded(name, FORMAT.writeQuestion(question));

        assertThat(FORMAT.readQuestion(frame, 0, frame.length)).isEqualTo(question);
    }

    @Test
    void a_status_is_written_and_read_in_the_recorded_format() throws IOException {
        ClusterKey key = new ClusterKey("default", Key.of("mail-relay"));
        UUID run = new UUID(5, -6);
        Answer answer = new Answer(
                List.of("10.0.0.5:7800"),
                new MemberStatus(
                        new Who("node-a", run, 5000, 2),
                        List.of(new ReportedTerm(key, 7, 8, Stage.RUNNING)),
                        List.of(new ClusterKey("", Key.pair(-1, 7))),
                        Optional.of(List.of(new MemberStatus.Known(
                                key, new Contender("node-a", run, 7, Instant.ofEpochSecond(9)))))));

        byte[] frame = assertRecorded("status-answer", FORMAT.writeAnswer(ID, answer));

        assertThat(FORMAT.readAnswer(ID, StatusFormat::status, frame, 0, frame.length))
                .isEqualTo(answer);
    }

    @Test
    void texts_are_written_and_read_in_the_recorded_format() throws IOException {
        byte[] frame = assertRecorded("texts-answer", FORMAT.writeAnswer(ID, TEXTS));

        assertThat(FORMAT.readAnswer(ID, StatusFormat::texts, frame, 0, frame.length))
                .isEqualTo(TEXTS);
    }

    private static byte[] assertRecorded(String name, byte[] frame) throws IOException {
        assertThat(Files.readAllLines(FILE))
                .contains(name + " " + HexFormat.of().formatHex(frame));
        return frame;
    }
}
