package dev.highlander.postgres.internal.protocol;

import dev.highlander.lock.Lease;
import dev.highlander.postgres.internal.protocol.Request.Says;
import dev.highlander.postgres.internal.protocol.SimMutants.Mutant;
import dev.highlander.spi.Sent;
import java.util.Map;
import java.util.function.DoubleSupplier;
import java.util.function.UnaryOperator;

/** Mistakes with announced checks: rule 10. */
final class SimBeatMutants {
    private SimBeatMutants() {}

    static void addTo(Map<String, Mutant> all) {
        SimOptions real = SimOptions.real().kept(SimKeeping.Kept.NEVER).announcing();
        all.put("counts from run, whatever beat came since", new Mutant(real.protocol(deafTo("beat")), 13));
        all.put("counts from the last beat, though quiet came since", new Mutant(real.protocol(deafTo("quiet")), 488));
        all.put(
                "takes every term for one that announces",
                new Mutant(real.protocol(hearing(said -> said.startsWith("run ") ? said + " beats" : said)), 11));
        all.put(
                "counts from the last beat before the reply to its try",
                new Mutant(real.protocol(DeafUntilMark::new).grim(), 121));
        all.put("stops announcing without quiet", new Mutant(real.protocol(NeverSaysQuiet::new), 60));
        all.put(
                "checks in silence when the server refuses its message",
                new Mutant(real.protocol(SilentWhenRefused::new), 60));
        all.put("keeps announcements over a reconnect", new Mutant(real.rules(new BeatsKept()), 12));
    }

    private static SimOptions.Protocols deafTo(String message) {
        return hearing(said -> said.equals(message) ? "" : said);
    }

    static SimOptions.Protocols hearing(UnaryOperator<String> as) {
        return (lease, leaseLock, random) -> new Tampered(lease, leaseLock, random) {
            @Override
            void heard(int sender, String payload, long now) {
                super.heard(sender, as.apply(payload), now);
            }
        };
    }

    /** A beat may still be on its way when the lock is granted. */
    private static final class DeafUntilMark extends Tampered {
        private boolean awaitsMark;

        DeafUntilMark(Lease lease, LockId leaseLock, DoubleSupplier random) {
            super(lease, leaseLock, random);
        }

        @Override
        void reply(Request request, Reply reply, Sent sent, long now) {
            awaitsMark = reply instanceof Reply.Acquired got && !got.locks().isEmpty();
            super.reply(request, reply, sent, now);
        }

        @Override
        void heard(int sender, String payload, long now) {
            awaitsMark &= !payload.startsWith("mark");
            super.heard(sender, awaitsMark && payload.equals("beat") ? "" : payload, now);
        }
    }

    /** Leaves out the message of some checks. The protocol believes that it was sent. */
    private abstract static class Swallowing extends Tampered {
        private Request.Beat meant;

        Swallowing(Lease lease, LockId leaseLock, DoubleSupplier random) {
            super(lease, leaseLock, random);
        }

        abstract boolean swallows(Says says);

        @Override
        Request next(long now) {
            Request request = super.next(now);
            meant = request instanceof Request.Beat beat && swallows(beat.says()) ? beat : null;
            return meant == null ? request : new Request.Beat(meant.digest(), Says.NOTHING);
        }

        @Override
        void reply(Request request, Reply reply, Sent sent, long now) {
            super.reply(meant == null ? request : meant, reply, sent, now);
        }
    }

    private static final class NeverSaysQuiet extends Swallowing {
        NeverSaysQuiet(Lease lease, LockId leaseLock, DoubleSupplier random) {
            super(lease, leaseLock, random);
        }

        @Override
        boolean swallows(Says says) {
            return says == Says.QUIET;
        }
    }

    /** "A full queue must not stop the child." */
    private static final class SilentWhenRefused extends Swallowing {
        private boolean refused;

        SilentWhenRefused(Lease lease, LockId leaseLock, DoubleSupplier random) {
            super(lease, leaseLock, random);
        }

        @Override
        boolean swallows(Says says) {
            return refused;
        }

        @Override
        void reply(Request request, Reply reply, Sent sent, long now) {
            refused = request instanceof Request.Beat && reply instanceof Reply.NotNow;
            super.reply(request, reply, sent, now);
        }
    }

    /** It takes no {@code clean} for evidence, so only the announcements that it keeps can make two run. */
    private static final class BeatsKept extends PostgresRules {
        @Override
        boolean evidenceOutlivesSession() {
            return true;
        }

        @Override
        boolean isEvidence(LastHeard.Said last) {
            return false;
        }

        @Override
        long previous(LastHeard.Said last) {
            return 0;
        }
    }
}
