package dev.highlander.cli.run;

import dev.highlander.State;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Phase;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Lease;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a node is healthy: it runs its command, or could. A node is unhealthy if its command is stuck, or if its lock
 * service refuses it or has been unreachable for too long. Times are nanoseconds of one clock. Not thread-safe.
 */
public final class Health {
    private static final long LEASES_APART = 3;

    private final long patienceNanos;
    private Condition present = Condition.connecting();
    private boolean refused;
    private boolean reached;
    private long apartSinceNanos;

    /** {@code patienceNanos} is how long the lock service may be unreachable. */
    Health(long patienceNanos, long now) {
        this.patienceNanos = patienceNanos;
        this.apartSinceNanos = now;
    }

    public static Health of(Lease lease, long now) {
        return new Health(LEASES_APART * lease.nanos(), now);
    }

    public void condition(Condition next, long now) {
        present = next;
        if (reached && !next.isReached()) {
            apartSinceNanos = now;
        }
        reached = next.isReached();
        // A refusal lasts until the service is reached, although the phase changes with each attempt.
        refused = !reached && (refused || next.phase() == Phase.REFUSED);
    }

    Condition present() {
        return present;
    }

    /** The reason why the node is unhealthy; empty if it is healthy. */
    public Optional<String> complaint(State state, long now) {
        if (state == State.STUCK) {
            return Optional.of("the command has not ended although it was killed");
        }
        if (refused) {
            return Optional.of("the lock service refuses this node");
        }
        return !reached && now - apartSinceNanos > patienceNanos
                ? Optional.of(
                        "the lock service has been out of reach for " + (now - apartSinceNanos) / 1_000_000_000L + " s")
                : Optional.empty();
    }

    /** The JSON fields for the result of {@link #complaint}. */
    public static Map<String, @Nullable Object> fields(Optional<String> complaint) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("healthy", complaint.isEmpty());
        fields.put("complaint", complaint.orElse(null));
        return fields;
    }

    public static Map<String, @Nullable Object> fields(Condition condition) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("phase", condition.phase());
        fields.put("problem", condition.problem().map(Health::fields).orElse(null));
        return fields;
    }

    static Map<String, Object> fields(Problem problem) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("code", problem.code());
        fields.put("what", problem.what());
        fields.put("remedy", problem.remedy());
        return fields;
    }
}
