package dev.highlander.internal.job.request;

import dev.highlander.internal.access.LastTerm;
import dev.highlander.internal.access.LastTerm.End;
import dev.highlander.internal.job.record.KeyRecords;
import dev.highlander.internal.request.DirectorySnapshot;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory.Entry;
import dev.highlander.spi.Access;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The stored traces of nodes that are gone. They tell a key whose holder has died from one that was stopped or removed. The maps have the
 * normal forms of the keys.
 *
 * @param vacant the last term of each key without a holder
 * @param deadAgents the agents that claimed a key when they died
 * @param recordedKeys the keys that agents have stored, whether they are held or not, without the removed ones
 */
public record Departures(
        Scope scope, Map<Key, LastTerm> vacant, Map<Key, List<String>> deadAgents, List<Key> recordedKeys) {

    public static final Departures NONE = new Departures(Scope.NOTHING, Map.of(), Map.of(), List.of());

    /** The keys whose holder leaves a trace when it dies. */
    public enum Scope {
        ALL_KEYS,
        KEYS_OF_AGENTS,
        NOTHING
    }

    /**
     * Reads the departures. Blocks, and throws {@code LocksUnavailableException} if they can't be read.
     *
     * @param living the nodes that are connected or have answered
     */
    public static Departures read(Access access, DirectorySnapshot snapshot, Collection<String> living)
            throws InterruptedException {
        return read(access, snapshot, access.withJobRecords(KeyRecords::read), living);
    }

    /** For a caller that has just read the {@code records}. */
    public static Departures read(
            Access access, DirectorySnapshot snapshot, Optional<KeyRecords> records, Collection<String> living)
            throws InterruptedException {
        Departures first = read(access, snapshot.keys(), records, living);
        if (first.vacant.values().stream().noneMatch(term -> term.end() == End.OPEN)) {
            return first;
        }
        // A term that began after the snapshot looks like a death. A real one is open both before and after a list
        // without its holder.
        Departures second = read(access, access.keys().glance(), access.withJobRecords(KeyRecords::read), living);
        second.vacant
                .entrySet()
                .removeIf(each -> each.getValue().end() == End.OPEN
                        && Optional.ofNullable(first.vacant.get(each.getKey()))
                                .filter(before ->
                                        before.token() == each.getValue().token())
                                .isEmpty());
        return second;
    }

    private static Departures read(
            Access access, List<Entry> keys, Optional<KeyRecords> records, Collection<String> living)
            throws InterruptedException {
        Departures all = of(
                access.keys() instanceof LastTerm.Source source ? source.lastTerms() : Optional.empty(),
                records.map(KeyRecords::terms).orElse(List.of()),
                living);
        List<Key> held = keys.stream()
                .filter(entry -> entry.holder().isPresent())
                .map(Entry::key)
                .toList();
        held.forEach(key -> all.vacant.remove(key.normal()));
        held.stream()
                .filter(key -> !(key instanceof Key.Named))
                .forEach(number ->
                        all.vacant.keySet().removeIf(key -> access.keys().isListedAs(key, number)));
        return all;
    }

    /**
     * Merges the terms of the lock service with those of the {@link KeyRecords}. The greatest token counts. For the same token the records
     * know more, because an agent may die or remove the job after it has released the key.
     */
    static Departures of(Optional<List<LastTerm>> ofService, List<LastTerm> recorded, Collection<String> living) {
        List<LastTerm> terms = new ArrayList<>(ofService.orElse(List.of()));
        recorded.stream().sorted(Comparator.comparing(LastTerm::end)).forEach(terms::add);
        Map<Key, LastTerm> last = new HashMap<>();
        terms.forEach(
                term -> last.merge(term.key().normal(), term, (one, next) -> one.token() > next.token() ? one : next));
        Map<Key, List<String>> dead = new HashMap<>();
        for (LastTerm term : recorded) {
            String agent = term.node().orElse("");
            if (term.end() == End.OPEN && living.contains(agent)) {
                last.remove(term.key(), term);
            } else if (term.end() == End.OPEN) {
                dead.computeIfAbsent(term.key(), _ -> new ArrayList<>()).add(agent);
            }
        }
        Scope scope =
                ofService.isPresent() ? Scope.ALL_KEYS : recorded.isEmpty() ? Scope.NOTHING : Scope.KEYS_OF_AGENTS;
        return new Departures(
                scope,
                last,
                dead,
                recorded.stream()
                        .filter(term -> term.end() != End.REMOVED)
                        .map(LastTerm::key)
                        .distinct()
                        .toList());
    }
}
