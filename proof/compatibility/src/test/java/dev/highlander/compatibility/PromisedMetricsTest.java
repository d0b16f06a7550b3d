package dev.highlander.compatibility;

import dev.highlander.Highlander;
import dev.highlander.job.JobSpec;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.micrometer.HighlanderMetrics;
import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.StopReason;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.testkit.ManualTime;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PromisedMetricsTest {
    /** Has no thread, so that the clock that is turned by hand decides what happens. */
    private record Obedient(CompletableFuture<Exit> ended) implements Child {
        @Override
        public void stop(StopReason why, long killBy) {
            ended.complete(Exit.stopped());
        }

        @Override
        public void kill(StopReason why) {
            ended.complete(Exit.stopped());
        }
    }

    @Test
    void dashboards_and_alerts_find_the_same_metrics() throws IOException {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        ManualTime time = ManualTime.create();
        FakeLocks locks = FakeLocks.withLease(time, Lease.DEFAULT);
        Highlander highlander =
                Highlander.with(locks).withoutShutdownHook().listener(HighlanderMetrics.of(registry, locks));
        Key key = Key.of("relay");
        Obedient child = new Obedient(new CompletableFuture<>());
        highlander.start(key, ChildSpec.of("relay", () -> child));
        time.runUntilIdle();
        locks.grant(key);
        time.runUntilIdle();
        child.ended.complete(Exit.completed());
        highlander.schedule(JobSpec.listing("relay", Duration.ofDays(1), jobs -> {}));
        time.runUntilIdle();

        SortedSet<String> lines = new TreeSet<>();
        for (Meter meter : registry.getMeters()) {
            Map<String, String> tags = new TreeMap<>();
            for (Tag tag : meter.getId().getTags()) {
                tags.put(tag.getKey(), tag.getValue());
            }
            lines.add(meter.getId().getType() + " " + meter.getId().getName() + " " + tags);
        }
        Promises.in("metrics.txt").areExactly(lines);
    }
}
