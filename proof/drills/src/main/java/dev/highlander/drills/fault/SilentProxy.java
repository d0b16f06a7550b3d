package dev.highlander.drills.fault;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A wire to the server that can go silent without closing: nothing passes, not even the end of a stream, until it heals;
 * then what was sent meanwhile arrives after all, as it would from a network that had held it back.
 */
public final class SilentProxy implements AutoCloseable {
    /** Reused, because a busy machine takes so long to start a thread that a node gives its new connection up. */
    private static final Executor THREADS = Executors.newCachedThreadPool(work -> {
        Thread thread = new Thread(work, "wire");
        thread.setDaemon(true);
        return thread;
    });

    private final ServerSocket listener;
    private final int target;
    private final Map<Integer, Integer> translated;
    private final Gate toServer = new Gate();
    private final Gate fromServer = new Gate();
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    /** Sockets to the server that stay open, although their client has been reset. */
    private final Set<Socket> halfOpen = ConcurrentHashMap.newKeySet();

    private final AtomicLong roundTrips = new AtomicLong();

    private volatile Runnable beforeReply = () -> {};
    private final Map<String, String> replaced = new ConcurrentHashMap<>();
    private volatile boolean refuses;
    private volatile boolean closed;

    /** To that port of this machine. */
    public SilentProxy(int target) {
        this(target, Map.of());
    }

    /** The same, but the server's answers name other ports, as behind a NAT. All these ports need the same number of digits. */
    public SilentProxy(int target, Map<Integer, Integer> translated) {
        this.target = target;
        this.translated = Map.copyOf(translated);
        try {
            listener = new ServerSocket();
            listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        THREADS.execute(this::accept);
    }

    public int port() {
        return listener.getLocalPort();
    }

    /** The port of the server. */
    public int target() {
        return target;
    }

    /** The ports from which the server sees the open connections come. */
    public List<Integer> portsAtServer() {
        return open.stream()
                .filter(socket -> socket.getPort() == target)
                .map(Socket::getLocalPort)
                .toList();
    }

    /** The replies so far that followed a request on their connection. */
    public long roundTrips() {
        return roundTrips.get();
    }

    public long bytesToServer() {
        return toServer.bytes.get();
    }

    public long bytesFromServer() {
        return fromServer.bytes.get();
    }

    /** Silent in one direction or in both, until healed. */
    public void silence(boolean towardsServer, boolean fromIt) {
        toServer.shut(towardsServer);
        fromServer.shut(fromIt);
    }

    /** Runs {@code action} once for each round trip, and holds the server's reply back until it returns. Each connection has its own thread. */
    public void beforeEachReply(Runnable action) {
        beforeReply = action;
    }

    /** Replaces bytes in the server's answers with as many others, such as an address in a binary protocol. */
    public void replaceInReplies(byte[] original, byte[] replacement) {
        replaced.put(new String(original, ISO_8859_1), new String(replacement, ISO_8859_1));
    }

    /** Closes each new connection at once, until healed. */
    public void refuse() {
        refuses = true;
    }

    /** Ends all connections. Unless {@code serverSeesIt}, the server keeps its side of them, as behind a firewall that has restarted. */
    public void reset(boolean serverSeesIt) {
        List<Socket> all = List.copyOf(open);
        if (!serverSeesIt) {
            all.stream().filter(socket -> socket.getPort() == target).forEach(halfOpen::add);
        }
        all.forEach(this::close);
    }

    public void heal() {
        refuses = false;
        silence(false, false);
    }

    private void accept() {
        while (!closed) {
            Socket client;
            try {
                client = listener.accept();
            } catch (IOException _) {
                return;
            }
            open.add(client);
            THREADS.execute(() -> connect(client));
        }
    }

    private void connect(Socket client) {
        toServer.pass();
        if (refuses || closed || client.isClosed()) { // a connection for no client would take up a slot of the server
            close(client);
            return;
        }
        try {
            Socket server = new Socket(InetAddress.getLoopbackAddress(), target);
            open.add(server);
            client.setTcpNoDelay(true);
            server.setTcpNoDelay(true);
            AtomicBoolean isAsked = new AtomicBoolean();
            THREADS.execute(() -> pump(client, server, toServer, isAsked));
            THREADS.execute(() -> pump(server, client, fromServer, isAsked));
        } catch (IOException _) {
            close(client);
        }
    }

    /** Passes on the end of the stream and a reset alike. */
    private void pump(Socket from, Socket to, Gate gate, AtomicBoolean isAsked) {
        byte[] buffer = new byte[16 * 1024];
        try {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
                gate.pass();
                gate.bytes.addAndGet(n);
                if (gate == toServer) {
                    isAsked.set(true);
                } else if (isAsked.getAndSet(false)) {
                    roundTrips.incrementAndGet();
                    beforeReply.run();
                }
                out.write(gate == fromServer ? translate(buffer, n) : buffer, 0, n);
            }
            gate.pass();
            to.shutdownOutput();
        } catch (IOException _) {
            gate.pass();
            close(to);
            close(from);
        }
        if (from.isOutputShutdown() && to.isOutputShutdown()) {
            close(to);
            close(from);
        }
    }

    private byte[] translate(byte[] bytes, int length) {
        if (translated.isEmpty() && replaced.isEmpty()) {
            return bytes;
        }
        String text = new String(bytes, 0, length, ISO_8859_1);
        for (Map.Entry<Integer, Integer> port : translated.entrySet()) {
            text = text.replaceAll(
                    "\\b" + port.getKey() + "\\b", port.getValue().toString());
        }
        for (Map.Entry<String, String> each : replaced.entrySet()) {
            text = text.replace(each.getKey(), each.getValue());
        }
        return text.getBytes(ISO_8859_1);
    }

    private void close(Socket socket) {
        if (halfOpen.contains(socket) && !closed) {
            return;
        }
        open.remove(socket);
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        closed = true;
        try {
            listener.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        heal();
        Set.copyOf(open).forEach(this::close);
    }

    /** Where bytes wait while a direction is silent. */
    private static final class Gate {
        private final AtomicLong bytes = new AtomicLong();
        private final ReentrantLock lock = new ReentrantLock();
        private final Condition opened = lock.newCondition();
        private boolean shut;

        void shut(boolean now) {
            lock.lock();
            try {
                shut = now;
                opened.signalAll();
            } finally {
                lock.unlock();
            }
        }

        void pass() {
            lock.lock();
            try {
                while (shut) {
                    opened.awaitUninterruptibly();
                }
            } finally {
                lock.unlock();
            }
        }
    }
}
