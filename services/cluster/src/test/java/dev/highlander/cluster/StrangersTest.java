package dev.highlander.cluster;

import static dev.highlander.cluster.Wire.SECRET;
import static dev.highlander.cluster.Wire.WRONG_SECRET;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import dev.highlander.lock.Node;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.jgroups.JChannel;
import org.jgroups.Version;
import org.jgroups.stack.IpAddress;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Sends random bytes, requests of another protocol, and messages with a wrong secret to the ports of a cluster. The cluster
 * has to work on undisturbed. {@code -Dcluster.strangers=SECONDS} sets the time; the default is one second.
 */
@Tag("thorough")
@Isolated("reads the log")
class StrangersTest {
    private static final InetAddress HERE = InetAddress.getLoopbackAddress();
    private static final String CLUSTER = "orders";
    private static final int SECONDS = Integer.getInteger("cluster.strangers", 1);
    private static final byte[] REQUEST =
            "GET / HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    private final List<Integer> ports = FreePorts.of(4);
    private final List<AutoCloseable> opened = new ArrayList<>();
    private final List<Integer> views = new CopyOnWriteArrayList<>();
    private LoggedWarnings logged;

    @BeforeEach
    void listen() {
        logged = new LoggedWarnings("");
    }

    @AfterEach
    void closeAll() throws Exception {
        logged.close();
        for (int i = opened.size() - 1; i >= 0; i--) {
            opened.get(i).close();
        }
    }

    private ClusterLocks open(int index, ClusterSecret secret) {
        ClusterLocks locks = ClusterLocks.builder()
                .bind("127.0.0.1:" + ports.get(index))
                .peers("127.0.0.1:" + ports.get(0), "127.0.0.1:" + ports.get(1))
                .secret(secret)
                .timings(Loopback.PATIENT)
                .node(Node.named("node-" + index))
                .join(CLUSTER);
        opened.add(locks);
        return locks;
    }

    /** A node with the same cluster name and no secret. */
    private void openInTheClear(int index) throws Exception {
        List<InetSocketAddress> members =
                List.of(new InetSocketAddress(HERE, ports.get(0)), new InetSocketAddress(HERE, ports.get(1)));
        JChannel channel = Stack.channel(
                "in the clear",
                Stack.tcp(HERE, ports.get(index), 0, Stack.list(members)),
                null,
                Loopback.PATIENT,
                problem -> {});
        opened.add(channel);
        channel.connect(CLUSTER);
    }

    private static void send(int port, byte[] bytes) {
        try (Socket socket = new Socket(HERE, port)) {
            socket.setSoTimeout(50);
            socket.getOutputStream().write(bytes);
            InputStream in = socket.getInputStream();
            while (in.read() >= 0) {
                // Any answer is fine.
            }
        } catch (IOException e) {
            // The member may close the connection, or say nothing.
        }
    }

    private void assertBothNamedAStranger() {
        assertThat(logged.texts).filteredOn(line -> line.contains("[STRANGER]")).hasSize(2);
    }

    /** Connects as JGroups does, and begins a frame of that size unless it is 0. */
    private Socket beginFrame(int from, int bytes) throws IOException {
        Socket socket = new Socket(HERE, ports.get(0));
        opened.add(socket);
        IpAddress address = new IpAddress(HERE, from);
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
        out.writeBytes("bela");
        out.writeShort(Version.version);
        out.writeShort(address.serializedSize());
        address.writeTo(out);
        if (bytes > 0) {
            out.writeInt(bytes);
        }
        out.flush();
        return socket;
    }

    @ParameterizedTest
    @CsvSource({"30, 1000000", "150, 0"})
    void many_unfinished_frames_or_idle_connections_lose_the_oldest_and_no_member(int count, int bytes)
            throws Exception {
        ClusterLocks one = open(0, SECRET);
        ClusterLocks other = open(1, SECRET);
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> one.members() == 2 && other.members() == 2);
        Waiter holder = new Waiter(other, Key.of("job"));
        holder.await();

        // Shortly after each view, all non-members are closed. That could decide one round, but not three in a row.
        AtomicInteger lastAddress = new AtomicInteger();
        AtomicInteger inARow = new AtomicInteger();
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> {
            List<Socket> sockets = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                sockets.add(beginFrame(lastAddress.incrementAndGet(), bytes));
            }
            boolean onlyTheOldest = isClosed(sockets.get(0)) && !isClosed(sockets.get(count - 1));
            return inARow.updateAndGet(rounds -> onlyTheOldest ? rounds + 1 : 0) == 3;
        });

        assertThat(holder.losses).isEmpty();
        assertThat(one.members()).isEqualTo(2);
        holder.leave();
    }

    private static boolean isClosed(Socket socket) throws IOException {
        socket.setSoTimeout(1000);
        try {
            return socket.getInputStream().read() < 0;
        } catch (SocketTimeoutException e) {
            return false;
        } catch (SocketException e) {
            return true;
        }
    }

    @Test
    void strangers_on_its_ports_do_nothing_to_a_cluster_and_are_named_once() throws Exception {
        ClusterLocks one = open(0, SECRET);
        ClusterLocks other = open(1, SECRET);
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> one.members() == 2 && other.members() == 2);
        Waiter holder = new Waiter(one, Key.of("job"));
        Hold hold = holder.await();
        Waiter next = new Waiter(other, Key.of("job"));
        for (ClusterLocks each : List.of(one, other)) {
            // Listeners hear of a view after members() has changed, but before this answer.
            var _ = each.holder(Key.of("job")).toCompletableFuture().get(120, TimeUnit.SECONDS);
            opened.add(each.listenToMembers(views::add));
        }

        open(2, WRONG_SECRET);
        openInTheClear(3);
        Random random = new Random(3);
        int connections = 0;
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
        while (System.nanoTime() < end || connections < 100) {
            byte[] bytes = new byte[random.nextInt(2000)];
            random.nextBytes(bytes);
            int port = ports.get(connections++ % 2);
            send(port, connections % 3 == 0 ? REQUEST : bytes);
        }

        System.out.println(
                "Strangers: " + connections + " connections in " + SECONDS + " s, lines logged: " + logged.texts);
        Awaitility.await().atMost(Duration.ofMinutes(1)).untilAsserted(this::assertBothNamedAStranger);
        assertThat(logged.texts)
                .allMatch(line -> logged.texts.stream().filter(line::equals).count() <= 2, "once by each node");
        assertThat(holder.losses).isEmpty();
        assertThat(views).as("views meanwhile").isEmpty();
        holder.leave();
        Hold taken = next.await();
        assertThat(taken.token()).isGreaterThan(hold.token());
        next.leave();
    }
}
