package dev.highlander.cli.agent;

import dev.highlander.cli.jobfile.JobDefinition;
import dev.highlander.cli.jobfile.JobFile;
import dev.highlander.lock.Key;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The difference between the running jobs and a job file. All keys are in their normal form.
 *
 * @param jobs the jobs of the file that are switched on
 * @param wanted the new and changed jobs that can run on this machine
 * @param unfit those that can't. Their running versions go on
 */
record Changes(
        Map<Key, JobDefinition> running,
        Map<Key, JobDefinition> jobs,
        Map<Key, Host.Setup> wanted,
        Map<Key, Host.UnfitException> unfit) {
    static Changes of(Map<Key, JobDefinition> running, JobFile file, Host host) {
        Changes changes = new Changes(running, new LinkedHashMap<>(), new LinkedHashMap<>(), new LinkedHashMap<>());
        for (JobDefinition job : file.jobs()) {
            Key key = job.key().normal();
            changes.jobs.put(key, job);
            try {
                if (!running.containsKey(key) || !changes.has(running.get(key))) {
                    changes.wanted.put(key, host.setUp(job));
                }
            } catch (Host.UnfitException e) {
                changes.unfit.put(key, e);
            }
        }
        return changes;
    }

    private boolean has(JobDefinition version) {
        JobDefinition job = jobs.get(version.key().normal());
        return job != null && job.meansTheSameAs(version);
    }

    List<Key> removed() {
        return running.keySet().stream().filter(key -> !jobs.containsKey(key)).toList();
    }

    /** An unchanged job that has never run here does not count, because it may be meant for other machines. */
    boolean refusesAnEditOf(JobFile before) {
        List<Key> unchanged = before.jobs().stream()
                .filter(this::has)
                .map(job -> job.key().normal())
                .toList();
        return unfit.keySet().stream().anyMatch(key -> running.containsKey(key) || !unchanged.contains(key));
    }

    /** The reason of each unfit job, as other machines may see it. They show its first 60 characters. */
    Map<Key, String> reasons() {
        Map<Key, String> reasons = new LinkedHashMap<>();
        unfit.forEach((key, e) -> reasons.put(key, e.why + (running.containsKey(key) ? "; old version kept" : "")));
        return reasons;
    }

    /** The log's line about an unfit job. */
    String complaint(Key key) {
        return (running.containsKey(key)
                        ? "the new version can't run on this machine, so the job keeps its earlier settings. "
                        : "can't run on this machine. ")
                + Objects.requireNonNull(unfit.get(key)).getMessage();
    }

    String summary() {
        return "the job file has " + jobs.size() + (jobs.size() == 1 ? " job: " : " jobs: ") + wanted.size()
                + " new or changed, " + removed().size() + " removed, " + unfit.size() + " that can't run here";
    }
}
