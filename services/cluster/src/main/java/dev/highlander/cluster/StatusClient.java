package dev.highlander.cluster;

import dev.highlander.cluster.StatusFormat.Question;
import dev.highlander.cluster.StatusFormat.Visit;
import java.io.DataInput;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jgroups.Address;
import org.jgroups.blocks.cs.Receiver;
import org.jgroups.blocks.cs.TcpClient;

/**
 * Asks one member a question, over a separate connection.
 *
 * @param <A> the answer
 */
final class StatusClient<A> implements Receiver {
    /** This is enough for the status of more than a hundred thousand keys. */
    private static final int MOST_ANSWER_BYTES = 1 << 26;

    private final StatusFormat format;
    private final Question question;
    private final WireReader.Element<A> content;
    private final CompletableFuture<A> answer = new CompletableFuture<>();

    private StatusClient(StatusFormat format, Optional<Visit> visit, WireReader.Element<A> content) {
        this.format = format;
        this.question = new Question(UUID.randomUUID(), visit);
        this.content = content;
    }

    /**
     * Asks for the status. Blocks for at most {@code patience} to connect, and for as long again until the answer comes.
     *
     * @throws Exception if the member does not answer
     */
    static StatusFormat.Answer status(HostPort member, StatusFormat format, Duration patience) throws Exception {
        return new StatusClient<>(format, Optional.empty(), StatusFormat::status).ask(member, patience);
    }

    /**
     * Sends texts to the members, and returns the texts of members since the last visit. Blocks as {@link #status} does.
     *
     * @throws Exception if the member does not answer
     */
    static List<String> visit(HostPort member, StatusFormat format, Visit visit, Duration patience) throws Exception {
        return new StatusClient<>(format, Optional.of(visit), StatusFormat::texts).ask(member, patience);
    }

    private A ask(HostPort member, Duration patience) throws Exception {
        InetSocketAddress address = member.resolve("peer");
        byte[] frame = format.writeQuestion(question);
        try (TcpClient connection = new TcpClient(null, 0, address.getAddress(), address.getPort())) {
            connection
                    .socketConnectionTimeout((int) patience.toMillis())
                    .usePeerConnections(true) // Members expect the address of the sender first.
                    .setMaxLength(MOST_ANSWER_BYTES)
                    .receiver(this);
            connection.start();
            connection.send(frame, 0, frame.length);
            return answer.get(patience.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public void receive(Address from, DataInput in, int length) throws IOException {
        byte[] frame = new byte[length];
        in.readFully(frame);
        receive(from, frame, 0, length);
    }

    @Override
    public void receive(Address from, byte[] frame, int offset, int length) {
        try {
            answer.complete(format.readAnswer(question.id(), content, frame, offset, length));
        } catch (IOException e) {
            // This frame is not the answer. The answer may still come.
        }
    }
}
