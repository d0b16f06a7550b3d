package dev.highlander.postgres.internal.protocol;

import dev.highlander.internal.lifeline.Announcement;
import dev.highlander.internal.lifeline.CertificateRules;
import dev.highlander.internal.lifeline.Certificates;
import dev.highlander.internal.lifeline.ListenAddress;
import dev.highlander.internal.lifeline.ProcessInstanceId;
import dev.highlander.lock.Lease;
import dev.highlander.postgres.internal.protocol.SimLifelines.Flaw;
import dev.highlander.postgres.internal.protocol.SimLifelines.Listening;
import dev.highlander.spi.Sent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;

/** Plausible mistakes about certificates, one part of rule 8 dropped in each. */
final class CertificateMutants {
    private CertificateMutants() {}

    private static final SimLifelines.Makers CERTIFICATES = with(new CertificateRules());

    static final Listening REAL = new Listening(PostgresProtocol::new, CERTIFICATES, Flaw.NONE);

    static Map<String, Listening> all() {
        Map<String, Listening> all = new LinkedHashMap<>();
        all.put("takes a refusal at an address that never answered", certificates(with(new NeverAnswered())));
        all.put("takes a refusal where it answered longer ago than a lease", certificates(with(new LongAgo())));
        all.put("takes the end of a connection for death", certificates(EndIsDeath::new));
        all.put("takes a reset for a refusal", certificates(ResetIsRefusal::new));
        all.put("takes a reset for an orderly end", certificates(with(new ResetIsEnd())));
        all.put("takes the end of one connection for that of the other", certificates(EitherEnd::new));
        all.put(
                "proves only one end of a connection",
                new Listening(PostgresProtocol::new, CERTIFICATES, Flaw.PROOF_OF_ONE_END));
        all.put(
                "closes a silent connection after one lease",
                new Listening(PostgresProtocol::new, CERTIFICATES, Flaw.IDLE_FOR_ONE_LEASE));
        all.put(
                "takes the death of an earlier holder for that of the last",
                new Listening(AnyHolder::new, CERTIFICATES, Flaw.NONE));
        all.put("says that it runs while it only settles", new Listening(TellsTooEarly::new, CERTIFICATES, Flaw.NONE));
        all.put(
                "takes the death of whoever was at an address for that of who is there now",
                new Listening(ByAddress::new, CERTIFICATES, Flaw.NONE));
        // Rule 8
        all.put(
                "closes its listener before its child is down",
                new Listening(PostgresProtocol::new, CERTIFICATES, Flaw.CLOSED_BEFORE_THE_CHILD));
        return all;
    }

    private static SimLifelines.Makers with(CertificateRules rules) {
        return (lease, nonces) -> new Certificates(rules, lease, nonces);
    }

    private static Listening certificates(SimLifelines.Makers makers) {
        return new Listening(PostgresProtocol::new, makers, Flaw.NONE);
    }

    private static final class NeverAnswered extends CertificateRules {
        @Override
        public boolean provesDeath(boolean answered, long age, long leaseNanos, boolean hungUp) {
            return true;
        }
    }

    private static final class LongAgo extends CertificateRules {
        @Override
        public boolean provesDeath(boolean answered, long age, long leaseNanos, boolean hungUp) {
            return super.provesDeath(answered, 0, leaseNanos, hungUp);
        }
    }

    private static final class EndIsDeath extends Certificates {
        EndIsDeath(long lease, Supplier<byte[]> nonces) {
            super(new CertificateRules(), lease, nonces);
        }

        @Override
        public List<Action> on(Event event, long now) {
            if (!(event instanceof Event.Ended end)) {
                return super.on(event, now);
            }
            List<Action> actions = new ArrayList<>(super.on(new Event.Ended(end.connection(), true), now));
            for (Action action : List.copyOf(actions)) {
                if (action instanceof Action.Dial dial) {
                    actions.addAll(super.on(new Event.Refused(dial.connection()), now));
                }
            }
            return actions;
        }
    }

    /** Lets an answer on one connection vouch for the other, which a full listener may close before it has answered. */
    private static final class EitherEnd extends Certificates {
        private long answeredOn;

        EitherEnd(long lease, Supplier<byte[]> nonces) {
            super(new CertificateRules(), lease, nonces);
        }

        @Override
        public List<Action> on(Event event, long now) {
            List<Action> actions = new ArrayList<>(super.on(event, now));
            if (event instanceof Event.Answered answer) {
                answeredOn = answer.connection();
            } else if (event instanceof Event.Ended end && end.orderly()) {
                actions.add(new Action.HangUp(answeredOn));
                actions.addAll(super.on(new Event.Ended(answeredOn, true), now));
            }
            return actions;
        }
    }

    private static final class ResetIsEnd extends CertificateRules {
        @Override
        public boolean isHangUp(boolean orderly) {
            return true;
        }
    }

    private static final class ResetIsRefusal extends Certificates {
        ResetIsRefusal(long lease, Supplier<byte[]> nonces) {
            super(new CertificateRules(), lease, nonces);
        }

        @Override
        public List<Action> on(Event event, long now) {
            return super.on(event instanceof Event.Failed failed ? new Event.Refused(failed.connection()) : event, now);
        }
    }

    /** "Whoever had it is dead." */
    private static final class AnyHolder extends Tampered {
        private final Set<Announcement> ever = new HashSet<>();

        AnyHolder(Lease lease, LockId leaseLock, DoubleSupplier random) {
            super(lease, leaseLock, random);
        }

        @Override
        Set<Announcement> watched(Set<Announcement> runners) {
            ever.addAll(runners);
            return new HashSet<>(ever);
        }

        @Override
        void certified(ProcessInstanceId process, long now) {
            ever.stream().map(Announcement::process).forEach(each -> super.certified(each, now));
        }
    }

    /** So its death is taken for that of whoever may still run. */
    private static final class TellsTooEarly extends Tampered {
        private Supplier<Announcement> by;
        private Request.AnnounceTerms early;
        private Set<LockId> granted = Set.of();

        TellsTooEarly(Lease lease, LockId leaseLock, DoubleSupplier random) {
            super(lease, leaseLock, random);
        }

        @Override
        public void announcing(Supplier<Announcement> who) {
            by = who;
            super.announcing(who);
        }

        @Override
        Request next(long now) {
            if (!granted.isEmpty()) {
                early = new Request.AnnounceTerms(
                        granted.stream()
                                .map(lock -> new Request.LockAndToken(lock, ExploreMessages.NO_TERM))
                                .toList(),
                        by.get(),
                        false);
                granted = Set.of();
                return early;
            }
            return super.next(now);
        }

        @Override
        void reply(Request request, Reply reply, Sent sent, long now) {
            if (request == early) {
                return;
            }
            super.reply(request, reply, sent, now);
            if (reply instanceof Reply.Acquired got) {
                granted = got.locks();
            }
        }
    }

    /** "Nobody is there any more." */
    private static final class ByAddress extends Tampered {
        private final Map<ProcessInstanceId, ListenAddress> places = new HashMap<>();
        private final Set<ListenAddress> refused = new HashSet<>();

        ByAddress(Lease lease, LockId leaseLock, DoubleSupplier random) {
            super(lease, leaseLock, random);
        }

        @Override
        void heard(int sender, String payload, long now) {
            super.heard(sender, payload, now);
            if (Message.parse(payload) instanceof Message.Run run && run.by() != null) {
                places.put(run.by().process(), run.by().at());
                if (refused.contains(run.by().at())) {
                    super.certified(run.by().process(), now);
                }
            }
        }

        @Override
        void certified(ProcessInstanceId process, long now) {
            refused.add(places.get(process));
            super.certified(process, now);
        }
    }
}
