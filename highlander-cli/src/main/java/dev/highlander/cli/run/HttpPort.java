package dev.highlander.cli.run;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Answers one HTTP request on each connection. One daemon thread does all work, without blocking.
 *
 * <p>The JDK's server is not used: it keeps whole headers in memory, and rejects new clients while slow clients use up its
 * connections. This class needs little memory, and closes the oldest connection to make room for a new one.
 */
final class HttpPort {
    /** Each connection takes a file descriptor. If descriptors run out, highlander can't extend the guard's deadline. */
    static final int MOST_CONNECTIONS = 64;

    private static final long LONGEST_EXCHANGE_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long LOOK_MILLIS = 1000;
    /** The pause after a failed accept, for example with too many open files. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final class Client {
        private final SocketChannel channel;
        private final long deadline = System.nanoTime() + LONGEST_EXCHANGE_NANOS;
        private final RequestHead request = new RequestHead();
        private @Nullable ByteBuffer reply;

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
            server.bind(wanted, 2 * MOST_CONNECTIONS)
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

    /** Answers until the process ends. {@code replies} gives all bytes of a reply, and must not block. */
    void serve(Function<RequestHead, byte[]> replies) {
        Thread thread = new Thread(() -> listen(replies), "highlander-http");
        thread.setDaemon(true);
        thread.start();
    }

    private void listen(Function<RequestHead, byte[]> replies) {
        while (true) {
            try {
                selector.select(key -> talk(key, replies), LOOK_MILLIS);
                accept();
            } catch (IOException e) {
                LockSupport.parkNanos(PAUSE_NANOS);
            }
            while (!clients.isEmpty()
                    && (clients.size() > MOST_CONNECTIONS || System.nanoTime() - oldest().deadline > 0)) {
                close(oldest());
            }
        }
    }

    private Client oldest() {
        return clients.iterator().next();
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

    private void talk(SelectionKey key, Function<RequestHead, byte[]> replies) {
        if (!(key.attachment() instanceof Client client)) {
            return;
        }
        try {
            if (key.isReadable() && client.channel.read(in.clear()) < 0) {
                close(client);
                return;
            }
            if (client.reply == null && client.request.add(in.flip())) {
                client.reply = ByteBuffer.wrap(replies.apply(client.request));
            }
            if (client.reply != null && client.reply.hasRemaining()) {
                write(key, client.channel, client.reply);
            }
        } catch (IOException | RuntimeException e) {
            close(client);
        }
    }

    /** Leaves the close to the client. Closing with unread input would reset the connection, and the reply might be lost. */
    private static void write(SelectionKey key, SocketChannel channel, ByteBuffer reply) throws IOException {
        channel.write(reply);
        key.interestOps(reply.hasRemaining() ? SelectionKey.OP_WRITE : SelectionKey.OP_READ);
        if (!reply.hasRemaining()) {
            channel.shutdownOutput();
        }
    }

    private void close(Client client) {
        clients.remove(client);
        try {
            client.channel.close();
        } catch (IOException e) {
            // The connection is gone either way.
        }
    }
}
