package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.Request;
import dev.highlander.Singleton;
import dev.highlander.WhenStuck;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.internal.reservation.Reservation;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Key;
import dev.highlander.postgres.internal.protocol.LockId;
import dev.highlander.postgres.internal.schema.Channels;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A job's run goes on without its lock, on real servers and with the default reservation. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
final class ReservedRunTest {
    private static final Key KEY = Key.of("backup");

    private final AtomicInteger begun = new AtomicInteger();
    private final AtomicInteger finished = new AtomicInteger();
    private final CountDownLatch finish = new CountDownLatch(1);

    @ParameterizedTest(name = "an operator stops it: {0}")
    @ValueSource(booleans = {false, true})
    void a_run_outlasts_a_promotion_beside_a_silent_primary_and_its_successor_waits_for_it(boolean isStopped)
            throws Exception {
        try (PostgresServer old = PostgresServer.start(18);
                PostgresServer replica =
                        PostgresServer.builder().major(18).standbyOf(old).start();
                SilentProxy way = new SilentProxy(old.port());
                Nodes nodes = new Nodes(replica);
                Nodes onOld = new Nodes(old)) {
            String both =
                    old.url(way.port()).replace(":" + way.port(), ":" + way.port() + ",127.0.0.1:" + replica.port());
            PostgresLocks holder = nodes.open(nodes.builder("holder").url(both));
            Nodes.awaitReady(holder);
            onOld.execute("notify " + Channels.channel(nodes.namespace) + ", 'clean "
                    + LockId.of(KEY, nodes.namespace).wire() + " 1'");
            try (Singleton job = schedule(holder)) {
                eventually(() -> begun.get() == 1);
                replica.awaitReplayOf(old);

                way.fallSilent();
                long leaseEnd = System.nanoTime() + Nodes.LEASE.nanos();
                eventually(() -> System.nanoTime() > leaseEnd);
                replica.promote();
                nodes.start(nodes.open(nodes.builder("successor").jobRecords(false)), KEY);

                // The successor has announced its term, so only the reservation holds it back.
                eventually(() -> holder.holder(KEY)
                        .toCompletableFuture()
                        .get()
                        .orElseThrow()
                        .token()
                        .isPresent());
                awaitRenewal(nodes);
                assertThat(nodes.nobodyElseStarted()).isTrue();
                assertThat(job.term().orElseThrow().isHeld()).isTrue();

                if (isStopped) {
                    Highlander operator = Highlander.with(nodes.open(nodes.builder("operator")));
                    eventually(() -> operator.request(Request.stop(KEY)).succeeded());
                } else {
                    finish.countDown();
                }
                assertThat(nodes.awaitStart().term().node()).isEqualTo("successor");
                assertThat(finished).hasValue(isStopped ? 0 : 1);
                assertThat(begun).hasValue(1);
            }
        }
    }

    private Singleton schedule(PostgresLocks locks) {
        return Highlander.with(locks).whenStuck(WhenStuck.REPORT).schedule("backup", Schedule.oncePerTerm(), run -> {
            begun.incrementAndGet();
            finish.await();
            finished.incrementAndGet();
        });
    }

    private static void awaitRenewal(Nodes nodes) {
        Set<String> texts = new HashSet<>();
        eventually(() -> {
            texts.add(nodes.ask("select record from highlander_jobs where id = '" + Reservation.idOf(KEY) + "'"));
            return texts.size() > 1;
        });
    }

    private static void eventually(Callable<Boolean> condition) {
        await().atMost(Nodes.TIMEOUT).ignoreExceptions().until(condition);
    }
}
