package dev.highlander.internal.singleton;

import dev.highlander.State;
import dev.highlander.internal.job.JobsStart;
import dev.highlander.internal.job.OpenJob;
import dev.highlander.internal.reservation.OutageGrace;
import dev.highlander.internal.reservation.ReservationStatus;
import dev.highlander.internal.reservation.ReservedHold;
import dev.highlander.internal.reservation.UnreservedWarning;
import dev.highlander.internal.shared.ReservationShelf;
import dev.highlander.internal.supervisor.StuckChildren;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.ChildType;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The present state of one singleton, which any thread may read. Only its runner writes the fields, on the decisions thread. Code in
 * other packages must only read, also from the objects that it gets here, such as {@link #locks} and {@link #jobs}.
 */
public final class SingletonView {
    private final Key key;
    private final ChildSpec spec;
    private final Locks locks;
    final Reserving reserving;
    final StuckChildren stuckChildren = new StuckChildren();

    volatile State state = State.STANDBY;
    volatile boolean isClosing;
    volatile @Nullable Supplier<CompletableFuture<?>> leftovers;
    volatile long asideUntil = Long.MIN_VALUE;
    volatile @Nullable Hold hold;
    volatile @Nullable ChildUnderTerm child;
    volatile @Nullable TermFence fence;

    /** {@code outageGraces} returns the outage grace of {@code spec} or of a child in its tree, if that needs a reservation. */
    public SingletonView(
            Key key, ChildSpec spec, Locks locks, Function<ChildSpec, Optional<OutageGrace>> outageGraces) {
        this.key = key;
        this.spec = spec;
        this.locks = locks;
        this.reserving = Reserving.of(spec, jobs(), outageGraces);
    }

    public Key key() {
        return key;
    }

    public ChildSpec spec() {
        return spec;
    }

    public Locks locks() {
        return locks;
    }

    public Lease lease() {
        return locks.guarantee().lease().orElse(Lease.DEFAULT);
    }

    public List<OpenJob> jobs() {
        return spec.start() instanceof StartWithTerm start && start.recipe() instanceof JobsStart jobs
                ? jobs.open()
                : List.of();
    }

    public State state() {
        return state;
    }

    public boolean isClosing() {
        return isClosing;
    }

    public Optional<Duration> settling() {
        Hold present = hold;
        return state == State.SETTLING && present != null
                ? Optional.of(until(present.startNotBefore()))
                : Optional.empty();
    }

    public Optional<Duration> standingAside() {
        long end = asideUntil;
        return end <= locks.time().nanos() ? Optional.empty() : Optional.of(until(end));
    }

    private Duration until(long end) {
        return Duration.ofNanos(Math.max(0, end - locks.time().nanos()));
    }

    long deadBy() {
        Hold present = hold;
        return present == null ? Long.MAX_VALUE : present.deadBy();
    }

    // The child.

    public boolean hasChild() {
        return child != null;
    }

    public Optional<HeldTerm> term() {
        ChildUnderTerm present = child;
        return present == null ? Optional.empty() : Optional.of(present.term());
    }

    /** Present from the first start under a hold until its release. */
    public Optional<TermFence> fence() {
        return Optional.ofNullable(fence);
    }

    boolean childOwns(Thread thread) {
        ChildUnderTerm present = child;
        return present != null && present.owns(thread);
    }

    /** See {@link ChildUnderTerm#whyStuck}. */
    public Optional<String> whyStuck() {
        return Optional.ofNullable(child).flatMap(ChildUnderTerm::whyStuck);
    }

    /** See {@link StuckChildren#whyStuck}. */
    public Optional<String> whyTreeIsStuck() {
        return stuckChildren.whyStuck();
    }

    // The reservation.

    /** Empty without a hold, or if the lock service has no shelf. */
    public Optional<ReservationShelf> shelf() {
        return hold instanceof ReservationShelf.Source source ? Optional.of(source.reservations()) : Optional.empty();
    }

    public ReservationStatus reservation() {
        return hold instanceof ReservedHold reserved ? reserved.status() : ReservationStatus.NONE;
    }

    Optional<ReservedHold> reservedHold() {
        return hold instanceof ReservedHold reserved ? Optional.of(reserved) : Optional.empty();
    }

    /** See {@link ReservedHold#timeLeft}. */
    public Duration timeLeftOfReservation() {
        return reservedHold().map(ReservedHold::timeLeft).orElse(Duration.ZERO);
    }

    /** See {@link ReservedHold#awaitsReservation}. */
    public boolean awaitsReservation() {
        return reservedHold().filter(ReservedHold::awaitsReservation).isPresent();
    }

    /** Whether an earlier copy may have left the key reserved. A tree knows its outage grace only once its children start. */
    public boolean mayBeReserved() {
        return hold instanceof ReservedHold && (reserving.reservesKey() || reservesForStop());
    }

    /** Whether a reservation would be for an outage grace instead of for runs. */
    public boolean reservesForStop() {
        return reserving.outageGrace().isPresent() || spec.type() == ChildType.SUPERVISOR;
    }

    /** Zero if neither the child nor its tree has one. */
    public Duration outageGrace() {
        return reserving.outageGrace().map(OutageGrace::length).orElse(Duration.ZERO);
    }

    /** Says why an outage would stop the child although it should not. */
    public Optional<UnreservedWarning> exposure() {
        return reservedHold().filter(_ -> state.hasChild()).flatMap(reserving::exposure);
    }
}
