package dev.highlander.internal.hint;

import dev.highlander.Standstill;
import dev.highlander.lock.Holder;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.KeyDirectory.Entry;
import dev.highlander.lock.Locks;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.spi.LockService;
import dev.highlander.spi.Visitors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Reads the parts of a status, for nodes and for visitors. */
public final class StatusReader {
    /** The number of nodes is unknown, so asking for standstills always takes this long. */
    private static final Duration PATIENCE = Duration.ofMillis(500);

    private StatusReader() {}

    /**
     * Reads the keys. Checks the interrupt flag after a failure, because some drivers report an interrupt as a server
     * failure.
     */
    public static List<Entry> keys(KeyDirectory directory) throws InterruptedException {
        throwIfInterrupted();
        try {
            return withoutLookAlikes(directory.read());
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

    /** Reads the standstills for a visitor: from the notes, or from the nodes if the lock service keeps none. */
    public static List<Standstill> standstills(LockService service) throws InterruptedException {
        Optional<Map<String, String>> notes = service.notes();
        if (notes.isPresent()) {
            return Requester.standstillsIn(notes.get());
        }
        try {
            return service.visit((nodes, noNotes, patience) -> Requester.standstills(nodes, PATIENCE));
        } catch (UnsupportedOperationException e) {
            return List.of(); // Without messages, no node can have received a standstill.
        } catch (LocksUnavailableException e) {
            if (service.isPeerToPeer()) {
                return List.of(); // Peers of 0.1.0 list their keys, but take no messages.
            }
            throw e;
        }
    }

    /** Reads the standstills for a node. */
    public static List<Standstill> standstills(Locks locks) throws InterruptedException {
        Optional<Map<String, String>> notes = Visitors.notes(locks);
        if (notes.isPresent()) {
            return Requester.standstillsIn(notes.get());
        }
        return locks.messages().isEmpty() ? List.of() : Requester.standstills(Visitors.messages(locks), PATIENCE);
    }

    /**
     * Sorts by key, and shows keys that only look alike as one. A node that wants such a key holds the lock of its normal form first,
     * and runs nothing while it waits for the second lock.
     */
    public static List<Entry> withoutLookAlikes(List<Entry> entries) {
        Map<Key, List<Entry>> alike = new LinkedHashMap<>();
        for (Entry entry : entries) {
            alike.computeIfAbsent(entry.key().normal(), key -> new ArrayList<>())
                    .add(entry);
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
                                entry.waiting().map(known -> List.copyOf(waiting))));
    }
}
