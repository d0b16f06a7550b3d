package dev.highlander.store.internal.session;

import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.store.spi.StoreException;
import java.lang.System.Logger.Level;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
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
    private Optional<Problem> warning = Optional.empty();
    private boolean wasReady;

    Troubles(String where) {
        this.where = where;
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
        if (failure == null) {
            failures.remove(kind);
            return;
        }
        StoreException next = explain(failure);
        if (failures.values().stream()
                .noneMatch(known -> known.problem().code().equals(next.problem().code()))) {
            LOG.log(Level.WARNING, "{0}", next.problem());
        }
        failures.put(kind, next);
    }

    /** Forgets an outage that a write to a key has met, since that write may never be repeated. */
    void confirmed() {
        failures.computeIfPresent(Kind.OTHER, (kind, failure) -> failure.isRefusal() ? failure : null);
    }

    Condition condition(boolean isConfirmed, boolean hasNotes, Optional<Problem> ofStore) {
        boolean isReady = isConfirmed && hasNotes;
        if (ofStore.isPresent() && !ofStore.equals(warning)) {
            LOG.log(Level.WARNING, "{0}", ofStore.get());
        }
        warning = ofStore;
        wasReady |= isReady;
        StoreException first = failures.values().stream().findFirst().orElse(null);
        if (isReady) {
            return new Condition(Condition.Phase.READY, first == null ? warning : Optional.of(first.problem()));
        }
        if (first == null) {
            return wasReady && !isConfirmed
                    ? Condition.connecting(
                            new Problem(
                                    "UNCONFIRMED",
                                    "No recent heartbeat of this node is confirmed by " + where + ".",
                                    "Highlander keeps trying. If this lasts, check the load of the server and of this machine."))
                    : Condition.connecting();
        }
        return first.isRefusal() ? Condition.refused(first.problem()) : Condition.connecting(first.problem());
    }
}
