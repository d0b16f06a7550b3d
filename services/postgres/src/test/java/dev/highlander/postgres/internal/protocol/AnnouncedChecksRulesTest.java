package dev.highlander.postgres.internal.protocol;

import static dev.highlander.postgres.internal.protocol.HandTurned.KEY;
import static dev.highlander.postgres.internal.protocol.HandTurned.LEASE;
import static dev.highlander.postgres.internal.protocol.HandTurned.OTHER_KEY;
import static dev.highlander.postgres.internal.protocol.HandTurned.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.postgres.internal.protocol.Request.Says;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Rule 10, step by step: the cases that the simulation rarely or never meets. */
class AnnouncedChecksRulesTest {
    private static final int HOLDER = 7;
    private static final Reply ROOM = new Reply.Checked(true, true);

    private final HandTurned node = new HandTurned();

    private void hearPromise(int sender, LockId lock) {
        node.hear(sender, "run " + lock.wire() + " 5 10000 beats");
    }

    private long settleAfter(long silence) {
        node.pass(silence);
        return node.granted(1, KEY).startNotBefore() - node.now;
    }

    @Test
    void the_settle_counts_from_the_last_beat_of_the_holder_and_of_nobody_else() {
        node.connect();
        hearPromise(HOLDER, KEY);
        hearPromise(HOLDER + 1, OTHER_KEY);
        node.pass(2 * SECOND);
        node.hear(HOLDER, "beat");
        node.pass(SECOND);
        node.hear(HOLDER + 1, "beat");

        assertThat(settleAfter(10 * SECOND)).isEqualTo(LEASE.settle() - 11 * SECOND);
    }

    @Test
    void a_new_promise_does_not_cover_a_term_that_was_quiet_before() {
        node.connect();
        hearPromise(HOLDER, KEY);
        node.hear(HOLDER, "quiet");
        hearPromise(HOLDER, OTHER_KEY);

        assertThat(settleAfter(11 * SECOND)).isEqualTo(LEASE.settle());
    }

    @Test
    void a_holder_that_is_forgotten_is_followed_by_a_full_settle() {
        node.connect();
        hearPromise(HOLDER, KEY);
        for (int other = 1; other <= HeardBeats.MEMORY; other++) {
            hearPromise(HOLDER + other, OTHER_KEY);
        }

        assertThat(settleAfter(11 * SECOND)).isEqualTo(LEASE.settle());
    }

    /** Starts that many keys. The first check has found room. */
    private void hold(int keys) {
        node.protocol.announcingBeats();
        node.on(new Event.Connected(HandTurned.BACKEND, null));
        assertThat(check(ROOM)).as("without a term").isEqualTo(Says.NOTHING);
        node.take(Request.Ask.class);
        node.answer(new Reply.Checked(true));
        for (int key = 42; key < 42 + keys; key++) {
            node.hearClean(HOLDER, LockId.of(key), 1);
            node.startable(key, LockId.of(key), 2);
        }
    }

    private Says check(Reply reply) {
        while (!(node.next() instanceof Request.Beat)) {
            if (node.next() == null) {
                node.turn(node.protocol.wakeAt() - node.now);
            } else {
                node.got();
            }
        }
        Says says = node.take(Request.Beat.class).says();
        node.answer(reply);
        return says;
    }

    private void assertRepeatsItsPromise() {
        Request.AnnounceTerms run = node.take(Request.AnnounceTerms.class);
        assertThat(run.beats()).isTrue();
        assertThat(run.locks()).containsExactly(KEY);
        node.answer(new Reply.Applied(Set.of(KEY)));
    }

    @Test
    void a_holder_says_quiet_once_when_room_runs_out_and_promises_anew_when_it_is_back() {
        hold(1);

        assertThat(check(new Reply.Checked(true, false))).isEqualTo(Says.BEAT);
        assertThat(check(new Reply.Checked(true, false))).isEqualTo(Says.QUIET);
        assertThat(check(ROOM)).isEqualTo(Says.NOTHING);
        assertRepeatsItsPromise();
        assertThat(check(ROOM)).isEqualTo(Says.BEAT);
    }

    @Test
    void a_holder_repeats_its_promise_for_a_node_that_connects() {
        hold(1);

        node.hear(HOLDER, "ask");

        assertRepeatsItsPromise();
        assertThat(node.next()).isNull();
    }

    @Test
    void a_check_that_fails_extends_no_trust_and_quiet_is_tried_well_before_the_next_heartbeat() {
        hold(1);
        node.told();

        assertThat(check(new Reply.NotNow())).isEqualTo(Says.BEAT);
        assertThat(node.protocol.wakeAt() - node.now).isBetween(1L, LEASE.heartbeat() / 2);
        assertThat(check(new Reply.NotNow())).isEqualTo(Says.QUIET);
        assertThat(node.told()).isEmpty();
        assertThat(check(new Reply.Checked(true, false))).isEqualTo(Says.QUIET);
        assertThat(node.told()).singleElement().isInstanceOf(Action.Trust.class);
    }

    @Test
    void a_holder_of_many_keys_is_quiet() {
        hold(PostgresProtocol.MAX_ANNOUNCED_KEYS + 1);

        assertThat(check(ROOM)).isEqualTo(Says.BEAT);
        assertThat(check(ROOM)).isEqualTo(Says.QUIET);
        assertThat(check(ROOM)).isEqualTo(Says.NOTHING);
    }
}
