package dev.highlander.internal.request;

import dev.highlander.Standstill;
import dev.highlander.Standstill.Kind;
import dev.highlander.internal.request.StandstillMessage.Begin;
import dev.highlander.internal.request.StandstillMessage.Change;
import dev.highlander.internal.request.StandstillMessage.Subject;
import dev.highlander.internal.shared.SharedRecord;
import dev.highlander.lock.Key;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The standstills that are in force at one moment.
 *
 * @param byId the standstills, by the names of their records
 * @param unreadable the names of the stored records that hold no request. Such a record may be a damaged pause
 */
public record KnownStandstills(Map<String, Standstill> byId, Set<String> unreadable) {
    static final KnownStandstills NONE = new KnownStandstills(Map.of(), Set.of());

    public KnownStandstills {
        byId = Map.copyOf(byId);
        unreadable = Set.copyOf(unreadable);
    }

    /** Reads the standstills in stored records. */
    public static KnownStandstills in(Collection<SharedRecord> stored) {
        Map<String, Standstill> byId = new HashMap<>();
        Set<String> unreadable = new HashSet<>();
        for (SharedRecord record : stored) {
            Change change = Change.in(record).orElse(null);
            if (change instanceof Begin begin) {
                byId.put(record.name(), begin.what());
            } else if (change == null) {
                unreadable.add(record.name());
            }
        }
        return new KnownStandstills(byId, unreadable);
    }

    /** Avoids the generated {@code equals}. Linking it slows a start. */
    boolean differsFrom(KnownStandstills other) {
        return !byId.equals(other.byId) || !unreadable.equals(other.unreadable);
    }

    boolean isEmpty() {
        return byId.isEmpty() && unreadable.isEmpty();
    }

    /** Returns the standstill of {@code subject}. A record that can't be read counts as one, until a request replaces it. */
    Optional<Standstill> of(Subject subject) {
        String id = subject.id();
        if (unreadable.contains(id)) {
            String asker = "a request whose stored entry " + id + " can't be read";
            return Optional.of(new Standstill(subject.kind(), subject.name(), asker, Instant.EPOCH, true));
        }
        return Optional.ofNullable(byId.get(id));
    }

    Optional<Standstill> ofKey(Key key) {
        return of(new Subject(Kind.KEY, key.toString()));
    }

    /** Returns the drains of a node that goes by {@code names}. */
    List<Standstill> ofNode(List<String> names) {
        return names.stream()
                .flatMap(name -> of(new Subject(Kind.NODE, name)).stream())
                .toList();
    }

    /** All standstills that can be read, the oldest first. */
    public List<Standstill> all() {
        return byId.values().stream()
                .sorted(Comparator.comparing(Standstill::since).thenComparing(Standstill::name))
                .toList();
    }
}
