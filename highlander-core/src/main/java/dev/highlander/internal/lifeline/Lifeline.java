package dev.highlander.internal.lifeline;

import dev.highlander.internal.thread.Daemons;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Shows other nodes that this process lives. It listens, and answers challenges that only a process with its {@link
 * ProcessInstanceId} can answer. When connections to its address are refused, this process is dead.
 *
 * <p>Only the end of the process may therefore close the socket. No other process may get the socket, by inheritance or by
 * sharing the port. Java closes sockets that a child process would inherit. Native code that forks must do the same.
 *
 * <p>One daemon thread does all work, without blocking. It limits input from the network: 24 bytes at a time, a few
 * seconds for the first challenge, a few hundred connections, and one remark for each peer that sends something else.
 */
public final class Lifeline {
    /**
     * The connection limit; each standby has two. At the limit, a new connection replaces the oldest one that has sent no
     * challenge, or is closed at once. A peer can't mistake either case for the death of this process.
     */
    static final int CONNECTIONS = 512;

    static final int CONNECTIONS_OF_A_PEER = 64;
    /** Limits the remarks: at most this many peers and this many errors are reported. */
    private static final int REMARKED = 64;

    private static final int BACKLOG = 128;
    private static final long LOOK_MILLIS = 1_000;
    /** The pause after a failed accept, for instance with too many open files. */
    private static final long PAUSE_NANOS = 200_000_000L;

    /** A connection and its unsent output. */
    private static final class Caller {
        private final InetAddress peer;
        private final InetSocketAddress from;
        private final InetSocketAddress at;
        private final LifelineVisitor visitor;
        private final ByteBuffer out = ByteBuffer.allocate(LifelineProof.ANSWER).limit(0);
        private final long since = System.nanoTime();
        private boolean challenged;
        private boolean wantsNudges;

        Caller(InetSocketAddress from, InetSocketAddress at, LifelineVisitor visitor) {
            this.peer = from.getAddress();
            this.from = from;
            this.at = at;
            this.visitor = visitor;
        }
    }

    private final ProcessInstanceId process;
    private final ListenAddress address;
    private final Consumer<String> remarks;
    private final Consumer<String> reached;
    private final ServerSocketChannel server;
    private final Selector selector;
    private final ByteBuffer in = ByteBuffer.allocate(LifelineProof.CHALLENGE);
    private final Map<InetAddress, Integer> peers = new HashMap<>();
    private final Set<InetAddress> remarked = new HashSet<>();
    private final Set<InetAddress> greeted = new HashSet<>();
    private final AtomicBoolean nudgeIsDue = new AtomicBoolean();
    private final CountDownLatch hungUp = new CountDownLatch(1);
    private volatile boolean ending;
    private int troubles;

    private Lifeline(
            ProcessInstanceId process,
            ListenAddress address,
            Consumer<String> remarks,
            Consumer<String> reached,
            ServerSocketChannel server,
            Selector selector) {
        this.process = process;
        this.address = address;
        this.remarks = remarks;
        this.reached = reached;
        this.server = server;
        this.selector = selector;
    }

    /**
     * Listens until this process ends.
     *
     * @param process the run id with which the lifeline answers
     * @param wanted the address; port 0 lets the system choose one
     * @param remarks gets sentences for the operator, on the thread that listens
     * @param reached gets a sentence for the first challenge of each peer, on the same thread
     * @throws IOException with the remedy, if this process can't listen at that address
     */
    public static Lifeline open(
            ProcessInstanceId process, ListenAddress wanted, Consumer<String> remarks, Consumer<String> reached)
            throws IOException {
        if (!wanted.isHere()) {
            throw new IOException("Highlander can't listen at " + wanted
                    + ", since this machine has no such address. Give one of this machine's own addresses.");
        }
        LifelineProof.answer(
                process,
                LifelineProof.socket(wanted),
                LifelineProof.socket(wanted),
                new byte[LifelineProof.CHALLENGE]); // loads the classes
        Selector selector = Selector.open();
        ServerSocketChannel server = ServerSocketChannel.open();
        try {
            // Ignores connections that an earlier process has left. Two processes still can't listen at once.
            server.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            server.bind(LifelineProof.socket(wanted), BACKLOG);
            server.configureBlocking(false);
            server.register(selector, SelectionKey.OP_ACCEPT);
            ListenAddress bound = ListenAddress.of((InetSocketAddress) server.getLocalAddress());
            Lifeline lifeline = new Lifeline(process, bound, remarks, reached, server, selector);
            Daemons.shared("highlander-lifeline " + bound, lifeline::listen).start();
            return lifeline;
        } catch (BindException e) {
            server.close();
            selector.close();
            throw new IOException(
                    "Highlander can't listen at " + wanted + ": " + e.getMessage()
                            + ". Give a port that no other process has; each highlander needs one of its own.",
                    e);
        } catch (IOException | RuntimeException | Error e) {
            server.close();
            selector.close();
            throw e;
        }
    }

    /** Returns the address at which this lifeline listens, with the actual port. */
    public ListenAddress address() {
        return address;
    }

    /** Returns the run id with which this lifeline answers. */
    public ProcessInstanceId process() {
        return process;
    }

    /**
     * Ends all connections in an orderly way, and stops answering. Call this right before the process ends, when all its
     * children are down. Otherwise the system could reset a connection with an unread challenge, and a reset proves no death.
     * Connections to the address are not refused until the process is gone.
     */
    public void hangUp() throws InterruptedException {
        ending = true;
        selector.wakeup();
        boolean _ = hungUp.await(1, TimeUnit.SECONDS);
    }

    /** Tells all callers who understand it to look at their keys. Returns at once. */
    public void nudge() {
        nudgeIsDue.set(true);
        selector.wakeup();
    }

    /** Skips a caller that has not read its last answer, because a nudge is only a hint. */
    private void nudgeAll() {
        for (SelectionKey key : Set.copyOf(selector.keys())) {
            if (key.isValid()
                    && key.attachment() instanceof Caller caller
                    && caller.wantsNudges
                    && !caller.out.hasRemaining()) {
                caller.out.clear().put(LifelineProof.nudge()).flip();
                talk(key, caller);
            }
        }
    }

    private void endAll() {
        for (SelectionKey key : selector.keys()) {
            if (key.channel() instanceof SocketChannel channel) {
                try {
                    channel.shutdownOutput();
                } catch (IOException _) {
                    // The connection has ended already.
                }
            }
        }
        hungUp.countDown();
        while (server.isOpen()) {
            LockSupport.park(this); // a thread inside the selector would hold up the end of the JVM for 300 ms
            Thread.interrupted();
        }
    }

    /** The socket stays open whatever goes wrong, because others take a refused connection for a death. */
    private void listen() {
        while (server.isOpen()) {
            if (ending) {
                endAll();
            }
            try {
                Thread.interrupted(); // an interrupted thread would spin
                selector.select(LOOK_MILLIS);
                Set<SelectionKey> ready = selector.selectedKeys();
                for (Iterator<SelectionKey> all = ready.iterator(); all.hasNext(); ) {
                    SelectionKey key = all.next();
                    all.remove();
                    if (!key.isValid()) {
                        continue;
                    }
                    if (key.attachment() instanceof Caller caller) {
                        talk(key, caller);
                    } else {
                        accept();
                    }
                }
                if (nudgeIsDue.getAndSet(false)) {
                    nudgeAll();
                }
                closeLate();
            } catch (IOException | RuntimeException | Error e) {
                if (++troubles <= REMARKED) {
                    say(
                            remarks,
                            "The listener for fast takeover at " + address + " had an error, and keeps running: " + e);
                }
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }

    /** Never runs during {@link #close()}, because the JDK may fail to close a selector during a registration. */
    private synchronized void accept() throws IOException {
        SocketChannel channel = server.accept();
        if (channel == null) {
            return;
        }
        boolean kept = false;
        try {
            InetSocketAddress from = (InetSocketAddress) channel.getRemoteAddress();
            InetAddress peer = from.getAddress();
            boolean itsOwn = peers.getOrDefault(peer, 0) >= CONNECTIONS_OF_A_PEER;
            if (itsOwn || selector.keys().size() > CONNECTIONS) {
                remark(peer, "has too many connections; some are closed");
                if (!closeOldestSilent(caller -> !itsOwn || caller.peer.equals(peer))) {
                    return;
                }
            }
            channel.configureBlocking(false);
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            Caller caller = new Caller(
                    from, (InetSocketAddress) channel.getLocalAddress(), new LifelineVisitor(System.nanoTime()));
            channel.register(selector, SelectionKey.OP_READ, caller);
            peers.merge(peer, 1, Integer::sum);
            kept = true;
        } finally {
            if (!kept) {
                channel.close();
            }
        }
    }

    /** Returns false if all matching callers have sent a challenge. */
    private boolean closeOldestSilent(Predicate<Caller> among) {
        SelectionKey oldest = null;
        for (SelectionKey key : selector.keys()) {
            if (key.isValid()
                    && key.attachment() instanceof Caller caller
                    && !caller.challenged
                    && among.test(caller)
                    && (oldest == null || caller.since - ((Caller) oldest.attachment()).since < 0)) {
                oldest = key;
            }
        }
        if (oldest != null) {
            close(oldest, (Caller) oldest.attachment());
        }
        return oldest != null;
    }

    private void talk(SelectionKey key, Caller caller) {
        try {
            boolean more = caller.out.hasRemaining() ? write(key, caller) : read(key, caller);
            if (!more) {
                close(key, caller);
            }
        } catch (IOException _) {
            close(key, caller); // a peer that left is not worth a remark
        }
    }

    /** Returns whether the connection stays. Reads no more than one challenge before it writes the answer. */
    private boolean read(SelectionKey key, Caller caller) throws IOException {
        in.clear().limit(caller.visitor.missing());
        if (((SocketChannel) key.channel()).read(in) < 0) {
            return false;
        }
        in.flip();
        long now = System.nanoTime();
        while (in.hasRemaining()) {
            switch (caller.visitor.next(in.get(), now)) {
                case MORE -> {}
                case FOREIGN -> {
                    remark(caller.peer, "sends invalid or too many requests, so its connection is closed");
                    return false;
                }
                case ANSWER -> {
                    caller.out
                            .clear()
                            .put(LifelineProof.answer(process, caller.at, caller.from, caller.visitor.challenge()))
                            .flip();
                    caller.challenged = true;
                    caller.wantsNudges = LifelineProof.asksForNudges(caller.visitor.challenge());
                    if (greeted.size() < REMARKED && greeted.add(caller.peer)) {
                        say(
                                reached,
                                "A peer at " + caller.peer.getHostAddress() + " reaches this node at " + address + ".");
                    }
                    return write(key, caller);
                }
            }
        }
        return true;
    }

    private static boolean write(SelectionKey key, Caller caller) throws IOException {
        ((SocketChannel) key.channel()).write(caller.out);
        key.interestOps(caller.out.hasRemaining() ? SelectionKey.OP_WRITE : SelectionKey.OP_READ);
        return true;
    }

    private void closeLate() {
        long now = System.nanoTime();
        for (SelectionKey key : Set.copyOf(selector.keys())) {
            if (key.isValid() && key.attachment() instanceof Caller caller && now - caller.visitor.deadline() > 0) {
                close(key, caller);
            }
        }
    }

    private void close(SelectionKey key, Caller caller) {
        key.cancel();
        try {
            key.channel().close();
        } catch (IOException _) {
            // The connection is gone either way.
        }
        peers.computeIfPresent(caller.peer, (_, count) -> count > 1 ? count - 1 : null);
    }

    private void remark(InetAddress peer, String what) {
        if (remarked.size() < REMARKED && remarked.add(peer)) {
            say(remarks, "At the lifeline " + address + ", " + peer.getHostAddress() + " " + what + ".");
        }
    }

    private static void say(Consumer<String> to, String what) {
        try {
            to.accept(what);
        } catch (RuntimeException | Error _) {
            // The listener has to go on.
        }
    }

    /** For tests only, which open more listeners than a process should. */
    synchronized void close() throws IOException {
        server.close();
        selector.close();
    }
}
