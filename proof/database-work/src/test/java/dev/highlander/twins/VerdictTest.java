package dev.highlander.twins;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.highlander.twins.Outcome.Harm;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class VerdictTest {
    private static final Scenario CUT = new Scenario(Setup.POSTGRES, Fault.CUT_30, Crew.JOBS_AND_LOOPS);
    private static final Outcome CLEAN = goesOn(0, 0, 0, 1);
    private static final Outcome FAILS = goesOn(0, 0, 1, 1);
    private static final Outcome HANGS = new Outcome(0, 0, 0, false, OptionalLong.empty());
    private static final Outcome HALTS = new Outcome(0, 0, 0, true, OptionalLong.empty());

    @Test
    void each_harm_fails_if_either_twin_lacks_it() {
        for (Outcome harmed : List.of(goesOn(1, 0, 0, 1), goesOn(0, 1, 0, 1), FAILS, HANGS, HALTS)) {
            assertThat(passes(CLEAN, harmed, harmed, "")).isFalse();
            assertThat(passes(harmed, CLEAN, harmed, "")).isFalse();
            assertThat(passes(harmed, harmed, harmed, "")).isTrue();
        }
    }

    @Test
    void a_hang_is_worse_than_failures_whose_number_and_time_do_not_count() {
        assertThat(goesOn(0, 0, 5, 100).harmsBeyond(FAILS)).isEmpty();
        assertThat(FAILS.harmsBeyond(HANGS)).isEmpty();
        assertThat(HANGS.harmsBeyond(FAILS)).containsExactly(Harm.HANG);
        assertThat(HALTS.harmsBeyond(HANGS)).containsExactly(Harm.HALT);
    }

    @Test
    void a_price_excuses_only_its_own_case() {
        String row = "| `loop` | any | any but `fence` | `failure` | Use a job. |";

        assertThat(passes(CLEAN, CLEAN, FAILS, row)).isTrue();
        assertThat(List.of(
                        row.replace("loop", "poller"),
                        row.replace("any |", "`cut-60` |"),
                        row.replace("fence", "postgres"),
                        row.replace("failure", "hang")))
                .noneMatch(other -> passes(CLEAN, CLEAN, FAILS, other));
    }

    @Test
    void a_halt_is_excused_only_if_its_cause_runs_in_the_same_jvm() {
        assertThat(passes(CLEAN, CLEAN, HALTS, "| `locking-loop` | any | any | `halt` | Use a job. |"))
                .isTrue();
        assertThat(passes(CLEAN, CLEAN, HALTS, "| `poller` | any | any | `halt` | Use a job. |"))
                .isFalse();
    }

    @Test
    void a_price_needs_known_names_and_a_remedy() {
        assertThatIllegalArgumentException().isThrownBy(() -> prices("| `loop` | any | any | `hang` | |"));
        assertThatIllegalArgumentException().isThrownBy(() -> prices("| `loops` | any | any | `hang` | Wait. |"));
    }

    @Test
    void the_table_excuses_no_job_in_a_healing_cut_unless_its_time_limit_expires() throws IOException {
        Prices prices = Prices.ofPage();

        for (Fault cut : List.of(Fault.CUT_5, Fault.CUT_30, Fault.CUT_60, Fault.TWO_CUTS)) {
            for (Harm harm : Harm.values()) {
                assertThat(Crew.JOBS.works())
                        .filteredOn(job -> prices.lists(new Scenario(Setup.POSTGRES, cut, Crew.ALL), job, harm))
                        .isSubsetOf(Work.withTimeLimit());
            }
        }
        assertThat(prices.rows()).isNotEmpty();
    }

    @Test
    void the_table_excuses_no_double_row_and_no_hang_in_a_healing_cut() throws IOException {
        Prices prices = Prices.ofPage();

        for (Fault cut : List.of(Fault.CUT_5, Fault.CUT_30, Fault.CUT_60, Fault.TWO_CUTS)) {
            Scenario scenario = new Scenario(Setup.POSTGRES, cut, Crew.ALL);
            assertThat(Work.values())
                    .noneMatch(work ->
                            prices.lists(scenario, work, Harm.DOUBLE_ROW) || prices.lists(scenario, work, Harm.HANG));
        }
    }

    private static Outcome goesOn(int doubleRows, int missingRows, int failures, int seconds) {
        return new Outcome(doubleRows, missingRows, failures, false, OptionalLong.of(seconds));
    }

    private static boolean passes(Outcome plain, Outcome released, Outcome current, String row) {
        var outcomes = Map.of(Twin.PLAIN, plain, Twin.RELEASED, released, Twin.CURRENT, current);
        return new Verdict(CUT, Work.LOOP, outcomes, prices(row)).passes();
    }

    private static Prices prices(String row) {
        return Prices.parse(List.of(Prices.HEADER, "|---|", row));
    }
}
