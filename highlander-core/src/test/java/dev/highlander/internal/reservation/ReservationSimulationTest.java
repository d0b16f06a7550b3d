package dev.highlander.internal.reservation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.EnumSource.Mode.EXCLUDE;

import dev.highlander.internal.reservation.ReservationSimulation.Hazard;
import dev.highlander.internal.reservation.ReservationSimulation.Seen;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class ReservationSimulationTest {
    private static final int SEEDS =
            Integer.getInteger("sim.seeds", Boolean.getBoolean("highlander.thorough") ? 2000 : 100);

    private static OptionalLong find(
            Seen what, int seeds, Hazard hazard, boolean meetsCondition, ReservationMutant mutant) {
        return LongStream.range(0, seeds)
                .filter(seed -> new ReservationSimulation(seed, hazard, meetsCondition, mutant)
                        .run()
                        .contains(what))
                .findFirst();
    }

    @ParameterizedTest
    @EnumSource
    void under_the_conditions_no_two_copies_run_and_no_key_stays_blocked(Hazard hazard) {
        Set<Seen> all = EnumSet.noneOf(Seen.class);
        for (long seed = 0; seed < SEEDS; seed++) {
            all.addAll(new ReservationSimulation(seed, hazard, true, ReservationMutant.NONE).run());
            assertThat(all)
                    .as("seed " + seed)
                    .doesNotContain(Seen.TWO_COPIES, Seen.NO_TIME_TO_STOP, Seen.BLOCKED_FOR_GOOD);
        }
        assertThat(EnumSet.of(
                        Seen.LONG_RUN_WITHOUT_LOCK,
                        Seen.SUCCESSOR_FREED,
                        Seen.WAIT_RESUMED,
                        Seen.WAITER_SKIPPED,
                        Seen.LOOK_SHARED))
                .as("rare situations that the seeds of CI must reach")
                .allMatch(each -> all.contains(each)
                        || find(each, 2000, hazard, true, ReservationMutant.NONE)
                                .isPresent());
        if (hazard != Hazard.NONE && hazard != Hazard.LOST_RECORD) { // both lose writes, and so may repeat a tick
            assertThat(all).doesNotContain(Seen.STARTED_TERM_SKIPPED);
        }
        assertThat(all.contains(Seen.CLONE_FREED_LIVING_RUN)).isEqualTo(hazard == Hazard.CLONE);
        assertThat(all.contains(Seen.HAZARD_MET_RESERVATION)).isEqualTo(hazard != Hazard.NONE);
    }

    @ParameterizedTest
    @EnumSource(mode = EXCLUDE, names = "NONE")
    void each_condition_is_needed(Hazard hazard) {
        assertThat(find(Seen.TWO_COPIES, 2000, hazard, false, ReservationMutant.NONE))
                .isPresent();
    }

    /** Searches only the seeds on which the true rules are checked in CI. */
    @Tag("thorough")
    @ParameterizedTest
    @EnumSource(
            mode = EXCLUDE,
            names = {"NONE", "NO_RENEWAL", "SKIPS_ANY_TERM", "GOES_ON_WITHOUT_LOCK", "RENEWALS_POSTPONE_HALT"})
    void each_mutant_runs_two_copies(ReservationMutant mutant) {
        assertThat(find(Seen.TWO_COPIES, 2000, mutant.hazard(), true, mutant)).isPresent();
    }

    @Test
    void a_revived_reservation_is_freed_again() {
        assertThat(find(Seen.FREED_AGAIN, 200, Hazard.NONE, true, ReservationMutant.NONE))
                .isPresent();
    }

    @ParameterizedTest
    @CsvSource({
        "RESTART_FREED, NONE",
        "RESTART_FREED_REVIVED, NONE",
        "RESTART_MET_FROZEN_HOLDER, NONE",
        "RESTART_FREED_PUT_BACK, LOST_RECORD"
    })
    void the_seeds_of_ci_reach_each_situation_of_a_restart(Seen situation, Hazard hazard) {
        assertThat(find(situation, 2000, hazard, true, ReservationMutant.NONE)).isPresent();
    }

    @Test
    void an_open_reservation_alone_does_not_show_that_no_later_term_has_started() {
        ReservationMutant mutant = ReservationMutant.SKIPS_ANY_TERM;
        assertThat(find(Seen.STARTED_TERM_SKIPPED, 2000, mutant.hazard(), true, mutant))
                .isPresent();
    }

    @Test
    void without_renewals_no_long_run_survives() {
        assertThat(find(Seen.LONG_RUN_WITHOUT_LOCK, 200, Hazard.NONE, true, ReservationMutant.NO_RENEWAL))
                .isEmpty();
    }

    private static Stream<Seen> withOutageGrace(int seeds, Hazard hazard, ReservationMutant mutant) {
        return LongStream.range(0, seeds)
                .mapToObj(seed -> new ReservationSimulation(seed, hazard, true, mutant)
                        .withOutageGrace()
                        .run())
                .flatMap(Set::stream);
    }

    @ParameterizedTest
    @EnumSource
    void an_outage_grace_extends_only_the_stop_and_runs_no_two_copies(Hazard hazard) {
        assertThat(withOutageGrace(SEEDS / 2, hazard, ReservationMutant.NONE).distinct())
                .contains(Seen.STOP_BEYOND_LEASE, Seen.SUCCESSOR_FREED)
                .doesNotContain(
                        Seen.TWO_COPIES,
                        Seen.NO_TIME_TO_STOP,
                        Seen.BLOCKED_FOR_GOOD,
                        Seen.WORK_BEYOND_LEASE,
                        Seen.LONG_RUN_WITHOUT_LOCK);
    }

    @Tag("thorough")
    @ParameterizedTest
    @CsvSource({
        "UNCONFIRMED, TWO_COPIES",
        "RELEASES_EARLY, TWO_COPIES",
        "FREES_BEFORE_END, TWO_COPIES",
        "NO_MARGIN, TWO_COPIES",
        "NO_LOOK, TWO_COPIES",
        "GOES_ON_WITHOUT_LOCK, WORK_BEYOND_LEASE",
        "RENEWALS_POSTPONE_HALT, LONG_RUN_WITHOUT_LOCK"
    })
    void each_rule_of_the_outage_grace_is_needed(ReservationMutant mutant, Seen fault) {
        assertThat(withOutageGrace(1000, mutant.hazard(), mutant)
                        .filter(fault::equals)
                        .findFirst())
                .isPresent();
    }

    @Tag("drills")
    @ParameterizedTest
    @ValueSource(strings = {"ReservationModel.java", "MarkModel.java"})
    void each_check_of_the_model_has_its_expected_result(String file) throws IOException, InterruptedException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process model = new ProcessBuilder(java, "../proof/spec/" + file)
                .redirectErrorStream(true)
                .start();
        try {
            String output = new String(model.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(model.waitFor()).as(output).isZero();
        } finally {
            model.destroyForcibly();
        }
    }
}
