package dev.highlander.postgres.internal.protocol;

import dev.highlander.lock.Lease;
import dev.highlander.postgres.internal.protocol.Tenures.Tenure;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Rule 11: decides when a new session tries the locks of interrupted holds, and when it asks for those that it did not get. */
final class TakeBack {
    private final Lease lease;
    private final Tenures tenures;
    /** The backends of this node's earlier sessions. One may still have the locks, if the server has not noticed its end. */
    private final Set<Integer> former = new LinkedHashSet<>();

    private long roundAt;
    /** The locks that the present round has yet to try. */
    private List<LockId> untried = List.of();
    /** The locks of the last try, until this node has asked for them. */
    private List<LockId> tried = List.of();

    TakeBack(Lease lease, Tenures tenures) {
        this.lease = lease;
        this.tenures = tenures;
    }

    /** Call this before the holds of that session are interrupted. */
    void sessionEnded(int backend, long now) {
        if (tenures.unconfirmed().isEmpty()) {
            former.clear();
        }
        former.add(backend);
        untried = List.of();
        tried = List.of();
        roundAt = now;
    }

    /** A standby has made way. */
    void freed(long now) {
        roundAt = now;
    }

    /** Returns the request that is due, for at most {@code batch} locks. */
    @Nullable
    Request next(int batch, long now) {
        if (tenures.view(Phase.INTERRUPTED).isEmpty()) {
            return null;
        }
        Set<LockId> missing = new LinkedHashSet<>();
        for (Tenure held : tenures.view(Phase.INTERRUPTED)) {
            missing.add(held.lock);
        }
        List<LockId> refused = tried.stream().filter(missing::contains).toList();
        if (!refused.isEmpty()) {
            tried = List.of();
            return new Request.Back(refused, List.copyOf(former));
        }
        List<LockId> due = untried.stream().filter(missing::contains).toList();
        if (due.isEmpty() && now >= roundAt) {
            due = List.copyOf(missing);
            roundAt = now + Intervals.takeBackRetry(lease);
        }
        tried = due.stream().limit(batch).toList();
        untried = due.stream().skip(batch).toList();
        return tried.isEmpty() ? null : new Request.Try(tried);
    }

    long wakeAt() {
        return tenures.view(Phase.INTERRUPTED).isEmpty() ? Long.MAX_VALUE : roundAt;
    }
}
