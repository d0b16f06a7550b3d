package dev.highlander.spring;

import dev.highlander.Highlander;
import dev.highlander.State;
import dev.highlander.job.JobStatus;
import dev.highlander.lock.Locks;
import dev.highlander.spring.internal.actuator.LocksWatch;
import dev.highlander.spring.internal.actuator.Reachability;
import dev.highlander.spring.internal.actuator.SingletonReports;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Judges the health of this instance: it is up if its lock service is reachable and no child is stuck. A standby is up too, and
 * so is an instance with an overdue job: its other work must not be taken out of service. The health indicators of Boot 3 and Boot 4 use this class.
 */
public final class LocksHealth {
    private final Locks locks;
    private final Highlander highlander;
    private final LocksWatch watch;

    LocksHealth(Locks locks, Highlander highlander, LocksWatch watch) {
        this.locks = locks;
        this.highlander = highlander;
        this.watch = watch;
    }

    /**
     * The health at one moment.
     *
     * @param up whether the instance is healthy
     * @param details readable details, by name
     */
    public record Report(boolean up, Map<String, Object> details) {}

    /** Returns the present health. Does no I/O, and any thread may call it. */
    public Report report() {
        Reachability.Verdict verdict = watch.verdict();
        List<String> stuck = SingletonReports.keys(highlander, state -> state == State.STUCK);
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("node", locks.node().name());
        details.put("locks", verdict.text());
        verdict.problem().ifPresent(problem -> {
            details.put("problem", problem.what());
            details.put("remedy", problem.remedy());
        });
        if (!stuck.isEmpty()) {
            details.put("stuck", stuck);
        }
        List<String> standstills = highlander.singletons().stream()
                .flatMap(singleton -> singleton.standstill().stream())
                .map(Object::toString)
                .distinct()
                .sorted()
                .toList();
        if (!standstills.isEmpty()) {
            details.put("standstills", standstills);
        }
        addJobs(details);
        return new Report(verdict.well() && stuck.isEmpty(), details);
    }

    private void addJobs(Map<String, Object> details) {
        List<String> overdue = new ArrayList<>();
        Map<String, Map<String, String>> jobs = new LinkedHashMap<>();
        for (JobStatus job : highlander.jobs()) {
            String label = job.label();
            Map<String, String> facts = new LinkedHashMap<>();
            job.lastSuccess().ifPresent(time -> facts.put("lastSuccess", time.toString()));
            job.next().ifPresent(time -> facts.put("next", time.toString()));
            job.problem().ifPresent(problem -> facts.put("problem", problem));
            jobs.put(label, facts);
            if (job.overdue()) {
                overdue.add(label);
            }
        }
        if (!overdue.isEmpty()) {
            details.put("overdue", overdue);
        }
        if (!jobs.isEmpty()) {
            details.put("jobs", jobs);
        }
    }
}
