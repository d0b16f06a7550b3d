package dev.highlander.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jgroups.JChannel;
import org.jgroups.util.TimeScheduler;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A name server may not answer. A lookup on the timer thread would then stop the heartbeats and the detection of silent members. */
@Tag("thorough")
class SilentNameServerTest {
    private static final InetAddress HERE = InetAddress.getLoopbackAddress();

    private final CountDownLatch asked = new CountDownLatch(1);
    private final CountDownLatch answers = new CountDownLatch(1);
    private final AtomicBoolean silent = new AtomicBoolean();

    private InetAddress[] lookUp(String name) {
        if (silent.get()) {
            asked.countDown();
            awaitQuietly(answers);
        }
        return new InetAddress[] {HERE};
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void timers_go_on_while_a_name_is_looked_up() throws Exception {
        int port = FreePorts.one();
        List<HostPort> names = List.of(new HostPort("nodes", port));
        try (JChannel channel = Stack.channel(
                "node",
                Stack.tcp(HERE, port, 0, new DnsDiscovery(names, this::lookUp, found -> {}).discovery()),
                null,
                Loopback.FAST,
                problem -> {})) {
            channel.connect("names-" + UUID.randomUUID());
            silent.set(true);
            assertThat(asked.await(120, TimeUnit.SECONDS)).isTrue();
            CountDownLatch due = new CountDownLatch(1);
            TimeScheduler timer = channel.getProtocolStack().getTransport().getTimer();

            var unused = timer.schedule(due::countDown, 1, TimeUnit.MILLISECONDS, false);

            assertThat(due.await(120, TimeUnit.SECONDS)).isTrue();
        } finally {
            answers.countDown();
        }
    }
}
