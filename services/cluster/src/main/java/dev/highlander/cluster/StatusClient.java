package dev.highlander.cluster;

import dev.highlander.cluster.StatusFormat.Question;
import dev.highlander.cluster.StatusFormat.Visit;
import java.io.DataInput;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jgroups.Address;
import org.jgroups.blocks.cs.Connection;
import org.jgroups.blocks.cs.ConnectionListener;
import org.jgroups.blocks.cs.Receiver;
import org.jgroups.blocks.cs.TcpClient;

/**
 * Asks one member a question, over a separate connection.
 *
 * @param <A> the answer
 */
final class StatusClient<A> implements Receiver, ConnectionListener {
    /** This is enough for the status of more than a hundred thousand keys. */
    private static final int MAX_ANSWER_BYTES = 1 << 26;

    private static final int MAX_CONNECTIONS = 3;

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
     * Asks for the status. Blocks for at most {@code timeout} to connect, and for as long again until the answer comes.
     * Both times begin again if the member closes the connection.
     *
     * @throws Exception if the member does not answer
     */
    static StatusFormat.Answer status(HostPort member, StatusFormat format, Duration timeout) throws Exception {
        return new StatusClient<>(format, Optional.empty(), StatusFormat::status).ask(member, timeout, MAX_CONNECTIONS);
    }

    /**
     * Sends texts to the members, and returns the texts of members since the last visit. Blocks as {@link #status} does.
     *
     * @throws Exception if the member does not answer
     */
    static List<String> visit(HostPort member, StatusFormat format, Visit visit, Duration timeout) throws Exception {
        int connections = visit.texts().isEmpty() ? MAX_CONNECTIONS : 1; // The texts may have arrived already.
        return new StatusClient<>(format, Optional.of(visit), StatusFormat::texts).ask(member, timeout, connections);
    }

    /**
     * Asks again if the connection breaks. A healthy member closes the connections of all non-members shortly after each new
     * view, and any connection whose first bytes come late.
     */
    private A ask(HostPort member, Duration timeout, int connections) throws Exception {
        try {
            return askOnce(member, timeout);
        } catch (ExecutionException | SocketException e) {
            if (connections == 1 || e instanceof ConnectException || e instanceof NoRouteToHostException) {
                throw e;
            }
            return new StatusClient<>(format, question.visit(), content).ask(member, timeout, connections - 1);
        }
    }

    private A askOnce(HostPort member, Duration timeout) throws Exception {
        InetSocketAddress address = member.resolve("peer");
        byte[] frame = format.writeQuestion(question);
        boolean useVirtualThreads = false; // the application may occupy their carriers
        try (TcpClient connection =
                new TcpClient(null, 0, address.getAddress(), address.getPort(), useVirtualThreads)) {
            connection
                    .socketConnectionTimeout((int) timeout.toMillis())
                    .usePeerConnections(true) // Members expect the address of the sender first.
                    .setMaxLength(MAX_ANSWER_BYTES)
                    .receiver(this);
            connection.addConnectionListener(this);
            connection.start();
            connection.send(frame, 0, frame.length);
            return answer.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public void connectionEstablished(Connection connection) {}

    @Override
    public void connectionClosed(Connection connection) {
        answer.completeExceptionally(new EOFException("The member has closed the connection."));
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
        } catch (IOException _) {
            // This frame is not the answer. The answer may still come.
        }
    }
}
