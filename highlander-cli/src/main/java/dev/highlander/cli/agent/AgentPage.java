package dev.highlander.cli.agent;

import dev.highlander.Singleton;
import dev.highlander.State;
import dev.highlander.Term;
import dev.highlander.cli.log.JsonLine;
import dev.highlander.cli.run.Health;
import dev.highlander.cli.run.MetricsPage;
import dev.highlander.cli.run.StatusServer;
import dev.highlander.job.JobStatus;
import dev.highlander.lock.Condition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The state of an agent and all its jobs, for {@code --http}. It shows neither commands nor variables, which may hold secrets. */
final class AgentPage implements StatusServer.Page {
    private final Agent agent;
    private final Agent.Parts parts;
    private final Health health;

    AgentPage(Agent agent, Agent.Parts parts) {
        this.agent = agent;
        this.parts = parts;
        this.health = Health.of(parts.lease(), System.nanoTime());
    }

    void addTo(MetricsPage metrics) {
        metrics.gauge(
                "highlander.agent.file.errors",
                "Errors in the job file at the last reload",
                () -> agent.fileErrors().size());
        metrics.gauge(
                "highlander.agent.unfit.jobs",
                "Jobs of the file that can't run on this machine",
                () -> agent.unfit().size());
        metrics.gauge(
                "highlander.agent.output.failing",
                "1 while the output of jobs can't be kept",
                () -> parts.keeper().problems().isEmpty() ? 0 : 1);
        metrics.counter(
                "highlander.agent.dropped.lines",
                "Lines of output that were left out of the log",
                parts.log()::dropped);
        metrics.counter(
                "highlander.agent.failed.pings", "Pings that did not reach their monitor", parts.failedPings()::get);
    }

    synchronized void condition(Condition condition) {
        health.condition(condition, System.nanoTime());
    }

    private Optional<String> complaint() {
        boolean isStuck =
                agent.jobs().stream().anyMatch(each -> each.singleton().state() == State.STUCK);
        synchronized (this) {
            return health.complaint(isStuck ? State.STUCK : State.STANDBY, System.nanoTime());
        }
    }

    @Override
    public boolean isHealthy() {
        return complaint().isEmpty();
    }

    /** An agent is ready when it can take keys. */
    @Override
    public boolean isReady() {
        return parts.locks().condition().phase() == Condition.Phase.READY;
    }

    @Override
    public String health() {
        return JsonLine.of(healthFields());
    }

    /** A problem needs a person, but a restart would not help. So it does not make the agent unhealthy. */
    private Map<String, @Nullable Object> healthFields() {
        List<String> problems = new ArrayList<>();
        if (!agent.fileErrors().isEmpty()) {
            problems.add("the job file was refused at the last reload; the log has its errors");
        }
        agent.unfit().keySet().forEach(key -> problems.add(key + " can't run on this machine; the log says why"));
        problems.addAll(parts.keeper().problems());
        List<JobStatus> jobs = agent.jobs().stream()
                .flatMap(each -> each.singleton().jobs().stream())
                .toList();
        jobs.stream().flatMap(job -> job.problem().stream()).distinct().forEach(problems::add);
        jobs.stream().filter(JobStatus::overdue).forEach(job -> problems.add(job.label() + " is overdue"));
        Map<String, @Nullable Object> fields = Health.fields(complaint());
        fields.put("problems", problems);
        return fields;
    }

    @Override
    public String readiness() {
        return JsonLine.of(Map.of("ready", isReady()));
    }

    @Override
    public String state() {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("namespace", parts.namespace().name());
        fields.put("node", parts.locks().node().name());
        fields.put("health", healthFields());
        fields.put("lockService", Health.fields(parts.locks().condition()));
        fields.put("jobs", agent.jobs().stream().map(AgentPage::fields).toList());
        return JsonLine.of(fields);
    }

    private static Map<String, @Nullable Object> fields(Agent.Shown each) {
        Singleton singleton = each.singleton();
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("key", each.job().key());
        fields.put("hash", each.job().hash());
        fields.put("state", singleton.state());
        fields.put("token", singleton.term().map(Term::token).orElse(null));
        fields.put("standstill", singleton.standstill().orElse(null));
        for (JobStatus job : singleton.jobs()) {
            fields.put("schedule", job.schedule());
            fields.put("next", job.next().orElse(null));
            fields.put("lastSuccess", job.lastSuccess().orElse(null));
            fields.put("overdue", job.overdue());
        }
        return fields;
    }
}
