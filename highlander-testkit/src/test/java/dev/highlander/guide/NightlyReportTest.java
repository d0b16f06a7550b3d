package dev.highlander.guide;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.job.JobSpec;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Key;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.testkit.HighlanderTest;
import dev.highlander.testkit.ManualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@HighlanderTest
class NightlyReportTest {
    private final List<Instant> reports = new CopyOnWriteArrayList<>();

    @BeforeEach
    void schedule(Highlander highlander, FakeLocks locks, ManualTime time) {
        highlander.schedule(JobSpec.of("report", Schedule.cron("30 2 * * *"), run -> reports.add(run.tick()))
                .catchUp(Duration.ofHours(6)));
        time.runUntil(() -> !locks.jobRecords().readAll().isEmpty()); // the job has begun
    }

    @Test
    void runs_at_night(Highlander highlander, ManualTime time) {
        time.advance(Duration.ofMinutes(150));
        time.runUntil(() -> highlander.jobs().get(0).lastSuccess().isPresent());

        assertThat(reports).containsExactly(Instant.parse("2026-01-01T02:30:00Z"));
    }

    @Test
    void catches_up_after_an_outage(Highlander highlander, FakeLocks locks, ManualTime time) {
        locks.giveToOther(Key.of("report"), "a node that hangs");
        time.runUntil(() -> locks.waiting(Key.of("report")) == 1);
        time.advance(Duration.ofHours(4));

        locks.freeFromOther(Key.of("report"));
        time.runUntil(() -> highlander.jobs().get(0).lastSuccess().isPresent());

        assertThat(reports).containsExactly(Instant.parse("2026-01-01T02:30:00Z"));
    }
}
