package dev.highlander.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Claim;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Holder;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory.Roster;
import dev.highlander.lock.Locks;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Notes;
import dev.highlander.lock.StuckChildException;
import dev.highlander.lock.Subscription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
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
public abstract class LocksContract extends ExclusionContract {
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
    @Override
    protected int turns() {
        return 40;
    }

    /**
     * The optional abilities that the service must have. The tests of a missing ability fail if it is listed here, and are
     * skipped otherwise. Empty by default.
     */
    @Override
    protected Set<Ability> expectedAbilities() {
        return Set.of();
    }

    /**
     * The optional abilities that the contract tests. Later versions may add more.
     *
     * <p>Finding the keys of dead holders is not among them, because it needs internal interfaces. A service that is built on
     * a {@code Store} gets that ability, and other services outside of Highlander can't offer it.
     */
    protected enum Ability {
        /** The service has a {@link Locks#keyDirectory()}. */
        DIRECTORY,
        /** The service carries {@link Locks#messages()}. */
        MESSAGES,
        /** The service stores {@link Locks#notes()}. */
        NOTES,
        /** Its notes, if it has any, override {@link Notes#replace} and {@link Notes#load}. */
        ATOMIC_NOTES,
        /** The service stores {@link Locks#jobRecords()}. */
        JOB_RECORDS,
        /** The service stores the output of jobs beside their records, if it has those. */
        OUTPUT,
        /** Its holds know their {@link Hold#previousToken()}. */
        PREVIOUS_TOKENS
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
            } catch (StuckChildException _) {
                // The test has left a hold unreleased, and has made its own assertions about it.
            }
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
        needs(Ability.DIRECTORY, b.keyDirectory().isPresent(), "this service has no directory");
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

    /** Asks again while the directory is unavailable, because it may give a node on a busy machine too little time to answer. */
    private <T> T answerOf(Callable<T> question) throws Exception {
        long end = System.nanoTime() + patience().toNanos();
        while (true) {
            try {
                return question.call();
            } catch (LocksUnavailableException e) {
                if (System.nanoTime() >= end) {
                    throw e;
                }
            }
        }
    }

    private List<Holder> listed(Locks locks, Key key) throws Exception {
        return answerOf(locks.keyDirectory().orElseThrow()::read).stream()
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

    /** A service may know no names. The names that it knows must be right. */
    @Test
    void the_roster_names_the_nodes_and_keys_of_its_namespace_and_of_no_other() throws Exception {
        Locks holder = open("holder-" + run);
        Locks idle = open("idle-" + run);
        Locks elsewhere = opened(open("elsewhere-" + run, new Namespace("other-" + run)));
        needs(Ability.DIRECTORY, idle.keyDirectory().isPresent(), "this service has no directory");
        claim(holder, key("ours")).awaitStartable();
        claim(elsewhere, key("theirs")).awaitStartable();
        awaitReady(idle);

        Roster roster = answerOf(idle.keyDirectory().orElseThrow()::roster);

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
    @ResourceLock(AUTHORITY)
    void an_outage_is_a_condition_and_throws_nowhere_and_claims_outlast_it() throws Exception {
        Outage outage = outage().orElse(null);
        Assumptions.assumeTrue(outage != null, "this test can't make the service's server unreachable");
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
        locks.holder(key("anything")).exceptionally(_ -> Optional.empty());
        outage.end();

        claimed.awaitStartable();
        awaitReady(locks);
        assertThat(withdrawn.heard()).isEmpty();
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
        Recorder recorder = new Recorder(locks, key, patience());
        claims.add(recorder);
        return recorder;
    }
}
