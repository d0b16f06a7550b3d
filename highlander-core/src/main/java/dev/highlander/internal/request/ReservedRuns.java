package dev.highlander.internal.request;

import dev.highlander.Standstill.Kind;
import dev.highlander.internal.request.StandstillMessage.Subject;
import dev.highlander.internal.reservation.Reservation;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides whether a run may go on in spite of a drain or a pause, because it has reserved its key and can't hear the request. No successor
 * waits for a paused key, so this class counts that wait itself. There is no I/O.
 */
final class ReservedRuns {
    private record Sighting(Reservation record, long at) {}

    private final Lease lease;
    private final Map<Key, Sighting> sightings = new HashMap<>();

    ReservedRuns(Lease lease) {
        this.lease = lease;
    }

    /**
     * Returns the reservations under which {@code subject} may still run something.
     *
     * @param texts the records, as they were read just before {@code now}
     * @param answering the nodes that speak for themselves
     */
    synchronized List<Reservation> of(
            Subject subject, Collection<String> texts, Collection<String> answering, long now) {
        List<Reservation> open = Reservation.openIn(texts).stream()
                .filter(record -> concerns(record, subject) && !answering.contains(record.node()))
                .toList();
        sightings.values().removeIf(seen -> concerns(seen.record, subject) && !open.contains(seen.record));
        return open.stream()
                .filter(record -> now - sighting(record, now).at < waitingNanos(record))
                .toList();
    }

    private Sighting sighting(Reservation record, long now) {
        return sightings.merge(
                record.key(), new Sighting(record, now), (seen, next) -> seen.record.equals(record) ? seen : next);
    }

    /** Includes a settle, because the node may have had its lock until the record was first read. */
    long waitingNanos(Reservation record) {
        return lease.settle() + record.waitingTime().toNanos();
    }

    private static boolean concerns(Reservation record, Subject subject) {
        return subject.kind() == Kind.KEY
                ? record.key().equals(Key.parse(subject.name()).normal())
                : NodeNames.isCalled(record.node(), subject.name());
    }
}
