package dev.highlander;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.node.OpenSingleton;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Key;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.testkit.ManualTime;
import java.time.Duration;
import java.util.List;
import java.util.logging.Level;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The log of a job on a single node. */
class LinesOfAJobTest {
    private static final Key KEY = Key.of("report");

    private final ManualTime time = ManualTime.create();
    private final FakeLocks locks = FakeLocks.withoutLease(time);
    private final Highlander node = Highlander.with(locks).withoutShutdownHook();

    private void start() {
        node.schedule("report", Schedule.fixedDelay(ofHours(1)), run -> {});
        time.runUntilIdle();
    }

    @AfterEach
    void stop() {
        node.singletons().forEach(each -> ((OpenSingleton) each).beginToClose());
        time.runUntilIdle();
    }

    private void restartAfter(Duration rest) {
        start();
        locks.grant(KEY);
        time.advance(ofMinutes(1));
        stop();
        time.advance(rest);
        start();
    }

    private List<String> linesOfAMinute(Level level) {
        return JobLines.in(level, () -> time.advance(ofMinutes(1)));
    }

    @Test
    void a_job_that_does_not_run_at_the_start_says_when_it_will() {
        String next = time.instant().plus(ofHours(1)).toString();
        restartAfter(ofMinutes(1));
        locks.grant(KEY);

        assertThat(linesOfAMinute(Level.INFO)).singleElement().asString().contains(next);
    }

    @Test
    void a_quick_job_warns_of_missed_ticks_at_once_and_then_sums_them_up_once_a_minute() {
        node.schedule("report", Schedule.fixedRate(ofSeconds(1)), run -> {});
        time.runUntilIdle();
        locks.grant(KEY);
        time.advance(ofSeconds(1));
        Runnable miss = () -> {
            time.setForward(ofSeconds(20));
            time.advance(ofSeconds(1));
        };
        assertThat(JobLines.in(Level.WARNING, miss)).singleElement().asString().contains("has missed");
        long first = missed();

        assertThat(JobLines.in(Level.WARNING, () -> nCopies(50, miss).forEach(Runnable::run)))
                .isEmpty();

        assertThat(missed()).isGreaterThan(50 * first);
        assertThat(linesOfAMinute(Level.WARNING)).singleElement().asString().contains(missed() - first + " missed");
        assertThat(linesOfAMinute(Level.WARNING)).isEmpty();
        assertThat(JobLines.in(Level.WARNING, miss)).singleElement().asString().contains("has missed");

        long logged = missed();
        miss.run();
        long unlogged = missed() - logged;
        assertThat(JobLines.in(Level.WARNING, this::stop))
                .as("the summary at the end")
                .singleElement()
                .asString()
                .contains(unlogged + " missed");
    }

    private long missed() {
        return node.jobs().get(0).counts().getOrDefault(Outcome.MISSED, 0L);
    }

    @Test
    void the_own_settle_is_no_reason_for_a_warning() {
        restartAfter(ofHours(12));
        locks.grantUnsettled(KEY, ofMinutes(4));

        assertThat(linesOfAMinute(Level.WARNING)).isEmpty();
    }

    @Test
    void a_standby_still_warns_of_an_overdue_job() {
        restartAfter(ofHours(12));

        assertThat(linesOfAMinute(Level.WARNING)).hasSize(1);
    }

    @Test
    void a_standby_that_is_cut_off_only_suspects_that() {
        restartAfter(ofHours(12));
        locks.cutOff();

        assertThat(linesOfAMinute(Level.WARNING)).singleElement().asString().contains("may be overdue");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void after_an_outage_a_standby_leaves_time_for_the_takeover(boolean hasTheKeyBriefly) {
        start();
        locks.grant(KEY);
        time.advance(ofMinutes(1));
        stop();
        start();
        time.advance(ofMinutes(58));
        locks.cutOff();
        time.advance(ofSeconds(60));
        while (!node.jobs().get(0).next().orElseThrow().plusSeconds(25).isBefore(time.instant())) {
            time.advance(ofSeconds(1));
        }
        locks.reconnect();
        if (hasTheKeyBriefly) {
            locks.grantUnsettled(KEY, ofSeconds(12));
            time.runUntilIdle();
            node.singletons().get(0).stepDown(ofHours(1));
        }

        assertThat(JobLines.in(Level.WARNING, () -> time.advance(ofSeconds(25))))
                .isEmpty();
        assertThat(linesOfAMinute(Level.WARNING)).hasSize(1);
    }
}
