package dev.highlander.cli.agent;

import dev.highlander.Singleton;
import dev.highlander.Term;
import dev.highlander.cli.run.Health;
import dev.highlander.cli.run.MetricsPage;
import dev.highlander.cli.run.StatusServer;
import dev.highlander.job.JobStatus;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The state of an agent and all its jobs, for {@code --http}. It shows neither commands nor variables, which may hold secrets. */
final class AgentPage implements StatusServer.Page {
    private final Agent agent;
    private final Agent.Parts parts;
    private final Health health;

    AgentPage(Agent agent, Agent.Parts parts) {
        this.agent = agent;
        this.parts = parts;
        this.health = new Health(parts.locks());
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
        metrics.gauge(
                "highlander.agent.notices.failing",
                "1 while a notification (mail-to or on-failure) can't be sent",
                () -> agent.noticeProblems().isEmpty() ? 0 : 1);
        metrics.counter(
                "highlander.agent.dropped.lines",
                "Lines of output that were left out of the log",
                parts.log()::dropped);
        metrics.counter(
                "highlander.agent.failed.pings",
                "Pings that could not be delivered to the monitoring URL",
                parts.failedPings()::get);
    }

    @Override
    public Map<String, @Nullable Object> health() {
        List<String> problems = new ArrayList<>();
        if (!agent.fileErrors().isEmpty()) {
            problems.add("the job file was refused at the last reload; the log has its errors");
        }
        agent.unfit().keySet().forEach(key -> problems.add(key + " can't run on this machine; the log says why"));
        problems.addAll(parts.keeper().problems());
        problems.addAll(agent.noticeProblems());
        return health.fields(agent.singletons(), problems);
    }

    @Override
    public Map<String, Object> readiness() {
        return Map.of("ready", health.isReady());
    }

    @Override
    public Map<String, @Nullable Object> state() {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("namespace", parts.namespace().name());
        fields.put("node", parts.locks().node().name());
        fields.put("health", health());
        fields.put("lockService", Health.fields(parts.locks().condition()));
        fields.put("jobs", agent.jobs().stream().map(AgentPage::fields).toList());
        return fields;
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
