package dev.highlander.redis.internal;

import static dev.highlander.redis.internal.Fixture.await;
import static dev.highlander.redis.internal.Fixture.next;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.embedded.RedisServer;
import dev.highlander.embedded.RedisWire;
import dev.highlander.internal.health.NodeHealth;
import dev.highlander.internal.shared.LockScope;
import dev.highlander.internal.shared.ReservationShelf;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Claim;
import dev.highlander.lock.Claimant;
import dev.highlander.lock.Hold;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Loss;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import dev.highlander.store.spi.Content;
import dev.highlander.store.spi.Store;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The side of Redis in reservations, including all that stores have in common. */
@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
final class ReservationsTest {
    private static final Lease LEASE = Lease.of(Duration.ofSeconds(8));

    @RegisterExtension
    final Fixture fixture = new Fixture();

    private Locks reached(String url) {
        return reached(url, "holder");
    }

    private Locks reached(String url, String node) {
        Locks locks = fixture.closing(Fixture.service(url).open(Node.named(node), LEASE));
        await(() -> locks.condition().isReached());
        return locks;
    }

    private static ReservationShelf shelf(Locks locks) {
        return ReservationShelf.of(locks).orElseThrow();
    }

    @Test
    void the_marks_of_the_fence_have_the_database() throws Exception {
        Locks locks = reached(fixture.server("appendonly yes").url());

        assertThat(shelf(locks).scope().map(LockScope::place)).contains("redis 0");
    }

    @Test
    void a_run_outlasts_an_outage_while_its_successor_waits() throws Exception {
        checkThatTheSuccessorWaits(locks -> locks);
    }

    @Test
    void a_successor_waits_although_a_wrapper_omits_its_records() throws Exception {
        checkThatTheSuccessorWaits(locks -> decorated(locks, true));
    }

    @Test
    void a_successor_waits_although_its_records_are_wrapped() throws Exception {
        checkThatTheSuccessorWaits(locks -> decorated(locks, false));
    }

    private void checkThatTheSuccessorWaits(UnaryOperator<Locks> wrapper) throws Exception {
        RedisServer server = fixture.server("appendonly yes");
        RedisWire wire = fixture.closing(new RedisWire(server.port()));
        Highlander holder = fixture.closing(
                Highlander.with(reached(server.url(wire.port()))).withoutShutdownHook());
        Locks used = wrapper.apply(reached(server.url(), "standby"));
        Highlander standby = fixture.closing(Highlander.with(used).withoutShutdownHook());
        CountDownLatch began = new CountDownLatch(1);
        CountDownLatch mayEnd = new CountDownLatch(1);
        List<String> events = new CopyOnWriteArrayList<>();
        holder.schedule("backup", Schedule.fixedRate(Duration.ofHours(1)), run -> {
            began.countDown();
            mayEnd.await();
            events.add("finished");
        });
        await(() -> began.getCount() == 0);
        Singleton next = standby.run("backup", term -> {
            events.add("successor");
            new CountDownLatch(1).await();
        });

        wire.silence();
        await(() -> !events.isEmpty() || NodeHealth.awaitedBy(next).isPresent());
        wire.heal();
        await(() -> holder.locks().condition().isReached());
        mayEnd.countDown();

        await(() -> events.contains("successor"));
        assertThat(events).containsExactly("finished", "successor");
    }

    @Test
    void only_a_server_that_keeps_its_records_reserves_by_default() {
        RedisServer server = fixture.server();
        ReservationShelf plain = shelf(reached(server.url()));
        assertThat(plain.reserves(false)).isFalse();
        assertThat(plain.reserves(true)).isTrue();

        server.command("CONFIG", "SET", "appendonly", "yes", "maxmemory", "1gb");
        assertThat(shelf(reached(server.url())).reserves(false)).isTrue();
        assertThat(shelf(reached(server.url() + "&stop-on-outage=true")).reserves(true))
                .isFalse();

        server.command("CONFIG", "SET", "maxmemory-policy", "allkeys-lru");
        assertThat(shelf(reached(server.url())).reserves(false)).isFalse();
    }

    @Test
    void a_server_with_replicas_reserves_by_default() {
        assertThat(shelf(reached(fixture.steadyGroup().url())).reserves(false)).isTrue();
    }

    @Test
    void only_living_nodes_of_the_namespace_count_as_unmarked() {
        String url = fixture.server().url();
        Store store = fixture.store(url);
        olderLife(store, "old", Map.of());
        olderLife(store, "visitor", Map.of("visitor", "true"));
        olderLife(store, "neighbour", Map.of("namespace", "another"));

        ReservationShelf shelf = shelf(reached(url));
        assertThat(shelf.unmarkedNodes()).containsExactly("old");
        await(() -> shelf.unmarkedNodes().isEmpty());
    }

    private static void olderLife(Store store, String node, Map<String, String> more) {
        Map<String, String> facts =
                new HashMap<>(Map.of("node", node, "namespace", Namespace.DEFAULT.name(), "lease", "16000"));
        facts.putAll(more);
        store.create(Store.LOCKS, "highlander-run-" + node, new Content(node, 0, 0, 20, facts));
    }

    @Test
    void a_node_goes_on_beside_a_lost_hold_whose_end_only_its_release_proves() throws Exception {
        RedisServer server = fixture.server();
        RedisWire wire = fixture.closing(new RedisWire(server.port()));
        Locks holder = reached(server.url(wire.port()));
        Claimed backup = new Claimed(holder, "backup");
        Claimed relay = new Claimed(holder, "relay");
        Hold outlasting = next(backup.holds);
        Hold stopped = next(relay.holds);
        Locks standby = reached(server.url());
        Claimed successor = new Claimed(standby, "backup");

        wire.silence();
        Hold waiting = next(successor.holds);
        long deadBy = outlasting.deadBy();
        stopped.release();
        assertThatThrownBy(shelf(holder)::unmarkedNodes).isInstanceOf(LocksUnavailableException.class);
        wire.heal();

        Hold again = next(relay.holds);
        await(() -> again.hasSeenEndOf(stopped.token()));
        assertThat(shelf(holder).unmarkedNodes()).isEmpty();
        assertThat(waiting.hasSeenEndOf(outlasting.token())).isFalse();
        assertThat(outlasting.deadBy()).isLessThanOrEqualTo(deadBy);

        outlasting.release();
        successor.claim.withdraw();
        waiting.release(Hold.NOT_STARTED);
        Hold third = next(backup.holds);
        await(() -> third.hasSeenEndOf(waiting.token()));
        assertThat(third.previousToken()).hasValue(outlasting.token());
        backup.claim.withdraw();
        relay.claim.withdraw();
        third.release();
        again.release();
    }

    private static final class Claimed implements Claimant {
        final BlockingQueue<Hold> holds = new LinkedBlockingQueue<>();
        final Claim claim;

        Claimed(Locks locks, String key) {
            claim = locks.claim(Key.of(key), this);
        }

        @Override
        public void granted(Hold hold) {}

        @Override
        public void startable(Hold hold) {
            holds.add(hold);
        }

        @Override
        public void lost(Hold hold, Loss why) {}
    }

    /** Leaves out {@code jobRecords()}, or else wraps its result. */
    private static Locks decorated(Locks real, boolean omitsRecords) {
        JobRecords wrapped =
                proxy(JobRecords.class, (self, method, values) -> method.invoke(real.jobRecords(), values));
        return proxy(Locks.class, (self, method, values) -> {
            if (!method.getName().equals("jobRecords")) {
                return method.invoke(real, values);
            }
            return omitsRecords ? InvocationHandler.invokeDefault(self, method) : wrapped;
        });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
