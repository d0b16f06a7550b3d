package dev.highlander.internal.reservation;

import dev.highlander.internal.reservation.ReservationMachine.Reserving;
import dev.highlander.internal.reservation.ReservationSimulation.Hazard;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Loss;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;

/**
 * The rules of reservations, each with one mistake. The names are those of {@code proof/spec/ReservationModel.java}. Mistakes of the
 * machines are made here, and those of their runner or of the server by the {@link ReservationSimulation}.
 */
enum ReservationMutant {
    NONE,
    UNCONFIRMED,
    LATE_ANSWER,
    FROM_ANSWER,
    LEASE_ON_RENEWAL,
    RELEASES_EARLY,
    SAME_TEXT,
    NO_RENEWAL,
    GOES_ON_WITHOUT_LOCK,
    RENEWALS_POSTPONE_HALT,
    TRUSTS_WHILE_FREEING,
    FREES_ANY_TEXT,
    FREES_BEFORE_END,
    SHUTDOWN_FREES_WITHOUT_LOCK,
    READS_AT_GRANT,
    COUNTS_AS_STANDBY,
    NO_MARGIN,
    NO_SECOND_LOOK,
    MISSING_IS_FREE,
    ONLY_THAT_JOB_WAITS,
    ANY_PROOF,
    NO_LOOK,
    ACCEPTS_OLD_LOOK,
    KEEPS_BESIDE_OLD,
    YIELDS_ONLY_WITH_LOCK,
    FREES_AGAIN_BY_NAME,
    FREES_AGAIN_TOO_EARLY,
    RESUMES_ANY_TEXT,
    SKIPS_ANY_TERM,
    NO_BIND,
    ANY_PLACE,
    FREES_BLINDLY,
    FINGERPRINT_OF_WAITER,
    FREES_AT_ONCE,
    FREES_RENEWED,
    IGNORES_STATEMENT,
    HIDDEN_IS_IDLE,
    PROVES_AFTER_RECONNECT;

    Hazard hazard() {
        return switch (this) {
            case NO_LOOK, ACCEPTS_OLD_LOOK, KEEPS_BESIDE_OLD, YIELDS_ONLY_WITH_LOCK, SKIPS_ANY_TERM ->
                Hazard.OLDER_NODE;
            case MISSING_IS_FREE, FINGERPRINT_OF_WAITER -> Hazard.LOST_RECORD;
            case FREES_AT_ONCE, FREES_RENEWED, PROVES_AFTER_RECONNECT -> Hazard.CLONE;
            default -> Hazard.NONE;
        };
    }

    private boolean is(ReservationMutant mutant) {
        return this == mutant;
    }

    ReservationMachine holder(Reserving term, String stored) {
        return is(NONE) ? new ReservationMachine(term, stored) : new Holder(term, stored);
    }

    ReservationWait successor(Reserving term, LongPredicate hasSeenEndOf, TallyMachine tally) {
        return is(NONE) ? new ReservationWait(term, hasSeenEndOf, tally) : new Successor(term, hasSeenEndOf, tally);
    }

    TallyMachine tally(Reserving term, OptionalLong previous, TallyMachine.Memory memory, long connectedAt) {
        return new TallyMachine(term, previous, memory, connectedAt) {
            private OptionalLong reserving = previous;

            @Override
            void saw(String text, long token, long askedAt) {
                reserving = OptionalLong.of(token);
                super.saw(is(RESUMES_ANY_TEXT) ? Long.toString(token) : text, token, askedAt);
            }

            @Override
            OptionalLong previousToken() {
                return is(SKIPS_ANY_TERM) ? reserving : super.previousToken();
            }
        };
    }

    ReclaimMachine restart(Key key, String writer) {
        return is(NONE) ? new ReclaimMachine(key, writer, Lease.DEFAULT) : new Restart(key, writer);
    }

    private final class Restart extends ReclaimMachine {
        Restart(Key key, String writer) {
            super(key, writer, Lease.DEFAULT);
        }

        @Override
        void probed(boolean isReleased) {
            super.probed(isReleased || is(NO_BIND));
        }

        @Override
        void listed(Map<String, String> busy) {
            super.listed(is(IGNORES_STATEMENT) ? Map.of() : busy);
        }

        @Override
        void listFailed(String why) {
            if (is(HIDDEN_IS_IDLE)) {
                listed(Map.of());
            } else {
                super.listFailed(why);
            }
        }

        @Override
        boolean isCovered(Reservation record, Reservation proven) {
            return super.isCovered(record, proven) || (is(FREES_RENEWED) && record.token() == proven.token());
        }

        @Override
        long waitingNanos() {
            return is(FREES_AT_ONCE) ? 0 : super.waitingNanos();
        }
    }

    private final class Holder extends ReservationMachine {
        private long time;
        private long longest;
        private boolean freesWithoutLock = is(FREES_BEFORE_END);
        private Deadline ofRunningChild;

        Holder(Reserving term, String stored) {
            super(term, stored);
        }

        @Override
        void advance(long now, long deadlineOfLock) {
            time = now;
            super.advance(now, deadlineOfLock);
        }

        @Override
        long nextLength() {
            long nanos = super.nextLength();
            if (is(UNCONFIRMED)) {
                rely(nanos, time);
            }
            return freesWithoutLock && !hasLock() ? 0 : nanos;
        }

        @Override
        void shutsDown() {
            freesWithoutLock |= is(SHUTDOWN_FREES_WITHOUT_LOCK);
            super.shutsDown();
        }

        @Override
        void rely(long nanos, long sentAt) {
            longest = nanos;
            if (hasLock() || !is(NO_RENEWAL)) {
                super.rely(
                        nanos, is(FROM_ANSWER) ? time : is(LEASE_ON_RENEWAL) ? sentAt + Lease.DEFAULT.nanos() : sentAt);
            }
        }

        @Override
        void stop(Loss why) {
            if (isFreed() || !(is(LATE_ANSWER) || (is(TRUSTS_WHILE_FREEING) && !relies()))) {
                super.stop(why);
            }
        }

        @Override
        boolean stopsAtLoss() {
            return !is(GOES_ON_WITHOUT_LOCK) && super.stopsAtLoss();
        }

        @Override
        boolean gainsTimeByRenewals() {
            return is(RENEWALS_POSTPONE_HALT) || super.gainsTimeByRenewals();
        }

        @Override
        boolean isOwn(Reservation record) {
            return (is(FREES_AGAIN_BY_NAME) && isFreed()) || super.isOwn(record); // all nodes have one name
        }

        @Override
        void reconnected() {
            super.reconnected();
            if (is(FREES_AGAIN_TOO_EARLY) && !hasLock()) {
                ofRunningChild = deadline();
                ended();
            }
        }

        @Override
        Deadline deadline() {
            if (ofRunningChild != null) {
                return ofRunningChild;
            }
            boolean isFreeing = super.deadline().extra() == 0 && !isFreed();
            return is(TRUSTS_WHILE_FREEING) && isFreeing ? new Deadline(longest, Long.MAX_VALUE) : super.deadline();
        }

        @Override
        void looked(List<String> unmarkedNodes) {
            super.looked(is(NO_LOOK) ? List.of() : unmarkedNodes);
        }

        @Override
        boolean acceptsLook(long sentAt) {
            return is(ACCEPTS_OLD_LOOK) ? hasLock() : super.acceptsLook(sentAt);
        }

        @Override
        void yieldToUnmarked() {
            if (!is(KEEPS_BESIDE_OLD) && (hasLock() || !is(YIELDS_ONLY_WITH_LOCK))) {
                super.yieldToUnmarked();
            }
        }
    }

    private final class Successor extends ReservationWait {
        private final boolean hasAnyProof;

        Successor(Reserving term, LongPredicate hasSeenEndOf, TallyMachine tally) {
            super(term, hasSeenEndOf, tally);
            hasAnyProof = LongStream.range(1, term.token()).anyMatch(hasSeenEndOf);
        }

        @Override
        boolean hasEnded(Reservation earlier) {
            return is(ANY_PROOF) ? hasAnyProof : super.hasEnded(earlier);
        }

        @Override
        boolean isOutdated(Reservation record, Reservation before) {
            return !is(MISSING_IS_FREE) && super.isOutdated(record, before);
        }

        @Override
        boolean isRenewal(String text) {
            return !is(SAME_TEXT) && super.isRenewal(text);
        }

        @Override
        long waitingNanos(Reservation record) {
            long counted = is(COUNTS_AS_STANDBY) && record.hasLock() ? Lease.DEFAULT.settle() : 0;
            return is(NO_MARGIN) ? record.length().toNanos() : super.waitingNanos(record) - counted;
        }

        @Override
        List<ReservationAction> free(Reservation record) {
            return is(NO_SECOND_LOOK) ? List.of(new ReservationAction.Start(record.text())) : super.free(record);
        }
    }
}
