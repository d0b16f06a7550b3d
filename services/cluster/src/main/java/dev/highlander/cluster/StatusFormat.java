package dev.highlander.cluster;

import dev.highlander.cluster.internal.protocol.MemberStatus;
import dev.highlander.lock.Messages;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jgroups.util.ByteArray;
import org.jspecify.annotations.Nullable;

/**
 * The byte format of questions from programs that are not members, and of the answers. Such a program connects to the port of a member.
 * It asks for the status, or it exchanges texts with the members.
 *
 * @param seal null in a cluster without a secret
 */
record StatusFormat(String cluster, @Nullable Seal seal) {
    /** The first bytes of each question and answer. A frame of JGroups begins with a version in two bytes, so it looks different. */
    private static final byte[] MARK = "HLwho 1\n".getBytes(StandardCharsets.US_ASCII);

    /** The status. {@code members} lists the members of the view as {@code host:port}. */
    record Answer(List<String> members, MemberStatus status) {}

    /** A question. It asks for the status unless it has a {@code visit}. */
    record Question(UUID id, Optional<Visit> visit) {}

    /**
     * Texts for the members of a namespace. The answer has the texts of members since the last visit. A program gives the same
     * {@code visitor} in all its questions.
     */
    record Visit(UUID visitor, String namespace, List<String> texts) {}

    static boolean isQuestionOrAnswer(byte[] frame, int offset, int length) {
        return length >= MARK.length && Arrays.equals(frame, offset, offset + MARK.length, MARK, 0, MARK.length);
    }

    byte[] writeQuestion(Question question) {
        WireWriter out = new WireWriter();
        out.writeText(cluster);
        out.writeUuid(question.id);
        question.visit.ifPresent(visit -> {
            out.writeUuid(visit.visitor);
            out.writeText(visit.namespace);
            out.list(visit.texts, WireWriter::writeText);
        });
        return frame(out);
    }

    Question readQuestion(byte[] frame, int offset, int length) throws IOException {
        Question question = read(frame, offset, length, in -> {
            if (!in.readText().equals(cluster)) {
                throw new ProtocolException("a status request for another cluster");
            }
            UUID id = in.readUuid();
            return in.available() == 0
                    ? new Question(id, Optional.empty())
                    : new Question(id, Optional.of(new Visit(in.readUuid(), in.readText(), texts(in))));
        });
        if (seal != null && !seal.recordIfNew(frame, offset + MARK.length)) {
            throw new ProtocolException("a replayed status request");
        }
        return question;
    }

    /** Answers the question {@code id} with a status. */
    byte[] writeAnswer(UUID id, Answer answer) {
        WireWriter out = new WireWriter();
        out.writeUuid(id);
        out.list(answer.members, WireWriter::writeText);
        WireFormat.status(out, answer.status);
        return frame(out);
    }

    /** Answers the question {@code id} with texts. */
    byte[] writeAnswer(UUID id, List<String> texts) {
        WireWriter out = new WireWriter();
        out.writeUuid(id);
        out.list(texts, WireWriter::writeText);
        return frame(out);
    }

    /** Reads the answer to the question {@code id}, whose content is read by {@link #status} or {@link #texts}. */
    <A> A readAnswer(UUID id, WireReader.Element<A> content, byte[] frame, int offset, int length) throws IOException {
        return read(frame, offset, length, in -> {
            if (!in.readUuid().equals(id)) {
                throw new ProtocolException("an answer to another status request");
            }
            return content.read(in);
        });
    }

    static Answer status(WireReader in) throws IOException {
        return new Answer(in.list(WireReader::readText), WireFormat.status(in));
    }

    static List<String> texts(WireReader in) throws IOException {
        return in.list(each -> each.readText(Messages.MAX_LENGTH));
    }

    private byte[] frame(WireWriter body) {
        byte[] bytes = body.bytes();
        if (seal != null) {
            try {
                bytes = seal.close(new ByteArray(bytes));
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("A message can't be encrypted.", e);
            }
        }
        byte[] frame = Arrays.copyOf(MARK, MARK.length + bytes.length);
        System.arraycopy(bytes, 0, frame, MARK.length, bytes.length);
        return frame;
    }

    private <T> T read(byte[] frame, int offset, int length, WireReader.Element<T> body) throws IOException {
        if (!isQuestionOrAnswer(frame, offset, length)) {
            throw new ProtocolException("not a status request or an answer to one");
        }
        int from = offset + MARK.length;
        int left = length - MARK.length;
        if (seal == null) {
            return WireReader.read(frame, from, left, body);
        }
        try {
            byte[] plain = seal.open(frame, from, left);
            return WireReader.read(plain, 0, plain.length, body);
        } catch (GeneralSecurityException _) {
            throw new ProtocolException("a status message that is not encrypted with this secret");
        }
    }
}
