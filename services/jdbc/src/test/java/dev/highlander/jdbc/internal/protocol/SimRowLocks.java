package dev.highlander.jdbc.internal.protocol;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** The rows that half-finished transactions have locked. A row is named by its key or its run. */
final class SimRowLocks {
    private final Map<String, Long> lockedUntil = new HashMap<>();

    void lock(Set<String> rows, long until) {
        rows.forEach(row -> lockedUntil.merge(row, until, Math::max));
    }

    void unlock(Set<String> rows) {
        lockedUntil.keySet().removeAll(rows);
    }

    boolean blocks(Request request, long now) {
        return rowsOf(request).stream().anyMatch(row -> lockedUntil.getOrDefault(row, 0L) > now);
    }

    /** The rows that a request changes. */
    static Set<String> rowsOf(Request request) {
        if (request instanceof Request.Take take) {
            return take.keys().keySet();
        } else if (request instanceof Request.Release release) {
            return release.keys().keySet();
        } else if (request instanceof Request.Free free) {
            return free.keys().keySet();
        }
        String life = ExploreTables.dependsOn(request);
        return life == null ? Set.of() : Set.of(life);
    }
}
