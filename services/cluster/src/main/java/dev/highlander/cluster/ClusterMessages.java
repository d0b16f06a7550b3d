package dev.highlander.cluster;

import dev.highlander.cluster.internal.protocol.Mailbox;
import dev.highlander.internal.thread.Daemons;
import dev.highlander.lock.Messages;
import dev.highlander.lock.Namespace;
import dev.highlander.spi.MessageBoard;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Exchanges messages with the nodes of a peer cluster, for a program that is not a member. One of the members relays the
 * messages. {@link ClusterBuilder#visit} opens such an exchange.
 */
public final class ClusterMessages {
    /** How long to wait for a text to send. The member is asked for new texts after this time, even if there is none to send. */
    private static final int LOOK_MILLIS = 50;
    /** The most texts to send with one question. */
    private static final int MAX_TEXTS = 10;

    private final StatusFormat format;
    private final String namespace;
    private final List<HostPort> members;
    private final Duration timeout;
    private final UUID visitor = UUID.randomUUID();
    private final BlockingQueue<String> waiting = new LinkedBlockingQueue<>();
    private final MessageBoard board = new MessageBoard(waiting::add, () -> {}, Mailbox.ANSWER_TIME);
    private int asked;
    private volatile boolean over;

    /**
     * The work of a program that exchanges messages with the nodes.
     *
     * @param <T> the result
     */
    @FunctionalInterface
    public interface Visit<T> {
        /** Does the work. This is called once, and {@code messages} can be used until it returns. */
        T with(Messages messages) throws InterruptedException;
    }

    /** {@code timeout} is how long each member may take to answer. */
    ClusterMessages(StatusFormat format, Namespace namespace, List<HostPort> members, Duration timeout) {
        this.format = format;
        this.namespace = namespace.name();
        this.members = members;
        this.timeout = timeout;
    }

    <T> T carryFor(Visit<T> visit) {
        if (ask(List.of()).isEmpty()) { // after an answer, the member keeps texts for this visitor
            throw new UnavailableException("No member of the cluster " + format.cluster()
                    + " answers a request. Use the same peers, cluster name and secret as its nodes.");
        }
        Thread carrier = Daemons.thread("highlander-messages", this::carry);
        carrier.start();
        try {
            try {
                return visit.with(board);
            } finally {
                over = true;
                carrier.join();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new UnavailableException("Interrupted while waiting for the cluster's answer.");
        }
    }

    /** Sends texts, and returns the texts that a member has kept. Asks the next member if one does not answer. */
    private Optional<List<String>> ask(List<String> texts) {
        StatusFormat.Visit visit = new StatusFormat.Visit(visitor, namespace, texts);
        for (int attempts = 0; attempts < members.size(); attempts++) {
            try {
                return Optional.of(StatusClient.visit(members.get(asked), format, visit, timeout));
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                return Optional.empty();
            } catch (Exception _) {
                asked = (asked + 1) % members.size();
            }
        }
        return Optional.empty();
    }

    /** Sends and fetches texts until the visit ends. Texts may get lost, so a visitor that gets no answer has to ask again. */
    private void carry() {
        try {
            while (!over || !waiting.isEmpty()) {
                List<String> texts = new ArrayList<>();
                String first = waiting.poll(LOOK_MILLIS, TimeUnit.MILLISECONDS);
                if (first != null) {
                    texts.add(first);
                    waiting.drainTo(texts, MAX_TEXTS - 1);
                }
                ask(texts).ifPresent(heard -> heard.forEach(board::arrived));
            }
        } catch (InterruptedException _) {
            // This can't happen, because no other code has a reference to this thread.
        }
    }
}
