package dev.highlander.postgres.internal.protocol;

import static dev.highlander.postgres.internal.protocol.HandTurned.BACKEND;
import static dev.highlander.postgres.internal.protocol.HandTurned.KEY;
import static dev.highlander.postgres.internal.protocol.HandTurned.LEASE;
import static dev.highlander.postgres.internal.protocol.HandTurned.MILLI;
import static dev.highlander.postgres.internal.protocol.HandTurned.OTHER_KEY;
import static dev.highlander.postgres.internal.protocol.HandTurned.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.lifeline.Announcement;
import dev.highlander.internal.lifeline.AnnouncementFormat;
import dev.highlander.internal.lifeline.ListenAddress;
import dev.highlander.internal.lifeline.ProcessInstanceId;
import dev.highlander.lock.Loss;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Rule 8 of the specification, as far as it is the protocol's: whose death makes which hold startable. */
class CertificateRulesTest {
    private static final Announcement OWN = announced("000000000000000000000000000000aa", "10.0.0.9:7000");
    private static final Announcement ONE = announced("00000000000000000000000000000001", "10.0.0.1:7000");
    private static final Announcement TWO = announced("00000000000000000000000000000002", "10.0.0.2:7000");

    private final HandTurned node = new HandTurned();

    private static Announcement announced(String run, String at) {
        return new Announcement(ProcessInstanceId.parse(run), ListenAddress.parse(at));
    }

    @BeforeEach
    void connect() {
        node.protocol.announcing(() -> OWN);
        node.connect();
        node.take(Request.Ask.class);
        node.answer(new Reply.Checked(true));
    }

    private void hearRun(int sender, LockId lock, long token, Announcement by) {
        node.hear(
                sender,
                "run " + lock.wire() + " " + token + " " + LEASE.length().toMillis() + " "
                        + AnnouncementFormat.wire(by));
    }

    private Action.Grant granted() {
        return node.granted(1, KEY);
    }

    private boolean asksToRun() {
        return node.next() instanceof Request.IssueTokens;
    }

    private void assertSettlesInFull(Action.Grant granted) {
        assertThat(granted.startNotBefore()).isEqualTo(node.now + LEASE.settle());
        assertThat(asksToRun()).isFalse();
    }

    @Test
    void a_hold_whose_last_run_is_dead_may_start_without_a_settle_after_its_own_mark_and_run() {
        hearRun(7, KEY, 5, ONE);
        node.on(new Event.CertifiedDead(ONE.process()));
        node.claim(1, KEY);
        node.got(KEY);
        assertThat(asksToRun()).as("before its mark").isFalse();
        node.marked();

        assertThat(node.the(Action.Grant.class).startNotBefore()).isEqualTo(node.now);
        node.ran(6);
        assertThat(node.the(Action.Start.class).token()).isEqualTo(6);
    }

    @Test
    void a_certificate_that_comes_during_the_settle_ends_it() {
        hearRun(7, KEY, 5, ONE);
        granted();
        assertThat(asksToRun()).isFalse();

        node.on(new Event.CertifiedDead(ONE.process()));

        assertThat(node.protocol.wakeAt()).isLessThanOrEqualTo(node.now);
        assertThat(asksToRun()).isTrue();
    }

    @Test
    void a_certificate_proves_the_end_of_the_term_that_named_its_process() {
        hearRun(7, KEY, 5, ONE);
        hearRun(8, KEY, 6, TWO);
        long hold = granted().hold();

        node.on(new Event.CertifiedDead(ONE.process()));
        assertThat(node.protocol.endedToken(hold)).isZero();

        node.on(new Event.CertifiedDead(TWO.process()));
        node.ran(7);
        assertThat(node.protocol.endedToken(hold)).isEqualTo(6);
    }

    @Test
    void the_death_of_an_earlier_holder_says_nothing() {
        hearRun(7, KEY, 5, ONE);
        hearRun(8, KEY, 6, TWO);
        node.on(new Event.CertifiedDead(ONE.process()));

        assertSettlesInFull(granted());
        node.on(new Event.CertifiedDead(ONE.process()));
        assertThat(asksToRun()).isFalse();
    }

    @Test
    void the_death_of_who_runs_another_key_says_nothing() {
        hearRun(7, KEY, 5, ONE);
        hearRun(8, OTHER_KEY, 6, TWO);
        node.on(new Event.CertifiedDead(TWO.process()));

        assertSettlesInFull(granted());
    }

    @Test
    void a_last_run_that_names_nobody_says_nothing() {
        hearRun(7, KEY, 5, ONE);
        node.hearRun(8, KEY, 6);
        node.on(new Event.CertifiedDead(ONE.process()));

        assertSettlesInFull(granted());
    }

    @Test
    void what_was_heard_on_an_earlier_session_is_worth_nothing() {
        hearRun(7, KEY, 5, ONE);
        node.on(new Event.CertifiedDead(ONE.process()));
        node.disconnected(Loss.DISCONNECTED);
        node.connect(BACKEND);
        node.take(Request.Ask.class);
        node.answer(new Reply.Checked(true));

        assertSettlesInFull(granted());
    }

    @Test
    void nobody_was_heard_of() {
        node.on(new Event.CertifiedDead(ONE.process()));
        assertSettlesInFull(granted());
    }

    @Test
    void a_run_that_is_heard_during_the_settle_takes_the_certificate_away() {
        hearRun(7, KEY, 5, ONE);
        granted();
        hearRun(8, KEY, 6, TWO);

        node.on(new Event.CertifiedDead(ONE.process()));
        node.on(new Event.CertifiedDead(TWO.process()));

        assertThat(asksToRun()).isFalse();
    }

    @Test
    void a_hold_that_was_given_up_is_not_started_by_a_certificate() {
        hearRun(7, KEY, 5, ONE);
        Action.Grant granted = granted();
        node.release(granted.hold());
        node.on(new Event.CertifiedDead(ONE.process()));

        assertThat(node.next()).isInstanceOf(Request.Unlock.class);
    }

    @Test
    void what_was_run_by_whoever_hung_up_is_tried_often_for_a_while_and_nothing_else() {
        hearRun(7, KEY, 5, ONE);
        hearRun(8, OTHER_KEY, 6, TWO);
        node.claim(1, KEY);
        node.claim(2, OTHER_KEY);
        node.got();
        long hungUpAt = node.now;

        node.on(new Event.HungUp(ONE.process()));

        List<Long> tries = new ArrayList<>();
        for (long end = node.now + LEASE.nanos(); node.now < end; ) {
            if (node.next() instanceof Request.Try look) {
                if (look.locks().equals(List.of(KEY))) { // at a poll it is both
                    tries.add(node.now - hungUpAt);
                }
                node.answer(node.gotNothing());
            } else if (node.next() instanceof Request.Beat) {
                node.answer(new Reply.Checked(true));
            } else {
                node.now = Math.min(end, node.protocol.wakeAt());
            }
        }
        assertThat(tries).startsWith(0L, MILLI, 2 * MILLI + MILLI / 4).hasSizeBetween(20, 40);
        assertThat(tries.get(tries.size() - 1)).as("the last").isLessThan(6 * SECOND);
    }

    @Test
    void if_one_key_of_a_process_that_hung_up_is_free_its_other_keys_are_tried_at_once() {
        hearRun(7, KEY, 5, ONE);
        hearRun(7, OTHER_KEY, 5, ONE);
        node.claim(1, KEY);
        node.claim(2, OTHER_KEY);
        node.got();
        node.on(new Event.HungUp(ONE.process()));

        node.gotAll();
        node.marked();

        assertThat(node.next()).isEqualTo(new Request.Try(List.of(OTHER_KEY)));
    }

    @Test
    void a_process_is_watched_until_the_last_of_its_keys_is_not_wanted() {
        node.claim(1, KEY);
        node.claim(2, OTHER_KEY);
        hearRun(7, KEY, 5, ONE);
        hearRun(7, OTHER_KEY, 5, ONE);
        assertThat(node.takeProcessesToWatch()).hasValue(Set.of(ONE));

        node.withdraw(1);
        assertThat(node.takeProcessesToWatch()).as("no change").isEmpty();
        node.withdraw(2);
        assertThat(node.takeProcessesToWatch()).hasValue(Set.of());
    }

    @Test
    void no_process_is_watched_after_the_session_has_ended() {
        node.claim(1, KEY);
        hearRun(7, KEY, 5, ONE);
        assertThat(node.takeProcessesToWatch()).hasValue(Set.of(ONE));

        assertThat(node.protocol.on(new Event.Disconnected(Loss.DISCONNECTED), node.now))
                .containsExactly(new Action.Watch(Set.of()));
    }

    @Test
    void what_somebody_runs_again_is_not_tried_often_any_more() {
        hearRun(7, KEY, 5, ONE);
        node.claim(1, KEY);
        node.got();
        node.on(new Event.HungUp(ONE.process()));
        node.got();

        hearRun(8, KEY, 6, TWO);

        node.turn(MILLI);
        assertThat(node.next()).isNull();
        assertThat(node.protocol.wakeAt()).isGreaterThan(node.now + 100 * MILLI);
    }

    @Test
    void who_runs_what_is_wanted_is_named_and_nobody_else() {
        hearRun(7, KEY, 5, ONE);
        assertThat(node.takeProcessesToWatch()).isEmpty();

        node.claim(1, KEY);
        assertThat(node.takeProcessesToWatch()).contains(Set.of(ONE));
        assertThat(node.takeProcessesToWatch()).isEmpty();

        hearRun(8, KEY, 6, TWO);
        assertThat(node.takeProcessesToWatch()).contains(Set.of(TWO));
        hearRun(9, KEY, 7, OWN);
        assertThat(node.takeProcessesToWatch()).as("not this process").contains(Set.of());
        hearRun(8, KEY, 8, TWO);
        node.withdraw(1);
        assertThat(node.takeProcessesToWatch()).contains(Set.of());
    }

    @Test
    void run_says_who_could_be_asked_but_not_of_what_may_outlive_its_process() {
        node.claim(1, KEY, true);
        node.claim(2, OTHER_KEY, false);
        node.gotAll();
        node.marked();
        node.pass(LEASE.settle());

        node.began(5);
        Request.AnnounceTerms ofKey = new Request.AnnounceTerms(List.of(new Request.LockAndToken(KEY, 5)), OWN, false);
        assertThat(node.take(Request.AnnounceTerms.class)).isEqualTo(ofKey);
        node.answer(new Reply.Applied(Set.of(KEY)));
        assertThat(node.take(Request.AnnounceTerms.class))
                .isEqualTo(new Request.AnnounceTerms(List.of(new Request.LockAndToken(OTHER_KEY, 5)), null, false));
        node.answer(new Reply.Applied(Set.of(OTHER_KEY)));

        node.hear(7, "ask");
        assertThat(node.take(Request.AnnounceTerms.class)).isEqualTo(ofKey);
    }

    @Test
    void who_comes_later_is_told_again_once_for_several_at_a_time() {
        node.startable(1, KEY, 5);
        node.hear(7, "ask");
        node.hear(8, "ask");

        Request.AnnounceTerms tell = node.take(Request.AnnounceTerms.class);
        node.answer(new Reply.Applied(Set.of(KEY)));
        assertThat(tell.terms()).containsExactly(new Request.LockAndToken(KEY, 5));
        assertThat(node.next()).isNull();
    }

    @Test
    void who_comes_later_is_told_of_thousands_in_several_statements() {
        Set<LockId> running = new LinkedHashSet<>();
        for (int i = 1; i <= PostgresProtocol.BATCH + 1; i++) {
            LockId lock = LockId.of(i);
            running.add(lock);
            node.hearRun(7, lock, 4);
            node.hearClean(7, lock, 4);
            node.granted(i, lock);
            node.ran(5);
        }
        node.hear(8, "ask");

        Set<LockId> told = new LinkedHashSet<>();
        for (int size : new int[] {PostgresProtocol.BATCH, 1}) {
            List<LockId> some = node.take(Request.AnnounceTerms.class).terms().stream()
                    .map(Request.LockAndToken::lock)
                    .toList();
            assertThat(some).hasSize(size);
            told.addAll(some);
            node.answer(new Reply.Applied(Set.copyOf(some)));
        }
        assertThat(told).isEqualTo(running);
        assertThat(node.next()).isNull();
    }

    private boolean tells() {
        return node.next() instanceof Request.AnnounceTerms;
    }

    @Test
    void a_node_answers_neither_its_own_question_nor_one_while_nothing_runs() {
        node.hear(7, "ask");
        assertThat(tells()).isFalse();
        granted();
        node.hear(7, "ask");
        assertThat(tells()).isFalse();
        node.pass(LEASE.settle());
        node.ran(5);
        node.hear(BACKEND, "ask");
        assertThat(tells()).isFalse();
    }

    @Test
    void what_is_given_back_is_not_told_again() {
        Action.Start startable = node.startable(1, KEY, 5);
        node.hear(7, "ask");
        node.release(startable.hold());

        assertThat(node.next()).isInstanceOf(Request.Clean.class);
        node.cleaned();
        node.got();
        assertThat(node.next()).isNull();
    }

    /** As with run: rule 4. */
    @Test
    void a_tell_that_says_nothing_means_that_the_lock_is_lost() {
        node.startable(1, KEY, 5);
        node.hear(7, "ask");
        node.take(Request.AnnounceTerms.class);
        node.answer(new Reply.Applied(Set.of()));

        assertThat(node.the(Action.Lose.class).why()).isEqualTo(Loss.REVOKED);
    }

    @Test
    void without_a_listener_nothing_is_asked_nor_said() {
        HandTurned deaf = HandTurned.connected();
        assertThat(deaf.takeProcessesToWatch()).isEmpty();
        deaf.startable(1, KEY, 5);
        deaf.hear(7, "ask");
        assertThat(deaf.next()).isNull();
    }

    @Test
    void messages_are_read_and_written_alike_and_a_wrong_address_is_none() {
        String run = "run " + KEY.wire() + " 5 10000 ";
        assertThat(Message.parse(run + AnnouncementFormat.wire(ONE)))
                .isEqualTo(new Message.Run(KEY, 5, 10_000, ONE, false));
        for (String wrong : new String[] {
            "x y", ONE.process().hex() + " db.example:7000", ONE.process().hex()
        }) {
            assertThat(Message.parse(run + wrong)).isEqualTo(new Message.Run(KEY, 5, 10_000));
        }
        assertThat(Message.parse("ask")).isEqualTo(new Message.Ask());
    }

    @Test
    void terms_that_began_together_do_not_share_the_process_that_only_one_has_named() {
        hearRun(7, OTHER_KEY, 5, ONE);
        node.hearRun(7, KEY, 5);
        node.on(new Event.CertifiedDead(ONE.process()));
        assertSettlesInFull(granted());
    }

    @Test
    void a_certificate_proves_the_end_of_the_latest_term_of_a_session() {
        hearRun(7, KEY, 5, ONE);
        hearRun(7, KEY, 6, ONE);
        node.on(new Event.CertifiedDead(ONE.process()));
        assertThat(node.protocol.endedToken(granted().hold())).isEqualTo(6);
    }

    @Test
    void a_run_that_a_new_session_repeats_belongs_to_that_session() {
        hearRun(7, KEY, 5, ONE);
        hearRun(8, KEY, 5, ONE);
        node.hearClean(7, KEY, 5);
        assertSettlesInFull(granted());
    }
}
