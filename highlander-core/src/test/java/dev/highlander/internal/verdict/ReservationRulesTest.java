package dev.highlander.internal.verdict;

import static dev.highlander.internal.reservation.ReservationStatus.Kind.FAILED;
import static dev.highlander.internal.reservation.ReservationStatus.Kind.PREVENTED;
import static dev.highlander.internal.reservation.ReservationStatus.Kind.RESERVED;
import static dev.highlander.internal.reservation.ReservationStatus.Kind.UNKNOWN;
import static dev.highlander.internal.reservation.ReservationStatus.Kind.WAITS;
import static dev.highlander.internal.reservation.ReservationStatus.Kind.WITHOUT_LOCK;
import static dev.highlander.internal.verdict.Situation.NOW;
import static dev.highlander.internal.verdict.Situation.RELAY;
import static dev.highlander.internal.verdict.Situation.ended;
import static dev.highlander.internal.verdict.Situation.nothing;
import static dev.highlander.internal.verdict.Situation.running;
import static dev.highlander.internal.verdict.VerdictTest.row;
import static dev.highlander.job.RunRecord.Outcome.RUNNING;
import static dev.highlander.job.RunRecord.Outcome.SUCCEEDED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.access.LastTerm.End;
import dev.highlander.internal.reservation.ReservationReport;
import dev.highlander.internal.reservation.UnreservedReason;
import dev.highlander.internal.reservation.UnreservedWarning;
import dev.highlander.internal.status.Reservations;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory.State;
import dev.highlander.spi.TermHistory.Recorded;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

class ReservationRulesTest {
    private static final Key SHARED = Key.of("shared");
    private static final String ANSWER = "claims-know-reservations a;claims-reservation relay a without_lock  0 1 5";

    /** The lock service takes the successor for running, because it has settled. */
    private static Situation lockedBy(String node, Key key) {
        return nothing().listed(key, node, State.RUNNING, OptionalLong.of(2));
    }

    private static Situation crashed(String successor, Key key, int waitSeconds) {
        return lockedBy(successor, key).reserved(key, true, 60).answers(successor, key, WAITS, "a", waitSeconds);
    }

    @TestFactory
    Stream<DynamicTest> each_situation_has_its_verdict() {
        return Stream.of(
                row("a usual run", running().reserved(RELAY, true, 60).job(RUNNING), "well running"),
                row(
                        "the only node has no lock",
                        ended(End.OPEN, 0).reserved(RELAY, false, 1).job(RUNNING),
                        "well running note WITHOUT_LOCK"),
                row(
                        "it has stopped renewing",
                        ended(End.OPEN, 0).reserved(RELAY, false, 60),
                        "problem missing problem HOLDER_DIED RESERVATION_AWAITED"),
                row("a successor waits", crashed("b", RELAY, 40).lasting(200), "well held note RESERVATION_AWAITED"),
                row(
                        "a restarted node waits",
                        crashed("a", RELAY, 40).job(RUNNING),
                        "well held note RESERVATION_AWAITED"),
                row("a long outlast", crashed("b", RELAY, 3600), "warning held warning RESERVATION_AWAITED"),
                row(
                        "the shared key waits",
                        crashed("b", SHARED, 40)
                                .agent("b", "1", Listing.Kind.READY)
                                .lasting(200),
                        "well wanted note RESERVATION_AWAITED"),
                row(
                        "no node was asked",
                        lockedBy("b", RELAY).reserved(RELAY, true, 60),
                        "well held note RESERVATION_AWAITED"),
                row(
                        "the time of a takeover includes the reservation",
                        ended(End.OPEN, 0).standby("b").reserved(RELAY, true, 60),
                        "well wanted note TAKEOVER"),
                row(
                        "an unmarked node ignores it",
                        lockedBy("b", RELAY).reserved(RELAY, true, 60).older("b"),
                        "well running"),
                row(
                        "a locked table",
                        lockedBy("b", RELAY).answers("b", RELAY, UNKNOWN, "why", 0),
                        "warning held warning RESERVATION_UNKNOWN"),
                row(
                        "it stays locked",
                        lockedBy("b", RELAY)
                                .answers("b", RELAY, UNKNOWN, "why", 0)
                                .lasting(121),
                        "problem held problem NO_COPY RESERVATION_UNKNOWN"),
                row("a damaged record", running().record(RELAY, "?"), "warning running warning RESERVATION_DAMAGED"),
                row(
                        "it holds up a start",
                        lockedBy("b", RELAY).answers("b", RELAY, WAITS, "", 9),
                        "warning held warning RESERVATION_DAMAGED"),
                row(
                        "a failed write",
                        running().answers("a", RELAY, FAILED, "why", 0),
                        "warning running warning RESERVATION_FAILED"));
    }

    @Test
    void a_run_without_its_lock_is_the_holder_even_if_its_clock_is_wrong() {
        KeyVerdict key = crashed("b", RELAY, 225)
                .reserved(RELAY, false, 3600)
                .answers("a", RELAY, WITHOUT_LOCK, "", 0)
                .verdict()
                .keys()
                .get(0);
        assertThat(key.state()).isEqualTo(KeyState.RUNNING);
        assertThat(key.holder().orElseThrow().node()).isEqualTo("a");
        assertThat(key.standbys()).contains(List.of("b"));
    }

    @Test
    void a_successor_says_for_whom_it_waits_and_how_long() {
        assertThat(lockedBy("web-2", RELAY)
                        .answers("web-2", RELAY, WAITS, "web-1", 80)
                        .verdict()
                        .concerns())
                .singleElement()
                .asString()
                .contains("web-1", "web-2", "1 min 30 s");
    }

    @Test
    void jobs_that_can_not_reserve_get_one_note_for_each_remedy() {
        UnreservedWarning unstored = new UnreservedWarning("c", UnreservedReason.NO_RECORDS, "Grant it.");
        Verdict verdict = running()
                .job(SUCCEEDED)
                .exposed(new UnreservedWarning("web-1", UnreservedReason.VOLATILE_STORE, ""))
                .exposed(new UnreservedWarning("web-2", UnreservedReason.VOLATILE_STORE, ""))
                .exposed(unstored)
                .exposed(new UnreservedWarning("d", UnreservedReason.OLDER_NODE, "old"))
                .verdict();

        assertThat(verdict.overall()).isEqualTo(Verdict.Overall.WELL);
        assertThat(verdict.concerns()).hasSize(3).asString().contains("web-1, web-2", "Grant it.", ": old.");
        assertThat(unstored.message()).isEqualTo("claims-exposure c no_records Grant+it.");
    }

    @Test
    void the_nodes_that_prevent_reservations_are_named_in_a_note_if_there_is_a_job() {
        Verdict verdict = running()
                .job(SUCCEEDED)
                .older("web-1")
                .answers("a", RELAY, PREVENTED, "web-2, web-3", 0)
                .verdict();
        assertThat(verdict.overall()).isEqualTo(Verdict.Overall.WELL);
        assertThat(verdict.concerns()).singleElement().asString().contains("web-1, web-2, web-3");

        assertThat(running()
                        .older("web-1")
                        .answers("a", RELAY, RESERVED, "", 0)
                        .verdict()
                        .concerns())
                .isEmpty();
        assertThat(running().job(SUCCEEDED).older("a").verdict().concerns()).isEmpty();
    }

    @Test
    void the_term_of_such_a_run_is_not_lost_and_has_no_next_one() {
        List<Recorded> ledger = List.of(
                new Recorded(RELAY, 2, "b", NOW, Optional.empty(), false, Optional.empty()),
                new Recorded(RELAY, 1, "a", NOW, Optional.of(NOW), true, Optional.empty()));
        assertThat(new Reservations(Map.of(), NOW, List.of(ANSWER)).applyToTerms(ledger))
                .containsExactly(new Recorded(RELAY, 1, "a", NOW, Optional.empty(), false, Optional.empty()));
    }

    @Test
    void a_report_keeps_its_form() {
        var report = new ReservationReport(RELAY, "a", WITHOUT_LOCK, "", Duration.ZERO, 1, Instant.ofEpochMilli(5));
        assertThat(ReservationReport.write("a", Stream.of(report))).containsExactly(ANSWER);
        assertThat(ReservationReport.in(List.of(ANSWER, "claims-reservation broken", ANSWER)))
                .containsExactly(report);
    }
}
