package dev.highlander.cluster;

import dev.highlander.cluster.internal.protocol.Problems;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Problem;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Derives the condition of this node from its problems, and logs each problem when it begins or returns. */
final class ConditionTracker {
    private static final System.Logger LOG = System.getLogger("dev.highlander.cluster");
    private static final int MAX_OF_A_KIND = 100;
    /** An alarm is logged again if it was not raised for this long. */
    private static final long QUIET_NANOS = 60_000_000_000L;

    /** Problems that may end without a change of settings. */
    private static final Set<String> PASSING = Set.of(Problems.NO_QUORUM, Problems.NO_REGISTRY);

    /** The last time of each alarm, by its code and text. */
    private final Map<String, Map<String, Long>> alarms = new HashMap<>();

    private Optional<Problem> wrongSecret = Optional.empty();
    private long wrongSecretUntil;
    private Optional<Problem> present = Optional.empty();
    private Optional<Problem> solitude = Optional.empty();

    /** Logs a problem that may be raised repeatedly. A continuing problem is logged only once. */
    void alarm(Level level, Problem problem, long now) {
        Map<String, Long> sameCode = alarms.computeIfAbsent(problem.code(), _ -> new HashMap<>());
        sameCode.values().removeIf(last -> now - last > QUIET_NANOS);
        boolean goesOn = sameCode.containsKey(problem.what());
        if (goesOn || sameCode.size() < MAX_OF_A_KIND) {
            sameCode.put(problem.what(), now);
            // Two holders are always logged: each occurrence breaks the guarantee anew.
            if (!goesOn || problem.code().equals(Problems.TWO_HOLDERS)) {
                LOG.log(level, "{0}", problem);
            }
        }
    }

    void joined() {
        alarms.keySet().removeAll(Set.of(Problems.CANNOT_JOIN, Problems.LEFT));
    }

    /** Sets the problem that the protocol has found, or none. */
    void become(Optional<Problem> problem) {
        present = problem;
        present.ifPresent(one -> LOG.log(Level.WARNING, "{0}", one));
    }

    /** Records that other nodes have another secret. The problem ends at {@code until}, unless another such message arrives. */
    void wrongSecretHeard(Problem problem, long until) {
        wrongSecret = Optional.of(problem);
        wrongSecretUntil = until;
    }

    /** Records that this node sees no other. The problem ends with a view that has other members. */
    void alone(Level level, Problem problem) {
        if (!solitude.equals(Optional.of(problem))) {
            solitude = Optional.of(problem);
            LOG.log(level, "{0}", problem);
        }
    }

    /** {@code well} is the condition of a node without problems. */
    Condition condition(int members, long now, Condition well) {
        if (members > 1) {
            solitude = Optional.empty();
        }
        if (wrongSecret.isPresent() && (members > 1 || now >= wrongSecretUntil)) {
            wrongSecret = Optional.empty();
        }
        return wrongSecret
                .or(() -> present)
                .map(problem ->
                        PASSING.contains(problem.code()) ? Condition.connecting(problem) : Condition.refused(problem))
                .orElse(new Condition(well.phase(), solitude));
    }
}
