package dev.highlander.cluster;

import dev.highlander.cluster.internal.jgroups.ForgetfulBundler;
import dev.highlander.cluster.internal.protocol.Problems;
import java.io.DataInput;
import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import javax.annotation.concurrent.GuardedBy;
import org.jgroups.Address;
import org.jgroups.Event;
import org.jgroups.PhysicalAddress;
import org.jgroups.blocks.cs.Connection;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.logging.JDKLogImpl;
import org.jgroups.protocols.TCP;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.stack.IpAddress;
import org.jgroups.util.DefaultSocketFactory;
import org.jgroups.util.Util;
import org.jspecify.annotations.Nullable;

/**
 * A TCP transport that sends to each member on a thread of its own.
 *
 * <p>JGroups sends all messages on one thread. That thread blocks while it connects to an unreachable address, or writes to a
 * frozen member. Meanwhile the other members receive nothing from this node, and suspect that it has failed.
 */
final class Connections extends TCP {
    private static final short ID = 3303;

    /** The most messages that wait for one connection. The layers above retransmit dropped messages. */
    private static final int MAX_WAITING = 1024;

    /** How long the last messages to or from a member that leaves may take. */
    private static final long LAST_MESSAGES_MILLIS = 500;

    /** Frames up to this size don't count toward the memory limit of {@link Guests}, which already counts each connection's buffers. */
    private static final int SMALL_FRAME_BYTES = 8192;

    static {
        ClassConfigurator.addProtocol(ID, Connections.class);
    }

    private @Nullable StatusFormat statusFormat;
    private @Nullable ClusterSession session;

    /** The queue of each member to which a thread is sending. Only that thread uses the connection. */
    @GuardedBy("itself")
    private final Map<Address, Queue<byte[]>> waiting = new HashMap<>();

    private volatile Collection<Address> present = List.of();

    private final Guests guests = new Guests(this::isMember);

    /** The socket that accepts connections. */
    private volatile @Nullable ServerSocket port;

    Connections() {
        setBundler(new ForgetfulBundler());
        setSocketFactory(new DefaultSocketFactory() {
            @Override
            public ServerSocket createServerSocket(String name) throws IOException {
                ServerSocket made = super.createServerSocket(name);
                port = made;
                return made;
            }
        });
    }

    /**
     * Sets the session that answers questions and gets the alarms about connections in a foreign protocol. Call this before the
     * transport starts.
     */
    void answering(StatusFormat form, ClusterSession by) {
        statusFormat = form;
        session = by;
    }

    @Override
    public void receive(Address sender, DataInput in, int length) throws Exception {
        boolean isLarge = length > SMALL_FRAME_BYTES;
        if (isLarge) {
            guests.recordPartialFrame(sender, length).forEach(Connections::close);
        }
        byte[] frame = new byte[length];
        in.readFully(frame);
        if (isLarge) {
            guests.recordPartialFrame(sender, 0).forEach(Connections::close);
        }
        receive(sender, frame, 0, length);
    }

    @Override
    public void connectionEstablished(Connection connection) {
        super.connectionEstablished(connection);
        guests.connected(connection.peerAddress(), connection).forEach(Connections::close);
    }

    private boolean isMember(Address peer) {
        return present.contains(peer) || (peer instanceof PhysicalAddress address && is_member.test(address));
    }

    @Override
    public void receive(Address sender, byte[] frame, int offset, int length) {
        StatusFormat form = statusFormat;
        ClusterSession answering = session;
        if (form == null || answering == null || !StatusFormat.isQuestionOrAnswer(frame, offset, length)) {
            super.receive(sender, frame, offset, length);
            return;
        }
        try {
            StatusFormat.Question question = form.readQuestion(frame, offset, length);
            UUID id = question.id();
            if (question.visit().equals(Optional.of(MemberNames.QUESTION))) {
                answer(sender, form.writeAnswer(id, MemberNames.answer(members)));
            } else if (question.visit().isPresent()) {
                answering.visited(question.visit().get(), texts -> answer(sender, form.writeAnswer(id, texts)));
            } else {
                answering.asked(
                        status -> answer(sender, form.writeAnswer(id, new StatusFormat.Answer(addresses(), status))));
            }
        } catch (IOException e) {
            log.debug("A status request from %s is not answered: %s", sender, e.getMessage());
        }
    }

    private void answer(Address to, byte[] frame) {
        send(to, frame, 0, frame.length);
    }

    /** The addresses of all members, this one included. */
    private List<String> addresses() {
        List<String> all = new ArrayList<>();
        for (Address member : members) {
            PhysicalAddress at = member.equals(local_addr) ? local_physical_addr : getPhysicalAddressFromCache(member);
            if (at instanceof IpAddress address) {
                all.add(new HostPort(address.getIpAddress().getHostAddress(), address.getPort()).toString());
            }
        }
        return all;
    }

    /**
     * Reports connections in a foreign protocol, and keeps other warnings out of the log. Broken connections are noticed by
     * other means.
     */
    private final class Quiet extends JDKLogImpl {
        Quiet() {
            super(Connections.class);
        }

        @Override
        public void warn(String format, Object... details) {
            ClusterSession told = session;
            if (told != null
                    && details.length == 3
                    && details[1] instanceof Socket socket
                    && details[2] instanceof IOException spoke
                    && !(spoke instanceof EOFException
                            || spoke instanceof InterruptedIOException
                            || spoke instanceof SocketException)) {
                told.alarm(Problems.stranger(socket.getInetAddress().getHostAddress()));
            }
            debug(format, details);
        }

        @Override
        public void warn(String what, Throwable why) {
            debug(what, why);
        }

        @Override
        public void error(String format, Object... details) {
            debug(format, details);
        }
    }

    @Override
    protected void handleConnect() throws Exception {
        srv.log(new Quiet());
        super.handleConnect();
    }

    /**
     * Reports a member whose connection broke. The connection's own thread calls this method as it ends, so the method may
     * block.
     *
     * <p>JGroups would link three lambdas and wake another thread first. That would delay the first takeover after a crash by 3 ms.
     */
    @Override
    public void connectionClosed(Connection connection) {
        GMS membership = stack.findProtocol(GMS.class);
        if (!connected || membership.isLeaving() || connection.isClosedGracefully()) {
            return;
        }
        if (connection.peerAddress() instanceof PhysicalAddress address) {
            Address member = logical_addr_cache.getByValue(address);
            if (member != null && members.contains(member)) {
                up_prot.up(new Event(Event.SUSPECT, List.of(member)));
            }
        }
    }

    @Override
    public void send(Address to, byte[] bytes, int offset, int length) {
        byte[] copy = Arrays.copyOfRange(bytes, offset, offset + length);
        synchronized (waiting) {
            Queue<byte[]> queue = waiting.get(to);
            if (queue == null) {
                if (!getThreadPool().execute(() -> sendAll(to))) {
                    return;
                }
                queue = new ArrayDeque<>();
                waiting.put(to, queue);
            }
            if (queue.size() < MAX_WAITING) {
                queue.add(copy);
            }
        }
    }

    private void sendAll(Address to) {
        try {
            for (byte[] next = next(to); next != null; next = next(to)) {
                super.send(to, next, 0, next.length);
            }
        } catch (Throwable e) { // Remove the queue even after an Error, or no thread sends to this member again.
            log.debug("%s does not answer: %s", to, e);
            synchronized (waiting) {
                waiting.remove(to);
            }
        }
    }

    private byte @Nullable [] next(Address to) {
        synchronized (waiting) {
            Queue<byte[]> queue = waiting.get(to);
            byte[] next = queue == null ? null : queue.poll();
            if (next == null) {
                waiting.remove(to);
            }
            return next;
        }
    }

    /**
     * Closes the connections to former members a moment later, since their last messages may not have been read yet.
     *
     * <p>JGroups would close them at once, and write a last message to each. That blocks if a member is frozen, and the new
     * view would have to wait.
     */
    @Override
    public void retainAll(Collection<Address> members) {
        present = members;
        Set<Connection> earlier = new HashSet<>();
        srv.forAllConnections((_, connection) -> earlier.add(connection));
        var _ = getTimer().schedule(() -> closeOthers(earlier), LAST_MESSAGES_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Spares a later connection, because its node may be joining. Without an answer, that node would form a cluster of its own. */
    private void closeOthers(Set<Connection> earlier) {
        Set<Address> kept = new HashSet<>(present);
        srv.forAllConnections((to, connection) -> {
            if (isMember(to) || !earlier.contains(connection)) {
                kept.add(to);
            } else {
                close(connection);
            }
        });
        super.retainAll(kept); // Removes the others from the tables of JGroups.
    }

    private static void close(Connection connection) {
        try {
            connection.close(false);
        } catch (IOException _) {
            // The connection is closed already.
        }
    }

    /**
     * Sends the queued messages, closes the port, and then breaks all connections.
     *
     * <p>During a merge, JGroups forgets that a member wants to leave. The others then notice the broken connection, find the
     * port closed, and exclude this node.
     */
    @Override
    protected void handleDisconnect() {
        awaitSent();
        synchronized (waiting) {
            // A sender would otherwise reconnect to a frozen member, and block JGroups' last message.
            waiting.values().forEach(Queue::clear);
        }
        Util.close(port);
        srv.forAllConnections((_, connection) -> close(connection));
        super.handleDisconnect();
    }

    private void awaitSent() {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(LAST_MESSAGES_MILLIS);
        try {
            while (isSending() && end - System.nanoTime() > 0) {
                TimeUnit.MILLISECONDS.sleep(1);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean isSending() {
        synchronized (waiting) {
            if (!waiting.isEmpty()) {
                return true;
            }
        }
        return getBundler().size() > 0;
    }
}
