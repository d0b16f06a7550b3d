package dev.highlander.postgres.internal.protocol;

import dev.highlander.lock.Lease;
import dev.highlander.postgres.internal.protocol.SimFault.Kind;
import dev.highlander.postgres.internal.protocol.SimFault.Moment;
import dev.highlander.postgres.internal.protocol.SimOptions.Mistake;
import dev.highlander.spi.Sent;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;

/** Plausible mistakes, one rule dropped in each. The rules are in {@code proof/spec/README.md}. */
final class SimMutants {
    private SimMutants() {}

    /**
     * A mistake.
     *
     * @param options a simulation that makes it
     * @param seed the seed that finds it, which is tried before all others
     */
    record Mutant(SimOptions options, int seed) {}

    static Map<String, Mutant> all() {
        Map<String, Mutant> all = new LinkedHashMap<>();
        ofTheProtocol(all);
        ofTheSession(all);
        ofTheCore(all);
        SimLedgerMutants.addTo(all);
        SimBeatMutants.addTo(all);
        SimTakeBackMutants.addTo(all);
        return all;
    }

    /** Without a ledger: each mistake is to be found there, too. */
    private static SimOptions real() {
        return SimOptions.real().kept(SimKeeping.Kept.NEVER);
    }

    private static void ofTheProtocol(Map<String, Mutant> all) {
        SimOptions real = real();
        // Rule 5
        all.put("starts without a settle", new Mutant(real.rules(new NoSettle()), 0));
        // Rule 5
        all.put(
                "settles for one lease only",
                new Mutant(real.rules(new SettleTooShort()).grim(), 49));
        // Rule 5
        all.put(
                "settles from the sending of the try",
                new Mutant(real.rules(new SettleFromSending()).grim(), 49));
        // Rule 5
        all.put(
                "settles from its connection on",
                new Mutant(real.protocol(Remembering.protocols(SettleFromConnecting::new)), 1));
        // Rule 5
        all.put(
                "carries a settle over to another hold",
                new Mutant(real.protocol(Remembering.protocols(SettleCarriedOver::new)), 17));
        // Rule 5
        all.put(
                "does not settle after its own session was ended",
                new Mutant(real.protocol(Remembering.protocols(NoSettleAfterEnd::new)), 0));
        // Rule 6
        all.put("trusts from the reply on", new Mutant(real.rules(new TrustFromReply()), 17));
        // Rule 6
        all.put("does not look at what a check says", new Mutant(real.rules(new ChecksIgnored()), 6));
        // Rule 6
        all.put("takes any reply for a check", new Mutant(real.protocol(AnyReplyIsACheck::new), 17));
        // Rule 1
        all.put("keeps evidence over a reconnect", new Mutant(real.rules(new EvidenceKept()), 8));
        // Rule 1
        all.put("takes any clean for evidence, whatever ran since", new Mutant(real.rules(new RunNotHeard()), 11));
        // Rule 1
        all.put("takes a settle for the end of a term", new Mutant(real.rules(new SettleEndsTerm()), 37));
        // Rule 1
        all.put("does not wait for its mark", new Mutant(real.protocol(MarkNotAwaited::new), 23));
        // Rule 1
        all.put("takes another's mark for its own", new Mutant(real.rules(new AnyMark()), 174));
        // Rule 3
        all.put("says clean of a term that never ran", new Mutant(real.rules(new CleanBeforeRun()), 835));
        // Rule 3
        all.put("says clean of an earlier session's term", new Mutant(real.protocol(CleanOnAnotherSession::new), 3));
        // Rule 4
        all.put("does not look at what run says", new Mutant(real.rules(new RunIgnored()), 236));
        // Rule 4
        all.put("says run and clean of locks it does not hold", new Mutant(real.unguarded(), 236));
        // No numbered rule
        all.put("takes what it holds again, so that locks stack", new Mutant(real.protocol(TriesWhatItHolds::new), 0));
        // No numbered rule
        all.put("unlocks what an earlier hold has lost", new Mutant(real.protocol(UnlocksTwice::new), 0));
        // Liveness
        all.put("waits to be told that a key is free, and never polls", new Mutant(real.protocol(NeverPolls::new), 14));
        // Liveness
        all.put("keeps its holds when its session ends", new Mutant(real.protocol(HoldsKept::new), 60));
        // Rule 9
        all.put(
                "is let in with another lease",
                new Mutant(
                        SimOptions.real()
                                .kept(SimKeeping.Kept.NEVER_WITH_SEVERAL_LEASES)
                                .rules(new AnyLease()),
                        130));
    }

    private static void ofTheSession(Map<String, Mutant> all) {
        // Rule 6
        all.put(
                "takes the reply to an older check for the latest one's",
                of(Mistake.ASKS_AGAIN_ON_THE_SAME_CONNECTION, 91));
        // Rule 6
        all.put("reads the clock after sending", of(Mistake.READS_THE_CLOCK_AFTER_SENDING, 559));
        // Liveness
        all.put("gives up connecting", of(Mistake.GIVES_UP_CONNECTING, 18));
        // No numbered rule
        all.put("keeps a hold over a reconnect, and renews it", of(Mistake.KEEPS_ITS_HOLD_OVER_A_RECONNECT, 0));
        SimOptions forgets = real().mistake(Mistake.FORGETS_A_GRANT_THAT_COMES_TOO_LATE);
        // Liveness
        all.put("forgets a grant that comes too late", new Mutant(forgets.aim(Kind.STEP_DOWN, Moment.TRIED), 20));
        // Tokens
        all.put("makes its token without the timeline", of(Mistake.TOKEN_WITHOUT_ITS_TIMELINE, 54));
        // Tokens
        all.put("makes its token of a transaction that is not flushed", of(Mistake.TOKEN_OF_A_BARE_TRANSACTION, 4579));
        // Tokens
        all.put("takes a token made in advance whatever has run since", of(Mistake.SPARE_TOKEN_WHATEVER_RAN, 33));
    }

    private static void ofTheCore(Map<String, Mutant> all) {
        // Rule 3
        all.put("releases when the stop begins", of(Mistake.RELEASES_WHEN_THE_STOP_BEGINS, 0));
        // Rule 3
        all.put("releases when the kill is sent", of(Mistake.RELEASES_WHEN_THE_KILL_IS_SENT, 0));
        // Rule 6
        all.put("starts without a look at the lease", of(Mistake.STARTS_WITHOUT_A_LOOK_AT_THE_LEASE, 4487));
        // Rule 2
        all.put("starts before the reply to run", of(Mistake.STARTS_WHEN_RUN_IS_SENT, 115));
        // Rule 6
        all.put("begins its stop when the lease ends", of(Mistake.STOPS_WHEN_THE_LEASE_ENDS, 11));
        // Rule 6
        all.put("halts when the lease ends", of(Mistake.HALTS_WHEN_THE_LEASE_ENDS, 11));
        // Rule 6
        all.put("does not count what its machine has slept", of(Mistake.COUNTS_NO_SUSPENDED_TIME, 37));
        // Rule 6
        all.put("measures by the wall clock", of(Mistake.MEASURES_BY_THE_WALL_CLOCK, 46));
    }

    private static Mutant of(Mistake mistake, int seed) {
        return new Mutant(real().mistake(mistake), seed);
    }

    private static final class SettleEndsTerm extends PostgresRules {
        @Override
        long ended(LastHeard.Said last) {
            return previous(last);
        }
    }

    private static final class AnyLease extends PostgresRules {
        @Override
        boolean toleratesLease(long otherMillis, Lease own, boolean keepsLedger) {
            return true;
        }
    }

    private static final class NoSettle extends PostgresRules {
        @Override
        long startNotBefore(boolean proven, Lease earlier, long settlesFrom, long now) {
            return now;
        }
    }

    private static final class SettleTooShort extends PostgresRules {
        @Override
        long startNotBefore(boolean proven, Lease earlier, long settlesFrom, long now) {
            return proven ? now : settlesFrom + earlier.nanos();
        }
    }

    private static final class SettleFromSending extends PostgresRules {
        @Override
        long settlesFrom(Sent sent, long receivedAt) {
            return sent.at();
        }
    }

    private static final class SettleCarriedOver extends Remembering {
        private long first = Long.MAX_VALUE;

        @Override
        long settlesFrom(Sent sent, long receivedAt) {
            first = Math.min(first, receivedAt);
            return first;
        }

        @Override
        void sees(Event event, long now) {
            if (event instanceof Event.Replied replied && replied.request() instanceof Request.IssueTokens) {
                first = Long.MAX_VALUE;
            }
        }
    }

    private static final class TrustFromReply extends PostgresRules {
        @Override
        Sent trustedFrom(Sent sent, long receivedAt) {
            return new Sent(receivedAt, sent.leap());
        }
    }

    private static final class ChecksIgnored extends PostgresRules {
        @Override
        boolean confirms(Reply.Checked check) {
            return true;
        }
    }

    private static final class EvidenceKept extends PostgresRules {
        @Override
        boolean evidenceOutlivesSession() {
            return true;
        }
    }

    private static final class MarkNotAwaited extends Tampered {
        private int backend;

        MarkNotAwaited(Lease lease, LockId leaseLock, DoubleSupplier random) {
            super(lease, leaseLock, random);
        }

        @Override
        void connected(Event.Connected event, long now) {
            backend = event.backend();
            super.connected(event, now);
        }

        @Override
        void reply(Request request, Reply reply, Sent sent, long now) {
            super.reply(request, reply, sent, now);
            if (reply instanceof Reply.Acquired got && !got.locks().isEmpty()) {
                heard(backend, "mark " + got.barrier(), now);
            }
        }
    }

    /** It cleans what it gives up while settling, and those who have heard no run take its word for it. */
    private static final class CleanBeforeRun extends PostgresRules {
        @Override
        boolean saysClean(Phase phase) {
            return super.saysClean(phase) || phase == Phase.GRANTED || phase == Phase.HEARD || phase == Phase.SETTLING;
        }
    }

    private static final class SettleFromConnecting extends Remembering {
        private long connectedAt;

        @Override
        void sees(Event event, long now) {
            if (event instanceof Event.Connected) {
                connectedAt = now;
            }
        }

        @Override
        long settlesFrom(Sent sent, long receivedAt) {
            return connectedAt;
        }
    }

    /** "The server went down, and everybody's session with it." */
    private static final class NoSettleAfterEnd extends Remembering {
        private boolean ended;

        @Override
        void sees(Event event, long now) {
            ended |= event instanceof Event.Disconnected;
        }

        @Override
        long startNotBefore(boolean proven, Lease earlier, long settlesFrom, long now) {
            return super.startNotBefore(proven || ended, earlier, settlesFrom, now);
        }
    }

    /** "It has answered, so it is there, and so are my locks." */
    private static final class AnyReplyIsACheck extends Tampered {
        AnyReplyIsACheck(Lease lease, LockId leaseLock, DoubleSupplier random) {
            super(lease, leaseLock, random);
        }

        @Override
        void reply(Request request, Reply reply, Sent sent, long now) {
            super.reply(request, reply, sent, now);
            if (!(request instanceof Request.Beat)) {
                super.reply(new Request.Beat("", Request.Says.NOTHING), new Reply.Checked(true), sent, now);
            }
        }
    }

    private static final class RunNotHeard extends PostgresRules {
        @Override
        boolean replaces(LastHeard.Said last, LastHeard.Said next) {
            return next.clean();
        }
    }

    private static final class AnyMark extends PostgresRules {
        @Override
        boolean isOwnBarrier(int sender, int ownBackend) {
            return true;
        }
    }

    /** It has lost its session and stopped its child; what it has to say of that, it says on the next session. */
    private static final class CleanOnAnotherSession extends Tampered {
        private final Map<LockId, Request.LockAndToken> ran = new LinkedHashMap<>();
        private Request.Clean late;

        CleanOnAnotherSession(Lease lease, LockId leaseLock, DoubleSupplier random) {
            super(lease, leaseLock, random);
        }

        @Override
        void connected(Event.Connected event, long now) {
            late = null;
            super.connected(event, now);
        }

        @Override
        Request next(long now) {
            Request request = late == null ? super.next(now) : late;
            if (request instanceof Request.Clean clean) {
                clean.locks().forEach(ran::remove);
            }
            return request;
        }

        @Override
        void reply(Request request, Reply reply, Sent sent, long now) {
            if (request == late) {
                late = null;
                return;
            }
            if (reply instanceof Reply.Began begun) {
                begun.tokens().forEach((lock, token) -> ran.put(lock, new Request.LockAndToken(lock, token)));
            } else if (reply instanceof Reply.Acquired got) {
                List<Request.LockAndToken> terms = ran.values().stream()
                        .filter(term -> got.locks().contains(term.lock()))
                        .toList();
                late = terms.isEmpty() ? null : new Request.Clean(terms);
            }
            super.reply(request, reply, sent, now);
        }
    }

    /** "If it said nothing there was nothing to say." */
    private static final class RunIgnored extends PostgresRules {
        @Override
        boolean holdsAll(Collection<LockId> asked, Set<LockId> done) {
            return true;
        }
    }

    private static final class TriesWhatItHolds extends Tampered {
        private final Set<LockId> held = new HashSet<>();

        TriesWhatItHolds(Lease lease, LockId leaseLock, DoubleSupplier random) {
            super(lease, leaseLock, random);
        }

        @Override
        void connected(Event.Connected event, long now) {
            held.clear();
            super.connected(event, now);
        }

        @Override
        Request next(long now) {
            Request request = super.next(now);
            if (request instanceof Request.Beat && !held.isEmpty()) {
                return new Request.Try(List.copyOf(held)); // "if it still says yes, all is well"
            }
            return request;
        }

        @Override
        void reply(Request request, Reply reply, Sent sent, long now) {
            if (request instanceof Request.Try attempt && held.containsAll(attempt.locks())) {
                boolean good =
                        reply instanceof Reply.Acquired got && got.locks().containsAll(attempt.locks());
                super.reply(new Request.Beat("", Request.Says.NOTHING), new Reply.Checked(good), sent, now);
                return;
            }
            if (reply instanceof Reply.Acquired got) {
                held.addAll(got.locks());
            } else if (request instanceof Request.Clean || request instanceof Request.Unlock) {
                request.locks().forEach(held::remove);
            }
            super.reply(request, reply, sent, now);
        }
    }

    /** What it gives up after a loss, it unlocks on the next session, too. */
    private static final class UnlocksTwice extends Tampered {
        private final Set<LockId> lost = new HashSet<>();
        private Request.Unlock extra;

        UnlocksTwice(Lease lease, LockId leaseLock, DoubleSupplier random) {
            super(lease, leaseLock, random);
        }

        @Override
        Request next(long now) {
            Request request = super.next(now);
            if (request == null && !lost.isEmpty()) {
                extra = new Request.Unlock(List.copyOf(lost));
                lost.clear();
                return extra;
            }
            return request;
        }

        @Override
        void reply(Request request, Reply reply, Sent sent, long now) {
            if (request == extra) {
                return;
            }
            if (request instanceof Request.IssueTokens begin) {
                lost.addAll(begin.locks());
            }
            super.reply(request, reply, sent, now);
        }
    }

    private static final class NeverPolls extends Tampered {
        private final Set<LockId> free = new HashSet<>();
        private boolean first;

        NeverPolls(Lease lease, LockId leaseLock, DoubleSupplier random) {
            super(lease, leaseLock, random);
        }

        @Override
        void connected(Event.Connected event, long now) {
            first = true;
            super.connected(event, now);
        }

        @Override
        void heard(int sender, String payload, long now) {
            if (Message.parse(payload) instanceof Message.Free message) {
                free.add(message.lock());
            }
            super.heard(sender, payload, now);
        }

        @Override
        Request next(long now) {
            Request request = super.next(now);
            if (request instanceof Request.Try attempt && !first) {
                List<LockId> told =
                        attempt.locks().stream().filter(free::remove).toList();
                return told.isEmpty() ? null : new Request.Try(told);
            }
            first &= !(request instanceof Request.Try);
            return request;
        }
    }

    /** "A connection comes and goes; the locks are mine." */
    private static final class HoldsKept extends Tampered {
        HoldsKept(Lease lease, LockId leaseLock, DoubleSupplier random) {
            super(lease, leaseLock, random);
        }

        @Override
        void disconnected(Event.Disconnected event, long now) {}
    }

    /** Rules whose mistake is to remember something. Each node has its own. */
    private abstract static class Remembering extends PostgresRules {
        abstract void sees(Event event, long now);

        static SimOptions.Protocols protocols(Supplier<Remembering> maker) {
            return (lease, leaseLock, random) -> {
                Remembering rules = maker.get();
                return new PostgresProtocol(rules, lease, leaseLock, random) {
                    @Override
                    public List<Action> on(Event event, long now) {
                        rules.sees(event, now);
                        return super.on(event, now);
                    }
                };
            };
        }
    }
}
