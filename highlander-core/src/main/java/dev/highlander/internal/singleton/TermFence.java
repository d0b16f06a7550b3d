package dev.highlander.internal.singleton;

import dev.highlander.Term;
import dev.highlander.internal.job.RunTerm;
import dev.highlander.internal.shared.LockScope;
import dev.highlander.internal.shared.ReservationShelf;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import dev.highlander.lock.LocalLocks;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Subscription;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Consumer;
import javax.annotation.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;

/**
 * The facts about one term that the fence of transactions needs. {@code proof/spec/fence.md} has the rules. A term has one instance, for
 * all runs of its jobs and restarts in place. Any thread may call it, and no method blocks.
 *
 * <p>Take both marks with {@code pg_advisory_xact_lock_shared(bigint)}. Nodes and commands of all versions read a shared lock on two
 * integers as a node if just its first 32 bits match their namespace. A single number would have to match a key in all 64 bits.
 */
public final class TermFence {
    private static final Map<Locks, Set<Consumer<TermFence>>> REQUIRED =
            Collections.synchronizedMap(new WeakHashMap<>());

    private record Marks(long ofKey, long ofTerm) {}

    private final Hold hold;
    private final Locks locks;

    @GuardedBy("this")
    private final Map<Object, String> blockages = new LinkedHashMap<>();

    private volatile boolean isOver;

    /** Computed at the first use, so that a takeover without the fence does not pay for the hashes. */
    private volatile @Nullable Marks marks;

    TermFence(Hold hold, Locks locks) {
        this.hold = hold;
        this.locks = locks;
    }

    /**
     * Asks for the fence on each data source that the singletons of {@code node} use.
     *
     * @param onNewTerm must not block. The caller must keep it, because a strong reference from here would keep the node in memory
     */
    public static void requireOn(Locks node, Consumer<TermFence> onNewTerm) {
        REQUIRED.computeIfAbsent(
                        node, any -> Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>())))
                .add(onNewTerm);
    }

    /** Call this for each term. Even a holder that is known to have stopped can leave a transaction, such as one that was killed in a long statement. */
    void begin() {
        if (isRequired() && whyOff().isEmpty()) {
            REQUIRED.getOrDefault(locks, Set.of()).forEach(each -> each.accept(this));
        }
    }

    public Key key() {
        return hold.key();
    }

    public boolean isRequired() {
        return REQUIRED.containsKey(locks);
    }

    /** Empty if Highlander has not made {@code term}. */
    public static Optional<TermFence> of(Term term) {
        return RunTerm.whole(term) instanceof HeldTerm held ? Optional.ofNullable(held.fence) : Optional.empty();
    }

    /**
     * Whether no later term of the key can have started before this call. It reads the clock, so it is right at once after a freeze. Unlike
     * {@link Term#isHeld}, it stays true after a loss until the trust ends, which a reservation or an outage grace extends.
     */
    public boolean excludesSuccessor() {
        long deadBy = hold.deadBy();
        return locks.time().nanos() < deadBy && !isOver;
    }

    /** Call this before the key is released, or when another node holds it too. */
    void end() {
        isOver = true;
    }

    /** Says why this term must neither mark nor clear, in a clause that can follow "because". */
    public Optional<String> whyOff() {
        if (locks instanceof LocalLocks) {
            return Optional.of("lock files allow a second copy on another machine");
        }
        if (!locks.guarantee().neverTwo()) {
            return Optional.of(
                    "the lock service allows two copies, as do peers without a quorum and Redis without the setting servers");
        }
        return scope().isPresent()
                ? Optional.empty()
                : Optional.of("a custom lock service does not say which nodes exclude each other");
    }

    /** The same for all terms of the key, on all nodes. Throws {@link IllegalStateException} if the fence {@linkplain #whyOff is off}. */
    public long keyMark() {
        return marks().ofKey;
    }

    /** Differs for each term. Throws {@link IllegalStateException} if the fence {@linkplain #whyOff is off}. */
    public long termMark() {
        return marks().ofTerm;
    }

    private Marks marks() {
        Marks known = marks;
        if (known == null) {
            whyOff().ifPresent(why -> {
                throw new IllegalStateException("The key " + hold.key() + " has no fence, because " + why + ".");
            });
            LockScope scope = scope().orElseThrow();
            known = new Marks(
                    scope.keyMark(hold.key()),
                    scope.termMark(hold.key(), hold.token(), locks.node().run()));
            marks = known;
        }
        return known;
    }

    private Optional<LockScope> scope() {
        if (hold instanceof ReservationShelf.Source source) {
            return source.reservations().scope();
        }
        return locks.jobRecords() instanceof LockScope.Source source ? source.scope() : Optional.empty();
    }

    /**
     * Reports {@code WORK_BLOCKED} until the result is closed or the term ends. It logs nothing. Of several reports, the oldest shows.
     *
     * @param why a sentence that can follow "On this node,". Other nodes hear its first 1000 characters, so it must have no secrets
     */
    public synchronized Subscription reportBlocked(String why) {
        Object report = new Object();
        blockages.put(report, why);
        return () -> withdraw(report);
    }

    private synchronized void withdraw(Object report) {
        blockages.remove(report);
    }

    public synchronized Optional<String> whyBlocked() {
        return blockages.values().stream().findFirst();
    }
}
