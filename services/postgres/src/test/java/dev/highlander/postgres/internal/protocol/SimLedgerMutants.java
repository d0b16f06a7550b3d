package dev.highlander.postgres.internal.protocol;

import dev.highlander.lock.Lease;
import dev.highlander.postgres.internal.protocol.SimFault.Kind;
import dev.highlander.postgres.internal.protocol.SimFault.Moment;
import dev.highlander.postgres.internal.protocol.SimKeeping.Kept;
import dev.highlander.postgres.internal.protocol.SimMutants.Mutant;
import dev.highlander.postgres.internal.protocol.SimOptions.Mistake;
import dev.highlander.spi.Sent;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.DoubleSupplier;

/** Plausible mistakes about the ledger, one part of rule 7 dropped in each. */
final class SimLedgerMutants {
    private SimLedgerMutants() {}

    static void addTo(Map<String, Mutant> all) {
        SimOptions kept = SimOptions.real().kept(Kept.ALWAYS);
        SimOptions switched = SimOptions.real().kept(Kept.SWITCHED);
        all.put("reads the ledger before it has the lock", new Mutant(kept.protocol(ReadBeforeTheGrant::new), 438));
        // Rule 7
        all.put("goes by a row of another timeline", new Mutant(kept.rules(new AnyTimeline()), 2679));
        all.put("takes any row for the end of its term", new Mutant(kept.rules(new AnyRowEndsTerm()), 80));
        // Tokens
        all.put("takes the previous token from another timeline", new Mutant(kept.rules(new AnyPrevious()), 53));
        // Rule 7
        all.put(
                "is let in without the ledger",
                new Mutant(kept.mistake(Mistake.LETS_A_NODE_IN_THAT_KEEPS_NO_LEDGER), 0));
        // Rule 7
        all.put(
                "writes clean to whatever term is last",
                new Mutant(kept.unguarded().mistake(Mistake.CLEAN_OF_WHATEVER_TERM_IS_LAST), 53));
        all.put("takes no row for clean", new Mutant(switched.rules(new NoRowIsClean()), 43));
        all.put("says that a namespace is open at once", new Mutant(switched.rules(new OpenAtOnce()), 53));
        all.put("settles for its own lease", new Mutant(kept.rules(new OwnLease()), 61));
        all.put(
                "starts before its row is written",
                new Mutant(kept.mistake(Mistake.STARTS_BEFORE_ITS_ROW_IS_WRITTEN), 39));
        // Tokens
        all.put(
                "makes its token without the ledger's epoch",
                new Mutant(kept.mistake(Mistake.TOKEN_WITHOUT_ITS_EPOCH).aim(Kind.PROMOTE, Moment.STARTED), 6));
    }

    private static final class AnyTimeline extends PostgresRules {
        @Override
        Optional<Lease> leaseLeft(LedgerView ledger, LockId lock, Lease own) {
            LedgerRow row = ledger.last().get(lock);
            Lineage present = row == null ? ledger.present() : row.written();
            return super.leaseLeft(new LedgerView(present, ledger.open(), ledger.ceiling(), ledger.last()), lock, own);
        }
    }

    private static final class AnyRowEndsTerm extends PostgresRules {
        @Override
        long ended(LedgerView ledger, LockId lock) {
            return previous(ledger, lock);
        }
    }

    private static final class AnyPrevious extends PostgresRules {
        @Override
        long previous(LedgerView ledger, LockId lock) {
            LedgerRow row = ledger.last().get(lock);
            return row == null ? 0 : row.token();
        }
    }

    private static final class NoRowIsClean extends PostgresRules {
        @Override
        Optional<Lease> leaseLeft(LedgerView ledger, LockId lock, Lease own) {
            return ledger.last().containsKey(lock) ? super.leaseLeft(ledger, lock, own) : Optional.empty();
        }
    }

    private static final class OpenAtOnce extends PostgresRules {
        @Override
        long opensAt(Lease ceiling, long connectedAt) {
            return connectedAt;
        }
    }

    private static final class OwnLease extends PostgresRules {
        @Override
        Optional<Lease> leaseLeft(LedgerView ledger, LockId lock, Lease own) {
            return super.leaseLeft(ledger, lock, own).map(left -> own);
        }
    }

    /** It asks for all it tries before it tries, which saves a round trip. */
    private static final class ReadBeforeTheGrant extends Tampered {
        private final Map<LockId, LedgerRow> early = new HashMap<>();
        private Request.Try then;
        private Request.Read look;

        ReadBeforeTheGrant(Lease lease, LockId leaseLock, DoubleSupplier random) {
            super(lease, leaseLock, random);
        }

        @Override
        void connected(Event.Connected event, long now) {
            then = null;
            look = null;
            super.connected(event, now);
        }

        @Override
        Request next(long now) {
            if (then != null) {
                Request.Try next = then;
                then = null;
                return next;
            }
            Request request = super.next(now);
            if (request instanceof Request.Try attempt) {
                then = attempt;
                look = new Request.Read(List.copyOf(attempt.locks()));
                return look;
            }
            return request;
        }

        @Override
        void reply(Request request, Reply reply, Sent sent, long now) {
            if (request == look && reply instanceof Reply.Read read) {
                look.locks().forEach(early::remove);
                early.putAll(read.ledger().last());
            } else if (request instanceof Request.Read && reply instanceof Reply.Read read) {
                LedgerView late = read.ledger();
                super.reply(
                        request,
                        new Reply.Read(new LedgerView(late.present(), late.open(), late.ceiling(), early)),
                        sent,
                        now);
            } else {
                super.reply(request, reply, sent, now);
            }
        }
    }
}
