package dev.highlander.internal.request;

import dev.highlander.lock.Holder;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.KeyDirectory.Entry;
import dev.highlander.lock.LocksUnavailableException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Reads a {@link KeyDirectory} for people. */
public final class KeyList {
    private KeyList() {}

    /**
     * Reads the keys. Checks the interrupt flag after a failure, because some drivers report an interrupt as a server
     * failure.
     */
    public static List<Entry> read(KeyDirectory directory, boolean quickly) throws InterruptedException {
        throwIfInterrupted();
        try {
            return withoutLookAlikes(quickly ? directory.glance() : directory.read());
        } catch (LocksUnavailableException e) {
            throwIfInterrupted();
            throw e;
        }
    }

    private static void throwIfInterrupted() throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }

    /**
     * Sorts by key, and shows keys that only look alike as one. A node that wants such a key holds the lock of its normal form first,
     * and runs nothing while it waits for the second lock.
     */
    static List<Entry> withoutLookAlikes(List<Entry> entries) {
        Map<Key, List<Entry>> alike = new LinkedHashMap<>();
        for (Entry entry : entries) {
            alike.computeIfAbsent(entry.key().normal(), _ -> new ArrayList<>()).add(entry);
        }
        return alike.values().stream()
                .flatMap(same -> same.size() == 1 ? same.stream() : merged(same))
                .sorted(Comparator.comparing(entry -> entry.key().toString()))
                .toList();
    }

    private static Stream<Entry> merged(List<Entry> alike) {
        Set<String> waiting = new LinkedHashSet<>();
        alike.forEach(entry -> entry.waiting().ifPresent(waiting::addAll));
        Map<String, Entry> holders = new LinkedHashMap<>();
        alike.forEach(entry -> entry.holder()
                .map(Holder::node)
                .filter(node -> !waiting.contains(node))
                .ifPresent(node -> holders.putIfAbsent(node, entry)));
        return (holders.isEmpty() ? alike.subList(0, 1) : holders.values())
                .stream()
                        .map(entry -> new Entry(
                                entry.key(),
                                entry.state(),
                                entry.holder(),
                                entry.waiting().map(_ -> List.copyOf(waiting))));
    }
}
