package dev.highlander.store.internal.session;

import dev.highlander.internal.shared.LoggedCauses;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.store.spi.StoreException;
import dev.highlander.time.DurationText;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The present failures of a node's requests, and the condition that follows from them. Each is logged when it begins. */
final class Troubles {
    static final System.Logger LOG = System.getLogger("dev.highlander.lock");

    /** The kinds of requests, the most telling first. A failure lasts until a request of its kind succeeds. */
    enum Kind {
        VIEW,
        HEARTBEAT,
        NOTES,
        OTHER
    }

    private final String where;
    private final Map<Kind, StoreException> failures = new EnumMap<>(Kind.class);
    private final LoggedCauses causes = new LoggedCauses();
    private final Map<String, Problem> shortLeases = new TreeMap<>();
    /** The kinds of which no request has ended yet. The first one loads classes and connects, so it may time out on a healthy server. */
    private final Set<Kind> mayBeSlow;

    private List<Problem> warnings = List.of();
    private boolean wasReady;

    /** A visitor gets no second try, because its requests have a longer limit, and somebody waits for its answer. */
    Troubles(String where, boolean isVisitor) {
        this.where = where;
        this.mayBeSlow = isVisitor ? EnumSet.noneOf(Kind.class) : EnumSet.allOf(Kind.class);
    }

    /** Any error of a store counts as an outage, even one that its author did not expect. */
    StoreException explain(Throwable failure) {
        return failure instanceof StoreException known
                ? known
                : StoreException.outage(
                        new Problem(
                                "UNEXPECTED",
                                "A request to " + where + " failed with " + failure + ".",
                                "Highlander tries again. Report this if it lasts."),
                        failure);
    }

    void note(Kind kind, @Nullable Throwable failure) {
        boolean isFirst = mayBeSlow.remove(kind) && !wasReady;
        if (failure == null) {
            failures.remove(kind);
            return;
        }
        StoreException next = explain(failure);
        if (isFirst && next.getCause() instanceof TimeoutException) {
            LOG.log(Level.INFO, "A first request to {0} has timed out. Highlander tries again.", where);
            return;
        }
        boolean codeGoesOn = failures.values().stream()
                .anyMatch(known -> known.problem().code().equals(next.problem().code()));
        if (causes.isNew(next.problem(), codeGoesOn)) {
            LOG.log(Level.WARNING, "{0}", next.problem());
        }
        failures.put(kind, next);
    }

    boolean isFailing(Kind kind) {
        return failures.containsKey(kind);
    }

    /** Forgets an outage that a write to a key has met, since that write may never be repeated. */
    void confirmed() {
        failures.computeIfPresent(Kind.OTHER, (_, failure) -> failure.isRefusal() ? failure : null);
    }

    /** This warning stays, because the danger begins only when this node leads and the other elector can't be seen. */
    void shortLease(String key, long seconds) {
        shortLeases.put(
                key,
                new Problem(
                        "SHORT_SHARED_LEASE",
                        "Another elector shares the key " + key + " with a lease duration of only " + seconds
                                + " s, so it may lead while this node's copy still runs.",
                        "Use a lease of at most " + DurationText.of(Duration.ofMillis(seconds * 800))
                                + ", or raise that program's lease duration to 1.25 times Highlander's lease."));
    }

    List<Problem> warningsWith(List<Problem> ofStore) {
        return Stream.concat(shortLeases.values().stream(), ofStore.stream()).toList();
    }

    Condition condition(boolean isConfirmed, boolean hasNotes, List<Problem> ofStore) {
        boolean isReady = isConfirmed && hasNotes;
        ofStore.stream().filter(each -> !warnings.contains(each)).forEach(each -> LOG.log(Level.WARNING, "{0}", each));
        warnings = ofStore;
        wasReady |= isReady;
        StoreException first = failures.values().stream().findFirst().orElse(null);
        if (isReady) {
            return new Condition(
                    Condition.Phase.READY,
                    first == null ? warnings.stream().findFirst() : Optional.of(first.problem()));
        }
        if (first == null) {
            return wasReady && !isConfirmed
                    ? Condition.connecting(
                            new Problem(
                                    "UNCONFIRMED",
                                    "This node's recent heartbeats have not been confirmed by " + where + ".",
                                    "Highlander keeps trying. If this lasts, check the load of the server and of this machine."))
                    : Condition.connecting();
        }
        // A node can work although other writes are refused, as without the right to delete.
        boolean isNeeded = !failures.keySet().equals(Set.of(Kind.OTHER));
        return first.isRefusal() && isNeeded
                ? Condition.refused(first.problem())
                : Condition.connecting(first.problem());
    }
}
