package dev.highlander.internal.job.schedule;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides which listed jobs have a machine during one term. A job has one at a time. After an edit or a removal, that machine finishes its
 * run and stores the outcome. Only then does the next one read the record, as a new term would.
 *
 * <p>Jobs are known by the ids of their records. A job's <em>version</em> is a text that changes whenever its ticks do.
 *
 * <p>This class is not final, so that tests can drop each rule.
 */
public class Roster {
    private Map<String, String> wanted = Map.of();
    /** The version with which each machine was made. */
    private final Map<String, String> open = new HashMap<>();

    /**
     * The effect of a reading.
     *
     * @param added the jobs that need a machine, in the order of the list
     * @param outdated the jobs that are edited or removed, whose machines need a step
     */
    public record Changes(List<String> added, List<String> outdated) {}

    public Changes list(Map<String, String> versions) {
        wanted = versions;
        List<String> outdated = open.keySet().stream().filter(this::isOutdated).toList();
        List<String> added = new ArrayList<>();
        versions.forEach((id, version) -> {
            if (open.putIfAbsent(id, version) == null) {
                added.add(id);
            }
        });
        return new Changes(added, outdated);
    }

    private boolean isOutdated(String id) {
        return open.containsKey(id) && !open.get(id).equals(wanted.get(id));
    }

    /** Whether to stop the machine now. An edited job still takes requests during its run, so it stops only between two runs. */
    public boolean retires(String id, JobMachine machine) {
        return !wanted.containsKey(id) || (isOutdated(id) && machine.isBetweenRuns());
    }

    /** Whether a stopped machine has nothing left to do. Without its record it has begun nothing, and owes no write. */
    public boolean hasEnded(JobMachine machine) {
        return machine.isDone() || (machine.isStopping() && machine.record().isEmpty());
    }

    /** Forgets a machine that {@linkplain #hasEnded has ended}. Returns whether its job is still listed, and so needs another. */
    public boolean replace(String id) {
        String version = wanted.get(id);
        if (version == null) {
            open.remove(id);
        } else {
            open.put(id, version);
        }
        return version != null;
    }
}
