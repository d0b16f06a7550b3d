package dev.highlander.internal.reservation;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Lease;
import dev.highlander.time.DurationText;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reserves each term of one singleton, so that its child has more than 3 s to stop after a lost key. The rules G1 to G7 are in
 * {@code proof/spec/reservation.md}.
 */
public final class OutageGrace {
    private volatile Duration grace;
    private volatile Duration reservationLength;
    private final Optional<Duration> outlast;
    private final Consumer<String> warnings;

    /** Why this node stores no records, as of the latest attempt. */
    private volatile Optional<Problem> whyNoRecords = Optional.empty();

    /**
     * @param outlast the setting, which limits the reservation to {@code maxReserved}
     * @param warnings gets each reason why the child has less than {@code grace}, perhaps many times
     */
    public OutageGrace(
            Duration grace, Lease lease, Optional<Duration> outlast, Duration maxReserved, Consumer<String> warnings) {
        this.grace = grace;
        this.reservationLength = Collections.min(List.of(Collections.max(List.of(grace, lease.length())), maxReserved));
        this.outlast = outlast;
        this.warnings = warnings;
    }

    /** Begins to reserve a term whose child is starting. Call this on the decisions thread. */
    public void reserve(Hold hold) {
        if (!(hold instanceof ReservedHold term)) {
            warnings.accept(UnreservedReason.UNSUPPORTED.advice(""));
        } else if (reservationLength.isZero()) {
            warnings.accept(UnreservedReason.SWITCHED_OFF.advice(""));
        } else if (term.mayReserve()) {
            Consumer<Optional<Problem>> then =
                    found -> term.node.decisions.execute(() -> onStoragePrepared(term, found));
            term.node.prepareRecords(
                    then, why -> then.accept(Optional.of(new Problem("UNREACHABLE", why, "This node tries again."))));
        }
    }

    /** Reserves for longer if another child in the tree needs that. Call this on the decisions thread. */
    public void raiseTo(OutageGrace other, Hold hold) {
        if (other.grace.compareTo(grace) > 0) {
            grace = other.grace;
            reservationLength = other.reservationLength;
            reserve(hold);
        }
    }

    public Duration length() {
        return grace;
    }

    private void onStoragePrepared(ReservedHold term, Optional<Problem> found) {
        if (!term.mayReserve()) {
            return;
        }
        whyNoRecords = found;
        Optional<UnreservedReason> shortfall = term.shortfallOfSettings(outlast, found.isEmpty());
        if (shortfall.isPresent()) {
            warnings.accept(new UnreservedWarning(
                            term.node.name,
                            shortfall.get(),
                            found.map(Problem::toString).orElse(""))
                    .remedy());
            afterALease(term, () -> reserve(term));
            return;
        }
        if (reservationLength.compareTo(grace) < 0) {
            warnings.accept("It is limited by outlast, which is " + DurationText.of(reservationLength)
                    + ". Raise that setting of the node too.");
        }
        term.reserveForStop(reservationLength);
        recheckDurability(term);
    }

    /** A term may last for months, and its Redis may cease to be durable meanwhile. */
    private void recheckDurability(ReservedHold term) {
        afterALease(term, () -> {
            if (term.node.shelf.reserves(outlast.isPresent())) {
                recheckDurability(term);
            } else {
                term.reserveForStop(Duration.ZERO);
                reserve(term);
            }
        });
    }

    private static void afterALease(ReservedHold term, Runnable work) {
        term.node.decisions.at(term.node.time.nanos() + term.node.lease.nanos(), () -> {
            if (term.mayReserve()) {
                work.run();
            }
        });
    }

    /** The grace in nanoseconds if {@code hold} has its reservation, and else zero. */
    public long graceNanosUnder(Hold hold) {
        return hold instanceof ReservedHold term && term.isReserved() ? grace.toNanos() : 0;
    }

    /** Whether a stop that has run for {@code stopNanos} is out of time although its reservation, which is intact, promised much more. */
    public boolean hasExpiredEarly(ReservedHold hold, long stopNanos) {
        return hold.shortfall(outlast, whyNoRecords.isEmpty()) == UnreservedReason.TOO_SHORT
                && stopNanos + hold.node.lease.stopBudget() < Math.min(grace.toNanos(), reservationLength.toNanos());
    }

    /** Says what would have given a child that is stuck under {@code hold} more time. */
    public String adviceWhenStuck(ReservedHold hold) {
        return hold.shortfall(outlast, whyNoRecords.isEmpty()) == UnreservedReason.TOO_SHORT
                ? "The stop has taken longer than its outageGrace of " + DurationText.of(grace)
                        + (reservationLength.compareTo(grace) < 0
                                ? ", as limited by outlast. Raise both"
                                : ". Raise it")
                        + " above the longest call of the work, and give each call a timeout, as \"When the JVM is halted\" in docs/stop-in-time.md shows."
                : "Its outageGrace had no effect. " + hold.advice(outlast, whyNoRecords.isEmpty());
    }

    /** See {@link ReservedHold#exposure}. */
    public Optional<UnreservedWarning> unreservedWarning(ReservedHold hold) {
        Optional<Problem> found = whyNoRecords;
        return hold.exposure(
                outlast,
                found.isEmpty(),
                found.filter(why -> !why.code().equals("JOBS_NOT_STORED")).map(Problem::toString));
    }
}
