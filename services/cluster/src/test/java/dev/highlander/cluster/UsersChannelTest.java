package dev.highlander.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.lock.Condition;
import dev.highlander.lock.Key;
import dev.highlander.lock.Loss;
import dev.highlander.lock.Node;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;
import org.awaitility.Awaitility;
import org.jgroups.BytesMessage;
import org.jgroups.EmptyMessage;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.Receiver;
import org.jgroups.protocols.FORK;
import org.jgroups.protocols.UFC;
import org.jgroups.protocols.pbcast.STATE;
import org.jgroups.stack.Protocol;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Locks on a channel of the user, who may close it before the locks. The node must notice that, or without a quorum its child would
 * run on beside the next copy.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
class UsersChannelTest {
    private static final Key KEY = Key.of("job");
    private static final Timings TIMINGS = Loopback.withSilence(Duration.ofSeconds(15));

    private final String cluster = "users-" + UUID.randomUUID();
    private final Loopback network = new Loopback();
    private final List<JChannel> channels = new ArrayList<>();
    private final List<ClusterLocks> opened = new ArrayList<>();
    private final List<Waiter> waiters = new ArrayList<>();

    @AfterEach
    void closeAll() {
        waiters.forEach(Waiter::leave);
        opened.forEach(ClusterLocks::close);
        channels.forEach(JChannel::close);
    }

    private JChannel channel(String name) throws Exception {
        JChannel channel = Stack.channel(name, network.transport(name).get(), null, TIMINGS, problem -> {});
        channels.add(channel);
        return channel.connect(cluster);
    }

    private ClusterLocks open(JChannel channel) {
        ClusterLocks locks = ClusterLocks.builder()
                .on(channel)
                .timings(TIMINGS)
                .node(Node.named(channel.getName()))
                .join(cluster);
        opened.add(locks);
        return locks;
    }

    private Waiter claim(ClusterLocks locks) {
        return claim(locks, KEY);
    }

    private Waiter claim(ClusterLocks locks, Key key) {
        Waiter waiter = new Waiter(locks, key);
        waiters.add(waiter);
        return waiter;
    }

    private static <T> T await(BlockingQueue<T> what) throws InterruptedException {
        T next = what.poll(120, TimeUnit.SECONDS);
        assertThat(next).as("within two minutes").isNotNull();
        return next;
    }

    private static void await(Callable<Boolean> what) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(5))
                .until(what);
    }

    @Test
    void what_runs_on_a_channel_that_is_closed_is_stopped() throws Exception {
        JChannel below = channel("one");
        ClusterLocks one = open(below);
        ClusterLocks other = open(channel("other"));
        await(() -> one.members() == 2 && other.members() == 2);
        Waiter first = claim(one);
        await(first.startable);
        Waiter second = claim(other);

        below.close();

        assertThat(await(first.losses)).isEqualTo(Loss.DISCONNECTED);
        await(second.startable);
        assertThat(one.condition().problem().map(Condition.Problem::code)).contains("LEFT");
        assertThatThrownBy(() -> one.holder(KEY).toCompletableFuture().get(20, TimeUnit.SECONDS))
                .hasRootCauseInstanceOf(IllegalStateException.class);
    }

    @Test
    void on_one_that_is_connected_again_it_runs_again() throws Exception {
        JChannel below = channel("one");
        ClusterLocks one = open(below);
        await(() -> one.members() == 1);
        Waiter waiter = claim(one);
        await(waiter.startable);

        below.disconnect();
        await(waiter.losses);
        below.connect(cluster);

        await(waiter.startable);
        await(() -> one.condition().phase() == Condition.Phase.READY);
    }

    /** An application server deploys an application anew on the same channel. */
    @Test
    void locks_that_are_opened_again_on_the_first_member_serve_the_others() throws Exception {
        JChannel below = channel("one");
        ClusterLocks one = open(below);
        ClusterLocks other = open(channel("other"));
        await(() -> one.members() == 2 && other.members() == 2);
        for (int i = 0; i < 30; i++) {
            await(claim(other, Key.of("before-" + i)).startable);
        }

        one.close();
        open(below);

        await(claim(other).startable);
    }

    /** The new locks cut the old ones off from all messages. */
    @Test
    void other_locks_of_the_same_name_are_refused_and_leave_the_first_ones_alone() throws Exception {
        JChannel below = channel("one");
        ClusterLocks one = open(below);
        await(() -> one.members() == 1);

        assertThatThrownBy(() -> open(below))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("already");

        channel("other");
        await(() -> one.members() == 2);
    }

    /** The user's receiver must get no messages of the locks, and must get its own long messages whole. */
    @Test
    void the_state_that_members_give_each_other_stays_as_it_is() throws Exception {
        byte[] state = new byte[300_000];
        new Random(1).nextBytes(state);
        BlockingQueue<byte[]> got = new LinkedBlockingQueue<>();
        List<JChannel> pair = new ArrayList<>();
        for (String name : List.of("one", "other")) {
            JChannel channel = Stack.channel(name, network.transport(name).get(), null, TIMINGS, problem -> {});
            channels.add(channel);
            pair.add(channel);
            STATE transfer = new STATE();
            channel.getProtocolStack().addProtocol(transfer);
            transfer.init();
            channel.setReceiver(new Receiver() {
                @Override
                public void getState(OutputStream out) throws IOException {
                    out.write(state);
                }

                @Override
                public void setState(InputStream in) throws IOException {
                    byte[] all = new byte[state.length];
                    new DataInputStream(in).readFully(all);
                    got.add(all);
                }
            });
            channel.connect(cluster);
        }
        ClusterLocks one = open(pair.get(0));
        await(() -> one.members() == 2);

        pair.get(1).getState(pair.get(0).getAddress(), 20_000);

        assertThat(Arrays.equals(await(got), state)).isTrue();
    }

    /** The application's messages may use up a member's credits. Sending to that member must not block the registry. */
    @Test
    void a_member_that_is_busy_with_the_applications_messages_holds_up_nobody_else() throws Exception {
        CountDownLatch busy = new CountDownLatch(1);
        List<ClusterLocks> three = new ArrayList<>();
        UFC control = new UFC();
        for (int i = 0; i < 3; i++) {
            String name = "node-" + i;
            JChannel channel = Stack.channel(name, network.transport(name).get(), null, TIMINGS, problem -> {});
            channels.add(channel);
            UFC own = i == 0 ? control : new UFC();
            channel.getProtocolStack()
                    .addProtocol(own.setMaxCredits(5000)
                            .setMaxBlockTime(Duration.ofHours(1).toMillis()));
            own.init();
            channel.setReceiver(new Receiver() {
                @Override
                public void receive(Message message) {
                    awaitQuietly(busy);
                }
            });
            three.add(open(channel.connect(cluster)));
        }
        await(() -> three.stream().allMatch(each -> each.members() == 3));
        Thread application = new Thread(() -> {
            for (int i = 0; i < 600; i++) {
                sendTo(channels.get(1));
            }
        });
        application.start();
        try {
            await(() -> control.getSenderCreditsFor(channels.get(1).getAddress()) < 10
                    && application.getState() == Thread.State.TIMED_WAITING);

            claim(three.get(1), Key.of("its own"));

            await(claim(three.get(2)).startable);
        } finally {
            busy.countDown();
            application.join();
        }
    }

    private void sendTo(JChannel other) {
        try {
            channels.get(0).send(new BytesMessage(other.getAddress(), new byte[10]));
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void once_the_locks_are_open_the_users_receiver_gets_none_of_their_messages() throws Exception {
        JChannel below = channel("one");
        List<Message> heard = new CopyOnWriteArrayList<>();
        below.setReceiver(new Receiver() {
            @Override
            public void receive(Message message) {
                heard.add(message);
            }
        });
        Protocol top = below.getProtocolStack().getTopProtocol();
        Message own = new EmptyMessage();

        synchronized (below) { // keeps the thread that joins from changing the stack
            open(below);
            top.up(messageTo("highlander"));
            top.up(own);
        }

        assertThat(heard).containsExactly(own);
    }

    /** Messages for closed locks must not cause warnings in the application's log. */
    @Test
    void what_is_said_to_locks_that_are_closed_is_no_news() throws Exception {
        JChannel below = channel("one");
        ClusterLocks one = open(below);
        await(() -> one.members() == 1);
        one.close();
        FORK fork = below.getProtocolStack().findProtocol(FORK.class);
        List<LogRecord> said = new CopyOnWriteArrayList<>();
        Thread test = Thread.currentThread();
        Handler listener = new StreamHandler() {
            @Override
            public synchronized void publish(LogRecord line) {
                if (Thread.currentThread().equals(test)) { // other tests log too
                    said.add(line);
                }
            }
        };
        Logger log = Logger.getLogger(FORK.class.getName());
        log.addHandler(listener);
        try {
            fork.up(messageTo("highlander"));
            assertThat(said).isEmpty();

            fork.up(messageTo("another"));
            assertThat(said).as("as ever").hasSize(1);
        } finally {
            log.removeHandler(listener);
        }
    }

    private static Message messageTo(String stack) {
        return new EmptyMessage().putHeader(FORK.ID, new FORK.ForkHeader(stack, "orders"));
    }
}
