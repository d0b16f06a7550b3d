package dev.highlander.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Node;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Two nodes started together, and their name got its addresses later. Each took a name without an address for a cluster
 * without other nodes, and ran a copy.
 */
class NamesThatComeLateTest {
    private final String cluster = "late-" + UUID.randomUUID();
    private final List<AutoCloseable> opened = new ArrayList<>();
    private final AtomicInteger running = new AtomicInteger();
    private final AtomicInteger most = new AtomicInteger();
    private volatile List<String> addresses = List.of();

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    private InetAddress[] lookUp(String name) throws UnknownHostException {
        List<InetAddress> found = new ArrayList<>();
        for (String address : addresses) {
            found.add(InetAddress.getByName(address));
        }
        if (found.isEmpty()) {
            throw new UnknownHostException(name);
        }
        return found.toArray(InetAddress[]::new);
    }

    private ClusterLocks start(String address, int port) {
        ClusterLocks locks = ClusterLocks.builder()
                .bind(address + ":" + port)
                .dns("relay.invalid:" + port)
                .lookup(this::lookUp)
                .detection(Detection.QUICK) // The nodes must merge within 6 s. Loopback.FAST would leave them 1.2 s.
                .node(Node.named(address))
                .join(cluster);
        Highlander highlander = Highlander.with(locks).withoutShutdownHook();
        Singleton job = highlander.start(highlander.task("job", term -> {
            most.accumulateAndGet(running.incrementAndGet(), Math::max);
            try {
                new CountDownLatch(1).await();
            } finally {
                running.decrementAndGet();
            }
        }));
        opened.add(job);
        opened.add(locks);
        return locks;
    }

    private static boolean waitsForItsName(ClusterLocks locks) {
        return locks.condition().phase() == Condition.Phase.CONNECTING
                && locks.condition()
                        .problem()
                        .filter(problem -> problem.code().equals("NOT_LISTED"))
                        .isPresent();
    }

    @Test
    void nodes_whose_name_has_no_address_yet_run_nothing_and_then_one_copy() throws Exception {
        int port = FreePorts.one();
        ClusterLocks one = start("127.0.0.2", port);
        ClusterLocks other = start("127.0.0.3", port);
        Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> waitsForItsName(one) && waitsForItsName(other));
        assertThat(running).hasValue(0);

        addresses = List.of("127.0.0.2", "127.0.0.3");

        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> one.members() == 2 && other.members() == 2 && running.get() == 1);
        assertThat(most).hasValue(1);
    }
}
