package dev.highlander.cli.run;

import dev.highlander.Singleton;
import dev.highlander.internal.health.NodeHealth;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The health of a run or an agent, as the fields of its JSON. The lock service may be unreachable for three leases. */
public final class Health extends NodeHealth {
    public Health(Locks locks) {
        super(locks, locks.guarantee().lease().orElse(Lease.DEFAULT).length().multipliedBy(3));
    }

    /** {@code more} are the problems that only the caller knows. */
    public Map<String, @Nullable Object> fields(List<Singleton> singletons, List<String> more) {
        Optional<String> complaint = complaint(singletons);
        Stream<String> problems = Stream.concat(more.stream(), problems(singletons).stream());
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("healthy", complaint.isEmpty());
        fields.put("complaint", complaint.orElse(null));
        fields.put("problems", problems.toList());
        List<String> reservations = reservations(singletons);
        if (!reservations.isEmpty()) {
            fields.put("reservations", reservations);
        }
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
