package dev.highlander.internal.singleton;

import dev.highlander.Term;
import dev.highlander.internal.job.RunTerm;
import dev.highlander.internal.shared.LockScope;
import dev.highlander.internal.shared.ReservationShelf;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import dev.highlander.lock.LocalLocks;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Subscription;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.annotation.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;

/**
 * The facts about one term that the fence needs. {@code proof/spec/fence.md} has the rules. A term has one instance, for
 * all runs of its jobs and restarts in place. Any thread may call it, and no method blocks.
 *
 * <p>On Postgres, take each mark as a shared lock on one {@code bigint}. Nodes and commands of all versions read a shared lock on two
 * integers as a node if just its first 32 bits match their namespace. A single number would have to match a key in all 64 bits.
 */
public final class TermFence {
    public enum Mode {
        OFF,
        /** The work goes on where the fence can't act, and no session is ended that may be another deployment's. */
        DEFAULT,
        /** The work waits for each earlier transaction. The application has promised that no other deployment has its namespace. */
        STRICT
    }

    /**
     * The numbers with which a term marks its work.
     *
     * @param ofWork the same for all terms of the key. It is empty by default if neither the lock store nor the key's entry has an identity
     * @param ofAnyWork the marks by which earlier terms are found. Besides {@code ofWork}, it has those of the key's former entries
     * @param ofStrictKey the further mark that each transaction gets from the strict fence
     */
    public record Marks(long ofTerm, long ofNode, OptionalLong ofWork, List<Long> ofAnyWork, OptionalLong ofStrictKey) {
        public boolean isStrict() {
            return ofStrictKey.isPresent();
        }
    }

    private record KnownMarks(
            LockScope scope, Supplier<List<String>> source, List<String> entries, Marks byDefault, Marks strict) {}

    private record Setting(Mode mode, Set<Consumer<TermFence>> onNewTerm) {}

    private static final Map<Locks, Setting> SETTINGS = Collections.synchronizedMap(new WeakHashMap<>());

    private final Hold hold;
    private final Locks locks;
    private final long beganNanos;

    @GuardedBy("this")
    private final Map<Object, String> blockages = new LinkedHashMap<>();

    private volatile boolean isOver;

    /** Computed at the first use, so that a takeover without the fence does not pay for the hashes. */
    private volatile @Nullable KnownMarks marks;

    TermFence(Hold hold, Locks locks) {
        this.hold = hold;
        this.locks = locks;
        this.beganNanos = locks.time().nanos();
    }

    /**
     * Sets the mode for each data source that the singletons of {@code node} use, unless that data source has its own.
     *
     * @param onNewTerm must not block. The caller must keep it, because a strong reference from here would keep the node in memory
     */
    public static void configure(Locks node, Mode mode, Consumer<TermFence> onNewTerm) {
        SETTINGS.compute(
                        node,
                        (_, before) -> new Setting(
                                mode,
                                before != null
                                        ? before.onNewTerm
                                        : Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()))))
                .onNewTerm
                .add(onNewTerm);
    }

    /** Call this for each term. Even a holder that is known to have stopped can leave a transaction, such as one that was killed in a long statement. */
    void begin() {
        Setting setting = SETTINGS.get(locks);
        if (setting != null && setting.mode != Mode.OFF && whyOff().isEmpty()) {
            setting.onNewTerm.forEach(each -> each.accept(this));
        }
    }

    public Key key() {
        return hold.key();
    }

    public Mode mode() {
        Setting setting = SETTINGS.get(locks);
        return setting == null ? Mode.DEFAULT : setting.mode;
    }

    public long ageMillis() {
        return TimeUnit.NANOSECONDS.toMillis(locks.time().nanos() - beganNanos);
    }

    /**
     * Whether the previous holder may have been cut off, so that a relay may still have one of its statements. False if this node does not
     * know the previous term, because it would not know of a graceful release either.
     */
    public boolean followsFailure() {
        OptionalLong previous = hold.previousToken();
        return previous.isPresent() && !hold.hasSeenEndOf(previous.getAsLong());
    }

    public boolean isNodeClosed() {
        return locks.condition().phase() == Condition.Phase.CLOSED;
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
        if (marks != null) { // each borrow asks, and the answer never changes
            return Optional.empty();
        }
        if (locks instanceof LocalLocks) {
            return Optional.of("lock files allow a second copy on another machine");
        }
        if (!locks.guarantee().neverTwo()) {
            return Optional.of("the lock service allows two copies, as do peers without a quorum");
        }
        return scope().isPresent()
                ? Optional.empty()
                : Optional.of("a custom lock service does not say which nodes exclude each other");
    }

    /**
     * Throws {@link IllegalStateException} if the fence {@linkplain #whyOff is off}. The result changes if the lock store or the key's
     * entry gets another identity, because a successor would look for that one.
     */
    public Marks marks(boolean isStrict) {
        whyOff().ifPresent(why -> {
            throw new IllegalStateException("The key " + hold.key() + " has no fence, because " + why + ".");
        });
        LockScope scope = scope().orElseThrow();
        KnownMarks known = marks;
        if (known == null || !known.scope.equals(scope) || !known.entries.equals(known.source.get())) {
            known = marksIn(scope);
            marks = known;
        }
        return isStrict ? known.strict : known.byDefault;
    }

    private KnownMarks marksIn(LockScope scope) {
        long ofTerm = scope.termMark(hold.key(), hold.token(), locks.node().run());
        long ofNode = scope.nodeMark(locks.node().run());
        long ofStore = scope.workMark(hold.key());
        Supplier<List<String>> source = hold instanceof ReservationShelf.Source shelf
                ? shelf.reservations().entriesOf(hold.key())
                : List::of;
        List<String> entries = source.get();
        List<Long> byDefault = scope.identity().isEmpty()
                ? entries.stream()
                        .map(each -> scope.entryMark(hold.key(), each))
                        .toList()
                : List.of(ofStore);
        List<Long> strict =
                Stream.concat(byDefault.stream(), Stream.of(ofStore)).distinct().toList();
        OptionalLong ofWork = byDefault.isEmpty() ? OptionalLong.empty() : OptionalLong.of(byDefault.getLast());
        return new KnownMarks(
                scope,
                source,
                entries,
                new Marks(ofTerm, ofNode, ofWork, byDefault, OptionalLong.empty()),
                new Marks(
                        ofTerm, ofNode, OptionalLong.of(ofStore), strict, OptionalLong.of(scope.keyMark(hold.key()))));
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
