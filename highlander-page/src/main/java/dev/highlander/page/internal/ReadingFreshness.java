package dev.highlander.page.internal;

import dev.highlander.lock.KeyDirectory.Entry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Decides whether the last reading still stands, so that the nodes need not be asked. This class has no threads, no I/O and no clock. */
final class ReadingFreshness {
    /** A child starts or stops a moment after its key has moved, and only its node can tell that. */
    private static final int READINGS_AFTER_A_MOVE = 3;

    /** The stored facts that say which node should run what. */
    record Roles(Set<Entry> keys, List<String> nodes, Optional<Map<String, String>> notes) {}

    private final Duration longest;
    private @Nullable Roles roles;
    private Map<String, String> jobs = Map.of();
    private int readingsDue = 1;
    private long readAt;
    private boolean wasComplete = true;

    ReadingFreshness(Duration longest) {
        this.longest = longest;
    }

    /** A request or an outage may have changed something that is not stored. */
    void end() {
        readingsDue = READINGS_AFTER_A_MOVE;
    }

    /** A silent node or a failed read may last only a moment, so the first such reading does not stand. */
    void read(boolean isComplete) {
        if (wasComplete && !isComplete) {
            end();
        }
        wasComplete = isComplete;
    }

    /** If this returns false, the caller must read. {@code storedJobs} are the records of the jobs. */
    boolean lasts(Roles storedRoles, Map<String, String> storedJobs, long now) {
        if (roles != null && !roles.equals(storedRoles)) {
            end();
        }
        long length = longest.toNanos() / (jobs.equals(storedJobs) ? 1 : 3); // frequent runs share a reading
        if (readingsDue == 0 && now - readAt < length) {
            return true;
        }
        roles = storedRoles;
        jobs = storedJobs;
        readingsDue = Math.max(0, readingsDue - 1);
        readAt = now;
        return false;
    }
}
