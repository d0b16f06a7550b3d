package dev.highlander.cluster;

import static dev.highlander.cluster.Cast.SECRET;
import static dev.highlander.cluster.Cast.WRONG_SECRET;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.lock.Claim;
import dev.highlander.lock.Claimant;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Loss;
import dev.highlander.lock.Messages;
import dev.highlander.lock.Node;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.ObjectMessage;
import org.jgroups.Receiver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes with real sockets. */
@Tag("thorough")
@SuppressWarnings("deprecation") // also covers the released directory, which delegates
class ClusterOverTcpTest {
    private static final Key KEY = Key.of("job");

    /** A node waits for five seconds before it runs anything alone. The other nodes search many times meanwhile. */
    private static final Timings SLOW_START = new Timings(
            Duration.ofMillis(2000),
            Duration.ofMillis(400),
            Duration.ofMillis(300),
            Duration.ofMillis(100),
            Duration.ofMillis(2500),
            Duration.ofMillis(1000));

    private final String cluster = "tcp-" + UUID.randomUUID();
    private final List<ClusterLocks> opened = new ArrayList<>();
    private final List<Waiter> waiters = new ArrayList<>();
    private final List<Integer> ports = FreePorts.of(3);

    @AfterEach
    void closeAll() {
        waiters.forEach(Waiter::leave);
        opened.forEach(ClusterLocks::close);
    }

    private ClusterBuilder builder(int index) {
        return ClusterLocks.builder()
                .bind("127.0.0.1:" + ports.get(index))
                .peers(ports.stream().map(port -> "127.0.0.1:" + port).toList())
                .timings(Loopback.PATIENT)
                .node(Node.named("node-" + index));
    }

    private ClusterLocks open(ClusterBuilder builder) {
        ClusterLocks locks = builder.join(cluster);
        opened.add(locks);
        return locks;
    }

    /** Waits for the next hold. */
    private static final class Waiter implements Claimant {
        private final BlockingQueue<Hold> startable = new LinkedBlockingQueue<>();
        private final List<Hold> holds = new CopyOnWriteArrayList<>();
        private final Claim claim;

        Waiter(ClusterLocks locks) {
            claim = locks.claim(KEY, this);
        }

        @Override
        public void granted(Hold hold) {
            holds.add(hold);
        }

        @Override
        public void startable(Hold hold) {
            startable.add(hold);
        }

        @Override
        public void lost(Hold hold, Loss why) {
            hold.release();
        }

        void leave() {
            claim.withdraw();
            holds.forEach(Hold::release);
        }

        Hold await() throws InterruptedException {
            Hold hold = startable.poll(120, TimeUnit.SECONDS);
            assertThat(hold).as("granted within a minute").isNotNull();
            return hold;
        }
    }

    private Waiter claim(ClusterLocks locks) {
        Waiter waiter = new Waiter(locks);
        waiters.add(waiter);
        return waiter;
    }

    private static void await(Callable<Boolean> what) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(20))
                .until(what);
    }

    @Test
    void nodes_with_the_same_secret_find_each_other_and_hand_keys_over() throws Exception {
        ClusterLocks a = open(builder(0).secret(SECRET));
        await(() -> a.members() == 1);
        ClusterLocks b = open(builder(1).secret(SECRET));
        await(() -> a.members() == 2 && b.members() == 2);
        Waiter first = claim(a);
        Hold hold = first.await();
        Waiter second = claim(b);

        first.leave();

        assertThat(second.await().token()).isGreaterThan(hold.token());
    }

    @Test
    void a_node_with_another_secret_is_not_let_in() throws Exception {
        ClusterLocks a = open(builder(0).secret(SECRET));
        await(() -> a.members() == 1);
        Hold hold = claim(a).await();

        ClusterLocks stranger = open(builder(1).secret(WRONG_SECRET));
        await(() -> stranger.members() == 1);
        ClusterLocks b = open(builder(2).secret(SECRET));
        await(() -> a.members() == 2 && b.members() == 2);

        assertThat(stranger.members()).isEqualTo(1);
        assertThat(a.holder(KEY)
                        .toCompletableFuture()
                        .get(120, TimeUnit.SECONDS)
                        .orElseThrow()
                        .node())
                .isEqualTo("node-0");
        assertThat(hold.deadBy()).isGreaterThan(a.time().nanos());
    }

    @Test
    void random_bytes_on_the_port_disturb_nobody() throws Exception {
        ClusterLocks a = open(builder(0).secret(SECRET));
        await(() -> a.members() == 1);
        Waiter first = claim(a);
        Hold hold = first.await();
        Random random = new Random(3);
        for (int i = 0; i < 200; i++) {
            byte[] bytes = new byte[1 + random.nextInt(2000)];
            random.nextBytes(bytes);
            if (i % 3 == 0) {
                System.arraycopy(
                        new byte[] {0x7f, (byte) 0xff, (byte) 0xff, (byte) 0xff},
                        0,
                        bytes,
                        0,
                        Math.min(4, bytes.length));
            }
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), ports.get(0));
                    OutputStream out = socket.getOutputStream()) {
                out.write(bytes);
            } catch (IOException e) {
                // The node may close the connection first.
            }
        }

        ClusterLocks b = open(builder(1).secret(SECRET));
        await(() -> a.members() == 2 && b.members() == 2);
        assertThat(hold.deadBy()).isGreaterThan(a.time().nanos());
        Waiter second = claim(b);
        first.leave();
        second.await();
    }

    @Test
    void on_a_channel_of_the_users_neither_hears_the_other() throws Exception {
        BlockingQueue<Object> heard = new LinkedBlockingQueue<>();
        List<JChannel> channels = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            JChannel channel = Stack.channel(
                    "own-" + i, new Loopback().transport("own-" + i).get(), null, Loopback.PATIENT, problem -> {});
            channel.setReceiver(new Receiver() {
                @Override
                public void receive(Message message) {
                    heard.add(message.getObject());
                }
            });
            channel.connect(cluster);
            channels.add(channel);
        }
        try {
            List<ClusterLocks> locks = new ArrayList<>();
            for (JChannel channel : channels) {
                locks.add(open(ClusterLocks.builder()
                        .on(channel)
                        .timings(Loopback.PATIENT)
                        .node(Node.named(channel.getName()))));
            }
            await(() -> locks.stream().allMatch(each -> each.members() == 2));
            Waiter first = claim(locks.get(0));
            first.await();
            Waiter second = claim(locks.get(1));
            channels.get(0).send(new ObjectMessage(channels.get(1).getAddress(), "hello"));
            first.leave();
            second.await();
            second.leave();

            assertThat(heard.poll(120, TimeUnit.SECONDS)).isEqualTo("hello");
            assertThat(heard).isEmpty();
            opened.forEach(ClusterLocks::close);
            assertThat(channels).allMatch(JChannel::isConnected);
        } finally {
            channels.forEach(JChannel::close);
        }
    }

    /** A headless service has one port, and the address of each running node. */
    @Test
    void nodes_find_each_other_by_a_name_that_is_looked_up_each_time() throws Exception {
        List<String> addresses = new CopyOnWriteArrayList<>();
        String service = "nodes:" + ports.get(0);
        ClusterLocks a = open(ClusterLocks.builder()
                .bind("127.0.0.1:" + ports.get(0))
                .dns(service)
                .lookup(name -> lookUp(name, addresses))
                .timings(Loopback.PATIENT));
        await(() -> a.members() == 1);
        addresses.add("127.0.0.1");

        ClusterLocks b = open(ClusterLocks.builder()
                .bind("127.0.0.2:" + ports.get(0))
                .dns(service)
                .lookup(name -> lookUp(name, addresses))
                .timings(Loopback.PATIENT));

        await(() -> a.members() == 2 && b.members() == 2);
    }

    private static InetAddress[] lookUp(String name, List<String> addresses) throws UnknownHostException {
        if (addresses.isEmpty()) {
            throw new UnknownHostException(name);
        }
        List<InetAddress> found = new ArrayList<>();
        for (String address : addresses) {
            found.add(InetAddress.getByName(address));
        }
        return found.toArray(InetAddress[]::new);
    }

    @Test
    void a_node_that_starts_alone_among_others_with_another_secret_is_refused_and_runs_nothing() throws Exception {
        ClusterLocks a = open(builder(0).secret(SECRET));
        await(() -> a.members() == 1);
        claim(a).await();

        ClusterLocks stranger = open(builder(1).timings(SLOW_START).secret(WRONG_SECRET));
        Waiter waiter = claim(stranger);
        await(() -> stranger.condition().phase() == Condition.Phase.REFUSED);

        assertThat(stranger.condition().problem().orElseThrow().code()).isEqualTo("WRONG_SECRET");
        assertThat(waiter.startable).isEmpty();
        assertThat(a.condition().phase()).as("who runs already goes on").isEqualTo(Condition.Phase.READY);
    }

    @Test
    void a_port_that_is_taken_is_named_and_tried_again() throws Exception {
        ClusterLocks locks;
        try (ServerSocket taken = new ServerSocket(ports.get(0), 1, InetAddress.getLoopbackAddress())) {
            assertThat(taken.isBound()).isTrue();
            locks = open(builder(0));
            await(() -> locks.condition().phase() == Condition.Phase.REFUSED);
            assertThat(locks.condition().problem().orElseThrow().code()).isEqualTo("CANNOT_JOIN");
        }
        await(() -> locks.condition().phase() == Condition.Phase.READY);
    }

    @Test
    void a_node_with_another_lease_is_refused_by_name() {
        ClusterLocks a = open(builder(0));
        await(() -> a.members() == 1);
        ClusterLocks b = open(builder(1).lease(Lease.of(Duration.ofSeconds(1))));

        // The coordinator's lease counts. If the nodes meet late, they merge, and either may become the coordinator.
        List<Condition> refused = Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .until(() -> refusals(List.of(a, b)), all -> !all.isEmpty());

        assertThat(refused).hasSize(1);
        assertThat(refused.get(0).problem().orElseThrow().code()).isEqualTo("LEASE_DIFFERS");
    }

    private static List<Condition> refusals(List<ClusterLocks> nodes) {
        return nodes.stream()
                .map(ClusterLocks::condition)
                .filter(condition -> condition.phase() == Condition.Phase.REFUSED)
                .toList();
    }

    @Test
    void settings_that_contradict_each_other_are_refused_at_once() {
        assertThatThrownBy(() -> ClusterLocks.builder().bind("0.0.0.0:7800").join("c"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("Other nodes can't connect");
        assertThatThrownBy(() -> ClusterLocks.builder().bind("192.0.2.1:7800").join("c"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("secret");
        assertThatThrownBy(() -> ClusterLocks.builder().dns("nodes").join("c"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("bind(");
        assertThatThrownBy(() -> ClusterLocks.builder()
                        .bind("127.0.0.1:7800")
                        .dns("nodes")
                        .peers("127.0.0.1:7801")
                        .join("c"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("one of");
        assertThatThrownBy(() -> ClusterLocks.builder().peers("10.0.0.1:7800").join("c"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("bind(");
        assertThatThrownBy(() -> ClusterLocks.builder()
                        .lease(Lease.of(Duration.ofSeconds(30)))
                        .join("c"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("quorum");
        assertThatThrownBy(() -> ClusterLocks.builder().peers("host:port"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("host:port");
        assertThatThrownBy(() -> ClusterLocks.builder().peers(Collections.nCopies(8000, "127.0.0.1:7801")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("8000")
                .hasMessageContaining("100");
        assertThatThrownBy(() -> ClusterLocks.builder().quorum(1)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> ClusterLocks.builder().secret("short")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> ClusterLocks.join(" ")).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void somebody_outside_learns_who_holds_what_and_becomes_no_member() throws Exception {
        ClusterLocks first = open(builder(0).secret(SECRET));
        claim(first).await();
        ClusterLocks second = open(builder(1).secret(SECRET));
        await(() -> first.members() == 2 && second.members() == 2);
        Waiter waiter = claim(second);
        List<Integer> views = new CopyOnWriteArrayList<>();
        // Listeners hear of a view after members() has changed, but before this answer.
        var unused = first.holder(KEY).toCompletableFuture().get(120, TimeUnit.SECONDS);
        first.listenToMembers(views::add);
        String known = "127.0.0.1:" + ports.get(1);
        ClusterBuilder outside = ClusterLocks.builder().peers(known);
        Duration patience = Duration.ofSeconds(10);

        await(() -> outside.secret(SECRET).directory(cluster, patience).stream()
                .anyMatch(status -> status.waiting().contains("node-1")));

        KeyStatus status = outside.directory(cluster, patience).get(0);
        assertThat(status.key()).isEqualTo(KEY);
        assertThat(status.state()).isEqualTo(KeyStatus.State.RUNNING);
        assertThat(status.holder().orElseThrow().node()).isEqualTo("node-0");
        assertThat(status.holder().orElseThrow().address()).contains("127.0.0.1:" + ports.get(0));
        assertThatThrownBy(() -> outside.secret(WRONG_SECRET).directory(cluster, Duration.ofMillis(300)))
                .isInstanceOf(UnavailableException.class)
                .hasMessageContaining(known + " does not answer");
        Messages ofFirst = first.messages().orElseThrow();
        ofFirst.listen(text -> {
            if (text.equals("question")) {
                ofFirst.send("answer");
            }
        });
        List<String> heard = outside.secret(SECRET).visit(cluster, patience, nodes -> {
            BlockingQueue<String> texts = new LinkedBlockingQueue<>();
            nodes.listen(texts::add);
            nodes.send("question");
            return List.of(texts.take(), texts.take());
        });
        assertThat(heard).containsExactly("question", "answer");
        assertThat(views).isEmpty();
        assertThat(waiter.startable).isEmpty();
    }
}
