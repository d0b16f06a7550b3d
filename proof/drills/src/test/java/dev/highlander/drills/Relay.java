package dev.highlander.drills;

import dev.highlander.drills.Cut.Kind;
import dev.highlander.drills.Cut.Point;
import dev.highlander.drills.WireFormat.Message;
import dev.highlander.drills.judge.MachineClock;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The network between one node and its server. It learns where it could cut, and cuts once where it is told to. */
final class Relay implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final int target;
    private final Supplier<WireFormat> formats;
    private final Consumer<String> log;
    private final List<Link> links = new ArrayList<>();
    private final Set<Point> points = new LinkedHashSet<>();
    private boolean watching;
    private boolean partitioned;
    private @Nullable Cut planned;
    private OptionalLong cutAt = OptionalLong.empty();

    /** {@code target} is a port of this machine. */
    Relay(int target, Supplier<WireFormat> formats, Consumer<String> log) throws IOException {
        this.target = target;
        this.formats = formats;
        this.log = log;
        fork(this::accept);
    }

    int port() {
        return listener.getLocalPort();
    }

    /** Notes all points from now on, and makes the cut when its message comes. */
    synchronized void watch(@Nullable Cut cut) {
        watching = true;
        planned = cut;
    }

    /** Stops watching, and returns the points that have passed. */
    synchronized List<Point> stopWatching() {
        watching = false;
        return List.copyOf(points);
    }

    synchronized OptionalLong cutAt() {
        return cutAt;
    }

    synchronized boolean isPartitioned() {
        return partitioned;
    }

    /** To the server, this looks like the death of the node's process. */
    synchronized void resetForGood() {
        partitioned = true;
        links.forEach(Link::reset);
    }

    /** Resets the silent connections, and lets new ones pass. */
    synchronized void heal() {
        partitioned = false;
        links.stream().filter(link -> link.silent).forEach(Link::reset);
    }

    @Override
    public synchronized void close() throws IOException {
        listener.close();
        links.forEach(Link::reset);
    }

    private void accept() throws IOException {
        while (true) {
            Socket node = listener.accept();
            synchronized (this) {
                Link link = new Link(node, new Socket(), formats.get());
                links.add(link);
                link.silent = partitioned;
                if (!partitioned) {
                    fork(link::open);
                }
            }
        }
    }

    /**
     * Returns the cut if it is due at this message, and makes the link silent.
     *
     * @param followsNewPoint whether the moment before this message is known already, as the one after the last
     */
    private synchronized @Nullable Cut pass(Link link, String message, boolean followsNewPoint) {
        if (!watching) {
            return null;
        }
        if (points.add(new Point(true, message)) && !followsNewPoint) {
            points.add(new Point(false, message));
        }
        Cut cut = planned;
        if (cut == null || !cut.point().message().equals(message)) {
            return null;
        }
        log.accept("CUT: " + cut);
        planned = null;
        cutAt = OptionalLong.of(MachineClock.nanos());
        link.silent = true;
        if (cut.kind() == Kind.PARTITION) {
            partitioned = true;
            links.forEach(each -> each.silent = true);
        }
        return cut;
    }

    private synchronized boolean isNew(String message) {
        return !points.contains(new Point(true, message));
    }

    private final class Link {
        private final Socket node;
        private final Socket server;
        private final WireFormat format;
        private volatile boolean silent;

        Link(Socket node, Socket server, WireFormat format) {
            this.node = node;
            this.server = server;
            this.format = format;
        }

        void open() throws IOException {
            server.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), target));
            fork(() -> carry(server, node, format::fromServer));
            carry(node, server, format::fromNode);
        }

        /** Passes on in one piece what has come in one piece. */
        private void carry(Socket from, Socket to, Reader reader) {
            ByteArrayOutputStream piece = new ByteArrayOutputStream();
            int named = 0;
            boolean followsNewPoint = false;
            try {
                to.setTcpNoDelay(true);
                DataInputStream in = new DataInputStream(new BufferedInputStream(from.getInputStream()));
                while (true) {
                    Message message = reader.read(in);
                    if (silent) {
                        continue;
                    }
                    // A statement is lost together with the messages that prepare it.
                    int before = from.equals(node) ? named : piece.size();
                    piece.write(message.bytes());
                    if (!message.name().isEmpty()) {
                        log.accept(message.name());
                        named = piece.size();
                        boolean isNew = isNew(message.name());
                        Cut cut = pass(this, message.name(), followsNewPoint);
                        followsNewPoint = isNew && from.equals(node);
                        if (cut != null) {
                            to.getOutputStream()
                                    .write(piece.toByteArray(), 0, cut.point().after() ? named : before);
                            if (cut.kind() == Kind.RESET) {
                                reset();
                            }
                            continue;
                        }
                    }
                    if (in.available() == 0) {
                        piece.writeTo(to.getOutputStream());
                        piece.reset();
                        named = 0;
                        followsNewPoint = false;
                    }
                }
            } catch (IOException e) {
                if (!silent) {
                    reset();
                }
            }
        }

        void reset() {
            for (Socket each : List.of(node, server)) {
                try (each) {
                    each.setSoLinger(true, 0);
                } catch (IOException e) {
                    // It is closed already.
                }
            }
        }
    }

    private interface Reader {
        Message read(DataInputStream in) throws IOException;
    }

    private interface Work {
        void run() throws IOException;
    }

    private void fork(Work work) {
        Thread thread = new Thread(
                () -> {
                    try {
                        work.run();
                    } catch (IOException e) {
                        log.accept("ended: " + e);
                    }
                },
                "relay");
        thread.setDaemon(true);
        thread.start();
    }
}
