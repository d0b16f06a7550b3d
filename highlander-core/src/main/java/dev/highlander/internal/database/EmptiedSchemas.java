package dev.highlander.internal.database;

import dev.highlander.lock.Condition.Problem;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Decides whether a node may create a table, or has to leave an emptied schema to the application's migrations. Flyway refuses a schema
 * that has a table but no history, and a migration fails if a node has just created one of its tables.
 *
 * <p>A schema counts as emptied if the node has seen tables of the application in it, and any table has vanished since. The node then
 * waits until the schema has tables again, and these have not changed for five seconds. Thread-safe.
 */
public final class EmptiedSchemas {
    public static final Problem PROBLEM = new Problem(
            "SCHEMA_EMPTIED",
            "Tables have vanished from the database, so this node waits for the application's migrations before it creates its own tables again.",
            "Run the migrations. If the database is meant to stay empty, restart this node.");

    private static final long QUIET_NANOS = 5_000_000_000L;

    private record Sighting(Set<String> tables, long since) {}

    private final Map<String, Set<String>> known = new HashMap<>();
    private final Map<String, Sighting> changed = new HashMap<>();
    private boolean isOutdated = true;

    /** Whether {@link #remember} is due: at the start, and after a table has vanished. */
    public synchronized boolean isOutdated() {
        return isOutdated;
    }

    /**
     * Notes the tables of a schema while the node has its own. Each text begins with a table's name, and should change if that table is
     * created anew.
     */
    public synchronized void remember(String schema, Set<String> tables) {
        isOutdated = false;
        changed.remove(schema);
        if (!tables.stream().allMatch(table -> table.toLowerCase(Locale.ROOT).startsWith("highlander_"))) {
            known.put(schema, tables);
        }
    }

    /** The schemas in which the application has had tables. Each of them must {@linkplain #permits permit} a new table. */
    public synchronized Set<String> watched() {
        return Set.copyOf(known.keySet());
    }

    public synchronized boolean permits(String schema, Set<String> tables, long now) {
        if (tables.containsAll(known.getOrDefault(schema, Set.of()))) {
            return true;
        }
        isOutdated = true;
        Sighting first = changed.merge(
                schema, new Sighting(tables, now), (earlier, next) -> earlier.tables.equals(tables) ? earlier : next);
        return !tables.isEmpty() && now - first.since >= QUIET_NANOS;
    }
}
