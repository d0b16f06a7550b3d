package dev.highlander.postgres.internal.protocol;

import static dev.highlander.postgres.internal.protocol.HandTurned.BACKEND;
import static dev.highlander.postgres.internal.protocol.HandTurned.KEY;
import static dev.highlander.postgres.internal.protocol.HandTurned.LEASE;
import static dev.highlander.postgres.internal.protocol.HandTurned.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.lifeline.Announcement;
import dev.highlander.internal.lifeline.ListenAddress;
import dev.highlander.internal.lifeline.ProcessInstanceId;
import dev.highlander.lock.Loss;
import dev.highlander.postgres.internal.protocol.Presence.Standing;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The server could not do something: what is held stays, and what was to be said is said after the next check. */
final class NotNowTest {
    private static final Reply NOT_NOW = new Reply.NotNow();

    private final HandTurned node = HandTurned.connected();

    /** Nothing else is asked for before the next check, which comes when it would have come. */
    private void awaitCheck() {
        assertThat(node.next()).isNull();
        node.turn(node.protocol.wakeAt() - node.now);
        node.take(Request.Beat.class);
        node.answer(new Reply.Checked(true));
    }

    @Test
    void what_was_taken_is_kept_and_read_of_later() {
        HandTurned keeping = HandTurned.keepingLedger(LEASE);
        keeping.claim(1, KEY);
        keeping.got(KEY);
        keeping.marked();
        keeping.take(Request.Read.class);
        keeping.answer(NOT_NOW);
        assertThat(keeping.next()).isNull();
        assertThat(keeping.nothingTold()).isTrue();

        keeping.nextBeat();
        keeping.answer(new Reply.Checked(true));

        assertThat(keeping.take(Request.Read.class).locks()).containsExactly(KEY);
    }

    @Test
    void what_was_to_begin_begins_later() {
        Action.Grant granted = node.granted(1, KEY);
        node.pass(granted.startNotBefore() - node.now);
        node.take(Request.IssueTokens.class);
        node.answer(NOT_NOW);
        assertThat(node.nothingTold()).isTrue();
        assertThat(node.protocol.standing(KEY)).isEqualTo(Standing.HOLDING);

        awaitCheck();

        node.ran(7);
        assertThat(node.the(Action.Start.class).token()).isEqualTo(7);
    }

    @Test
    void what_has_begun_starts_by_the_reply_to_a_later_run() {
        Action.Grant granted = node.granted(1, KEY);
        node.pass(granted.startNotBefore() - node.now);
        node.began(7);
        node.take(Request.AnnounceTerms.class);
        node.answer(NOT_NOW);
        assertThat(node.nothingTold()).isTrue();

        awaitCheck();

        assertThat(node.take(Request.AnnounceTerms.class).terms()).containsExactly(new Request.LockAndToken(KEY, 7));
        node.answer(new Reply.Applied(Set.of(KEY)));
        assertThat(node.the(Action.Start.class).token()).isEqualTo(7);
    }

    /** Nothing was said of it, but a ledger may have it. */
    @Test
    void what_has_begun_and_is_given_up_is_clean() {
        Action.Grant granted = node.granted(1, KEY);
        node.pass(granted.startNotBefore() - node.now);
        node.began(7);
        node.take(Request.AnnounceTerms.class);
        node.answer(NOT_NOW);

        node.release(granted.hold());

        assertThat(node.take(Request.Clean.class).terms()).containsExactly(new Request.LockAndToken(KEY, 7));
    }

    @Test
    void what_is_given_up_meanwhile_is_given_back_at_once() {
        Action.Grant granted = node.granted(1, KEY);
        node.pass(granted.startNotBefore() - node.now);
        node.take(Request.IssueTokens.class);
        node.answer(NOT_NOW);

        node.release(granted.hold());

        node.unlocked();
        assertThat(node.next()).as("a try").isNull();
        awaitCheck();
        assertThat(node.next()).isInstanceOf(Request.Try.class);
    }

    @Test
    void who_runs_something_is_asked_again_and_told_again() {
        Announcement own = new Announcement(ProcessInstanceId.random(), ListenAddress.parse("10.0.0.1:7000"));
        HandTurned listening = new HandTurned();
        listening.protocol.announcing(() -> own);
        listening.connect();
        listening.take(Request.Ask.class);
        listening.answer(NOT_NOW);
        assertThat(listening.next()).isNull();
        listening.nextBeat();
        listening.answer(new Reply.Checked(true));
        listening.take(Request.Ask.class);
        listening.answer(new Reply.Checked(true));
        listening.startable(1, KEY, 5);

        listening.hear(BACKEND + 1, "ask");
        listening.take(Request.AnnounceTerms.class);
        listening.answer(NOT_NOW);
        listening.nextBeat();
        listening.answer(new Reply.Checked(true));

        assertThat(listening.take(Request.AnnounceTerms.class).terms())
                .isEqualTo(List.of(new Request.LockAndToken(KEY, 5)));
    }

    @Test
    void a_namespace_is_opened_later() {
        HandTurned keeping = HandTurned.keepingLedger(LEASE);
        keeping.pass(LEASE.settle());
        keeping.take(Request.Open.class);
        keeping.answer(NOT_NOW);
        assertThat(keeping.next()).isNull();

        keeping.nextBeat();
        keeping.answer(new Reply.Checked(true));

        assertThat(keeping.next()).isInstanceOf(Request.Open.class);
    }

    @Test
    void a_new_session_begins_anew() {
        node.claim(1, KEY);
        Action.Grant granted = node.granted(1, KEY);
        node.pass(LEASE.settle());
        node.take(Request.IssueTokens.class);
        node.answer(NOT_NOW);
        node.disconnected(Loss.DISCONNECTED);
        node.release(granted.hold());

        node.turn(SECOND);
        node.connect();

        assertThat(node.next()).isInstanceOf(Request.Try.class);
    }
}
