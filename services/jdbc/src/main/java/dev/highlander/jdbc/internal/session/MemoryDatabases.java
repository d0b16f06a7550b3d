package dev.highlander.jdbc.internal.session;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The nodes of this process on databases in its memory. Where nobody else can reach such a database, these are all the nodes
 * that there are, and the first one needs no wait.
 */
final class MemoryDatabases {
    /** For each node the incarnations that it has used, with their URLs. */
    private static final Map<Object, Set<String>> USED = new ConcurrentHashMap<>();

    private MemoryDatabases() {}

    static boolean isInMemory(String url) {
        return url.startsWith("jdbc:h2:mem:") || url.startsWith("jdbc:hsqldb:mem:");
    }

    /** Whether no copy can run that began in an earlier database under the same URL. */
    static boolean excludesEarlierCopy(Object node, String url, String incarnation) {
        String prefix = url + "\n";
        USED.computeIfAbsent(node, first -> ConcurrentHashMap.newKeySet()).add(prefix + incarnation);
        return !isServed()
                && USED.values().stream()
                        .flatMap(Set::stream)
                        .allMatch(used -> !used.startsWith(prefix) || used.equals(prefix + incarnation));
    }

    static void forget(Object node) {
        USED.remove(node);
    }

    /** Both databases can be served to other processes, by threads of this one. */
    private static boolean isServed() {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .anyMatch(name -> name.startsWith("H2 TCP Server")
                        || name.startsWith("H2 PG Server")
                        || name.startsWith("HSQLDB Server"));
    }
}
