package dev.highlander.redis.internal;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.WhenStuck;
import dev.highlander.embedded.RedisServer;
import dev.highlander.embedded.RedisWire;
import dev.highlander.embedded.SentinelGroup;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Node;
import dev.highlander.store.spi.Store;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Measures how long nodes with the default lease need to take many keys back. {@code -Dkeys=5000} sets their number. */
@Tag("drills")
class TakeBackCostTest {
    private static final int KEYS = Integer.getInteger("keys", 1000);
    private static final Duration FAR = Duration.ofMillis(20);

    @RegisterExtension
    final Fixture fixture = new Fixture();

    private final SoftAssertions softly = new SoftAssertions();
    private final List<RedisWire> wires = new ArrayList<>();
    private final List<Singleton> singletons = new ArrayList<>();
    private final AtomicInteger started = new AtomicInteger();
    private final AtomicInteger stopped = new AtomicInteger();
    private final CountDownLatch end = new CountDownLatch(1);
    private String url;

    @AfterEach
    void endAllRuns() {
        end.countDown();
        softly.assertAll();
    }

    @Test
    void one_holder() throws InterruptedException {
        RedisServer server = server();
        start(this::loop, "a");
        measure("FLUSHALL, one node", Duration.ZERO, () -> server.command("FLUSHALL"));
        measure("FLUSHALL, one node", FAR, () -> server.command("FLUSHALL"));
        start(this::loop, "b", "c");
        flushAndRestart("two standbys", server);
    }

    @Test
    void three_holders() throws InterruptedException {
        RedisServer server = server();
        start(this::loop, "a", "b", "c");
        flushAndRestart("three holders", server);
    }

    @Test
    void reserved_runs() throws InterruptedException {
        RedisServer server = server("appendonly yes");
        start(this::job, "a");
        start(this::job, "b", "c");
        flushAndRestart("reserved runs, two standbys", server);
    }

    /** The failover is ordered at once, because the Sentinels' own wait would use up the lease. */
    @Test
    void sentinels() throws InterruptedException {
        assumeTrue(RedisServer.isInstalled(), RedisServer.missing());
        SentinelGroup group = fixture.closing(SentinelGroup.start(this::wireTo, List.of()));
        url = group.url();
        start(this::loop, "a");
        start(this::loop, "b", "c");
        measure("FLUSHALL, Sentinel, two standbys", FAR, () -> group.primary().command("FLUSHALL"));
        measure("failover, Sentinel, two standbys", FAR, () -> {
            group.primary().crash();
            group.sentinels().get(0).command("SENTINEL", "FAILOVER", SentinelGroup.MASTER);
        });
    }

    private RedisServer server(String... settings) {
        RedisServer server = fixture.server(settings);
        url = server.url(wireTo(server.port()));
        return server;
    }

    private int wireTo(int port) {
        RedisWire wire = fixture.closing(new RedisWire(port));
        wires.add(wire);
        return wire.port();
    }

    private void start(BiFunction<Highlander, String, Singleton> child, String... nodes) {
        for (String node : nodes) {
            Locks locks = fixture.closing(Fixture.service(url).open(Node.named(node), Lease.DEFAULT));
            Highlander highlander = fixture.closing(Highlander.with(locks).whenStuck(WhenStuck.REPORT));
            for (int key = 0; key < KEYS; key++) {
                singletons.add(child.apply(highlander, "key-" + key));
            }
            Fixture.await(() -> locks.condition().isReached());
        }
        awaitAllRunning();
    }

    private Singleton loop(Highlander node, String key) {
        return node.run(key, term -> workUntil(new CountDownLatch(1)));
    }

    private Singleton job(Highlander node, String key) {
        return node.schedule(key, Schedule.fixedRate(Duration.ofHours(1)), run -> workUntil(end));
    }

    private void workUntil(CountDownLatch done) throws InterruptedException {
        started.incrementAndGet();
        try {
            done.await();
        } finally {
            stopped.incrementAndGet();
        }
    }

    private void awaitAllRunning() {
        Fixture.await(() -> started.get() - stopped.get() == KEYS);
    }

    private void flushAndRestart(String nodes, RedisServer server) throws InterruptedException {
        measure("FLUSHALL, " + nodes, FAR, () -> server.command("FLUSHALL"));
        measure("restart, " + nodes, FAR, () -> {
            server.crash();
            server.startAgain();
        });
    }

    /** Watches for one lease, after which each key is back or lost. A reserved run goes on even then, so lost keys count too. */
    private void measure(String name, Duration roundTrip, Runnable fault) throws InterruptedException {
        awaitAllRunning();
        Set<String> lost = new HashSet<>(terms());
        int stoppedBefore = stopped.get();
        wires.forEach(wire -> wire.delay(roundTrip));

        fault.run();
        LongSummaryStatistics interruptedAt = new LongSummaryStatistics();
        for (long began = System.nanoTime(); System.nanoTime() - began < Lease.DEFAULT.nanos(); Thread.sleep(10)) {
            if (singletons.stream().anyMatch(Singleton::isHoldInterrupted)) {
                interruptedAt.accept(System.nanoTime());
            }
        }

        wires.forEach(wire -> wire.delay(Duration.ZERO));
        lost.removeAll(terms());
        int stops = stopped.get() - stoppedBefore;
        long millis = interruptedAt.getCount() == 0 ? 0 : (interruptedAt.getMax() - interruptedAt.getMin()) / 1_000_000;
        String figures = "%s, round trip of %d ms: %d of %d stopped, %d keys lost, interrupted for %d ms"
                .formatted(name, roundTrip.toMillis(), stops, KEYS, lost.size(), millis);
        System.out.println(figures);
        softly.assertThat(stops + lost.size()).as(figures).isZero();
    }

    /** The keys that are held, each with its token. */
    private Set<String> terms() {
        try (Store store = Fixture.service(url).store(Fixture.TIMEOUT)) {
            return store.list(Store.LOCKS).stream()
                    .filter(key -> !key.content().fact("run").isEmpty())
                    .map(key -> key.name() + " " + key.content().fact("token"))
                    .collect(Collectors.toSet());
        }
    }
}
