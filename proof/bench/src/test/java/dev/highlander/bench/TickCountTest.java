package dev.highlander.bench;

import static dev.highlander.bench.Timetable.JOBS;
import static dev.highlander.bench.Timetable.PERIOD;
import static dev.highlander.bench.Timetable.SPACING;
import static dev.highlander.drills.judge.MachineClock.millis;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.drills.judge.Line;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.scheduling.support.CronExpression;

class TickCountTest {
    private static final int JOB = 3;
    private static final long ORIGIN = Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();
    private static final long TICK = ORIGIN + PERIOD + JOB * SPACING;

    private final List<TickCount.Run> runs = new ArrayList<>();

    /** Adds a run on a node of its own. Its times count from {@link #TICK}, by the true clock. */
    private void run(long began, long lastStep, Line.Kind last, long clockAhead) {
        long token = TickCount.token(JOB, TICK + began + clockAhead);
        runs.addAll(TickCount.runs(
                List.of(
                        new Line(0, Line.Kind.READY, 0),
                        new Line(millis(TICK - ORIGIN + began), Line.Kind.START, token),
                        new Line(millis(TICK - ORIGIN + lastStep), last, token)),
                ORIGIN));
    }

    private TickCount count(long tick) {
        return TickCount.of(runs, tick, tick + 1);
    }

    @Test
    void a_tick_that_ran_once_in_time_has_no_fault() {
        run(-1, 1000, Line.Kind.STOP, 0);

        assertThat(count(TICK)).isEqualTo(new TickCount(1, 0, 0, 0, 0, 0, 0));
    }

    @Test
    void each_tick_without_a_run_is_lost() {
        run(0, 1000, Line.Kind.STOP, 0);

        assertThat(TickCount.of(runs, TICK, TICK + 2 * PERIOD))
                .isEqualTo(new TickCount(2 * JOBS, 0, 2 * JOBS - 1, 0, 0, 0, 0));
    }

    @Test
    void a_killed_run_leaves_its_tick_unfinished_until_it_runs_twice() {
        run(10, 300, Line.Kind.RUN, 0);
        assertThat(count(TICK)).isEqualTo(new TickCount(1, 0, 0, 1, 0, 10, 0));

        run(9000, 10_000, Line.Kind.STOP, 0);
        assertThat(count(TICK)).isEqualTo(new TickCount(1, 1, 0, 0, 0, 10, 0));
    }

    @Test
    void a_run_that_goes_on_after_a_freeze_overlaps_with_the_next() {
        run(0, PERIOD + 5000, Line.Kind.STOP, 0);
        run(PERIOD, PERIOD + 1000, Line.Kind.STOP, 0);

        assertThat(count(TICK).overlaps()).isZero();
        assertThat(count(TICK + PERIOD)).isEqualTo(new TickCount(1, 0, 0, 0, 0, 0, 1));
    }

    @Test
    void the_clock_of_the_node_names_the_tick_and_the_true_clock_the_delay() {
        run(3000, 4000, Line.Kind.STOP, -3000);
        assertThat(count(TICK)).isEqualTo(new TickCount(1, 0, 0, 0, 1, 3000, 0));

        run(-3000, -2000, Line.Kind.STOP, 3000);
        assertThat(count(TICK)).isEqualTo(new TickCount(1, 1, 0, 0, 0, 0, 0));
    }

    @Test
    void the_cron_expressions_have_the_ticks_that_are_counted() {
        for (int job = 0; job < JOBS; job++) {
            for (long after : List.of(ORIGIN, ORIGIN + PERIOD)) {
                long next = Timetable.latestTick(job, after) + PERIOD;
                assertThat(CronExpression.parse(Timetable.cron(job))
                                .next(Instant.ofEpochMilli(after).atOffset(ZoneOffset.UTC)))
                        .isEqualTo(Instant.ofEpochMilli(next).atOffset(ZoneOffset.UTC));
            }
        }
    }
}
