package dev.highlander.upgrade;

import dev.highlander.Highlander;
import dev.highlander.job.JobSpec;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Node;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** An application without a setting for records, whose jobs tick each second. It may use only what 0.3.0 has. */
final class TwoJobs {
    private TwoJobs() {}

    /** Takes the URL and the node's name. */
    public static void main(String[] arguments) throws IOException {
        Schedule seconds = Schedule.calendar(
                "each second", after -> Optional.of(Instant.ofEpochSecond(after.getEpochSecond() + 1)));
        LockSettings settings =
                LockSettings.of(arguments[0]).node(Node.named(arguments[1])).lease(Lease.of(Duration.ofSeconds(20)));
        try (Highlander highlander = Highlander.connect(settings)) {
            for (String name : new String[] {"report", "job"}) {
                highlander.schedule(
                        JobSpec.of(name, seconds, run -> System.out.println(name + ": tick " + run.tick())));
            }
            var unused = System.in.readAllBytes(); // ends with the test
        }
    }
}
