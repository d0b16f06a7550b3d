package dev.highlander.cluster;

import static dev.highlander.cluster.Wire.SECRET;
import static dev.highlander.cluster.Wire.WRONG_SECRET;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.lock.Condition;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Messages;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.ObjectMessage;
import org.jgroups.Receiver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Nodes with real sockets. */
@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
class ClusterOverTcpTest {
    private static final Key KEY = Key.of("job");

    /** A node waits for ten seconds before it runs anything alone, so that others find it even on a busy machine. */
    private static final Timings SLOW_START = new Timings(
            Duration.ofSeconds(30),
            Duration.ofMillis(400),
            Duration.ofMillis(300),
            Duration.ofMillis(100),
            Duration.ofSeconds(5),
            Duration.ofSeconds(1));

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

    private Waiter claim(ClusterLocks locks) {
        Waiter waiter = new Waiter(locks, KEY);
        waiters.add(waiter);
        return waiter;
    }

    private static void await(Callable<Boolean> what) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(20))
                .until(what);
    }

    /** Asks again, because the texts of a visitor may get lost, and a member on a busy machine may answer late. */
    private static void awaitAnswer(ThrowingRunnable assertion) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .ignoreExceptionsInstanceOf(UnavailableException.class)
                .untilAsserted(assertion);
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
            heard.clear(); // A member receives the messages of the locks until it has opened its own.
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

    /** The copies of a service in Docker Compose share one name, and each copy may get its own address first. */
    @Test
    void nodes_that_share_the_name_of_their_peer_find_each_other() {
        for (List<String> ownFirst : List.of(List.of("127.0.0.2", "127.0.0.3"), List.of("127.0.0.3", "127.0.0.2"))) {
            open(ClusterLocks.builder()
                    .bind(ownFirst.get(0) + ":" + ports.get(0))
                    .peers("relay:" + ports.get(0))
                    .lookup(name -> lookUp(name, ownFirst))
                    .timings(Loopback.PATIENT));
        }

        await(() -> opened.stream().allMatch(locks -> locks.members() == 2));
    }

    /** A name without addresses does not show that a node is alone, because a headless service lists its pods late. */
    @Test
    void nodes_whose_name_has_no_address_yet_run_nothing_and_then_one_copy() {
        List<String> both = List.of("127.0.0.2", "127.0.0.3");
        List<String> listed = new CopyOnWriteArrayList<>();
        for (String address : both) {
            claim(open(ClusterLocks.builder()
                    .bind(address + ":" + ports.get(0))
                    .dns("relay.invalid:" + ports.get(0))
                    .lookup(name -> lookUp(name, listed))
                    .timings(SLOW_START)));
        }
        await(() -> opened.stream().map(ClusterLocks::condition).allMatch(ClusterOverTcpTest::waitsForItsName));
        assertThat(starts()).isZero();

        listed.addAll(both);

        await(() -> opened.stream().allMatch(locks -> locks.members() == 2) && starts() > 0);
        assertThat(starts()).isOne();
    }

    private static boolean waitsForItsName(Condition condition) {
        return condition.phase() == Condition.Phase.CONNECTING
                && condition
                        .problem()
                        .filter(problem -> problem.code().equals("NOT_LISTED"))
                        .isPresent();
    }

    private int starts() {
        return waiters.stream().mapToInt(waiter -> waiter.startable.size()).sum();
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
    void somebody_outside_learns_who_holds_what_and_becomes_no_member() throws Exception {
        ClusterLocks first = open(builder(0).secret(SECRET));
        claim(first).await();
        ClusterLocks second = open(builder(1).secret(SECRET));
        await(() -> first.members() == 2 && second.members() == 2);
        Waiter waiter = claim(second);
        List<Integer> views = new CopyOnWriteArrayList<>();
        // Listeners hear of a view after members() has changed, but before this answer.
        var _ = first.holder(KEY).toCompletableFuture().get(120, TimeUnit.SECONDS);
        first.listenToMembers(views::add);
        String known = "127.0.0.1:" + ports.get(1);
        ClusterBuilder outside = ClusterLocks.builder().peers(known);
        Duration timeout = Duration.ofSeconds(10);

        awaitAnswer(() -> assertThat(
                        outside.secret(SECRET).keyDirectory(cluster).read())
                .singleElement()
                .satisfies(status -> {
                    assertThat(status.waiting().orElseThrow()).contains("node-1");
                    assertThat(status.key()).isEqualTo(KEY);
                    assertThat(status.state()).isEqualTo(KeyDirectory.State.RUNNING);
                    assertThat(status.holder().orElseThrow().node()).isEqualTo("node-0");
                    assertThat(status.holder().orElseThrow().address()).contains("127.0.0.1:" + ports.get(0));
                }));
        assertThatThrownBy(
                        () -> outside.secret(WRONG_SECRET).keyDirectory(cluster).read())
                .isInstanceOf(UnavailableException.class)
                .hasMessageContaining(known + " does not answer");
        Messages ofFirst = first.messages().orElseThrow();
        ofFirst.listen(text -> {
            if (text.equals("question")) {
                ofFirst.send("answer");
            }
        });
        awaitAnswer(() -> outside.secret(SECRET).visit(cluster, timeout, nodes -> {
            BlockingQueue<String> texts = new LinkedBlockingQueue<>();
            nodes.listen(texts::add);
            nodes.send("question");
            assertThat(texts.poll(10, TimeUnit.SECONDS)).isEqualTo("question");
            return assertThat(texts.poll(10, TimeUnit.SECONDS)).isEqualTo("answer");
        }));
        assertThat(views).isEmpty();
        assertThat(waiter.startable).isEmpty();
    }

    @Test
    void somebody_outside_connects_three_times_to_a_member_that_closes_each_connection() throws Exception {
        try (ServerSocket member = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            member.setSoTimeout(120_000);
            List<HostPort> addresses = List.of(HostPort.parse("peer", "127.0.0.1:" + member.getLocalPort()));
            KeyDirectory outside = new RemoteDirectory(
                    Namespace.DEFAULT, () -> new StatusFormat(cluster, null), () -> addresses, Duration.ofHours(1));
            FutureTask<List<KeyDirectory.Entry>> asking = new FutureTask<>(outside::read);
            new Thread(asking).start();

            for (int i = 0; i < 3; i++) {
                try (Socket connection = member.accept()) {
                    assertThat(connection.getInputStream().read()).isNotNegative();
                }
            }

            assertThatThrownBy(() -> asking.get(120, TimeUnit.SECONDS)).hasCauseInstanceOf(UnavailableException.class);
        }
    }

    /** The quorum makes the first node ready, and so calls its listener, when the second one joins. */
    @Test
    void a_listener_that_blocks_on_the_coordinator_keeps_no_key_from_the_others() throws Exception {
        Lease lease = Lease.of(Duration.ofSeconds(4));
        Semaphore mayReturn = new Semaphore(0);
        ClusterLocks first = open(builder(0).quorum(2).lease(lease));
        await(() -> first.members() == 1);
        first.listen(condition -> {
            mayReturn.acquireUninterruptibly();
            mayReturn.release();
        });
        try {
            ClusterLocks second = open(builder(1).quorum(2).lease(lease));
            await(mayReturn::hasQueuedThreads);

            claim(second).await();
        } finally {
            mayReturn.release();
        }
    }
}
