package dev.highlander.postgres.internal.protocol;

import dev.highlander.lock.Lease;
import dev.highlander.postgres.internal.protocol.SimKeeping.Kept;
import dev.highlander.postgres.internal.protocol.SimMutants.Mutant;
import dev.highlander.spi.Sent;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.DoubleSupplier;

/** Mistakes in taking a key back: rule 11. {@link TakeBackSimulationTest} has those that need a script. */
final class SimTakeBackMutants {
    private SimTakeBackMutants() {}

    static void addTo(Map<String, Mutant> all) {
        SimOptions real = SimOptions.real().kept(Kept.NEVER).announcing().takingBack();
        all.put("takes a key back without a second run", new Mutant(real.protocol(NoSecondRun::new), 2));
        all.put("takes its second run for a check", new Mutant(real.protocol(RunExtends::new), 50));
        all.put("extends an interrupted hold by any check", new Mutant(real.protocol(SimTakeBackMutants::anyCheck), 2));
        all.put("keeps its settle when it makes way", new Mutant(real.protocol(SimTakeBackMutants::keepsSettle), 190));
    }

    /** This extends a hold whose stop has begun. For two copies, the node would also have to miss the later term. */
    static final class NeverOverdue extends PostgresProtocol {
        NeverOverdue(Lease lease, LockId leaseLock, DoubleSupplier random) {
            super(lease, leaseLock, random);
        }

        @Override
        public List<Action> on(Event event, long now) {
            return event instanceof Event.Overdue ? List.of() : super.on(event, now);
        }
    }

    private static final class NoSecondRun extends Tampered {
        NoSecondRun(Lease lease, LockId leaseLock, DoubleSupplier random) {
            super(lease, leaseLock, random);
        }

        @Override
        Request next(long now) {
            Request request = super.next(now);
            if (request instanceof Request.AnnounceTerms
                    && request.locks().stream().allMatch(this::isUnconfirmed)) {
                reply(request, new Reply.Applied(Set.copyOf(request.locks())), new Sent(now, 0), now);
                return next(now);
            }
            return request;
        }
    }

    private static final class RunExtends extends Tampered {
        RunExtends(Lease lease, LockId leaseLock, DoubleSupplier random) {
            super(lease, leaseLock, random);
        }

        @Override
        void reply(Request request, Reply reply, Sent sent, long now) {
            super.reply(request, reply, sent, now);
            if (request instanceof Request.AnnounceTerms
                    && request.locks().stream().anyMatch(this::isUnconfirmed)) {
                super.reply(new Request.Beat("", Request.Says.NOTHING), new Reply.Checked(true), sent, now);
            }
        }
    }

    private static final class AnyCheck extends PostgresRules {
        @Override
        boolean isConfirmedBy(Phase atCheck) {
            return true;
        }
    }

    /** Standbys ignore {@code back}, because making way would hide the mistake. */
    private static PostgresProtocol anyCheck(Lease lease, LockId leaseLock, DoubleSupplier random) {
        return new PostgresProtocol(new AnyCheck(), lease, leaseLock, random) {
            @Override
            public List<Action> on(Event event, long now) {
                return event instanceof Event.Heard heard && heard.payload().startsWith("back ")
                        ? List.of()
                        : super.on(event, now);
            }
        };
    }

    private static final class KeptSettle extends PostgresRules {
        private long last;
        private boolean madeWay;

        @Override
        long settlesFrom(Sent sent, long receivedAt) {
            last = madeWay ? last : receivedAt;
            madeWay = false;
            return last;
        }
    }

    private static PostgresProtocol keepsSettle(Lease lease, LockId leaseLock, DoubleSupplier random) {
        KeptSettle rules = new KeptSettle();
        return new PostgresProtocol(rules, lease, leaseLock, random) {
            @Override
            public List<Action> on(Event event, long now) {
                int before = count(Phase.SETTLING);
                List<Action> actions = super.on(event, now);
                rules.madeWay |= event instanceof Event.Heard && count(Phase.SETTLING) < before;
                return actions;
            }
        };
    }
}
