package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Key;
import dev.highlander.postgres.PostgresRuns.Run;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A success in the future must not block its job until that date, and the runs of a job that never succeeds must not pile up. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
final class PostgresRunsTest {
    private static final Key KEY = Key.of("backup");
    private static final Duration DAY = Duration.ofDays(1);

    private OwnDatabase database;
    private PostgresRuns runs;

    @BeforeEach
    void open() throws SQLException {
        database = new OwnDatabase();
        database.openLedger();
        runs = new PostgresRuns(database.url(), database.nodes.namespace);
    }

    @AfterEach
    void close() throws SQLException {
        if (database != null) { // null if the test was skipped
            database.close();
        }
    }

    @Test
    void a_success_in_the_future_does_not_count_and_is_reported_until_the_next_success() throws SQLException {
        ran(1, true, "400 days");
        ran(2, false, "0");

        assertThat(runs.lastSuccess(KEY, DAY).success()).isEmpty();
        assertThat(runs.successInTheFuture(KEY)).map(Run::token).contains(1L);

        ran(3, true, "0");

        assertThat(runs.lastSuccess(KEY, DAY).success()).map(Run::token).contains(3L);
        assertThat(runs.successInTheFuture(KEY)).isEmpty();
    }

    @Test
    void a_success_counts_after_a_small_correction_of_the_clock() throws SQLException {
        ran(1, true, "30 seconds");

        assertThat(runs.lastSuccess(KEY, DAY).success()).isPresent();
        assertThat(runs.successInTheFuture(KEY)).isEmpty();
    }

    @Test
    void old_runs_of_a_job_that_never_succeeded_are_deleted() throws SQLException {
        ran(1, false, "-31 days");
        ran(2, false, "-29 days");
        ran(3, false, "0");

        assertThat(tokens()).containsExactly("2", "3");
    }

    @Test
    void of_the_old_runs_only_the_latest_success_stays() throws SQLException {
        ran(1, true, "-60 days");
        ran(2, true, "-50 days");
        ran(3, false, "-40 days");
        ran(4, false, "0");

        assertThat(tokens()).containsExactly("2", "4");
    }

    private void ran(long token, boolean succeeded, String shift) throws SQLException {
        runs.add(KEY, token, "a", null, Duration.ZERO, OptionalInt.of(succeeded ? 0 : 1), succeeded);
        database.execute("update highlander_runs set began = began + '%s', ended = ended + '%s' where token = %d"
                .formatted(shift, shift, token));
    }

    private List<String> tokens() throws SQLException {
        return database.ask("select token from highlander_runs order by 1");
    }
}
