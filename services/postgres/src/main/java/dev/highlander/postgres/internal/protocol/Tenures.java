package dev.highlander.postgres.internal.protocol;

import dev.highlander.internal.lifeline.Announcement;
import dev.highlander.internal.lifeline.ProcessInstanceId;
import dev.highlander.spi.Sent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** All holds of this node, with or without their locks. They are also indexed by phase, because a step must not look at thousands. */
final class Tenures {
    /** A hold: a lock that a session has taken for one of this node's claims. */
    static final class Tenure {
        final long id;
        final long claim;
        final LockId lock;
        final Sent sent;
        /** Whether the child may outlive this process. */
        final boolean outlivesProcess;

        long settlesFrom;
        long startNotBefore = Long.MAX_VALUE;
        /** The run whose death would end the settle. */
        @Nullable
        ProcessInstanceId previousProcess;
        /** The process that this term's {@code run} named. */
        @Nullable
        Announcement announcedProcess;

        long token;
        /** The token of the term before this one; 0 if it is not certain. */
        long previousToken;
        /** The token of an earlier term whose child is known to be down; 0 if there is none. */
        long endedToken;
        /** Whether the claimant has been notified of the grant. */
        boolean isGrantReported;
        /** Whether a child may have started. */
        boolean isUsed;
        /** Whether the term is to send {@code run} again. */
        boolean repeats;
        /** Whether the child goes on when the session ends. */
        boolean takesBack;

        private Phase phase = Phase.GRANTED;
        private boolean givenUp;

        Tenure(long id, long claim, LockId lock, Sent sent, long settlesFrom, boolean outlivesProcess) {
            this.id = id;
            this.claim = claim;
            this.lock = lock;
            this.sent = sent;
            this.settlesFrom = settlesFrom;
            this.outlivesProcess = outlivesProcess;
        }

        Phase phase() {
            return phase;
        }

        boolean isGivenUp() {
            return givenUp;
        }
    }

    private final LockId leaseLock;
    private final Map<Long, Tenure> tenures = new LinkedHashMap<>();
    private final Map<Phase, Set<Tenure>> byPhase = new EnumMap<>(Phase.class);
    private final Set<Tenure> givenUp = new LinkedHashSet<>();
    private final Set<Tenure> unconfirmed = new LinkedHashSet<>();
    private List<LockId> shared = List.of();
    private @Nullable String digest;

    /** Every session holds {@code leaseLock}, so the digest includes it. */
    Tenures(LockId leaseLock) {
        this.leaseLock = leaseLock;
    }

    void share(List<LockId> locks) {
        shared = locks;
        digest = null;
    }

    void add(Tenure held) {
        tenures.put(held.id, held);
        byPhase(held.phase()).add(held);
        digest = null;
    }

    void remove(Tenure held) {
        tenures.remove(held.id);
        byPhase(held.phase()).remove(held);
        givenUp.remove(held);
        unconfirmed.remove(held);
        digest = null;
    }

    void become(Tenure held, Phase next) {
        byPhase(held.phase()).remove(held);
        digest = next.hasLock() == held.phase.hasLock() ? digest : null;
        held.phase = next;
        byPhase(next).add(held);
        if (next == Phase.INTERRUPTED) {
            unconfirmed.add(held);
        } else if (next == Phase.FORFEITED || next == Phase.GONE) {
            unconfirmed.remove(held);
        }
    }

    /** Whether the hold has lost a session, and no check has confirmed it since. It may have its lock again. */
    boolean isUnconfirmed(Tenure held) {
        return unconfirmed.contains(held);
    }

    /** Returns a copy. */
    List<Tenure> unconfirmed() {
        return List.copyOf(unconfirmed);
    }

    void confirm(Tenure held) {
        unconfirmed.remove(held);
    }

    void giveUp(Tenure held) {
        held.givenUp = true;
        givenUp.add(held);
        unconfirmed.remove(held);
    }

    @Nullable
    Tenure get(long id) {
        return tenures.get(id);
    }

    int size() {
        return tenures.size();
    }

    boolean isEmpty() {
        return tenures.isEmpty();
    }

    Collection<Tenure> all() {
        return List.copyOf(tenures.values());
    }

    /** Returns a copy, so the caller may change the tenures' phases. */
    List<Tenure> in(Phase phase) {
        return List.copyOf(byPhase(phase));
    }

    /** Returns a view. The caller must not change any phase while it iterates. */
    Collection<Tenure> view(Phase phase) {
        return byPhase(phase);
    }

    /** Returns the first {@code max} tenures that are in the phase and match {@code fits}. */
    List<Tenure> in(Phase phase, int max, Predicate<Tenure> fits) {
        return first(byPhase(phase), max, fits);
    }

    /** Returns the first {@code max} tenures that were given up and match {@code fits}. */
    List<Tenure> givenUp(int max, Predicate<Tenure> fits) {
        return first(givenUp, max, fits);
    }

    /** Uses no stream, because the first use of streams is slow and may be during a takeover. */
    private static List<Tenure> first(Collection<Tenure> all, int max, Predicate<Tenure> fits) {
        List<Tenure> some = new ArrayList<>();
        for (Tenure held : all) {
            if (some.size() == max) {
                break;
            }
            if (fits.test(held)) {
                some.add(held);
            }
        }
        return some;
    }

    private Set<Tenure> byPhase(Phase phase) {
        return byPhase.computeIfAbsent(phase, _ -> new LinkedHashSet<>());
    }

    /** The digest of the locks that this session should hold, in the form in which the server computes it. */
    String digest() {
        String known = digest;
        if (known == null) {
            List<LockId> expected = new ArrayList<>(tenures.size() + 1);
            expected.add(leaseLock);
            expected.addAll(shared);
            for (Tenure held : tenures.values()) {
                if (held.phase().hasLock()) {
                    expected.add(held.lock);
                }
            }
            known = Digest.of(expected);
            digest = known;
        }
        return known;
    }
}
