package dev.highlander.internal.singleton;

import dev.highlander.Term;
import dev.highlander.internal.job.InterruptibleTerm;
import dev.highlander.internal.job.RunTerm;
import dev.highlander.internal.location.LocationMessage;
import dev.highlander.internal.parallel.ParallelItems;
import dev.highlander.internal.reservation.InternalTerm;
import dev.highlander.internal.reservation.ReservedHold;
import dev.highlander.internal.reservation.Reserver;
import dev.highlander.internal.supervisor.TaskChild;
import dev.highlander.internal.supervisor.WorkProbe;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import dev.highlander.lock.Subscription;
import dev.highlander.supervisor.StopReason;
import dev.highlander.time.Time;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The {@link Term} that a child sees. Its answers come from the hold that the lock service has granted. */
public final class HeldTerm implements InterruptibleTerm, InternalTerm {
    private static final int MANY_HOOKS = 1000;

    final CutOff cutOff;

    /** Set before the child starts. */
    volatile @Nullable TermFence fence;

    private final Hold hold;
    private final String node;
    private final Time time;
    private final Function<String, RuntimeException> notHeld;
    private final long token;
    private final Instant since;
    /** The stop hooks, each under a unique map key, because the same hook may be added twice and removed once. */
    private final Map<Object, Consumer<StopReason>> hooks = new LinkedHashMap<>();

    private final AtomicInteger callsInAbort = new AtomicInteger();

    private @Nullable StopReason stopping;
    private boolean hasWarned;
    private volatile boolean over;
    private volatile boolean killed;
    private volatile @Nullable URI address;
    private volatile @Nullable String ending;
    private volatile Runnable whenPublished = () -> {};
    private volatile long progressedAt = WorkProbe.NOT_AT_WORK;

    HeldTerm(Hold hold, String node, Time time, Function<String, RuntimeException> notHeld) {
        this(hold, node, time, notHeld, time.instant());
    }

    private HeldTerm(Hold hold, String node, Time time, Function<String, RuntimeException> notHeld, Instant since) {
        this.cutOff = new CutOff(time);
        this.hold = hold;
        this.node = node;
        this.time = time;
        this.notHeld = notHeld;
        this.token = hold.token();
        this.since = since;
    }

    /** Ends this object, and returns a new object for the same term. The restarted child gets the new object. */
    HeldTerm again() {
        end();
        return new HeldTerm(hold, node, time, notHeld, since);
    }

    /** {@code code} is run whenever the child has published an address. */
    void whenPublished(Runnable code) {
        whenPublished = code;
    }

    /** Gives one of the {@link Endings}, with which a ledger records the end of {@code term}, in place of the reason's name. */
    public static void nameEnding(Term term, String words) {
        if (term instanceof HeldTerm held) {
            held.ending = words;
        }
    }

    Optional<String> ending() {
        return Optional.ofNullable(ending);
    }

    @Override
    public boolean isInterrupted() {
        return hold.isInterrupted();
    }

    @Override
    public RuntimeException notHeld(String message) {
        return notHeld.apply(message);
    }

    public Optional<URI> address() {
        return Optional.ofNullable(address);
    }

    @Override
    public Reserver reserver() {
        return hold instanceof Reserver reserver ? reserver : Reserver.NONE;
    }

    @Override
    public Key key() {
        return hold.key();
    }

    @Override
    public String node() {
        return node;
    }

    @Override
    public long token() {
        return token;
    }

    @Override
    public OptionalLong previousToken() {
        return hold.previousToken();
    }

    @Override
    public Instant since() {
        return since;
    }

    @Override
    public boolean isHeld() {
        return !over && time.nanos() < heldUntil();
    }

    /** A lost key stays safe until the deadline of its hold, unless it has no lease or another node holds it already. */
    boolean isTrusted() {
        synchronized (hooks) {
            if (stopping == StopReason.CONFLICT) {
                return false;
            }
        }
        long deadBy = hold.deadBy();
        return deadBy == Long.MAX_VALUE ? !over : time.nanos() < deadBy;
    }

    private long heldUntil() {
        return hold instanceof ReservedHold reserved ? reserved.heldUntil() : hold.deadBy();
    }

    @Override
    public boolean isKilled() {
        return killed;
    }

    @Override
    public BooleanSupplier killOfCurrentLoop() {
        Thread loop = ParallelItems.originOfCurrentThread();
        return () -> TaskChild.isKilled(loop);
    }

    @Override
    public void abortsCall(CompletionStage<?> end) {
        callsInAbort.incrementAndGet();
        var _ = end.thenRun(callsInAbort::decrementAndGet);
    }

    boolean isAbortingCall() {
        return callsInAbort.get() > 0;
    }

    void kill() {
        killed = true;
    }

    @Override
    public Duration remaining() {
        return Duration.ofNanos(over ? 0 : Math.max(0, heldUntil() - time.nanos()));
    }

    @Override
    public void ensureHeld(Duration atLeast) {
        Duration left = remaining();
        if (!isHeld() || left.compareTo(atLeast) < 0) {
            throw notHeld.apply("The key " + key()
                    + (left.isZero()
                            ? " is no longer held under token " + token + ", so another node may start the same work."
                            : " is held safely for only " + left.toMillis() + " ms more, but " + atLeast.toMillis()
                                    + " ms are needed. After that, another node may start the same work.")
                    + " Stop the work now. Unfinished work may have to be undone or repeated.");
        }
    }

    @Override
    public Subscription onStop(Consumer<StopReason> code) {
        Object place = new Object();
        StopReason now;
        boolean warns;
        synchronized (hooks) {
            now = stopping;
            if (now == null) {
                hooks.put(place, code);
            }
            warns = !hasWarned && hooks.size() >= MANY_HOOKS;
            hasWarned |= warns;
        }
        if (warns) {
            System.getLogger("dev.highlander")
                    .log(
                            System.Logger.Level.WARNING,
                            key() + ": " + MANY_HOOKS
                                    + " stop hooks have piled up, and keep their objects in memory until the term ends."
                                    + " Close the subscription that onStop returns when its step or run is over.");
        }
        if (now != null) {
            StopReason why = now;
            time.fork("highlander-on-stop", () -> code.accept(why));
        }
        return () -> takeBack(place);
    }

    private void takeBack(Object place) {
        synchronized (hooks) {
            hooks.remove(place);
        }
    }

    @Override
    public void progress() {
        progressedAt = time.nanos();
    }

    @Override
    public void publish(URI where) {
        address = LocationMessage.checkedAddress(where);
        whenPublished.run();
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // each start of a child has a term object of its own
    public boolean equals(@Nullable Object other) {
        return other instanceof Term any && RunTerm.whole(any) == this;
    }

    @Override
    public int hashCode() {
        return System.identityHashCode(this);
    }

    @Override
    public String toString() {
        return "term " + token + " of " + key() + " on " + node;
    }

    /** The time of the latest report of progress; {@link WorkProbe#NOT_AT_WORK} if there was none. */
    public long progressedAt() {
        return progressedAt;
    }

    /** Ends the term. Another node may hold the key from now on. */
    void end() {
        over = true;
    }

    /** Returns the hooks to run, in the order given. A second call returns none. */
    List<Consumer<StopReason>> takeHooks(StopReason why) {
        synchronized (hooks) {
            List<Consumer<StopReason>> taken =
                    stopping == null ? hooks.values().stream().toList() : List.of();
            stopping = why;
            return taken;
        }
    }
}
