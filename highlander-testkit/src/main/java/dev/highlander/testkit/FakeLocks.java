package dev.highlander.testkit;

import dev.highlander.lock.Bounds;
import dev.highlander.lock.Check;
import dev.highlander.lock.Claim;
import dev.highlander.lock.Claimant;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Guarantee;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Holder;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Listeners;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Loss;
import dev.highlander.lock.Messages;
import dev.highlander.lock.Node;
import dev.highlander.lock.Subscription;
import dev.highlander.spi.Closing;
import dev.highlander.spi.Conditions;
import dev.highlander.spi.MessageBoard;
import dev.highlander.spi.Sent;
import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.annotation.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;

/**
 * Locks that a test grants and takes away. By default nothing happens by itself: claims wait for {@link #grant}, and
 * claimants are notified on the calling thread.
 *
 * <p>In {@linkplain #automatic() automatic} mode, keys are granted and kept as by a real lock service, unless the test
 * gives them to another node, takes them away or cuts the node off.
 *
 * <p>These locks promise nothing ({@link Guarantee#neverTwo()} is false), so a child that a test leaves behind never
 * halts the JVM.
 */
public final class FakeLocks implements Locks {
    private final Time time;
    private final Optional<Lease> lease;
    private final Node node;
    private final Conditions conditions = new Conditions(Condition.ready());
    private final Listeners<Check> checks = new Listeners<>();
    private final MessageBoard board = new MessageBoard(this::send);
    private final FakeJobRecords jobRecords = new FakeJobRecords(this::isCutOff);

    /** Held from an automatic grant until its claimant knows of it. Until then, the claimant can't release the hold. */
    private final Object granting = new Object();

    @GuardedBy("this")
    private final List<FakeClaim> claims = new ArrayList<>();

    @GuardedBy("this")
    private final List<FakeHold> holds = new ArrayList<>();

    @GuardedBy("this")
    private long token;

    @GuardedBy("this")
    private int claimed;

    @GuardedBy("this")
    private Consumer<Key> onWithdraw = _ -> {};

    @GuardedBy("this")
    private final Map<Key, String> others = new HashMap<>();

    @GuardedBy("this")
    private final Map<Key, Long> lastStarted = new HashMap<>();

    @GuardedBy("this")
    private @Nullable Agenda agenda;

    @GuardedBy("this")
    private @Nullable Agenda messages;

    @GuardedBy("this")
    private boolean cutOff;

    private FakeLocks(Time time, Optional<Lease> lease, Node node) {
        this.time = time;
        this.lease = lease;
        this.node = node;
    }

    /** Makes locks whose holds never expire. */
    public static FakeLocks withoutLease(Time time) {
        return new FakeLocks(time, Optional.empty(), Node.named("node"));
    }

    /**
     * Makes locks whose holds expire a lease after the grant, unless they are {@linkplain FakeHold#confirm()
     * confirmed}.
     */
    public static FakeLocks withLease(Time time, Lease lease) {
        return new FakeLocks(time, Optional.of(lease), Node.named("node"));
    }

    /**
     * Switches to automatic mode. Each claimed key is granted and startable at once, in the order of the claims, unless
     * another node {@linkplain #giveToOther has} it. Holds are confirmed every
     * {@linkplain Lease#heartbeat() fifth of the lease}. Claimants are notified on an agenda of {@link #time()}.
     */
    public FakeLocks automatic() {
        Agenda mine;
        synchronized (this) {
            if (agenda != null) {
                return this;
            }
            mine = time.agenda("fake-locks " + node.name());
            agenda = mine;
        }
        beat(mine);
        grantWhatIsWanted();
        return this;
    }

    private void beat(Agenda mine) {
        lease.ifPresent(length -> mine.at(Time.plus(time.nanos(), length.heartbeat()), () -> {
            if (!isCutOff()) {
                List<FakeHold> present =
                        holds().stream().filter(hold -> !hold.isOver()).toList();
                OptionalLong deadBy =
                        present.stream().mapToLong(FakeHold::deadBy).min();
                long now = time.nanos();
                present.forEach(FakeHold::confirm);
                checks.tell(new Check(0, deadBy.isPresent() ? OptionalLong.of(deadBy.getAsLong() - now) : deadBy));
            }
            beat(mine);
        }));
    }

    /** Grants the waiting claims in automatic mode. */
    private void grantWhatIsWanted() {
        Agenda mine;
        List<Key> wanted;
        synchronized (this) {
            mine = agenda;
            wanted = claims.stream().map(claim -> claim.key).distinct().toList();
        }
        if (mine != null) {
            wanted.forEach(key -> mine.execute(() -> grantIfFree(key)));
        }
    }

    private void grantIfFree(Key key) {
        synchronized (granting) {
            FakeHold hold = takeIfFree(key);
            if (hold != null) {
                hold.claim.claimant.granted(hold);
                hold.startable();
            }
        }
    }

    private synchronized @Nullable FakeHold takeIfFree(Key key) {
        boolean free = !cutOff
                && conditions.present().phase() == Condition.Phase.READY
                && !others.containsKey(key.normal())
                && held(key).isEmpty();
        return free ? take(key, 0) : null;
    }

    /**
     * Gives {@code key} to another node, until {@link #freeFromOther} is called. If this node holds the key, it loses
     * it with {@link Loss#REVOKED}.
     */
    public void giveToOther(Key key, String otherNode) {
        Optional<FakeHold> present;
        synchronized (this) {
            others.put(key.normal(), otherNode);
            lastStarted.remove(key.normal()); // the other node's term has no token
            present = held(key);
        }
        present.ifPresent(hold -> hold.lose(Loss.REVOKED));
    }

    /** Makes the other node release {@code key}. */
    public void freeFromOther(Key key) {
        synchronized (this) {
            others.remove(key.normal());
        }
        grantWhatIsWanted();
    }

    /**
     * Makes this node lose {@code key}. The claim stays in the queue. In automatic mode it is granted again as soon as
     * the hold is released.
     *
     * @throws IllegalStateException if the key is not held here
     */
    public void lose(Key key, Loss why) {
        Optional<FakeHold> present;
        synchronized (this) {
            present = held(key);
        }
        present.orElseThrow(
                        () -> new IllegalStateException("The key " + key + " is not held here, so it can't be lost."))
                .lose(why);
    }

    /**
     * Stops all grants and confirmations. Holds then expire with their lease when the test advances the clock. Holds
     * without a lease never expire. The records of jobs are unavailable meanwhile.
     */
    public void cutOff() {
        synchronized (this) {
            cutOff = true;
        }
        condition(Condition.connecting());
    }

    /** Ends a {@link #cutOff}. In automatic mode, waiting claims are granted. */
    public void reconnect() {
        synchronized (this) {
            cutOff = false;
        }
        condition(Condition.ready());
        grantWhatIsWanted();
    }

    private synchronized boolean isCutOff() {
        return cutOff;
    }

    /** Switches the {@linkplain #jobRecords() records of jobs} off, as in a peer cluster, or on again. They are on by default. */
    public void storeJobRecords(boolean store) {
        jobRecords.switchOn(store);
    }

    @GuardedBy("this")
    private Optional<FakeHold> held(Key key) {
        return holds.stream()
                .filter(hold -> hold.key().normal().equals(key.normal()) && !hold.isReleased())
                .findFirst();
    }

    /** Grants {@code key} to the claim that has waited longest, and says at once that it is startable. */
    public FakeHold grant(Key key) {
        FakeHold hold = grantUnsettled(key);
        hold.startable();
        return hold;
    }

    /**
     * Grants {@code key} to the claim that has waited longest. The hold is not startable yet.
     *
     * @throws IllegalStateException if nobody waits for it, or somebody holds it
     */
    public FakeHold grantUnsettled(Key key) {
        return grantUnsettled(key, Duration.ZERO);
    }

    /**
     * Grants {@code key} to the claim that has waited longest. The hold is expected to be startable after
     * {@code settle}.
     *
     * @throws IllegalStateException if nobody waits for it, or somebody holds it
     */
    public FakeHold grantUnsettled(Key key, Duration settle) {
        FakeHold hold;
        synchronized (this) {
            if (held(key).isPresent()) {
                throw new IllegalStateException("The key " + key + " is held.");
            }
            if (others.containsKey(key.normal())) {
                throw new IllegalStateException("The key " + key + " is held by " + others.get(key.normal()) + ".");
            }
            hold = take(key, settle.toNanos());
            if (hold == null) {
                throw new IllegalStateException("Nobody waits for the key " + key + ".");
            }
        }
        hold.claim.claimant.granted(hold);
        return hold;
    }

    /** Makes a hold for the claim that has waited longest. */
    @GuardedBy("this")
    private @Nullable FakeHold take(Key key, long settle) {
        for (FakeClaim next : claims) {
            if (next.key.normal().equals(key.normal())) {
                claims.remove(next);
                FakeHold hold = new FakeHold(next, ++token, settle);
                holds.add(hold);
                return hold;
            }
        }
        return null;
    }

    /** The number of claims that wait for {@code key}. */
    public synchronized int waiting(Key key) {
        return (int) claims.stream()
                .filter(claim -> claim.key.normal().equals(key.normal()))
                .count();
    }

    /** Runs {@code what} when a claim is about to be withdrawn and can still be granted. Use it to test races. */
    public synchronized void onWithdraw(Consumer<Key> what) {
        onWithdraw = what;
    }

    /** The number of calls of {@link #claim}. */
    public synchronized int claimed() {
        return claimed;
    }

    /** All holds so far, the earliest first. */
    public synchronized List<FakeHold> holds() {
        return List.copyOf(holds);
    }

    /** Changes the condition, and tells the listeners. */
    public void condition(Condition next) {
        conditions.become(next, Runnable::run);
    }

    @Override
    public Claim claim(Key key, Claimant claimant) {
        FakeClaim claim = new FakeClaim(key, claimant);
        synchronized (this) {
            if (conditions.present().phase() == Condition.Phase.CLOSED) {
                throw new IllegalStateException("These locks are closed.");
            }
            claimed++;
            claims.add(claim);
        }
        grantWhatIsWanted();
        return claim;
    }

    @Override
    public synchronized CompletionStage<Optional<Holder>> holder(Key key) {
        Optional<Holder> other = Optional.ofNullable(others.get(key.normal()))
                .map(name -> new Holder(name, Optional.empty(), OptionalLong.empty(), Optional.empty()));
        return CompletableFuture.completedStage(other.or(() -> held(key)
                .map(hold ->
                        new Holder(node.name(), Optional.empty(), OptionalLong.of(hold.number), Optional.empty()))));
    }

    /** {@inheritDoc} It lists the keys that this node holds, and those that were {@linkplain #giveToOther given to others}. */
    @Override
    public Optional<KeyDirectory> keyDirectory() {
        return Optional.of(this::entries);
    }

    private synchronized List<KeyDirectory.Entry> entries() {
        return Stream.concat(others.keySet().stream(), holds.stream().map(FakeHold::key))
                .distinct()
                .flatMap(key -> holder(key).toCompletableFuture().join().stream()
                        .map(holder -> KeyDirectory.Entry.held(key, holder)))
                .toList();
    }

    @Override
    public Guarantee guarantee() {
        return new Guarantee(false, true, lease, Bounds.NONE);
    }

    @Override
    public Condition condition() {
        return conditions.present();
    }

    @Override
    public Subscription listen(Consumer<Condition> listener) {
        return conditions.listen(listener);
    }

    /** {@inheritDoc} In automatic mode, one every {@linkplain Lease#heartbeat() fifth of the lease}. */
    @Override
    public Subscription listenToChecks(Consumer<Check> listener) {
        return checks.listen(listener);
    }

    /** {@inheritDoc} There are no other nodes, so this node receives only its own texts. */
    @Override
    public Optional<Messages> messages() {
        return Optional.of(board);
    }

    /** {@inheritDoc} They are in memory. Every {@code Highlander} on these locks shares them, so a test can restart its node. */
    @Override
    public JobRecords jobRecords() {
        return jobRecords;
    }

    private synchronized void send(String text) {
        if (cutOff || conditions.present().phase() == Condition.Phase.CLOSED) {
            return;
        }
        if (messages == null) {
            messages = time.agenda("fake-locks-messages " + node.name());
        }
        messages.execute(() -> board.arrived(text));
    }

    @Override
    public Node node() {
        return node;
    }

    @Override
    public Time time() {
        return time;
    }

    @Override
    public void close() {
        List<Key> held;
        List<FakeClaim> waiting;
        synchronized (this) {
            waiting = List.copyOf(claims);
        }
        waiting.forEach(FakeClaim::withdraw);
        synchronized (granting) {
            held = holds().stream()
                    .filter(hold -> !hold.isReleased())
                    .map(Hold::key)
                    .toList();
        }
        synchronized (this) {
            if (agenda != null) {
                agenda.close();
            }
            if (messages != null) {
                messages.close();
            }
        }
        condition(Condition.closed());
        Closing.refuseIfHeld(held);
    }

    private final class FakeClaim implements Claim {
        private final Key key;
        private final Claimant claimant;

        @GuardedBy("FakeLocks.this")
        private boolean withdrawn;

        FakeClaim(Key key, Claimant claimant) {
            this.key = key;
            this.claimant = claimant;
        }

        void queueAgain() {
            synchronized (FakeLocks.this) {
                if (!withdrawn) {
                    claims.add(this);
                }
            }
        }

        @Override
        public void withdraw() {
            Consumer<Key> before;
            synchronized (FakeLocks.this) {
                before = withdrawn ? _ -> {} : onWithdraw;
            }
            before.accept(key);
            synchronized (FakeLocks.this) {
                withdrawn = true;
                claims.remove(this);
            }
        }
    }

    /** A hold that the test controls. */
    public final class FakeHold implements Hold {
        private final FakeClaim claim;
        private final long number;
        private final long startNotBefore;

        @GuardedBy("FakeLocks.this")
        private Sent sent;

        @GuardedBy("FakeLocks.this")
        private @Nullable Long fixedDeadBy;

        @GuardedBy("FakeLocks.this")
        private OptionalLong previous = OptionalLong.empty();

        @GuardedBy("FakeLocks.this")
        private boolean startable;

        @GuardedBy("FakeLocks.this")
        private boolean lost;

        @GuardedBy("FakeLocks.this")
        private boolean released;

        private FakeHold(FakeClaim claim, long number, long settle) {
            this.claim = claim;
            this.number = number;
            this.startNotBefore = Time.plus(time.nanos(), settle);
            this.sent = Sent.now(time);
        }

        /** Tells the claimant that it may start, unless the hold is released. */
        public void startable() {
            synchronized (FakeLocks.this) {
                if (released) {
                    return;
                }
                if (!startable && !others.containsKey(key().normal())) {
                    Long before = lastStarted.put(key().normal(), number);
                    previous = before == null ? OptionalLong.empty() : OptionalLong.of(before);
                }
                startable = true;
            }
            claim.claimant.startable(this);
        }

        /** Confirms a check that is sent now, which extends the lease. */
        public void confirm() {
            synchronized (FakeLocks.this) {
                sent = Sent.now(time);
                fixedDeadBy = null;
            }
        }

        /** Sets {@link #deadBy()}, until the next {@link #confirm()}. */
        public void deadBy(long nanos) {
            synchronized (FakeLocks.this) {
                fixedDeadBy = nanos;
            }
        }

        /** Tells the claimant that the hold is lost, unless it is released or was lost before. */
        public void lose(Loss why) {
            Agenda mine;
            synchronized (FakeLocks.this) {
                if (released || lost) {
                    return;
                }
                lost = true;
                mine = agenda;
            }
            if (mine == null) {
                claim.claimant.lost(this, why);
            } else {
                // Queued after the grant, which the claimant may be handling just now.
                mine.execute(() -> claim.claimant.lost(this, why));
            }
        }

        public boolean isReleased() {
            synchronized (FakeLocks.this) {
                return released;
            }
        }

        @Override
        public Key key() {
            return claim.key;
        }

        @Override
        public long token() {
            synchronized (FakeLocks.this) {
                if (!startable) {
                    throw new IllegalStateException("The key " + claim.key
                            + " is held, but is not startable yet: its singleton may not start, so it has no token.");
                }
                return number;
            }
        }

        @Override
        public OptionalLong previousToken() {
            synchronized (FakeLocks.this) {
                return previous;
            }
        }

        @Override
        public long startNotBefore() {
            return startNotBefore;
        }

        @Override
        public long deadBy() {
            synchronized (FakeLocks.this) {
                if (fixedDeadBy != null) {
                    return fixedDeadBy;
                }
                return lease.isEmpty()
                        ? Long.MAX_VALUE
                        : sent.deadBy(lease.get().nanos(), time.leap());
            }
        }

        @Override
        public void release() {
            synchronized (FakeLocks.this) {
                if (released) {
                    return;
                }
                released = true;
                claim.queueAgain();
            }
            grantWhatIsWanted();
        }

        private boolean isOver() {
            synchronized (FakeLocks.this) {
                return released || lost;
            }
        }
    }
}
