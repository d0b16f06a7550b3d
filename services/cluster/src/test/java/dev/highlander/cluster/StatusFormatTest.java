package dev.highlander.cluster;

import static dev.highlander.cluster.Wire.SECRET;
import static dev.highlander.cluster.Wire.WRONG_SECRET;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.cluster.StatusFormat.Question;
import dev.highlander.cluster.StatusFormat.Visit;
import dev.highlander.lock.Messages;
import java.io.IOException;
import java.net.ProtocolException;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Members read status questions, and reject everything that only looks like one. */
@Tag("thorough")
class StatusFormatTest {
    private static final UUID ID = new UUID(1, 2);

    private static StatusFormat sealed(String cluster, ClusterSecret secret) {
        return new StatusFormat(cluster, new Seal(secret, cluster, problem -> {}));
    }

    private static byte[] question(StatusFormat by) {
        return by.writeQuestion(new Question(ID, Optional.empty()));
    }

    private static UUID read(StatusFormat by, byte[] question) throws IOException {
        return by.readQuestion(question, 0, question.length).id();
    }

    @Test
    void a_question_to_this_cluster_is_read() throws Exception {
        assertThat(read(new StatusFormat("orders", null), question(new StatusFormat("orders", null))))
                .isEqualTo(ID);
        assertThat(read(sealed("orders", SECRET), question(sealed("orders", SECRET))))
                .isEqualTo(ID);
    }

    @Test
    void texts_are_read_in_questions_and_answers() throws Exception {
        StatusFormat format = sealed("orders", SECRET);
        Visit visit = new Visit(new UUID(3, 4), "default", List.of("a".repeat(Messages.MAX_LENGTH), "b"));
        Question question = new Question(ID, Optional.of(visit));
        byte[] asked = format.writeQuestion(question);
        byte[] answer = format.writeAnswer(ID, List.of("c"));

        assertThat(format.readQuestion(asked, 0, asked.length)).isEqualTo(question);
        assertThat(format.readAnswer(ID, StatusFormat::texts, answer, 0, answer.length))
                .containsExactly("c");
        assertThatThrownBy(() -> format.readAnswer(new UUID(5, 6), StatusFormat::texts, answer, 0, answer.length))
                .hasMessageContaining("another status request");
    }

    @Test
    void one_to_another_cluster_or_with_another_secret_is_not() {
        assertThatThrownBy(() -> read(new StatusFormat("orders", null), question(new StatusFormat("mails", null))))
                .isInstanceOf(ProtocolException.class);
        assertThatThrownBy(() -> read(sealed("orders", SECRET), question(sealed("orders", WRONG_SECRET))))
                .isInstanceOf(ProtocolException.class);
        assertThatThrownBy(() -> read(sealed("orders", SECRET), question(new StatusFormat("orders", null))))
                .isInstanceOf(ProtocolException.class);
    }

    @Test
    void one_that_was_recorded_is_read_once() throws Exception {
        StatusFormat member = sealed("orders", SECRET);
        byte[] question = question(sealed("orders", SECRET));
        assertThat(read(member, question)).isEqualTo(ID);

        assertThatThrownBy(() -> read(member, question)).isInstanceOf(ProtocolException.class);
    }

    @Test
    void no_bytes_break_it() throws IOException {
        StatusFormat member = new StatusFormat("orders", null);
        Visit visit = new Visit(ID, "default", List.of("text"));
        byte[] question = member.writeQuestion(new Question(ID, Optional.of(visit)));
        Random random = new Random(7);
        for (int i = 0; i < 2000; i++) {
            byte[] bytes = question.clone();
            bytes[8 + random.nextInt(bytes.length - 8)] = (byte) random.nextInt();
            int length = 8 + random.nextInt(bytes.length - 7);
            for (boolean asked : new boolean[] {true, false}) {
                try {
                    Object _ = asked
                            ? member.readQuestion(bytes, 0, length)
                            : member.readAnswer(ID, StatusFormat::status, bytes, 0, length);
                } catch (ProtocolException e) {
                    // This is expected.
                }
            }
        }
    }
}
