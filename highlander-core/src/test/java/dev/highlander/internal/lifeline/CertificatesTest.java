package dev.highlander.internal.lifeline;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.lifeline.Certificates.Action;
import dev.highlander.internal.lifeline.Certificates.Event;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whose death is certain, and whose is not; stepped by hand. */
class CertificatesTest {
    private static final long SECOND = 1_000_000_000L;
    private static final long LEASE = 10 * SECOND;
    private static final Announcement A = announced("00112233445566778899aabbccddee0a", "10.0.0.1:7000");
    /** Another process at the same address. */
    private static final Announcement B = announced("00112233445566778899aabbccddee0b", "10.0.0.1:7000");

    private static final Announcement ELSEWHERE = announced("00112233445566778899aabbccddee0c", "10.0.0.2:7000");

    private static final InetSocketAddress HERE = new InetSocketAddress("10.0.0.9", 40_000);

    private final List<Action> ordered = new ArrayList<>();
    private final Certificates certificates =
            new Certificates(new CertificateRules(), LEASE, () -> new byte[LifelineProof.NONCE]);
    private long now = SECOND;
    /** The dial of the second connection, which most tests leave unanswered. */
    private long second;

    private static Announcement announced(String run, String at) {
        return new Announcement(ProcessInstanceId.parse(run), ListenAddress.parse(at));
    }

    private void on(Event event, long at) {
        ordered.addAll(certificates.on(event, at));
        ordered.remove(new Action.HangUp(second));
    }

    private void dialsASecondConnection() {
        on(new Event.Wake(), now);
        second = the(Action.Dial.class).connection();
    }

    /** Returns the actions since the last call. */
    private List<Action> takeActions() {
        List<Action> taken = List.copyOf(ordered);
        ordered.clear();
        return taken;
    }

    private void watch(Announcement... all) {
        on(new Event.Watch(Set.of(all)), now);
    }

    private <C extends Action> C the(Class<C> kind) {
        List<Action> actions = takeActions();
        assertThat(actions).hasSize(1).first().isInstanceOf(kind);
        return kind.cast(actions.get(0));
    }

    private void nothing() {
        assertThat(takeActions()).isEmpty();
    }

    /** Dialled, and challenged. */
    private Action.Challenge connected() {
        on(new Event.Connected(the(Action.Dial.class).connection(), HERE), now);
        return the(Action.Challenge.class);
    }

    private void answer(Action.Challenge challenge, Announcement by) {
        on(
                new Event.Answered(
                        challenge.connection(),
                        LifelineProof.answer(by.process(), LifelineProof.socket(by.at()), HERE, challenge.bytes())),
                now);
    }

    /** Dialled, challenged, and answered by whom it is meant for. */
    private long answered(Announcement by) {
        watch(by);
        Action.Challenge challenge = connected();
        answer(challenge, by);
        assertThat(the(Action.Answers.class).process()).isEqualTo(by.process());
        dialsASecondConnection();
        return challenge.connection();
    }

    /** A answers on the connections 1 and 2, a moment apart. */
    private void answeredOnBoth() {
        answered(A);
        on(new Event.Connected(second, HERE), ++now);
        answer(the(Action.Challenge.class), A);
        second = 0;
    }

    private Action.Challenge nextTurn() {
        now += LEASE / 5;
        assertThat(certificates.wakeAt()).isEqualTo(now);
        on(new Event.Wake(), now);
        return the(Action.Challenge.class);
    }

    /** The connection on which {@code by} answered comes to an orderly end, and is dialled again. */
    private long hungUpAndDialled(long connection, Announcement by) {
        on(new Event.Ended(connection, true), now);
        List<Action> actions = takeActions();
        assertThat(actions).hasSize(2).first().isEqualTo(new Action.HungUp(by.process()));
        assertThat(actions.get(1)).isInstanceOf(Action.Dial.class);
        return ((Action.Dial) actions.get(1)).connection();
    }

    /** The connection on which A has answered is reset. The dial that follows is left for the test. */
    private void reset(long connection) {
        on(new Event.Ended(connection, false), now);
        assertThat(ordered.remove(0)).isEqualTo(new Action.Reset(A.process()));
    }

    /** The connection comes to an orderly end, and the next dial is refused. */
    private List<Action> refusedAfterItsEnd(long connection, Announcement by) {
        on(new Event.Refused(hungUpAndDialled(connection, by)), now);
        return takeActions();
    }

    @Test
    void who_answered_and_is_refused_after_the_end_of_its_connection_is_dead() {
        long connection = answered(A);

        assertThat(refusedAfterItsEnd(connection, A)).containsExactly(new Action.CertifiedDead(A.process()));
        assertThat(certificates.isCertified(A.process())).isTrue();
        assertThat(certificates.wakeAt()).isEqualTo(Long.MAX_VALUE);
        watch(A);
        nothing();
    }

    @Test
    void two_connections_are_challenged_in_turn() {
        answeredOnBoth();
        for (long connection : List.of(1L, 2L, 1L, 2L)) {
            Action.Challenge challenge = nextTurn();
            assertThat(challenge.connection()).isEqualTo(connection);
            answer(challenge, A);
        }
    }

    @Test
    void the_quiet_connection_proves_a_death_that_has_reset_the_other() {
        answeredOnBoth();
        on(new Event.Ended(nextTurn().connection(), false), now);
        long afterReset = the(Action.Dial.class).connection();

        assertThat(refusedAfterItsEnd(2, A))
                .containsExactly(new Action.CertifiedDead(A.process()), new Action.HangUp(afterReset));
    }

    @Test
    void the_loss_of_the_proof_is_reported_when_both_connections_are_reset() {
        answeredOnBoth();
        on(new Event.Ended(1, false), now);
        the(Action.Dial.class);

        reset(2);
    }

    @Test
    void an_answer_on_the_other_connection_takes_back_what_an_end_has_shown() {
        answeredOnBoth();
        long dialled = hungUpAndDialled(1, A);
        answer(nextTurn(), A);
        on(new Event.Refused(dialled), now);

        nothing();
    }

    @Test
    void a_wrong_answer_on_one_connection_takes_away_what_the_other_has_proven() {
        answeredOnBoth();
        answer(nextTurn(), B);
        the(Action.HangUp.class);

        assertThat(refusedAfterItsEnd(2, A)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"refused", "closed", "unanswered"})
    void the_first_connection_is_enough_if_each_second_one_is(String fate) {
        long first = answered(A);
        ordered.add(new Action.Dial(second, A.at()));
        for (long end = now + 5 * LEASE; now < end; turnToTheNextDial()) {
            while (!ordered.isEmpty()) {
                Action action = ordered.remove(0);
                if (action instanceof Action.Dial dial) {
                    long number = dial.connection();
                    on(fate.equals("refused") ? new Event.Refused(number) : new Event.Connected(number, HERE), now);
                } else if (action instanceof Action.Challenge challenge && challenge.connection() == first) {
                    answer(challenge, A);
                } else if (action instanceof Action.Challenge challenge && fate.equals("closed")) {
                    on(new Event.Ended(challenge.connection(), true), now);
                }
            }
            assertThat(certificates.answering(certificates.wakeAt())).containsExactly(A.process());
        }
        takeActions();

        assertThat(refusedAfterItsEnd(first, A)).contains(new Action.CertifiedDead(A.process()));
    }

    @Test
    void nudges_count_on_one_connection_only() {
        answeredOnBoth();
        assertThat(certificates.repeatsNudges(1)).isFalse();
        assertThat(certificates.repeatsNudges(2)).isTrue();

        on(new Event.Ended(1, false), now);
        assertThat(certificates.repeatsNudges(2)).isFalse();
    }

    @Test
    void a_holder_is_dialled_at_once_when_its_connection_ends() {
        reset(answered(A));

        assertThat(the(Action.Dial.class).to()).isEqualTo(A.at());
    }

    @Test
    void the_end_alone_proves_nothing() {
        on(new Event.Connected(hungUpAndDialled(answered(A), A), HERE), now);

        answer(the(Action.Challenge.class), A);
        nothing();
        assertThat(certificates.isCertified(A.process())).isFalse();
    }

    @Test
    void a_timeout_or_a_reset_when_it_is_dialled_proves_nothing_but_a_later_refusal_does() {
        on(new Event.Failed(hungUpAndDialled(answered(A), A)), now);
        nothing();

        now += LEASE / 5;
        on(new Event.Wake(), now);
        on(new Event.Refused(the(Action.Dial.class).connection()), now);
        assertThat(takeActions()).containsExactly(new Action.CertifiedDead(A.process()));
    }

    /** The kernel of a process that dies resets who comes between the end of its connections and that of its listener. */
    @Test
    void who_hung_up_and_then_resets_is_dialled_again_soon_and_less_and_less_often() {
        long dialled = hungUpAndDialled(answered(A), A);
        long longest = 0;
        for (int i = 0; i < 14; i++) {
            on(new Event.Failed(dialled), now);
            long pause = certificates.wakeAt() - now;
            assertThat(pause).isBetween(longest, i == 0 ? LEASE / 1000 : LEASE / 5);
            longest = pause;
            now += pause;
            on(new Event.Wake(), now);
            dialled = the(Action.Dial.class).connection();
        }
        assertThat(longest).isEqualTo(LEASE / 5);
    }

    @Test
    void an_address_that_never_answered_proves_nothing() {
        watch(A);
        for (int i = 0; i < 3; i++) {
            on(new Event.Refused(the(Action.Dial.class).connection()), now);
            nothing();
            now = certificates.wakeAt();
            on(new Event.Wake(), now);
        }
        assertThat(certificates.isCertified(A.process())).isFalse();
    }

    @Test
    void an_answer_that_is_older_than_a_lease_proves_nothing_counted_from_its_challenge() {
        watch(A);
        Action.Challenge challenge = connected();
        now += SECOND;
        answer(challenge, A);
        the(Action.Answers.class);
        dialsASecondConnection();
        long dialled = hungUpAndDialled(challenge.connection(), A);

        now += LEASE - SECOND + 1;
        on(new Event.Refused(dialled), now);

        nothing();
    }

    @Test
    void up_to_a_lease_it_counts() {
        watch(A);
        Action.Challenge challenge = connected();
        now += SECOND;
        answer(challenge, A);
        the(Action.Answers.class);
        dialsASecondConnection();
        long dialled = hungUpAndDialled(challenge.connection(), A);

        now += LEASE - SECOND;
        on(new Event.Refused(dialled), now);

        assertThat(the(Action.CertifiedDead.class).process()).isEqualTo(A.process());
    }

    /** A firewall that begins to refuse ends no connection. */
    @Test
    void a_refusal_although_the_connection_never_ended_proves_nothing() {
        long connection = answered(A);
        on(new Event.Failed(connection), now);
        now = certificates.wakeAt();
        on(new Event.Wake(), now);
        on(new Event.Refused(the(Action.Dial.class).connection()), now);

        nothing();
    }

    /** By a firewall that refuses for the living, or by the machine that has the address now. */
    @Test
    void a_refusal_after_a_reset_proves_nothing_however_often_it_comes() {
        reset(answered(A));
        for (int i = 0; i < 5; i++) {
            on(new Event.Refused(the(Action.Dial.class).connection()), now);
            nothing();
            now = certificates.wakeAt();
            on(new Event.Wake(), now);
        }
        assertThat(certificates.isCertified(A.process())).isFalse();
    }

    /** Whose connections a kernel closes a moment before its listener. */
    @Test
    void who_is_accepted_after_the_end_and_not_answered_dials_again_soon_until_it_is_refused() {
        long dialled = hungUpAndDialled(answered(A), A);
        for (int i = 0; i < 3; i++) {
            on(new Event.Connected(dialled, HERE), now);
            the(Action.Challenge.class);
            on(new Event.Ended(dialled, false), now);
            nothing();
            assertThat(certificates.wakeAt() - now).isPositive().isLessThanOrEqualTo(LEASE / 1000);
            now = certificates.wakeAt();
            on(new Event.Wake(), now);
            dialled = the(Action.Dial.class).connection();
        }
        on(new Event.Refused(dialled), now);
        assertThat(takeActions()).containsExactly(new Action.CertifiedDead(A.process()));
    }

    @Test
    void an_answer_after_the_end_takes_back_what_the_end_has_shown() {
        long dialled = hungUpAndDialled(answered(A), A);
        on(new Event.Connected(dialled, HERE), now);
        answer(the(Action.Challenge.class), A);
        reset(dialled);
        on(new Event.Refused(the(Action.Dial.class).connection()), now);

        nothing();
    }

    /** As it comes through whatever translates addresses, or dials anew in place of the caller. */
    @Test
    void an_answer_to_another_caller_proves_nothing() {
        watch(A);
        Action.Challenge challenge = connected();
        InetSocketAddress translated = new InetSocketAddress("10.0.0.8", 40_000);
        on(
                new Event.Answered(
                        challenge.connection(),
                        LifelineProof.answer(A.process(), LifelineProof.socket(A.at()), translated, challenge.bytes())),
                now);

        the(Action.HangUp.class);
        assertThat(certificates.answering(now).size()).isZero();
    }

    @Test
    void the_end_of_a_connection_on_which_it_did_not_answer_proves_nothing() {
        long connection = answered(A);
        on(new Event.Failed(connection), now);
        now = certificates.wakeAt();
        on(new Event.Wake(), now);
        Action.Challenge challenge = connected();
        on(new Event.Ended(challenge.connection(), true), now);
        nothing();

        now = certificates.wakeAt();
        on(new Event.Wake(), now);
        on(new Event.Refused(the(Action.Dial.class).connection()), now);
        nothing();
    }

    @Test
    void the_answer_of_another_proves_nothing_and_takes_away_what_was_proven() {
        long connection = answered(A);
        now = certificates.wakeAt();
        on(new Event.Wake(), now);
        answer(the(Action.Challenge.class), B);
        assertThat(the(Action.HangUp.class).connection()).isEqualTo(connection);

        now = certificates.wakeAt();
        on(new Event.Wake(), now);
        on(new Event.Refused(the(Action.Dial.class).connection()), now);
        nothing();
    }

    @Test
    void the_death_of_another_at_the_same_address_is_not_its_own() {
        long first = answered(A);
        assertThat(refusedAfterItsEnd(first, A)).hasSize(1);
        watch(B);
        on(new Event.Refused(the(Action.Dial.class).connection()), now);

        nothing();
        assertThat(certificates.isCertified(B.process())).isFalse();
    }

    @Test
    void another_process_at_the_same_address_can_be_certified_in_its_turn() {
        assertThat(refusedAfterItsEnd(answered(A), A)).hasSize(1);

        assertThat(refusedAfterItsEnd(answered(B), B)).containsExactly(new Action.CertifiedDead(B.process()));
    }

    @Test
    void an_address_where_one_answers_then_another_then_the_first_again_is_never_used() {
        answered(A);
        watch();
        the(Action.HangUp.class);
        answered(B);
        watch();
        the(Action.HangUp.class);
        long again = answered(A);

        assertThat(refusedAfterItsEnd(again, A)).isEmpty();
    }

    @Test
    void a_run_that_is_announced_at_two_addresses_is_not_asked() {
        watch(A, new Announcement(A.process(), ELSEWHERE.at()));
        nothing();
    }

    @Test
    void a_holder_is_challenged_five_times_a_lease_and_dialled_again_after_a_lease_without_an_answer() {
        long connection = answered(A);
        now += LEASE / 5;
        on(new Event.Wake(), now);
        the(Action.Challenge.class);

        now += LEASE * 4 / 5;
        on(new Event.Wake(), now);
        assertThat(the(Action.HangUp.class).connection()).isEqualTo(connection);
        now += LEASE / 5;
        on(new Event.Wake(), now);
        assertThat(takeActions()).hasSize(2).hasOnlyElementsOfType(Action.Dial.class);
    }

    @Test
    void a_dial_that_comes_to_nothing_is_given_up_after_a_lease() {
        watch(A);
        long dialled = the(Action.Dial.class).connection();
        now += LEASE;
        on(new Event.Wake(), now);
        assertThat(the(Action.HangUp.class).connection()).isEqualTo(dialled);
        on(new Event.Refused(dialled), now);
        nothing();
    }

    @Test
    void what_is_told_of_a_connection_that_is_over_counts_for_nothing() {
        long connection = answered(A);
        long dialled = hungUpAndDialled(connection, A);
        on(new Event.Ended(connection, true), now);
        on(new Event.Refused(connection), now);
        on(new Event.Answered(connection, new byte[32]), now);
        on(new Event.Connected(connection, HERE), now);
        nothing();

        on(new Event.Refused(dialled), now);
        the(Action.CertifiedDead.class);
    }

    @Test
    void who_is_not_wanted_any_more_is_hung_up() {
        long connection = answered(A);
        watch();
        assertThat(the(Action.HangUp.class).connection()).isEqualTo(connection);
        assertThat(certificates.wakeAt()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void who_answers_is_counted_for_a_lease_from_its_challenge() {
        answered(A);
        assertThat(certificates.answering(now).size()).isEqualTo(1);
        assertThat(certificates.answering(now + LEASE).size()).isEqualTo(1);
        assertThat(certificates.answering(now + LEASE + 1).size()).isZero();

        watch(A, ELSEWHERE);
        assertThat(certificates.answering(now).size())
                .as("with one that has not answered")
                .isEqualTo(1);
    }

    @Test
    void nobody_is_asked_more_than_five_times_a_lease_whatever_comes_of_it() {
        answered(A);
        assertThat(certificates.wakeAt()).as("after an answer").isEqualTo(now + LEASE / 5);

        watch(ELSEWHERE);
        takeActions().stream()
                .filter(Action.Dial.class::isInstance)
                .forEach(dial -> on(new Event.Failed(((Action.Dial) dial).connection()), now));
        assertThat(certificates.wakeAt()).as("after a failure").isEqualTo(now + LEASE / 5);

        turnToTheNextDial();
        on(new Event.Refused(the(Action.Dial.class).connection()), now);
        assertThat(certificates.wakeAt()).as("after a refusal").isEqualTo(now + LEASE / 5);

        turnToTheNextDial();
        Action.Challenge challenge = connected();
        on(new Event.Answered(challenge.connection(), new byte[32]), now);
        the(Action.HangUp.class);
        assertThat(certificates.wakeAt()).as("after a wrong answer").isEqualTo(now + LEASE / 5);

        turnToTheNextDial();
        on(new Event.Ended(connected().connection(), true), now);
        assertThat(certificates.wakeAt()).as("after an end without an answer").isEqualTo(now + LEASE / 5);
    }

    private void turnToTheNextDial() {
        now = certificates.wakeAt();
        on(new Event.Wake(), now);
    }

    @Test
    void who_has_hung_up_is_dialled_again_after_ever_longer_waits_up_to_a_fifth_of_a_lease() {
        long dialled = hungUpAndDialled(answered(A), A);
        long wait = LEASE / 10_000;
        for (int i = 0; i < 14; i++) {
            on(new Event.Ended(dialled, false), now);
            assertThat(certificates.wakeAt()).isEqualTo(now + wait);
            wait = Math.min(2 * wait, LEASE / 5);
            turnToTheNextDial();
            dialled = the(Action.Dial.class).connection();
        }
        assertThat(wait).isEqualTo(LEASE / 5);
    }

    @Test
    void a_process_is_dialled_once_however_often_it_is_named_and_only_so_many_are_watched() {
        watch(A);
        watch(A);
        the(Action.Dial.class);

        Set<Announcement> many = new HashSet<>();
        for (int i = 0; i < Certificates.RUNS + 10; i++) {
            many.add(new Announcement(ProcessInstanceId.random(), A.at()));
        }
        on(new Event.Watch(many), now);
        assertThat(takeActions()).filteredOn(Action.Dial.class::isInstance).hasSize(Certificates.RUNS);
    }

    @Test
    void a_death_is_certified_after_thousands_of_others_at_new_addresses() {
        for (int i = 1; i <= 5000; i++) {
            assertDeathIsCertified(announced("%032x".formatted(i), "10.0.0.3:" + i));
        }
    }

    @Test
    void a_death_is_certified_after_thousands_of_others_at_the_same_address() {
        for (int i = 1; i <= 5000; i++) {
            assertDeathIsCertified(announced("%032x".formatted(i), "10.0.0.3:7000"));
        }
    }

    @Test
    void an_address_of_several_machines_is_never_forgotten() {
        for (Announcement run : List.of(A, B, A)) {
            answered(run);
            watch();
            takeActions();
        }
        for (int i = 1; i <= 5000; i++) {
            assertDeathIsCertified(announced("%032x".formatted(i), "10.0.0.3:" + i));
        }

        assertThat(refusedAfterItsEnd(answered(A), A)).isEmpty();
    }

    private void assertDeathIsCertified(Announcement run) {
        refusedAfterItsEnd(answered(run), run);
        assertThat(certificates.isCertified(run.process())).isTrue();
    }

    @Test
    void the_earlier_runs_of_an_address_are_remembered_while_another_one_is_watched() {
        for (Announcement each : List.of(A, ELSEWHERE, B)) {
            answered(each);
            watch();
            the(Action.HangUp.class);
        }
        on(new Event.Refused(hungUpAndDialled(answered(A), A)), now);

        nothing();
    }

    @Test
    void an_announcement_is_not_taken_for_the_one_that_was_read_before_it() {
        for (Announcement each : List.of(A, B, new Announcement(B.process(), ELSEWHERE.at()))) {
            String[] words = AnnouncementFormat.wire(each).split(" ", -1);
            assertThat(AnnouncementFormat.parse(words[0], words[1])).isEqualTo(each);
        }
    }
}
