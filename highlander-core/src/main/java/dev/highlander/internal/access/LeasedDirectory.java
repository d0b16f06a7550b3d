package dev.highlander.internal.access;

import dev.highlander.lock.Key;
import dev.highlander.spi.Access;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The directory of a lock service whose holders go on for their lease after their session or their entry is gone. */
public interface LeasedDirectory extends LastTerm.Source {
    /** Reads the leases of the nodes that the lock service knows now. Blocks. */
    List<Duration> leases() throws InterruptedException;

    /** Whether a roll call costs as much as many heartbeats, because each node writes its recent answers again with each of them. */
    default boolean isRollCallCostly() {
        return false;
    }

    /** Deletes the entry of a free key, if that is safe on this lock service. Returns true if the key has no entry now. Blocks. */
    default boolean deleteIfFree(Key key) {
        return false;
    }

    /** Says which holders have left keys out of the latest reading. Those keys are listed by number, without a token. */
    default List<String> gaps() {
        return List.of();
    }

    /** Says why the lock service refuses all writes, if it can tell that without changing a record. Blocks. */
    default Optional<String> writeRefusal() throws InterruptedException {
        return Optional.empty();
    }

    /** Whether runs can reserve their keys on this lock service. Asks nobody, because a visit to a peer cluster takes seconds. */
    static boolean supportsReservations(Access access) {
        return access.keys() instanceof LeasedDirectory;
    }
}
