package dev.highlander.internal.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Receipt.Outcome;
import dev.highlander.Request;
import dev.highlander.internal.access.LastTerm;
import dev.highlander.internal.access.LeasedDirectory;
import dev.highlander.internal.request.ConfirmationMachine.Step;
import dev.highlander.internal.request.RollCall.Answers;
import dev.highlander.internal.request.StandstillMessage.Here;
import dev.highlander.internal.request.StandstillMessage.Stand;
import dev.highlander.internal.reservation.Reservation;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.KeyDirectory.Entry;
import dev.highlander.lock.KeyDirectory.Roster;
import dev.highlander.lock.Lease;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Somebody pauses the key relay. Its standby answers, but its holder is cut off, and is listed nowhere. */
class ConfirmationMachineTest {
    private static final long SECOND = 1_000_000_000L;
    private static final Key RELAY = Key.of("relay");
    private static final Step SETTLE = new Step.CallRoll(List.of(), 25 * SECOND, true);
    private static final Step READ = new Step.ReadReservations();
    private static final DirectorySnapshot SNAPSHOT = new DirectorySnapshot(
            new Unread(),
            List.of(),
            new Roster(Optional.of(List.of("standby")), Set.of(), Set.of(RELAY)),
            Optional.empty());

    private ConfirmationMachine machine = machineFor(Request.pause(RELAY));

    private static final class Unread implements KeyDirectory, LeasedDirectory {
        @Override
        public List<Entry> read() {
            throw new AssertionError();
        }

        @Override
        public List<Duration> leases() {
            throw new AssertionError();
        }

        @Override
        public Optional<List<LastTerm>> lastTerms() {
            throw new AssertionError();
        }
    }

    private static ConfirmationMachine machineFor(Request request) {
        return new ConfirmationMachine(
                new RequestFindings(request, "ops", SNAPSHOT, List.of(), standby(Stand.FREE)), true, Lease.DEFAULT);
    }

    private static Answers standby(Stand stand, String... vanished) {
        Here here = new Here("call", "1", "standby", "standby", 0, stand, "", List.of(), "", false, "");
        return new Answers(List.of(here), List.of(vanished), List.of(), List.of(), false);
    }

    private Step afterTerm(LastTerm.End end) {
        LastTerm term = new LastTerm(RELAY, 7, end, Optional.of("holder"), Optional.empty(), Optional.empty());
        return machine.foundTerms((Step.ReadTerms) machine.answered(standby(Stand.STILL)), List.of(term));
    }

    private static Optional<Collection<String>> reserved(int version) {
        return Optional.of(List.of(
                new Reservation(RELAY, 7, "holder", Reservation.USUAL, "", false, 0, version, "w." + version).text()));
    }

    private void beginToWaitForTheRun() {
        assertThat(afterTerm(LastTerm.End.STOPPED)).isEqualTo(READ);
        assertThat(machine.foundReservations(reserved(1), 0)).isInstanceOf(Step.Warn.class);
        assertThat(machine.answered(standby(Stand.STILL))).isEqualTo(READ);
    }

    private static Outcome outcomeOf(Step step) {
        return ((Step.Answer) step).receipt().outcome();
    }

    @Test
    void a_holder_that_vanishes_twice_gets_two_settles_of_the_longest_lease() {
        assertThat(afterTerm(LastTerm.End.OPEN)).isInstanceOf(Step.ReadLeases.class);
        assertThat(machine.foundLeases(Optional.of(List.of(Duration.ofSeconds(20)))))
                .isEqualTo(SETTLE);
        assertThat(machine.answered(standby(Stand.STILL, "holder"))).isEqualTo(SETTLE);
        assertThat(machine.answered(standby(Stand.STILL))).isEqualTo(new Step.ReadDirectory());
        assertThat(machine.foundDirectory(SNAPSHOT)).isEqualTo(READ);
        assertThat(outcomeOf(machine.foundReservations(Optional.of(List.of()), 0)))
                .isEqualTo(Outcome.DONE);
    }

    @Test
    void an_asker_that_is_cut_off_in_the_settle_confirms_nothing() {
        afterTerm(LastTerm.End.OPEN);
        assertThat(machine.foundLeases(Optional.empty()))
                .isEqualTo(new Step.CallRoll(List.of(), Lease.DEFAULT.settle(), true));
        assertThat(machine.answered(new Answers(List.of(), List.of("holder"), List.of(), List.of(), true)))
                .isEqualTo(new Step.ReadDirectory());
        assertThat(outcomeOf(machine.foundDirectory(SNAPSHOT))).isEqualTo(Outcome.LATE);
    }

    @Test
    void a_silent_reservation_is_waited_out() {
        beginToWaitForTheRun();
        assertThat(machine.foundReservations(reserved(1), 237 * SECOND)).isInstanceOf(Step.CallRoll.class);
        assertThat(machine.answered(standby(Stand.STILL))).isEqualTo(READ);
        assertThat(outcomeOf(machine.foundReservations(reserved(1), 238 * SECOND)))
                .isEqualTo(Outcome.DONE);
    }

    @Test
    void a_reservation_that_is_renewed_ends_the_wait_without_success() {
        beginToWaitForTheRun();
        assertThat(outcomeOf(machine.foundReservations(reserved(2), SECOND))).isEqualTo(Outcome.LATE);
    }

    @Test
    void records_that_become_unreadable_end_the_wait_without_success() {
        beginToWaitForTheRun();
        assertThat(outcomeOf(machine.foundReservations(Optional.empty(), 300 * SECOND)))
                .isEqualTo(Outcome.LATE);
    }

    @Test
    void an_asker_that_can_not_read_the_records_leaves_them_to_the_nodes() {
        afterTerm(LastTerm.End.STOPPED);
        assertThat(machine.foundReservations(Optional.empty(), 0)).isEqualTo(new Step.CallRoll(List.of(), 0, false));
        assertThat(outcomeOf(machine.answered(standby(Stand.BUSY)))).isEqualTo(Outcome.LATE);
    }

    @Test
    void a_silent_node_is_looked_up_again() {
        assertThat(machine.begin()).isEqualTo(new Step.CallRoll(List.of("standby"), 0, true));
        assertThat(machine.answered(new Answers(List.of(), List.of(), List.of(), List.of(), false)))
                .isEqualTo(new Step.ReadDirectory());
    }

    @Test
    void a_resume_waits_for_nothing() {
        machine = machineFor(Request.resume(RELAY));
        assertThat(outcomeOf(machine.answered(standby(Stand.FREE)))).isEqualTo(Outcome.DONE);
    }
}
