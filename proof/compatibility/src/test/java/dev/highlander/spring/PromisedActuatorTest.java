package dev.highlander.spring;

import dev.highlander.Highlander;
import dev.highlander.Receipt;
import dev.highlander.Request;
import dev.highlander.WhenStuck;
import dev.highlander.compatibility.JsonFields;
import dev.highlander.compatibility.Promises;
import dev.highlander.compatibility.Samples;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Key;
import dev.highlander.spring.internal.actuator.HighlanderInfo;
import dev.highlander.spring.internal.actuator.LocksWatch;
import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.StopReason;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.testkit.ManualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.springframework.boot.actuate.info.Info;
import tools.jackson.databind.ObjectMapper;

/** The JSON of the endpoint, and Highlander's part of {@code health} and {@code info}. */
class PromisedActuatorTest {
    private final ObjectMapper mapper = new ObjectMapper();
    private final SortedSet<String> lines = new TreeSet<>();

    private record Stubborn(CompletableFuture<Exit> ended) implements Child {
        @Override
        public void stop(StopReason why, long killBy) {}

        @Override
        public void kill(StopReason why) {}
    }

    @Test
    void the_endpoint_answers_with_the_same_fields() throws IOException {
        Samples.of(HighlanderEndpoint.Overview.class).forEach(overview -> add("read", overview));
        Samples.of(RequestReport.class).forEach(report -> add("write", report));
        for (Request request :
                List.of(Request.stepDown("a"), Request.move("a", "b"), Request.pause("a"), Request.runNow("a"))) {
            for (Receipt.Outcome outcome : Receipt.Outcome.values()) {
                Receipt receipt = new Receipt(outcome, "", List.of(), List.of(), List.of(), List.of(), false);
                lines.add("write .outcome may be "
                        + RequestReport.of(request, receipt, null).outcome());
            }
        }
        lines.add("write .outcome may be " + RequestReport.unavailable("").outcome());

        Promises.in("spring-endpoint-json.txt").areExactly(lines);
    }

    /** Most details appear only while something is wrong, so the test causes each kind of trouble. */
    @Test
    void health_and_info_have_the_same_details() throws IOException {
        ManualTime time = ManualTime.create();
        FakeLocks locks = FakeLocks.withoutLease(time).automatic();
        locks.storeJobRecords(true);
        Highlander highlander = Highlander.with(locks).withoutShutdownHook().whenStuck(WhenStuck.REPORT);
        LocksHealth health = new LocksHealth(locks, highlander, new LocksWatch(locks, Duration.ZERO));
        highlander.start(Key.of("relay"), ChildSpec.of("relay", () -> new Stubborn(new CompletableFuture<>())));
        highlander.schedule("report", Schedule.cron("* * * * *"), run -> {});
        List<Runnable> steps = List.of(
                time::runUntilIdle,
                () -> locks.messages().orElseThrow().send("standstill key relay 1766 passing anna;stamp 0 1 a"),
                () -> locks.storeJobRecords(false),
                () -> locks.giveToOther(Key.of("report"), "other"),
                () -> locks.condition(Condition.refused(new Condition.Problem("CODE", "What.", "Remedy."))));

        for (Runnable step : steps) {
            step.run();
            time.advance(Duration.ofMinutes(5));
            add("health", health.report().details());
            Info.Builder info = new Info.Builder();
            new HighlanderInfo(locks, highlander).contribute(info);
            add("info", info.build().getDetails());
        }

        Promises.in("spring-health-json.txt").areExactly(lines);
    }

    private void add(String name, Object answer) {
        lines.addAll(JsonFields.types(name, mapper.writeValueAsString(answer)));
    }
}
