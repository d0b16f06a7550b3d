package dev.highlander.cli.run;

import dev.highlander.internal.thread.Daemons;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Answers one HTTP request on each connection. One daemon thread does all work, without blocking.
 *
 * <p>The JDK's server is not used: it keeps whole headers in memory, and rejects new clients while slow clients use up its
 * connections. This class needs little memory, and closes the oldest connection to make room for a new one.
 */
final class HttpPort {
    /** Each connection takes a file descriptor. If descriptors run out, highlander can't extend the guard's deadline. */
    static final int MAX_CONNECTIONS = 64;

    private static final long MAX_EXCHANGE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** A drain waits for its effect for over a minute. */
    private static final long MAX_WAIT_NANOS = TimeUnit.MINUTES.toNanos(3);

    private static final long LOOK_MILLIS = 1000;
    /** The pause after a failed accept, for example with too many open files. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** Gives the head and the body of the reply to a request. It must not block. */
    interface Replies {
        CompletableFuture<List<ByteBuffer>> to(IncomingRequest request);
    }

    private static final class Client {
        private final SocketChannel channel;
        private long deadline = System.nanoTime() + MAX_EXCHANGE_NANOS;
        private final IncomingRequest request = new IncomingRequest();
        private @Nullable CompletableFuture<List<ByteBuffer>> reply;

        Client(SocketChannel channel) {
            this.channel = channel;
        }
    }

    private final ServerSocketChannel server;
    private final InetSocketAddress address;
    private final Selector selector = Selector.open();
    private final ByteBuffer in = ByteBuffer.allocate(8192);
    private final Set<Client> clients = new LinkedHashSet<>(); // the oldest first

    HttpPort(InetSocketAddress wanted) throws IOException {
        server = ServerSocketChannel.open();
        try {
            server.bind(wanted, 2 * MAX_CONNECTIONS)
                    .configureBlocking(false)
                    .register(selector, SelectionKey.OP_ACCEPT);
            address = (InetSocketAddress) server.getLocalAddress();
        } catch (IOException e) {
            server.close();
            selector.close();
            throw e;
        }
    }

    InetSocketAddress address() {
        return address;
    }

    /** Answers until the process ends. */
    void serve(Replies replies) {
        Daemons.thread("highlander-http", () -> listen(replies)).start();
    }

    private void listen(Replies replies) {
        while (true) {
            try {
                selector.select(key -> talk(key, replies), LOOK_MILLIS);
                accept();
            } catch (IOException _) {
                LockSupport.parkNanos(PAUSE_NANOS);
            }
            for (Client client : List.copyOf(clients)) {
                if (clients.size() > MAX_CONNECTIONS || System.nanoTime() - client.deadline > 0) {
                    close(client);
                } else {
                    resumeIfAnswered(client);
                }
            }
        }
    }

    private void resumeIfAnswered(Client client) {
        SelectionKey key = client.channel.keyFor(selector);
        if (client.reply != null && client.reply.isDone() && key != null && key.interestOps() == 0) {
            client.deadline = System.nanoTime() + MAX_EXCHANGE_NANOS;
            key.interestOps(SelectionKey.OP_WRITE);
        }
    }

    /** Accepts one connection a round, so that a request is read before later connections push it out. */
    private void accept() throws IOException {
        SocketChannel channel = server.accept();
        if (channel != null) {
            Client client = new Client(channel);
            clients.add(client);
            channel.configureBlocking(false).register(selector, SelectionKey.OP_READ, client);
        }
    }

    private void talk(SelectionKey key, Replies replies) {
        if (!(key.attachment() instanceof Client client)) {
            return;
        }
        try {
            if (key.isReadable() && client.channel.read(in.clear()) < 0) {
                close(client);
                return;
            }
            if (client.reply == null && client.request.add(in.flip())) {
                client.reply = replies.to(client.request);
            }
            if (client.reply != null && client.reply.isDone()) {
                write(key, client.channel, client.reply.join());
            } else if (client.reply != null) {
                key.interestOps(0);
                client.deadline = System.nanoTime() + MAX_WAIT_NANOS;
                var _ = client.reply.whenComplete((_, _) -> selector.wakeup());
            }
        } catch (IOException | RuntimeException _) {
            close(client);
        }
    }

    /** Leaves the close to the client. Closing with unread input would reset the connection, and the reply might be lost. */
    private static void write(SelectionKey key, SocketChannel channel, List<ByteBuffer> reply) throws IOException {
        if (reply.stream().anyMatch(ByteBuffer::hasRemaining)) {
            channel.write(reply.toArray(ByteBuffer[]::new));
        }
        boolean isSent = reply.stream().noneMatch(ByteBuffer::hasRemaining);
        key.interestOps(isSent ? SelectionKey.OP_READ : SelectionKey.OP_WRITE);
        if (isSent) {
            channel.shutdownOutput();
        }
    }

    private void close(Client client) {
        clients.remove(client);
        try {
            client.channel.close();
        } catch (IOException _) {
            // The connection is gone either way.
        }
    }
}
