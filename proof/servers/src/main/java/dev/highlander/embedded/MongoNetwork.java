package dev.highlander.embedded;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The proxies of a {@link MongoReplicaSet}. Any of their connections can fall silent, and its bytes then arrive when the network heals. */
final class MongoNetwork implements AutoCloseable {
    /** With {@code enableTestCommands}, a member names its own port in the first message of each connection. */
    private static final Pattern SENDER = Pattern.compile("hostInfo\\x00.{4}[^\\x00]*:(\\d+)\\x00", Pattern.DOTALL);

    private final List<ServerSocket> listeners = new CopyOnWriteArrayList<>();
    private final Map<Integer, Integer> realPorts = new ConcurrentHashMap<>();
    private final Map<Socket, Link> clients = new ConcurrentHashMap<>();
    private volatile Cut cut = new Cut(_ -> false, new CompletableFuture<>());

    /** A connection to the member with the port {@code to}. {@code from} is the port of another member, or that of a client's socket. */
    record Link(boolean isFromMember, int from, int to) {}

    private record Cut(Predicate<Link> isSilent, CompletableFuture<Void> over) {}

    private interface Work {
        void run() throws IOException;
    }

    private interface Router {
        /** Returns the port of the member that a new connection wants. */
        int target(Socket client) throws IOException;
    }

    /** Starts a proxy to one member, and returns its port. */
    int proxyTo(int member) {
        int port = listen(_ -> member);
        realPorts.put(port, member);
        return port;
    }

    /** Starts a SOCKS5 proxy that leads only to the members, and returns its port. */
    int socksProxy() {
        return listen(client -> {
            DataInputStream in = new DataInputStream(client.getInputStream());
            in.skipNBytes(1); // version
            in.skipNBytes(in.readUnsignedByte()); // methods of login
            client.getOutputStream().write(new byte[] {5, 0});
            in.skipNBytes(8); // version, command, a reserved byte, and 127.0.0.1 with its type
            int port = in.readUnsignedShort();
            client.getOutputStream().write(new byte[] {5, 0, 0, 1, 0, 0, 0, 0, 0, 0});
            return Objects.requireNonNull(realPorts.get(port));
        });
    }

    /** Silences these connections, present and future, and heals all others. */
    synchronized void silence(Predicate<Link> isSilent) {
        Cut earlier = cut;
        cut = new Cut(isSilent, new CompletableFuture<>());
        earlier.over.complete(null);
    }

    /** Ends these connections for the side that has opened them. */
    void reset(Predicate<Link> isEnded) {
        clients.forEach((client, link) -> {
            if (isEnded.test(link)) {
                fork(client::close);
            }
        });
    }

    private int listen(Router router) {
        try {
            ServerSocket listener = new ServerSocket(0, 200, InetAddress.getLoopbackAddress());
            listeners.add(listener);
            fork(() -> {
                while (true) {
                    Socket client = listener.accept();
                    fork(() -> connect(client, router));
                }
            });
            return listener.getLocalPort();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void connect(Socket client, Router router) throws IOException {
        try (client;
                Socket server = new Socket(InetAddress.getLoopbackAddress(), router.target(client))) {
            client.setTcpNoDelay(true);
            server.setTcpNoDelay(true);
            byte[] hello = message(new DataInputStream(client.getInputStream()));
            Matcher sender = SENDER.matcher(new String(hello, ISO_8859_1));
            Link link = sender.find()
                    ? new Link(true, Integer.parseInt(sender.group(1)), server.getPort())
                    : new Link(false, client.getPort(), server.getPort());
            clients.put(client, link);
            pass(link);
            server.getOutputStream().write(hello);
            fork(() -> pump(client, server, link));
            pump(server, client, link);
        } finally {
            clients.remove(client);
        }
    }

    private static byte[] message(DataInputStream in) throws IOException {
        int length = Integer.reverseBytes(in.readInt());
        byte[] message =
                ByteBuffer.allocate(length).order(LITTLE_ENDIAN).putInt(length).array();
        in.readFully(message, Integer.BYTES, length - Integer.BYTES);
        return message;
    }

    private void pump(Socket from, Socket to, Link link) throws IOException {
        byte[] buffer = new byte[16 * 1024];
        try {
            int length;
            while ((length = from.getInputStream().read(buffer)) >= 0) {
                pass(link);
                to.getOutputStream().write(buffer, 0, length);
            }
        } finally {
            pass(link);
            to.close();
        }
    }

    private void pass(Link link) {
        for (Cut now = cut; now.isSilent.test(link); now = cut) {
            now.over.join();
        }
    }

    private static void fork(Work work) {
        Thread thread = new Thread(
                () -> {
                    try {
                        work.run();
                    } catch (IOException _) {
                        // The other side sees its connection end.
                    }
                },
                "mongo-network");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() {
        silence(_ -> false);
        try {
            for (ServerSocket listener : listeners) {
                listener.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
