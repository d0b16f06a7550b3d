package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.Receipt;
import dev.highlander.Request;
import dev.highlander.Singleton;
import dev.highlander.Transition;
import dev.highlander.lock.Lease;
import dev.highlander.supervisor.ChildSpec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Singletons spread on a real Postgres, as {@code SpreadOverNodesTest} of the testkit shows in virtual time. */
@Tag("thorough")
final class SpreadOnPostgresTest {
    private static final int KEYS = 100;

    private final Nodes nodes = new Nodes();
    private final List<Highlander> up = new ArrayList<>();
    private final BlockingQueue<String> texts = new LinkedBlockingQueue<>();
    private final BlockingQueue<Transition> changes = new LinkedBlockingQueue<>();
    private final AtomicInteger starts = new AtomicInteger();
    private final Map<String, Integer> said = new HashMap<>();
    private final Map<String, String> wanted = new HashMap<>();

    @AfterEach
    void closeAll() {
        up.forEach(SpreadOnPostgresTest::stop);
        nodes.close();
    }

    private static void stop(Highlander node) {
        node.singletons().forEach(Singleton::close);
    }

    private void open(String name) {
        PostgresLocks locks = nodes.open(nodes.builder(name).lease(Lease.DEFAULT));
        up.add(Highlander.with(locks).withoutShutdownHook().listener(changes::add));
        if (up.size() == 1) {
            locks.messages().orElseThrow().listen(texts::add);
        }
    }

    private void start(Highlander node) {
        for (int i = 0; i < KEYS; i++) {
            Singleton _ = node.start(ChildSpec.service("job-" + i, () -> {
                starts.incrementAndGet(); // not in a listener, which may hear of it after the count is reset
                return () -> {};
            }));
        }
    }

    private static long running(Highlander node) {
        return node.singletons().stream().filter(Singleton::isRunning).count();
    }

    private void awaitAllRunning() throws InterruptedException {
        while (up.stream().mapToLong(SpreadOnPostgresTest::running).sum() < KEYS) {
            assertThat(changes.poll(Nodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .as("another start")
                    .isNotNull();
        }
    }

    /** Waits until what the nodes have said last of their singletons is true, and all have listed the same keys. */
    private void awaitAgreement() throws InterruptedException {
        while (!texts.isEmpty()
                || wanted.size() < up.size()
                || Set.copyOf(wanted.values()).size() > 1
                || said.values().stream().mapToInt(Integer::intValue).sum() != KEYS) {
            String text = texts.poll(Nodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertThat(text).as("a text after %s", said).isNotNull();
            for (String message : text.split(";", -1)) {
                String[] words = message.split(" ", -1);
                switch (words[0]) {
                    case "has" -> said.put(words[1], Integer.parseInt(words[3]));
                    case "takes" -> wanted.put(words[1], words[3]);
                    case "gone" -> {
                        said.remove(words[1]);
                        wanted.remove(words[1]);
                    }
                    default -> {}
                }
            }
        }
    }

    private void assertSpread() {
        assertThat(up.stream().map(SpreadOnPostgresTest::running)).allMatch(keys -> keys <= 30);
    }

    @Test
    void a_hundred_keys_spread_over_five_nodes_and_most_move_once_in_a_rolling_restart() throws Exception {
        for (String name : List.of("a", "b", "c", "d", "e")) {
            open(name);
            start(up.get(up.size() - 1));
            awaitAllRunning();
        }
        assertThat(running(up.get(0))).isEqualTo(KEYS);
        awaitAgreement();

        Receipt drained = up.get(1).request(Request.drain("a").force());
        assertThat(drained.busy()).isEmpty();
        assertThat(running(up.get(0))).isZero();
        awaitAllRunning();
        assertSpread();

        Receipt _ = up.get(1).request(Request.undrain("a").force());
        starts.set(0);
        for (Highlander node : up) {
            awaitAgreement();
            stop(node);
            awaitAllRunning();
            start(node);
        }
        assertSpread();
        // A single key can move more often, because nodes hear of each other late. With random successors, there would
        // be 144 moves.
        assertThat(starts).hasValueBetween(KEYS, 125);
    }
}
