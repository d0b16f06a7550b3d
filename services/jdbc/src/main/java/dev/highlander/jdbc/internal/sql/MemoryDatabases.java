package dev.highlander.jdbc.internal.sql;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks the nodes of this process that use a database in its memory. If no other process can reach such a database, there are no
 * other nodes, and the first node need not wait.
 */
public final class MemoryDatabases {
    /** The incarnations that each node has used, with their URLs. */
    private static final Map<Object, Set<String>> USED = new ConcurrentHashMap<>();

    private MemoryDatabases() {}

    static boolean isInMemory(String url) {
        return url.startsWith("jdbc:h2:mem:") || url.startsWith("jdbc:hsqldb:mem:");
    }

    /** Whether each connection to this URL has a database of its own. */
    static boolean isPrivate(String url) {
        return url.equals("jdbc:h2:mem:")
                || url.matches("jdbc:sqlite:(?!file:.*cache=shared)((\\?|(file:)?:memory:|.*mode=memory).*)?");
    }

    /** Whether it is certain that no child still runs with a key from an earlier database at the same URL. */
    static boolean excludesEarlierCopy(Object node, String url, String incarnation) {
        String prefix = url + "\n";
        USED.computeIfAbsent(node, _ -> ConcurrentHashMap.newKeySet()).add(prefix + incarnation);
        return !isServed()
                && USED.values().stream()
                        .flatMap(Set::stream)
                        .allMatch(used -> !used.startsWith(prefix) || used.equals(prefix + incarnation));
    }

    public static void forget(Object node) {
        USED.remove(node);
    }

    /** Whether threads of this process serve H2 or HSQLDB to other processes. */
    private static boolean isServed() {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .anyMatch(name -> name.startsWith("H2 TCP Server")
                        || name.startsWith("H2 PG Server")
                        || name.startsWith("HSQLDB Server"));
    }
}
