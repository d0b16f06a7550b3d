package dev.highlander.internal.job.record;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.job.record.OncePer.Success;
import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.lock.Key;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OncePerTest {
    private static final Instant TICK = Instant.parse("2026-03-30T00:00:00Z");
    private static final JobRecord BLANK = JobRecord.blank(Key.of("backup"), "backup");

    private final OncePer hourly = new OncePer(Duration.ofHours(1), TICK);

    private static RunRecord success(long token, Instant tick, Instant began, boolean byHand) {
        RunRecord run = Entries.begun(tick.toEpochMilli(), 1, byHand, "web-1", token, began.toEpochMilli(), "");
        return Entries.ended(run, Outcome.SUCCEEDED, began.toEpochMilli(), "");
    }

    private static Optional<Success> row(long token, Instant began) {
        return Optional.of(new Success(token, "web-1", began, began));
    }

    /** All times count from the start of the process that asks. */
    @ParameterizedTest(name = "{5}")
    @CsvSource(delimiter = '|', textBlock = """
            PT5S  | -PT1S      | PT4S       | PT9H  | true  | the run outlasts the window
            PT24H | -PT23H59M  | -PT23H58M  | PT0S  | false | cron was late the night before
            PT24H | -PT23H     | -PT23H     | PT0S  | false | daylight saving time has begun
            PT24H | -PT24H     | -PT2H      | PT0S  | false | the run before had waited for long
            PT24H | -PT22H50M  | -PT22H50M  | PT0S  | true  | the tolerance ends at 65 minutes
            PT20S | -PT18.1S   | -PT15S     | PT0S  | false | the tolerance is a tenth
            PT20S | -PT17.9S   | -PT15S     | PT0S  | true  | and no more
            PT1H  | -PT24H     | PT1M       | PT2M  | true  | an older process began while this one waited
            PT1H  | PT0S       | PT10M      | PT1M  | true  | cron started the other one by a clock that is ahead
            PT1H  | PT30S      | PT30S      | PT0S  | true  | clocks differ a little
            PT12H | PT2M       | PT2M       | PT0S  | false | the success lies in the future
            PT1H  | -PT24H     | P400D      | PT0S  | false | the clock leapt between the tick and the run
            """)
    void a_success_counts_by_the_start_of_its_process(
            Duration window, Duration tick, Duration began, Duration now, boolean counts, String when) {
        JobRecord record = BLANK.with(success(1, TICK.plus(tick), TICK.plus(began), false));

        assertThat(new OncePer(window, TICK)
                        .doneBy(record, Optional.empty(), TICK.plus(now))
                        .isPresent())
                .as(when)
                .isEqualTo(counts);
    }

    @Test
    void a_run_by_hand_neither_counts_nor_hides_a_success() {
        RunRecord byHand = success(2, TICK, TICK, true);

        assertThat(hourly.doneBy(BLANK.with(byHand), row(2, TICK), TICK)).isEmpty();
        assertThat(hourly.doneBy(BLANK.with(success(1, TICK, TICK, false)).with(byHand), row(2, TICK), TICK))
                .map(Success::token)
                .hasValue(1L);
    }

    @Test
    void a_success_that_only_the_ledger_knows_counts() {
        assertThat(hourly.doneBy(BLANK, row(1, TICK.minusSeconds(5)), TICK)).isPresent();
    }

    @Test
    void the_clock_of_the_ledger_counts_if_that_of_a_machine_is_wrong() {
        Instant behind = TICK.minus(Duration.ofDays(1));

        assertThat(hourly.doneBy(BLANK.with(success(1, behind, behind, false)), row(1, TICK), TICK))
                .isPresent();
    }

    @Test
    void a_row_of_the_ledger_counts_from_the_start_of_its_process_too() {
        Instant began = TICK.minusSeconds(600);
        JobRecord record = BLANK.with(success(1, TICK.minusSeconds(3600), began, false));

        assertThat(hourly.doneBy(record, row(1, began), TICK)).isEmpty();
    }
}
