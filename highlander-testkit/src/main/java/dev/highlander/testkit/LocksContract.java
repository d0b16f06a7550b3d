package dev.highlander.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.Highlander;
import dev.highlander.Receipt;
import dev.highlander.Request;
import dev.highlander.Singleton;
import dev.highlander.State;
import dev.highlander.Transition;
import dev.highlander.WhenStuck;
import dev.highlander.lock.Bounds;
import dev.highlander.lock.Bounds.Mishap;
import dev.highlander.lock.Claim;
import dev.highlander.lock.Claimant;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Guarantee;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Holder;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory.Roster;
import dev.highlander.lock.Locks;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Loss;
import dev.highlander.lock.Messages;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Notes;
import dev.highlander.lock.StuckChildException;
import dev.highlander.lock.Subscription;
import dev.highlander.supervisor.ChildSpec;
import java.text.Normalizer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.ResourceLockTarget;

/**
 * The tests that every lock service must pass. Extend this class, implement {@link #open}, and run it with JUnit.
 *
 * <p>The tests use real threads and wait for signals, each for at most {@link #patience()}. They never sleep. A later
 * claim that is granted shows that an earlier one was <em>not</em> granted. So a service must try for all its waiting
 * keys when a new claim comes, at the latest.
 *
 * <p>The tests can run in parallel, if JUnit is set up for that and the subclass has {@code @Execution(CONCURRENT)}. A
 * test of an {@link #outage} then runs alone.
 */
@ResourceLock(value = LocksContract.AUTHORITY, mode = ResourceAccessMode.READ, target = ResourceLockTarget.CHILDREN)
public abstract class LocksContract extends JobsContract {
    /** The resource that a test of an outage locks against all other tests. */
    static final String AUTHORITY = "dev.highlander.testkit.authority";

    private final String run = UUID.randomUUID().toString().substring(0, 8);
    private final Namespace ours = new Namespace("contract-" + run);
    private final List<Locks> opened = new ArrayList<>();
    private final List<Recorder> claims = new ArrayList<>();
    private final List<Hold> untold = new ArrayList<>();

    /** JUnit makes one instance of the subclass for each test. */
    protected LocksContract() {}

    /**
     * Opens new locks for the node called {@code node}. All locks of one test must use the same server, cluster or
     * directory. The test closes them.
     */
    protected abstract Locks open(String node, Namespace namespace) throws Exception;

    /** The longest wait for anything that must happen. The default is twenty seconds. */
    @Override
    protected Duration patience() {
        return Duration.ofSeconds(20);
    }

    /** The number of terms for each key in the stress tests. The default is 40. */
    protected int turns() {
        return 40;
    }

    /** The way to make the server of this test unreachable. Empty by default, which skips the tests of outages. */
    protected Optional<Outage> outage() {
        return Optional.empty();
    }

    /** Makes the server unreachable for all open locks, and reachable again. */
    protected interface Outage {
        void begin() throws Exception;

        void end() throws Exception;
    }

    /** Closes all locks that the test has opened, even if they still hold keys. */
    @AfterEach
    public final void closeAll() {
        claims.forEach(Recorder::end);
        untold.forEach(Hold::release);
        for (Locks locks : opened) {
            try {
                locks.close();
            } catch (StuckChildException e) {
                // The test has left a hold unreleased, and has made its own assertions about it.
            }
        }
    }

    @Test
    void a_key_is_granted_to_one_of_several_services() throws Exception {
        Key key = key("one");
        Locks a = open("a");
        Locks b = open("b");
        Locks c = open("c");
        Recorder first = claim(a, key);
        first.awaitStartable();
        Recorder second = claim(b, key);
        Recorder third = claim(c, key);

        oneRoundOf(a, b, c);

        assertThat(second.heard()).isEmpty();
        assertThat(third.heard()).isEmpty();
    }

    @Test
    void different_keys_are_held_at_once_by_one_service_and_by_several() throws Exception {
        Locks a = open("a");
        Locks b = open("b");
        Recorder one = claim(a, key("one"));
        Recorder two = claim(a, key("two"));
        Recorder three = claim(b, key("three"));

        for (Recorder each : List.of(one, two, three)) {
            each.awaitStartable();
        }
    }

    @Test
    void another_namespace_is_another_key_and_the_same_one_excludes() throws Exception {
        Key key = key("shared");
        Locks here = open("here");
        Locks alsoHere = open("also-here");
        Locks elsewhere = openInAnotherNamespace("elsewhere");
        Recorder holder = claim(here, key);
        holder.awaitStartable();

        claim(elsewhere, key).awaitStartable();
        Recorder excluded = claim(alsoHere, key);
        oneRoundOf(alsoHere);

        assertThat(excluded.heard()).isEmpty();
        holder.end();
        excluded.awaitStartable();
    }

    @Test
    void two_claims_within_one_service_exclude_each_other() throws Exception {
        Key key = key("twice");
        Locks locks = open("a");
        Recorder first = claim(locks, key);
        Recorder second = claim(locks, key);
        first.awaitStartable();

        oneRoundOf(locks);

        assertThat(second.heard()).isEmpty();
        first.end();
        second.awaitStartable();
    }

    /** A service passes this test by using {@link dev.highlander.lock.LookAlikes}. */
    @Test
    void keys_that_only_look_alike_exclude_each_other_and_have_tokens_that_rise() throws Exception {
        Key key = key("caf\u00e9");
        Key blank = Key.of(key + " ");
        Key accent = Key.of(Normalizer.normalize(key.toString(), Normalizer.Form.NFD));
        Locks a = open("a");
        Locks b = open("b");
        long latest = 0;
        for (List<Key> turn :
                List.of(List.of(key, blank), List.of(blank, accent), List.of(accent, key), List.of(key, key))) {
            Recorder holder = claim(a, turn.get(0));
            Hold hold = holder.awaitStartable();
            assertThat(hold.token()).as("token of \"%s\"", hold.key()).isGreaterThan(latest);
            latest = hold.token();
            Recorder excluded = claim(b, turn.get(1));

            oneRoundOf(b);

            assertThat(excluded.heard())
                    .as("\"%s\" beside \"%s\"", turn.get(1), hold.key())
                    .isEmpty();
            assertThat(b.holder(turn.get(1)).toCompletableFuture().get().map(Holder::node))
                    .contains("a");
            excluded.end();
            holder.end();
        }
    }

    @Test
    void a_number_a_pair_and_a_text_of_the_same_digits_are_three_keys() throws Exception {
        int digits = ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE);
        Locks locks = open("a");
        List<Recorder> all = List.of(
                claim(locks, Key.number(digits)),
                claim(locks, Key.pair(0, digits)),
                claim(locks, Key.of(Integer.toString(digits))));

        for (Recorder each : all) {
            each.awaitStartable();
        }
    }

    @Test
    void a_number_is_the_same_key_in_every_namespace() throws Exception {
        int digits = ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE);
        List<Key> keys = List.of(Key.number(digits), Key.pair(digits, 7));
        Locks here = open("here");
        Locks elsewhere = openInAnotherNamespace("elsewhere");
        List<Recorder> holders = keys.stream().map(key -> claim(here, key)).toList();
        for (Recorder holder : holders) {
            holder.awaitStartable();
        }
        List<Recorder> excluded =
                keys.stream().map(key -> claim(elsewhere, key)).toList();

        oneRoundOf(elsewhere);

        for (int i = 0; i < keys.size(); i++) {
            assertThat(excluded.get(i).heard()).as("%s", keys.get(i)).isEmpty();
            holders.get(i).end();
        }
        for (Recorder each : excluded) {
            each.awaitStartable();
        }
    }

    @Test
    void a_hold_is_granted_and_then_startable_and_its_token_is_known_from_then_on() throws Exception {
        Locks locks = open("a");
        Key key = key("order");
        Recorder recorder = claim(locks, key);

        Hold granted = recorder.awaitGranted();
        Hold startable = recorder.awaitStartable();

        assertThat(startable).isSameAs(granted);
        assertThat(startable.key()).isEqualTo(key);
        assertThat(recorder.heard()).containsExactly("granted", "startable");
        assertThat(recorder.tokenBeforeStartable()).isInstanceOf(IllegalStateException.class);
        assertThat(startable.token()).isEqualTo(startable.token());
        assertThat(startable.deadBy()).isGreaterThan(locks.time().nanos());
    }

    @Test
    void a_release_is_followed_by_a_grant_to_one_who_waits() throws Exception {
        Key key = key("handover");
        Locks a = open("a");
        Locks b = open("b");
        Recorder holder = claim(a, key);
        Hold first = holder.awaitStartable();
        Recorder waiter = claim(b, key);
        oneRoundOf(b);

        holder.end();

        assertThat(waiter.awaitStartable().token()).isGreaterThan(first.token());
    }

    @Test
    void the_bounds_of_the_guarantee_agree_with_it() throws Exception {
        Guarantee guarantee = open("bounds").guarantee();
        Bounds bounds = guarantee.bounds();

        if (guarantee.neverTwo()) {
            assertThat(bounds.overlap()).as("overlap where there are never two").contains(Duration.ZERO);
        }
        guarantee.lease().ifPresent(lease -> {
            for (Mishap mishap : List.of(Mishap.HANG, Mishap.PARTITION)) {
                bounds.takeoverAfter(mishap)
                        .ifPresent(most -> assertThat(most)
                                .as("the most after %s: the holder is trusted for a lease", mishap)
                                .isGreaterThan(lease.length()));
            }
        });
        if (guarantee.lease().isEmpty()) {
            assertThat(bounds.takeoverAfter(Mishap.HANG))
                    .as("the most after HANG, where nothing expires")
                    .isEmpty();
        }
    }

    @Test
    void a_claim_that_is_not_withdrawn_is_granted_again_after_its_release() throws Exception {
        Recorder recorder = claim(open("a"), key("again"));
        Hold first = recorder.awaitStartable();

        first.release();

        assertThat(recorder.awaitStartable().token()).isGreaterThan(first.token());
    }

    @Test
    void tokens_rise_strictly_over_many_terms_across_services() throws Exception {
        Key key = key("tokens");
        List<Locks> services = List.of(open("a"), open("b"), open("c"));
        List<Long> tokens = new ArrayList<>();
        for (int term = 0; term < 24; term++) {
            Recorder recorder = claim(services.get(term % services.size()), key);
            Hold hold = recorder.awaitStartable();
            tokens.add(hold.token());
            recorder.withdraw();
            hold.release();
        }
        assertThat(tokens).doesNotHaveDuplicates().isSorted();
    }

    @Test
    void a_hold_released_twice_is_released_once() throws Exception {
        Key key = key("release");
        Locks a = open("a");
        Locks b = open("b");
        Recorder recorder = claim(a, key);
        Hold hold = recorder.awaitStartable();
        recorder.withdraw();
        hold.release();
        claim(b, key).awaitStartable();

        hold.release();
        Recorder excluded = claim(a, key);
        oneRoundOf(a, b);

        assertThat(excluded.heard()).isEmpty();
    }

    @Test
    void a_hold_may_be_released_before_it_is_startable() throws Exception {
        Key key = key("early");
        Locks locks = open("a");
        BlockingQueue<String> heard = new LinkedBlockingQueue<>();
        Claim[] claim = new Claim[1];
        CountDownLatch claimed = new CountDownLatch(1);
        claim[0] = locks.claim(key, new Claimant() {
            @Override
            public void granted(Hold hold) {
                heard.add("granted");
                await(claimed);
                claim[0].withdraw();
                hold.release();
            }

            @Override
            public void startable(Hold hold) {
                heard.add("startable");
            }

            @Override
            public void lost(Hold hold, Loss why) {
                heard.add("lost");
            }
        });
        claimed.countDown();

        claim(locks, key).awaitStartable();

        assertThat(heard).containsExactly("granted");
    }

    @Test
    void a_claim_withdrawn_before_its_grant_is_never_granted() throws Exception {
        Key key = key("withdrawn");
        Locks a = open("a");
        Locks b = open("b");
        Recorder holder = claim(a, key);
        Hold hold = holder.awaitStartable();
        Recorder waiter = claim(b, key);
        oneRoundOf(b);

        waiter.withdraw();
        waiter.withdraw();
        holder.withdraw();
        hold.release();

        claim(b, key).awaitStartable();
        assertThat(waiter.heard()).isEmpty();
    }

    @Test
    void a_claim_withdrawn_before_the_service_came_to_it_is_never_granted() throws Exception {
        Locks locks = open("a");
        Key key = key("unseen");
        Blocker blocker = new Blocker(locks);
        Recorder recorder = claim(locks, key);
        recorder.withdraw();
        blocker.end();

        claim(locks, key).awaitStartable();

        assertThat(recorder.heard()).isEmpty();
    }

    @Test
    void a_claim_withdrawn_while_its_key_comes_free_is_never_granted() throws Exception {
        Locks a = open("a");
        Locks b = open("b");
        Key key = key("unseen");
        Recorder holder = claim(a, key);
        holder.awaitStartable();
        Recorder waiter = claim(b, key);
        oneRoundOf(b);
        Blocker blocker = new Blocker(b);
        holder.end();
        oneRoundOf(a); // the key has been released by now
        waiter.withdraw();
        blocker.end();

        claim(a, key).awaitStartable();

        assertThat(waiter.heard()).isEmpty();
    }

    @Test
    void a_claim_withdrawn_after_its_grant_keeps_its_hold_until_the_release_and_gets_no_other() throws Exception {
        Key key = key("kept");
        Locks a = open("a");
        Locks b = open("b");
        Recorder holder = claim(a, key);
        Hold hold = holder.awaitStartable();
        Recorder waiter = claim(b, key);

        holder.withdraw();
        oneRoundOf(a, b);
        assertThat(waiter.heard()).isEmpty();

        hold.release();
        waiter.awaitStartable();
        oneRoundOf(a);
        assertThat(holder.heard()).containsExactly("granted", "startable");
    }

    @Test
    void a_withdrawal_that_races_with_the_grant_leaks_no_hold() throws Exception {
        Key key = key("race");
        List<Locks> services = List.of(open("a"), open("b"));
        Random random = new Random(7);
        for (int i = 0; i < 10 * turns(); i++) {
            Claim claim = services.get(i % 2).claim(key, (OnGrant) Hold::release);
            for (int spin = random.nextInt(20_000); spin > 0; spin--) {
                Thread.onSpinWait();
            }
            claim.withdraw();
        }
        claim(services.get(0), key).awaitStartable();
    }

    @Test
    void a_closed_service_refuses_claims_and_its_waiting_claims_are_withdrawn() throws Exception {
        Key key = key("closed");
        Locks a = open("a");
        Locks b = open("b");
        Locks c = open("c");
        Recorder holder = claim(a, key);
        Hold hold = holder.awaitStartable();
        Recorder waiter = claim(b, key);
        oneRoundOf(b);

        b.close();
        b.close();
        holder.withdraw();
        hold.release();

        claim(c, key).awaitStartable();
        assertThat(waiter.heard()).isEmpty();
        assertThatThrownBy(() -> b.claim(key, waiter)).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void a_service_closed_with_an_unreleased_hold_says_so_and_the_key_stays_held() throws Exception {
        Key key = key("stuck");
        Locks a = open("a");
        Locks b = open("b");
        claim(a, key).awaitStartable();

        assertThatThrownBy(a::close).isInstanceOf(StuckChildException.class);
        Recorder excluded = claim(b, key);
        oneRoundOf(b);

        assertThat(excluded.heard()).isEmpty();
        assertThat(await(b.holder(key))).map(Holder::node).contains("a");
    }

    @Test
    void a_service_closed_right_after_its_holds_are_released_is_not_stuck() throws Exception {
        List<Locks> services = new ArrayList<>();
        List<Recorder> holders = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            services.add(open("a" + i));
            holders.add(claim(services.get(i), key("prompt-" + i)));
        }
        for (int i = 0; i < services.size(); i++) {
            holders.get(i).awaitStartable();
            holders.get(i).end();
            services.get(i).close();
        }
    }

    @Test
    void the_holder_of_a_key_is_found_from_any_service_with_its_token() throws Exception {
        Key key = key("who");
        Locks a = open("a");
        Locks b = open("b");
        assertThat(await(b.holder(key))).isEmpty();
        Recorder recorder = claim(a, key);
        Hold hold = recorder.awaitStartable();

        for (Locks any : List.of(a, b)) {
            Holder holder = awaitHolderWithToken(any, key);
            assertThat(holder.node()).isEqualTo("a");
            assertThat(holder.token()).hasValue(hold.token());
        }

        recorder.withdraw();
        hold.release();
        claim(b, key).awaitStartable();
        assertThat(await(a.holder(key))).map(Holder::node).contains("b");
    }

    /** Skipped for a service without a directory. */
    @Test
    void the_directory_lists_a_held_key_in_its_namespace_and_in_no_other() throws Exception {
        Locks b = open("b");
        Assumptions.assumeTrue(b.keyDirectory().isPresent(), "this service has no directory");
        Locks elsewhere = openInAnotherNamespace("elsewhere");
        Key key = key("listed");
        Hold hold = claim(open("a"), key).awaitStartable();
        oneRoundOf(b, elsewhere);

        long end = System.nanoTime() + patience().toNanos();
        List<Holder> holders = listed(b, key);
        while (holders.stream().noneMatch(holder -> holder.token().isPresent()) && System.nanoTime() < end) {
            holders = listed(b, key); // A busy holder may not have answered in time.
        }

        assertThat(holders).singleElement().satisfies(holder -> {
            assertThat(holder.node()).isEqualTo("a");
            assertThat(holder.token()).hasValue(hold.token());
        });
        assertThat(listed(elsewhere, key)).isEmpty();
    }

    private static List<Holder> listed(Locks locks, Key key) throws InterruptedException {
        return locks.keyDirectory().orElseThrow().read().stream()
                .filter(entry -> entry.key().equals(key))
                .flatMap(entry -> entry.holder().stream())
                .toList();
    }

    /** Polls, because a service may learn of another service's hold and its token a moment late. */
    private Holder awaitHolderWithToken(Locks locks, Key key) throws Exception {
        long end = System.nanoTime() + patience().toNanos();
        Optional<Holder> holder = await(locks.holder(key));
        while (holder.map(Holder::token).filter(OptionalLong::isPresent).isEmpty() && System.nanoTime() < end) {
            holder = await(locks.holder(key));
        }
        return holder.orElseThrow();
    }

    /** Skipped for a service without messages. */
    @Test
    void messages_reach_every_node_of_the_namespace_in_order_and_no_other() throws Exception {
        Locks a = open("a");
        Assumptions.assumeTrue(a.messages().isPresent(), "this service has no messages");
        Locks b = open("b");
        Locks elsewhere = openInAnotherNamespace("elsewhere");
        List<Locks> all = List.of(a, b, elsewhere);
        List<BlockingQueue<String>> heard = new ArrayList<>();
        for (Locks each : all) {
            awaitReady(each);
            BlockingQueue<String> texts = new LinkedBlockingQueue<>();
            each.messages().orElseThrow().listen(texts::add);
            heard.add(texts);
        }
        awaitHello(a, heard.get(1));
        awaitHello(b, heard.get(0));
        awaitHello(elsewhere, heard.get(2));
        List<String> said = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            said.add(i + " from a; %41+~" + "x".repeat(i == 7 ? 3000 : 0));
        }

        said.forEach(text -> a.messages().orElseThrow().send(text));
        b.messages().orElseThrow().send("last");

        for (BlockingQueue<String> texts : heard.subList(0, 2)) {
            List<String> came = new ArrayList<>();
            while (came.size() <= said.size()) {
                String next = texts.poll(patience().toNanos(), TimeUnit.NANOSECONDS);
                assertThat(next).as("a text after %s", came).isNotNull();
                if (!next.startsWith("hello ")) {
                    came.add(next);
                }
            }
            assertThat(came).contains("last");
            came.remove("last");
            assertThat(came).isEqualTo(said);
        }
        elsewhere.messages().orElseThrow().send("own");
        assertThat(heard.get(2).poll(patience().toNanos(), TimeUnit.NANOSECONDS))
                .isEqualTo("own");
    }

    /** Sends hellos until one arrives, because the first messages may be lost. Then sends a last hello and waits for it. */
    private void awaitHello(Locks from, BlockingQueue<String> heard) throws InterruptedException {
        Messages messages = from.messages().orElseThrow();
        String hello = "hello from " + from.node().name();
        String came = null;
        for (long end = System.nanoTime() + patience().toNanos(); came == null && System.nanoTime() < end; ) {
            messages.send(hello);
            do {
                came = heard.poll(patience().toNanos() / 100, TimeUnit.NANOSECONDS);
            } while (came != null && !came.equals(hello));
        }
        messages.send(hello + " at last");
        while (!(hello + " at last").equals(came)) {
            came = heard.poll(patience().toNanos(), TimeUnit.NANOSECONDS);
            assertThat(came).as("the last " + hello).isNotNull();
        }
    }

    /** Returns a Highlander that accepts any lease. */
    private static Highlander with(Locks locks) {
        return Highlander.with(locks).whenStuck(WhenStuck.REPORT).withoutShutdownHook();
    }

    /** Skipped for a service without messages. */
    @Test
    void a_singleton_moves_to_the_node_that_is_named() throws Exception {
        Locks a = open("a");
        Assumptions.assumeTrue(a.messages().isPresent(), "this service has no messages");
        Locks b = open("b");
        Key key = key("moved");
        ChildSpec child = ChildSpec.service("moved", () -> () -> {});
        try (Singleton first = with(a).start(key, child)) {
            assertThat(first.awaitRunning(patience())).isTrue();
            try (Singleton second = with(b).start(key, child)) {
                Receipt moved = moved(with(a), Request.move(key, b.node().name()));

                assertThat(moved.outcome()).as("%s", moved).isEqualTo(Receipt.Outcome.DONE);
                assertThat(second.awaitRunning(patience())).isTrue();
                assertThat(first.isRunning()).isFalse();
            }
        }
    }

    /** Skipped for a service without messages. The drain outlasts the process where the service keeps notes. */
    @Test
    void a_drained_node_takes_nothing_until_it_is_undrained() throws Exception {
        Locks a = open("drained");
        Assumptions.assumeTrue(a.messages().isPresent(), "this service has no messages");
        Locks b = open("b");
        Highlander operator = with(b);
        Key key = key("moved");
        ChildSpec child = ChildSpec.service("moved", () -> () -> {});
        try (Singleton first = with(a).start(key, child)) {
            assertThat(first.awaitRunning(patience())).isTrue();
            Receipt drain =
                    obeyed(() -> operator.request(Request.drain("drained").force()));
            assertThat(drain.lasting()).isEqualTo(a.notes().isPresent());
            assertThat(first.state()).isEqualTo(State.STANDBY);
            assertThat(first.standstill()).isPresent();
        }
        if (a.notes().isPresent()) {
            a.close();
            a = open("drained");
        }
        Queue<Transition> changes = new ConcurrentLinkedQueue<>();
        Highlander again = with(a).listener(changes::add);
        try (Singleton first = again.start(key, child)) {
            if (a.notes().isPresent()) {
                BlockingQueue<Map<String, String>> notes = new LinkedBlockingQueue<>();
                Subscription unused = a.notes().get().listen(notes::add);
                assertThat(notes.poll(patience().toMillis(), TimeUnit.MILLISECONDS))
                        .hasSize(1);
                assertThat(first.standstill()).isPresent();
                try (Singleton second = operator.start(key, child)) {
                    assertThat(second.awaitRunning(patience())).isTrue();
                }
                assertThat(changes).isEmpty();
            }

            obeyed(() -> operator.request(Request.undrain("drained").force()));
            assertThat(first.awaitRunning(patience())).isTrue();
            assertThat(first.standstill()).isEmpty();
        }
    }

    /**
     * Skipped for a service without messages, and for one that serves one machine. A message may get lost or be late, so this
     * stops one node after another until the keys go where they should.
     */
    @Test
    @Tag("thorough") // it takes some seconds
    void the_keys_of_a_node_that_stops_go_to_the_node_that_has_fewest() throws Exception {
        Locks a = open("a");
        Assumptions.assumeTrue(a.messages().isPresent(), "this service has no messages");
        Assumptions.assumeTrue(a.guarantee().lease().isPresent(), "this service is for one machine");
        BlockingQueue<Transition> changes = new LinkedBlockingQueue<>();
        Highlander first = with(a).listener(changes::add);
        Highlander second = with(open("b")).listener(changes::add);
        Highlander third = with(open("c")).listener(changes::add);
        Deque<Highlander> nodes = new ArrayDeque<>(List.of(first, second, third)); // the last one has no key
        BlockingQueue<String> texts = new LinkedBlockingQueue<>();
        Subscription listening = a.messages().orElseThrow().listen(texts::add);
        List<Key> some = IntStream.range(0, 8).mapToObj(i -> key("some-" + i)).toList();
        List<Key> others =
                IntStream.range(0, 8).mapToObj(i -> key("other-" + i)).toList();
        try {
            startAll(first, some);
            startAll(second, others);
            awaitRunning(nodes, 16, changes);
            startAll(first, others);
            startAll(second, some);
            startAll(third, some);
            startAll(third, others);
            long end = System.nanoTime() + 3 * patience().toNanos();
            boolean isSpread = false;
            while (!isSpread) {
                assertThat(System.nanoTime()).as("time to spread").isLessThan(end);
                awaitAnswers(3, texts);
                Highlander full = nodes.remove();
                long moved = running(full);
                full.singletons().forEach(Singleton::close);
                awaitRunning(nodes, 16, changes);
                texts.clear();
                isSpread = moved == 8 && nodes.stream().allMatch(node -> running(node) == 8);
                startAll(full, some);
                startAll(full, others);
                nodes.add(full);
            }
        } finally {
            listening.close();
            nodes.forEach(node -> node.singletons().forEach(Singleton::close));
        }
    }

    /**
     * Waits until each node has reported its number of singletons since the latest question. Also ends when all nodes
     * are silent, because an answer may get lost or arrive before its question.
     */
    private static void awaitAnswers(int nodes, BlockingQueue<String> texts) throws InterruptedException {
        Set<String> speakers = new HashSet<>();
        while (speakers.size() < nodes) {
            String text = texts.poll(5, TimeUnit.SECONDS);
            if (text == null) {
                return;
            }
            String[] words = text.split("[ ;]", -1);
            if (words[0].equals("has")) {
                if (words[4].equals("ask")) {
                    speakers.clear();
                }
                speakers.add(words[1]);
            }
        }
    }

    private static void startAll(Highlander node, List<Key> keys) {
        keys.forEach(key -> node.start(key, ChildSpec.service("spread", () -> () -> {})));
    }

    private static long running(Highlander node) {
        return node.singletons().stream().filter(Singleton::isRunning).count();
    }

    private void awaitRunning(Collection<Highlander> nodes, long wanted, BlockingQueue<Transition> changes)
            throws InterruptedException {
        while (nodes.stream().mapToLong(LocksContract::running).sum() < wanted) {
            assertThat(changes.poll(patience().toNanos(), TimeUnit.NANOSECONDS))
                    .as("another start")
                    .isNotNull();
        }
    }

    /** Asks again while the target is not connected yet, or the asker is too busy to hear its own message. */
    private Receipt moved(Highlander asker, Request move) throws InterruptedException {
        long end = System.nanoTime() + patience().toNanos();
        while (System.nanoTime() < end) {
            try {
                Receipt receipt = asker.request(move);
                if (receipt.outcome() != Receipt.Outcome.NOT_DONE) {
                    return receipt;
                }
            } catch (LocksUnavailableException e) {
                // If this lasts, the last attempt reports it.
            }
        }
        return asker.request(move);
    }

    /** Asks again while a node is so new or so busy that it has not answered. */
    private Receipt obeyed(Callable<Receipt> request) throws Exception {
        long end = System.nanoTime() + patience().toNanos();
        Receipt last = request.call();
        while (last.nodes().isEmpty() && System.nanoTime() < end) {
            last = request.call();
        }
        assertThat(last.nodes()).isNotEmpty();
        assertThat(last.busy()).isEmpty();
        return last;
    }

    @Test
    void a_load_finds_the_notes_that_any_node_of_the_namespace_has_written_and_no_other() throws Exception {
        Notes writer = notes(open("writer"));
        Notes reader = notes(open("reader"));
        Notes elsewhere = notes(openInAnotherNamespace("elsewhere"));
        String id = UUID.randomUUID().toString();
        String longest = "it's \\ ? %".repeat(Messages.MAX_LENGTH).substring(0, Messages.MAX_LENGTH);

        assertThat(await(writer.replace(id, "", longest))).isTrue();
        assertThat(await(reader.load())).contains(Map.of(id, longest));
        assertThat(await(elsewhere.load())).contains(Map.of());

        assertThat(await(writer.replace(id, longest, ""))).isTrue();
        assertThat(await(reader.load())).contains(Map.of());
    }

    @Test
    void listeners_have_the_notes_when_a_load_completes() throws Exception {
        Notes reader = overriding(notes(open("reader")), "load");
        BlockingQueue<Map<String, String>> told = new LinkedBlockingQueue<>();
        reader.listen(told::add);
        assertThat(told.poll(patience().toNanos(), TimeUnit.NANOSECONDS)).isEmpty();
        String id = UUID.randomUUID().toString();
        await(notes(open("writer")).keep(id, "a note"));

        List<Map<String, String>> toldBefore = await(reader.load().thenApply(loaded -> List.copyOf(told)));
        assertThat(toldBefore).contains(Map.of(id, "a note"));
    }

    @Test
    void a_note_is_replaced_only_if_it_is_exactly_the_expected_one() throws Exception {
        Notes notes = overriding(notes(open("a")), "replace");
        String id = UUID.randomUUID().toString();
        assertThat(await(notes.replace(id, "one", "two"))).isFalse();
        assertThat(await(notes.replace(id, "", ""))).isTrue();
        assertThat(await(notes.replace(id, "", "one"))).isTrue();

        for (String other : List.of("", "ONE", "one ", "on", "on_", "two")) {
            assertThat(await(notes.replace(id, other, "two")))
                    .as("replaced \"%s\"", other)
                    .isFalse();
            assertThat(await(notes.replace(id, other, "")))
                    .as("removed \"%s\"", other)
                    .isFalse();
        }

        assertThat(await(notes.replace(id, "one", "one"))).isTrue();
        assertThat(await(notes.replace(id, "one", "One"))).isTrue();
        assertThat(await(notes.load())).contains(Map.of(id, "One"));
    }

    @Test
    void of_racing_writers_that_expect_the_same_note_exactly_one_succeeds() throws Exception {
        List<Notes> writers = List.of(overriding(notes(open("a")), "replace"), notes(open("b")), notes(open("c")));
        String id = UUID.randomUUID().toString();
        for (int round = 0; round < turns(); round++) {
            String expected = await(writers.get(0).load()).orElseThrow().getOrDefault(id, "");
            boolean removes = round % 3 == 2; // so that the next round races for a new note
            List<CompletionStage<List<String>>> writes = new ArrayList<>();
            for (Notes writer : writers) {
                String text = removes ? "" : round + " by " + writes.size();
                writes.add(writer.replace(id, expected, text).thenApply(won -> won ? List.of(text) : List.of()));
            }
            List<String> written = new ArrayList<>();
            for (CompletionStage<List<String>> write : writes) {
                written.addAll(await(write));
            }

            assertThat(written)
                    .containsExactly(await(writers.get(1).load()).orElseThrow().getOrDefault(id, ""));
        }
    }

    /** Skips the test unless the service stores notes. */
    private Notes notes(Locks locks) throws Exception {
        Assumptions.assumeTrue(locks.notes().isPresent(), "this service has no notes");
        awaitReady(locks);
        Notes notes = locks.notes().orElseThrow();
        Assumptions.assumeTrue(await(notes.keep(UUID.randomUUID().toString(), "")), "this service stores no notes");
        return notes;
    }

    /** Skips the test if the service has only the default of a method, which promises less. */
    private static Notes overriding(Notes notes, String method) {
        Assumptions.assumeTrue(
                Arrays.stream(notes.getClass().getMethods())
                        .noneMatch(each -> each.getName().equals(method) && each.getDeclaringClass() == Notes.class),
                "this service has the default of Notes." + method);
        return notes;
    }

    /** A service may know no names. The names that it knows must be right. */
    @Test
    void the_roster_names_the_nodes_and_keys_of_its_namespace_and_of_no_other() throws Exception {
        Locks holder = open("holder-" + run);
        Locks idle = open("idle-" + run);
        Locks elsewhere = opened(open("elsewhere-" + run, new Namespace("other-" + run)));
        Assumptions.assumeTrue(idle.keyDirectory().isPresent(), "this service has no directory");
        claim(holder, key("ours")).awaitStartable();
        claim(elsewhere, key("theirs")).awaitStartable();
        awaitReady(idle);

        Roster roster = idle.keyDirectory().orElseThrow().roster();

        roster.connected()
                .ifPresent(names -> assertThat(names)
                        .containsOnlyOnce(holder.node().name(), idle.node().name())
                        .doesNotContain(elsewhere.node().name()));
        assertThat(roster.keys()).doesNotContain(key("theirs"));
        assertThat(roster.nodes()).doesNotContain(elsewhere.node().name());
        if (!roster.keys().isEmpty()) {
            assertThat(roster.keys()).contains(key("ours"));
            assertThat(roster.nodes()).contains(holder.node().name());
        }
    }

    @Test
    void a_text_that_is_too_long_or_not_plain_is_refused() throws Exception {
        Messages messages = open("a").messages().orElse(null);
        Assumptions.assumeTrue(messages != null, "this service has no messages");

        for (String text : List.of("", "x".repeat(Messages.MAX_LENGTH + 1), "caf\u00e9", "two\nlines")) {
            assertThatThrownBy(() -> messages.send(text)).isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void the_condition_becomes_ready_and_then_closed_and_a_listener_hears_it() throws Exception {
        Locks locks = open("a");
        BlockingQueue<Condition> heard = new LinkedBlockingQueue<>();
        BlockingQueue<Condition> unheard = new LinkedBlockingQueue<>();
        Subscription ended = locks.listen(unheard::add);
        locks.listen(heard::add);
        awaitReady(locks);
        ended.close();
        unheard.clear();

        locks.close();

        assertThat(locks.condition()).isEqualTo(Condition.closed());
        awaitHeard(heard, condition -> condition.equals(Condition.closed()));
        assertThat(unheard).isEmpty();
    }

    @Test
    void a_claimant_is_called_on_the_services_thread_and_one_that_blocks_holds_up_no_other_service() throws Exception {
        Locks a = open("a");
        Locks b = open("b");
        Blocker blocker = new Blocker(a);

        Recorder other = claim(b, key("other"));
        other.awaitStartable();
        assertThat(other.threads()).doesNotContain(Thread.currentThread());
        assertThat(other.threads().stream().distinct()).hasSize(1);

        blocker.end();
        claim(a, key("later")).awaitStartable();
    }

    @Test
    void a_claimant_that_throws_harms_no_other_claim() throws Exception {
        Locks locks = open("a");
        Key key = key("throws");
        CountDownLatch told = new CountDownLatch(1);
        Claim claim = locks.claim(key, (OnGrant) hold -> {
            untold.add(hold);
            told.countDown();
            throw new IllegalStateException("thrown on purpose by a claimant");
        });
        await(told);

        claim.withdraw();
        claim(locks, key("harmless")).awaitStartable();
    }

    /**
     * A process whose {@code main} has failed must exit instead of staying alive to run singletons. The test finds a
     * service's threads by their thread group, which they inherit from the thread that opens the service.
     */
    @Test
    void no_thread_of_a_service_keeps_the_process_alive() throws Exception {
        Locks earlier = open("earlier"); // starts what the subclass needs once, such as a server
        awaitReady(earlier);
        ThreadGroup group = new ThreadGroup("contract-" + run);
        FutureTask<Hold> using =
                new FutureTask<>(() -> claim(open("a"), key("daemons")).awaitStartable());
        Thread main = new Thread(group, using, "main of " + run);
        main.setDaemon(false);
        main.start();
        main.join();
        assertThat(using.get()).isNotNull();

        Thread[] threads = new Thread[2 * group.activeCount() + 16];
        assertThat(Arrays.copyOf(threads, group.enumerate(threads)))
                .as("threads that are not daemons")
                .filteredOn(thread -> !thread.isDaemon())
                .isEmpty();
    }

    /** The threads of a service serve all its users, so they must not keep the tenant of the request that opened it. */
    @Test
    void a_claimant_inherits_no_thread_local_of_the_thread_that_opened_the_service() throws Exception {
        ThreadLocal<String> tenant = new InheritableThreadLocal<>();
        tenant.set("north");
        Locks locks;
        try {
            locks = open("a");
        } finally {
            tenant.remove();
        }
        CompletableFuture<Optional<String>> seen = new CompletableFuture<>();

        Claim claim = locks.claim(key("tenant"), (OnGrant) hold -> {
            untold.add(hold);
            seen.complete(Optional.ofNullable(tenant.get()));
        });

        assertThat(await(seen)).isEmpty();
        claim.withdraw();
    }

    @Test
    void four_services_take_turns_at_eight_keys_and_never_two_at_once() throws Exception {
        Uniqueness uniqueness = new Uniqueness();
        List<Key> keys = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            keys.add(key("stress-" + i));
        }
        List<Locks> services = List.of(open("a"), open("b"), open("c"), open("d"));
        ExecutorService workers = Executors.newFixedThreadPool(3);
        Random random = new Random(11);
        List<Taker> takers = new ArrayList<>();
        try {
            for (Locks service : services) {
                for (Key key : keys) {
                    takers.add(new Taker(service, key, uniqueness, workers, random.nextLong()));
                }
            }
            takers.forEach(Taker::join);

            boolean done = uniqueness.awaitTerms(keys, turns(), 3 * patience().toNanos());

            assertThat(uniqueness.violations()).isEmpty();
            assertThat(done)
                    .as("every key had %s terms: %s", turns(), uniqueness.terms())
                    .isTrue();
            takers.forEach(Taker::leave);
            for (Key key : keys) {
                claim(services.get(0), key).awaitStartable(); // nothing was left behind
            }
        } finally {
            takers.forEach(Taker::leave);
            workers.shutdown();
        }
    }

    @Test
    @ResourceLock(AUTHORITY)
    void an_outage_is_a_condition_and_throws_nowhere_and_claims_outlast_it() throws Exception {
        Outage outage = outage().orElse(null);
        Assumptions.assumeTrue(outage != null, "this service's authority can't be put out of reach");
        Locks locks = open("a");
        awaitReady(locks);
        BlockingQueue<Condition> heard = new LinkedBlockingQueue<>();
        locks.listen(heard::add);

        outage.begin();
        Recorder claimed = claim(locks, key("in-the-outage"));
        claimed.giveBackWhatIsLost(); // a server that has just come back is slow, and the key may be lost again
        Recorder withdrawn = claim(locks, key("withdrawn"));
        withdrawn.withdraw();
        awaitHeard(heard, condition -> condition.phase() != Condition.Phase.READY);
        assertThat(claimed.heard()).isEmpty();
        locks.holder(key("anything")).exceptionally(unreachable -> Optional.empty());
        outage.end();

        claimed.awaitStartable();
        awaitReady(locks);
        assertThat(withdrawn.heard()).isEmpty();
    }

    /** A claimant that claims a key again and again, and holds it for a moment each time. */
    private static final class Taker implements Claimant {
        private final Locks locks;
        private final Key key;
        private final Uniqueness uniqueness;
        private final ExecutorService workers;
        private final Random random;
        private final AtomicInteger terms = new AtomicInteger();
        private Optional<Claim> claim = Optional.empty(); // guarded by this
        private boolean left; // guarded by this

        Taker(Locks locks, Key key, Uniqueness uniqueness, ExecutorService workers, long seed) {
            this.locks = locks;
            this.key = key;
            this.uniqueness = uniqueness;
            this.workers = workers;
            this.random = new Random(seed);
        }

        synchronized void join() {
            if (!left) {
                claim = Optional.of(locks.claim(key, this));
            }
        }

        synchronized void leave() {
            left = true;
            claim.ifPresent(Claim::withdraw);
        }

        @Override
        public void granted(Hold hold) {}

        @Override
        public void startable(Hold hold) {
            uniqueness.begins(hold);
            workers.execute(() -> {
                for (int spin = random.nextInt(2_000); spin > 0; spin--) {
                    Thread.onSpinWait();
                }
                boolean rejoin = terms.incrementAndGet() % 5 == 0; // otherwise the claim stays in the queue
                if (rejoin) {
                    claimed().ifPresent(Claim::withdraw);
                }
                end(hold);
                if (rejoin) {
                    join();
                }
            });
        }

        private synchronized Optional<Claim> claimed() {
            return claim;
        }

        @Override
        public void lost(Hold hold, Loss why) {
            end(hold);
        }

        private void end(Hold hold) {
            if (uniqueness.ends(hold)) {
                hold.release();
            }
        }
    }

    /** A claimant for tests that need only the grant. */
    private interface OnGrant extends Claimant {
        @Override
        default void startable(Hold hold) {}

        @Override
        default void lost(Hold hold, Loss why) {}
    }

    /** Blocks a service's thread. */
    private final class Blocker implements OnGrant {
        private final CountDownLatch blocked = new CountDownLatch(1);
        private final CountDownLatch mayGoOn = new CountDownLatch(1);
        private final Claim claim;

        Blocker(Locks locks) {
            claim = locks.claim(key("blocks-" + UUID.randomUUID()), this);
            await(blocked);
        }

        @Override
        public void granted(Hold hold) {
            blocked.countDown();
            await(mayGoOn);
            hold.release();
        }

        /** Returns even while the service's thread is blocked. */
        void end() {
            claim.withdraw();
            mayGoOn.countDown();
        }

        private void await(CountDownLatch latch) {
            LocksContract.this.await(latch);
        }
    }

    @Override
    final Locks open(String node) throws Exception {
        return opened(open(node, ours));
    }

    @Override
    final Locks openInAnotherNamespace(String node) throws Exception {
        return opened(open(node, new Namespace("other-" + run)));
    }

    private Locks opened(Locks locks) {
        opened.add(locks);
        return locks;
    }

    /** Returns a key that no other test uses, and no other run of this test. */
    @Override
    final Key key(String text) {
        return Key.of(text + "-" + run);
    }

    @Override
    final Recorder claim(Locks locks, Key key) {
        Recorder recorder = Recorder.claim(locks, key, patience());
        claims.add(recorder);
        return recorder;
    }

    /** Waits until each service has tried for all its keys, by letting it grant a later claim. */
    private void oneRoundOf(Locks... services) throws InterruptedException {
        for (Locks service : services) {
            Recorder scratch = claim(service, key("scratch-" + UUID.randomUUID()));
            scratch.awaitGranted();
            scratch.end();
        }
    }

    private void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(patience().toNanos(), TimeUnit.NANOSECONDS))
                    .as("came within %s", patience())
                    .isTrue();
        } catch (InterruptedException e) {
            throw new AssertionError("Interrupted while waiting.", e);
        }
    }

    private <T> T await(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(patience().toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    final void awaitReady(Locks locks) throws InterruptedException {
        BlockingQueue<Condition> heard = new LinkedBlockingQueue<>();
        Subscription subscription = locks.listen(heard::add);
        if (locks.condition().phase() != Condition.Phase.READY) {
            awaitHeard(heard, condition -> condition.phase() == Condition.Phase.READY);
        }
        subscription.close();
    }

    private void awaitHeard(BlockingQueue<Condition> heard, Predicate<Condition> wanted) throws InterruptedException {
        Condition next;
        do {
            next = heard.poll(patience().toNanos(), TimeUnit.NANOSECONDS);
            assertThat(next).as("a condition within %s", patience()).isNotNull();
        } while (!wanted.test(next));
    }
}
