package dev.highlander.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.Request;
import dev.highlander.Singleton;
import dev.highlander.internal.access.LastTerm;
import dev.highlander.internal.access.LastTerm.End;
import dev.highlander.internal.reservation.Reservation;
import dev.highlander.internal.shared.KeyShelf;
import dev.highlander.lock.Claimant;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Loss;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import dev.highlander.store.internal.session.StoreDirectory;
import dev.highlander.store.memory.MemoryStore;
import dev.highlander.store.spi.Content;
import dev.highlander.store.spi.Item;
import dev.highlander.store.spi.Store;
import dev.highlander.store.spi.StoreService;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.time.Time;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A store has other applications, a quota, and the records of nodes that have ended. */
@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
class SharedStoreTest {
    private static final Key JOBS = Key.of("jobs");
    private static final Key SHARED = Key.of("shared");
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final MemoryStore store = new MemoryStore();
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    @Test
    void two_applications_with_one_key_report_it_beside_the_other_warnings() throws Exception {
        store.warnings = List.of(new Problem("FIRST", "", ""), new Problem("SECOND", "", ""));
        Locks bystander = claiming(Key.of("other"), open("mail", store));

        for (Locks locks : List.of(claiming(JOBS, open("orders", store)), claiming(JOBS, open("billing", store)))) {
            await(locks, () -> codes(locks).equals(List.of("FIRST", "SECOND", "SHARED_KEY")));
        }
        assertThat(codes(bystander)).doesNotContain("SHARED_KEY");
    }

    @Test
    void a_node_deletes_the_life_of_a_killed_one_to_make_room_for_its_own() throws Exception {
        Content killed = new Content("gone", 0, 0, 1, Map.of("lease", "1000"));
        assertThat(store.create(Store.LOCKS, "highlander-run-gone", killed)).isPresent();
        store.quota(1);

        Locks locks = open("orders", store);

        await(locks, () -> locks.condition().isReached());
    }

    @Test
    void a_holder_whose_last_heartbeat_is_long_ago_is_named_only_after_the_next_one() throws Exception {
        Locks first = claiming(JOBS, open("orders", store));
        await(first, () -> hasHolder(first));
        MemoryStore copy = store.copy();
        List<Item> aged = copy.list(Store.LOCKS).stream()
                .filter(item -> item.name().startsWith("highlander-run-"))
                .map(life -> copy.replace(Store.LOCKS, life, beatAt(1)).orElseThrow())
                .toList();
        Locks later = open("orders", copy);
        await(later, () -> later.condition().isReached());

        assertThat(hasHolder(later)).isFalse();
        aged.forEach(life -> copy.replace(Store.LOCKS, life, beatAt(2)));
        assertThat(hasHolder(later)).isTrue();
    }

    @Test
    void a_key_shows_the_death_of_its_holder_even_after_a_bystander_has_ended_that_life() throws Exception {
        Locks first = claiming(JOBS, open("orders", store));
        await(first, () -> hasHolder(first));
        MemoryStore afterCrash = store.copy();
        StoreDirectory directory = directory(afterCrash);
        assertThat(directory.lastTerms().orElseThrow())
                .extracting(LastTerm::end)
                .containsExactly(End.OPEN);

        StoreDirectory ofPage = directory(afterCrash.copy());
        Locks bystander = open("mail", afterCrash);
        await(
                bystander,
                () -> ofPage.glance().isEmpty()
                        && directory(afterCrash).glance().isEmpty());

        assertThat(directory.lastTerms().orElseThrow())
                .extracting(LastTerm::end)
                .containsExactly(End.OPEN);
        assertThat(ofPage.roster().connected()).contains(List.of());
    }

    @Test
    void an_orderly_stop_with_many_keys_is_no_death() throws Exception {
        Locks locks = open("orders", store);
        List<Hold> holds = new CopyOnWriteArrayList<>();
        for (int i = 0; i < 40; i++) {
            var _ = locks.claim(Key.number(i), new Claimant() {
                @Override
                public void granted(Hold hold) {
                    holds.add(hold);
                }

                @Override
                public void startable(Hold hold) {}

                @Override
                public void lost(Hold hold, Loss why) {}
            });
        }
        await(locks, () -> holds.size() == 40);
        holds.forEach(Hold::release);
        locks.close();

        assertThat(directory(store).lastTerms().orElseThrow())
                .extracting(LastTerm::end)
                .containsOnly(End.STOPPED);
    }

    @Test
    void forgetting_deletes_only_a_free_key_that_nobody_shares_or_wants() throws Exception {
        Highlander node = Highlander.with(open("orders", store)).withoutShutdownHook();
        opened.push(node);
        Key reserved = Key.of("reserved");
        List<Key> keys = List.of(JOBS, reserved, SHARED, Key.number(7));
        List<Singleton> all = keys.stream()
                .map(key -> node.start(key, ChildSpec.service("idle", () -> () -> {})))
                .toList();
        await(node.locks(), () -> directory(store).roster().keys().contains(JOBS));
        assertThat(node.request(Request.forget(JOBS)).succeeded())
                .as("while it is wanted")
                .isFalse();
        await(node.locks(), () -> all.stream().allMatch(Singleton::isRunning));
        assertThat(directory(store).deleteIfFree(JOBS)).as("while it is held").isFalse();
        all.forEach(Singleton::close);
        await(node.locks(), () -> directory(store).glance().isEmpty());
        String run = new Reservation(reserved, 1, "a", Reservation.USUAL, "", true, 0, 0, "a-1").text();
        assertThat(((KeyShelf) node.locks().jobRecords()).replaceKeyRecord(Reservation.idOf(reserved), "", run))
                .isTrue();

        for (Key key : keys) {
            assertThat(node.request(Request.forget(key)).succeeded()).isTrue();
        }

        assertThat(directory(store).roster().keys()).containsExactlyInAnyOrder(reserved, SHARED, Key.number(7));
    }

    private static StoreDirectory directory(Store of) {
        return new StoreDirectory(StoreDirectory.Lender.of(() -> of), Namespace.DEFAULT, Time.system());
    }

    private static Content beatAt(long micros) {
        return new Content("orders", 0, micros, 750, Map.of("node", "orders", "lease", "600000"));
    }

    private static boolean hasHolder(Locks locks) {
        return locks.holder(JOBS).toCompletableFuture().join().isPresent();
    }

    private static List<String> codes(Locks locks) {
        return locks.problems().stream().map(Problem::code).toList();
    }

    private static void await(Locks locks, BooleanSupplier wanted) throws InterruptedException {
        Semaphore checks = new Semaphore(0);
        var _ = locks.listenToChecks(check -> checks.release());
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (!wanted.getAsBoolean()) {
            assertThat(checks.tryAcquire(end - System.nanoTime(), TimeUnit.NANOSECONDS))
                    .as("in time, with %s", locks.problems())
                    .isTrue();
        }
    }

    private Locks claiming(Key key, Locks locks) {
        opened.push(Highlander.with(locks).withoutShutdownHook().start(key, ChildSpec.service("idle", () -> () -> {})));
        return locks;
    }

    private Locks open(String name, Store where) {
        Locks locks = new StoreService(Namespace.DEFAULT) {
            @Override
            protected Store store(Duration limit) {
                return where;
            }

            @Override
            protected Optional<String> sharedName(Key key) {
                return Optional.of("leader").filter(any -> key.equals(SHARED));
            }

            @Override
            protected Optional<String> application() {
                return Optional.of(name);
            }
        }.open(Node.named(name), Lease.of(Duration.ofSeconds(12)));
        opened.push(locks);
        return locks;
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }
}
