package dev.highlander.jdbc.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.explore.SimJudge;
import dev.highlander.explore.StepLimit;
import dev.highlander.jdbc.internal.protocol.Request.Tokens;
import dev.highlander.jdbc.internal.protocol.SimTables.State;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Loss;
import dev.highlander.spi.Moment;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One node, step by step, on a table that answers at once unless a test says otherwise. */
final class TableProtocolTest {
    private static final long SECOND = 1_000_000_000L;
    private static final long L = Lease.DEFAULT.nanos();
    private static final Reply NOTES = new Reply.Notes(Map.of("id", "a note"));

    private final StepLimit steps = new StepLimit();
    private final SimTables tables = new SimTables(new Mistakes(), false, L, new SimJudge());
    private int runs;
    private TableProtocol protocol = new TableProtocol(new TableRules(Lease.DEFAULT), () -> "run-" + ++runs);
    private final List<Action> actions = new ArrayList<>();
    private final List<Request> requests = new ArrayList<>();
    private long now = SECOND;
    /** Requests that get no reply; the first one says that nobody knows what came of it. */
    private Predicate<Request> lost = request -> false;
    /** The reply to those requests. A refused one is not executed. */
    private Reply failure = new Reply.None();
    /** Requests that reach another server, where they find no row. */
    private Predicate<Request> strays = request -> false;

    private void on(Event event) {
        steps.count();
        Action.@Nullable Send send = null;
        for (Action action : protocol.on(event, new Moment(now, 0, now / 1000))) {
            actions.add(action);
            send = action instanceof Action.Send next ? next : send;
        }
        if (send != null) {
            requests.add(send.request());
            if (strays.test(send.request())) {
                boolean isRead = send.request() instanceof Request.ReadOwn;
                on(new Event.Replied(send.number(), isRead ? new Reply.Keys(Map.of()) : new Reply.Rows(0)));
                return;
            }
            if (failure instanceof Reply.Refused && lost.test(send.request())) {
                on(new Event.Replied(send.number(), failure));
                return;
            }
            Reply reply = send.request() instanceof Request.ReadNotes || send.request() instanceof Request.Load
                    ? NOTES
                    : tables.execute(send.request(), Set.copyOf(tables.lives()), now);
            on(new Event.Replied(send.number(), lost.test(send.request()) ? failure : reply));
        }
    }

    /** Lets time pass, with a tick whenever one is due. */
    private void pass(long length) {
        long end = now + length;
        while (protocol.wakeAt() <= end) {
            now = Math.max(now, protocol.wakeAt());
            on(new Event.Wake());
        }
        now = end;
    }

    private <T extends Action> List<T> all(Class<T> type) {
        return actions.stream().filter(type::isInstance).map(type::cast).toList();
    }

    private long count(Class<? extends Request> type) {
        return requests.stream().filter(type::isInstance).count();
    }

    private void awaitFirstGrants() {
        on(new Event.Wake());
        pass(2 * L); // the first wait is one of them
    }

    @Test
    void the_first_node_in_an_empty_database_waits_and_then_gets_its_key() {
        on(new Event.Claim(1, "a", "a"));
        long waits = all(Action.Wait.class).get(0).until() - now;
        assertThat(waits).isEqualTo(L / 4 * 5);

        pass(waits - 1);
        assertThat(all(Action.Grant.class)).isEmpty();

        pass(SECOND);
        assertThat(all(Action.Grant.class)).hasSize(1);
    }

    @Test
    void all_notes_are_told_before_a_key_is_granted() {
        on(new Event.NotesWanted());
        on(new Event.Claim(1, "a", "a"));
        awaitFirstGrants();

        assertThat(actions.stream()
                        .filter(action -> action instanceof Action.Recalled || action instanceof Action.Grant))
                .hasSize(2)
                .first()
                .isEqualTo(new Action.Recalled(Map.of("id", "a note")));
    }

    @Test
    void no_key_is_taken_while_reads_of_the_notes_get_no_reply() {
        lost = request -> request instanceof Request.ReadNotes;
        on(new Event.NotesWanted());
        on(new Event.Claim(1, "a", "a"));
        awaitFirstGrants();

        assertThat(count(Request.ReadNotes.class)).isGreaterThan(3);
        assertThat(all(Action.Grant.class)).isEmpty();
        assertThat(protocol.isReady()).isFalse();
    }

    @Test
    void locked_notes_are_waited_for_because_a_key_may_be_paused() {
        failure = new Reply.Refused();
        lost = request -> request instanceof Request.ReadNotes;
        on(new Event.NotesWanted());
        on(new Event.Claim(1, "a", "a"));
        awaitFirstGrants();
        assertThat(all(Action.Grant.class)).isEmpty();
        assertThat(protocol.isReady()).isFalse();

        lost = request -> false;
        pass(L);
        assertThat(all(Action.Grant.class)).hasSize(1);
    }

    @Test
    @Tag("slow")
    void a_node_costs_the_same_with_one_key_and_with_thousands() {
        for (int i = 0; i < 2_000; i++) {
            on(new Event.Claim(i, "key-" + i, "key"));
        }
        awaitFirstGrants();
        assertThat(all(Action.Grant.class)).hasSize(2_000);
        assertThat(count(Request.Take.class)).isEqualTo(4);
        requests.clear();

        pass(10 * L);

        assertThat(requests.size()).isBetween(150, 170); // in 100 seconds
    }

    @Test
    void a_missing_reply_to_a_heartbeat_changes_nothing_and_a_lease_without_one_ends_the_run() {
        on(new Event.Claim(1, "a", "a"));
        awaitFirstGrants();
        lost = request -> request instanceof Request.Beat;

        pass(L / 2);
        assertThat(all(Action.Lose.class)).isEmpty();

        pass(L / 2 + SECOND);
        assertThat(all(Action.Lose.class)).extracting(Action.Lose::why).containsExactly(Loss.EXPIRED);
        assertThat(count(Request.Leave.class)).as("while the child may run").isZero();

        on(new Event.Release(all(Action.Grant.class).get(0).hold()));
        pass(SECOND); // after so many failures it pauses
        assertThat(count(Request.Leave.class)).isEqualTo(1);
    }

    @Test
    void a_reply_that_does_not_come_closes_the_connection_and_the_run_goes_on() {
        on(new Event.Claim(1, "a", "a"));
        awaitFirstGrants();
        now = protocol.wakeAt();
        Action.Send silent = (Action.Send)
                protocol.on(new Event.Wake(), new Moment(now, 0, 0)).get(0);
        now = protocol.wakeAt();

        on(new Event.Wake());
        on(new Event.Replied(silent.number(), new Reply.Rows(0))); // much too late
        pass(3 * L);

        assertThat(all(Action.Disconnect.class)).hasSize(1);
        assertThat(all(Action.Lose.class)).isEmpty();
    }

    @Test
    void a_node_whose_lease_has_run_out_waits_for_a_slow_log_in() {
        on(new Event.Claim(1, "a", "a"));
        awaitFirstGrants();
        lost = request -> true;
        pass(2 * L);
        on(new Event.Release(all(Action.Grant.class).get(0).hold()));
        now = protocol.wakeAt();
        List<Action> first = protocol.on(new Event.Wake(), new Moment(now, 0, 0));
        assertThat(first).hasOnlyElementsOfType(Action.Send.class).hasSize(1);

        now += 4 * SECOND;
        assertThat(protocol.on(new Event.Wake(), new Moment(now, 0, 0))).isEmpty();

        now += 6 * SECOND;
        assertThat(protocol.on(new Event.Wake(), new Moment(now, 0, 0))).startsWith(new Action.Disconnect(10 * SECOND));
    }

    @Test
    void a_key_that_was_taken_although_the_reply_was_lost_is_given_back_and_taken_again() {
        lost = request -> request instanceof Request.Take && count(Request.Take.class) == 1;
        on(new Event.Claim(1, "a", "a"));

        awaitFirstGrants();

        assertThat(all(Action.Grant.class)).hasSize(1);
        long first = ((Request.Take) requests.stream()
                        .filter(Request.Take.class::isInstance)
                        .findFirst()
                        .orElseThrow())
                .keys()
                .get("a")
                .next();
        assertThat(requests).contains(new Request.Release("run-1", Map.of("a", first)));
        assertThat(all(Action.Grant.class).get(0).token()).isGreaterThan(first);
    }

    @Test
    void a_failover_ends_only_the_term_whose_take_it_has_lost() {
        on(new Event.Claim(1, "kept", "kept"));
        awaitFirstGrants();
        on(new Event.Claim(2, "lost", "lost"));

        tables.failOver(now, L / 2);
        pass(L / 5);
        Action.Lose loss = new Action.Lose(all(Action.Grant.class).get(1).hold(), Loss.REVOKED);
        assertThat(all(Action.Lose.class)).containsExactly(loss);
        on(new Event.Release(loss.hold()));

        pass(L);
        assertThat(all(Action.Grant.class)).as("in the second wait").hasSize(2);
        pass(L);
        assertThat(all(Action.Grant.class)).hasSize(3);
        assertThat(all(Action.Lose.class)).containsExactly(loss);
    }

    @Test
    void a_hold_that_outlasts_its_life_blocks_no_other_key_and_leaves_no_proof() {
        on(new Event.Claim(1, "backup", "backup"));
        on(new Event.Claim(2, "relay", "relay"));
        awaitFirstGrants();
        Action.Grant backup = all(Action.Grant.class).get(0);
        lost = request -> true;
        pass(2 * L);
        on(new Event.Release(all(Action.Grant.class).get(1).hold()));
        lost = request -> false;
        actions.clear();

        pass(2 * L);
        assertThat(all(Action.Grant.class)).extracting(Action.Grant::claim).containsExactly(2L);
        pass(1000 * L);
        assertThat(tables.keysOf(backup.life())).containsOnlyKeys("backup");
        assertThat(requests).doesNotContain(new Request.Leave(backup.life()));

        actions.clear();
        on(new Event.Release(backup.hold()));
        pass(L / 5);
        assertThat(all(Action.Grant.class)).extracting(Action.Grant::ended).containsExactly(backup.token());
    }

    @Test
    void a_lost_hold_is_not_released_when_a_second_failover_brings_its_row_back() {
        on(new Event.Claim(1, "relay", "relay"));
        awaitFirstGrants();
        on(new Event.Claim(2, "backup", "backup"));
        SimTables.State withBackup = tables.state();
        tables.failOver(now, L / 2);
        pass(L / 5);
        assertThat(all(Action.Lose.class)).hasSize(1);

        tables.failOver(now, 0);
        tables.restore(withBackup);
        pass(L / 5);
        on(new Event.Release(all(Action.Grant.class).get(0).hold()));
        pass(3 * L);

        assertThat(tables.keysOf("run-1")).containsOnlyKeys("backup");
        assertThat(count(Request.Leave.class)).isZero();
    }

    @Test
    void a_node_that_loses_its_rights_keeps_its_keys_and_ignores_reservations_only_after_a_settle() {
        on(new Event.Claim(1, "a", "a"));
        awaitFirstGrants();
        on(new Event.Rights(false));
        assertThat(lastBeat().freed()).isNegative();

        pass(L / 4 * 5 - 1);
        assertThat(readsReservations()).isTrue();
        pass(1);
        assertThat(readsReservations()).isFalse();
        assertThat(all(Action.Lose.class)).isEmpty();

        on(new Event.Rights(true));
        assertThat(readsReservations()).isTrue();
        pass(L);
        assertThat(lastBeat().freed()).as("while it holds a key").isNegative();
        on(new Event.Release(all(Action.Grant.class).get(0).hold()));
        assertThat(lastBeat().freed()).isNotNegative();
    }

    private Request.Beat lastBeat() {
        return (Request.Beat) requests.stream()
                .filter(Request.Beat.class::isInstance)
                .reduce((earlier, later) -> later)
                .orElseThrow();
    }

    private boolean readsReservations() {
        requests.clear();
        on(new Event.Ask(new Request.ReadReservations(1, List.of("id"))));
        return count(Request.ReadReservations.class) > 0;
    }

    @Test
    void a_node_does_not_back_off_while_a_run_relies_on_a_reservation() {
        failure = new Reply.Refused();
        lost = request -> true;
        on(new Event.Urgency(true));
        pass(5 * L);
        requests.clear();

        pass(L);

        assertThat(count(Request.ReadServer.class)).isEqualTo(10);
    }

    @Test
    void a_holder_stops_at_once_if_the_new_server_refuses_it() {
        on(new Event.Claim(1, "a", "a"));
        awaitFirstGrants();
        failure = new Reply.Refused();
        lost = request -> request instanceof Request.ReadServer;

        tables.failOver(now, 0);
        pass(L / 5);

        assertThat(all(Action.Lose.class)).extracting(Action.Lose::why).containsExactly(Loss.REVOKED);
    }

    @Test
    void an_interrupted_holder_sends_only_heartbeats_and_fifty_in_a_lease() {
        on(new Event.Claim(1, "a", "a"));
        awaitFirstGrants();
        lost = request -> true;
        pass(L / 5);
        requests.clear();

        on(new Event.Ask(new Request.Ask(1, "a")));
        pass(L / 5);

        assertThat(requests).hasSize(10).hasOnlyElementsOfType(Request.Beat.class);
        assertThat(all(Action.Answer.class)).containsExactly(new Action.Answer(1, new Reply.None()));
    }

    @Test
    void a_key_that_names_a_life_only_before_its_move_has_no_previous_term() {
        otherTakes(List.of("a"));
        tables.failOver(now, 0); // a release and later terms may be lost
        on(new Event.Claim(1, "a", "a"));

        other(new Request.Release("other", Map.of("a", 7L)));
        passWhileOtherLives(20);

        assertThat(previousTokens()).containsExactly(OptionalLong.empty());
    }

    @Test
    void a_life_ends_without_a_heartbeat_if_another_server_answers_the_read_of_its_move() {
        failOverWithoutRelease();
        strays = request -> request instanceof Request.ReadOwn;

        pass(L / 5);

        assertThat(tables.keysOf("run-1")).containsKey("released");
        assertThat(all(Action.Trust.class)).extracting(Action.Trust::life).containsOnly("run-2");
        assertThat(all(Action.Lose.class)).extracting(Action.Lose::why).containsExactly(Loss.REVOKED);
    }

    @Test
    void a_move_repeats_a_release_that_another_server_has_answered() {
        failOverWithoutRelease();
        strays = request -> request instanceof Request.Release && count(Request.Release.class) == 1;

        pass(L / 5);

        assertThat(tables.keysOf("run-1")).containsOnlyKeys("kept");
        assertThat(all(Action.Trust.class)).extracting(Action.Trust::life).containsExactly("run-1");
        assertThat(all(Action.Lose.class)).isEmpty();
    }

    /** The new server shows two keys under this node, although other nodes may have held one of them since. */
    private void failOverWithoutRelease() {
        on(new Event.Claim(1, "kept", "kept"));
        on(new Event.Claim(2, "released", "released"));
        awaitFirstGrants();
        on(new Event.Withdraw(2));
        on(new Event.Release(all(Action.Grant.class).get(1).hold()));
        tables.failOver(now, L / 2);
        actions.clear();
        requests.clear();
    }

    @Test
    void with_stop_on_outage_a_restart_takes_all_keys_and_they_come_back_after_the_wait() {
        protocol = new TableProtocol(new TableRules(Lease.DEFAULT, true), () -> "run-" + ++runs);
        on(new Event.Claim(1, "a", "a"));
        awaitFirstGrants();

        tables.failOver(now, 0);
        pass(L / 5);
        assertThat(all(Action.Lose.class)).extracting(Action.Lose::why).containsExactly(Loss.REVOKED);
        on(new Event.Release(all(Action.Grant.class).get(0).hold()));

        pass(L);
        assertThat(all(Action.Grant.class)).hasSize(1);
        pass(L);
        assertThat(all(Action.Grant.class)).hasSize(2);
    }

    @Test
    void a_node_whose_row_has_vanished_waits_although_the_server_is_the_same() {
        on(new Event.Claim(1, "a", "a"));
        awaitFirstGrants();

        tables.restore(new State(0, Map.of(), tables.state().keys(), tables.incarnation(), Set.of()));
        pass(L / 5);
        on(new Event.Release(all(Action.Grant.class).get(0).hold()));

        pass(L);
        assertThat(all(Action.Wait.class)).extracting(Action.Wait::rowsAreLost).containsExactly(false, true);
        assertThat(all(Action.Grant.class)).hasSize(1);
        pass(L);
        assertThat(all(Action.Grant.class)).hasSize(2);
    }

    @Test
    void a_silent_holder_is_fenced_a_settle_after_its_last_beat_was_read_and_that_proves_no_end() {
        awaitFirstGrants();
        otherTakes(List.of("a"));
        on(new Event.Claim(1, "a", "a"));
        passWhileOtherLives(20);
        pass(L / 4 * 5 - 1);
        assertThat(count(Request.Fence.class)).isZero();

        pass(1);
        assertThat(all(Action.Grant.class)).extracting(Action.Grant::ended).containsExactly(0L);
        assertThat(all(Action.Grant.class).get(0).token())
                .as("the clock in milliseconds")
                .isEqualTo(now / 1_000_000);
    }

    @Test
    void a_released_key_proves_the_end_of_its_term_and_a_settled_server_needs_no_wait() {
        otherTakes(List.of("a"));
        other(new Request.Release("other", Map.of("a", 7L)));
        other(new Request.Settle(tables.incarnation()));
        on(new Event.Claim(1, "a", "a"));

        assertThat(all(Action.Grant.class)).extracting(Action.Grant::ended).containsExactly(7L);
    }

    @Test
    void a_life_whose_insert_got_no_reply_is_not_inserted_again() {
        lost = new Request.Enter("run-1")::equals;
        awaitFirstGrants();

        assertThat(requests).containsOnlyOnce(new Request.Enter("run-1"), new Request.Enter("run-2"));
    }

    @Test
    void a_token_that_a_failover_has_lost_is_not_used_again() {
        tables.raiseTokens();
        on(new Event.Claim(1, "kept", "kept"));
        awaitFirstGrants();
        on(new Event.Claim(2, "lost", "lost"));
        Action.Grant first = all(Action.Grant.class).get(1);
        tables.failOver(now, L / 2);
        pass(L / 5);
        on(new Event.Release(first.hold()));
        pass(2 * L);

        assertThat(all(Action.Grant.class).get(2).token()).isEqualTo(first.token() + 1);
    }

    @Test
    void a_holder_stops_within_a_lease_if_its_key_no_longer_names_it() {
        on(new Event.Claim(1, "a", "a"));
        awaitFirstGrants();
        other(new Request.Release("run-1", tables.keysOf("run-1")));
        pass(L);

        assertThat(all(Action.Lose.class)).extracting(Action.Lose::why).containsExactly(Loss.REVOKED);
    }

    @Test
    void a_holder_stops_at_its_next_heartbeat_if_a_dump_was_restored() {
        on(new Event.Claim(1, "a", "a"));
        awaitFirstGrants();
        State dump = tables.state();
        pass(L / 5);
        tables.restore(dump);
        pass(L / 5);

        assertThat(all(Action.Lose.class)).extracting(Action.Lose::why).containsExactly(Loss.REVOKED);
    }

    @Test
    void a_look_lists_a_node_without_the_mark_unless_its_beat_has_stood_still() {
        failure = new Reply.Refused();
        lost = Request.Fence.class::isInstance;
        other(new Request.Enter("other"));
        Reply.NodeRow row = tables.state().nodes().get("other");
        on(new Event.Wake());
        pass(L / 4 * 5 - 1);
        assertThat(isListed(row)).isTrue();

        pass(1);
        assertThat(isListed(row)).isFalse();
        assertThat(isListed(new Reply.NodeRow("other", row.beat() + 1, 0, L))).isTrue();
        assertThat(isListed(new Reply.NodeRow("new", 0, 0, L))).isTrue();
    }

    private boolean isListed(Reply.NodeRow row) {
        Reply read = new Reply.Unmarked(Map.of(row, "unmarked"));
        Action.Send sent = (Action.Send) protocol.on(new Event.Ask(new Request.ReadUnmarked(1)), new Moment(now, 0, 0))
                .get(0);
        actions.clear();
        on(new Event.Replied(sent.number(), read));
        return actions.contains(new Action.Answer(1, read));
    }

    @Test
    void the_repair_of_a_lost_take_releases_no_key_whose_child_runs() {
        on(new Event.Claim(1, "kept", "kept"));
        awaitFirstGrants();
        lost = request -> request instanceof Request.Take && count(Request.Take.class) == 2;
        on(new Event.Claim(2, "b", "b"));
        pass(L);

        assertThat(tables.keysOf("run-1")).containsOnlyKeys("kept", "b");
        assertThat(all(Action.Lose.class)).isEmpty();
    }

    @Test
    void a_first_wait_ends_when_another_node_has_waited_on_the_same_server() {
        on(new Event.Claim(1, "a", "a"));
        other(new Request.Settle(tables.incarnation()));
        pass(SECOND);

        assertThat(all(Action.Grant.class)).hasSize(1);
    }

    @Test
    void a_node_that_closes_still_moves_while_its_child_runs() {
        on(new Event.Claim(1, "a", "a"));
        awaitFirstGrants();
        on(new Event.Close());
        tables.failOver(now, 0);
        pass(2 * L);

        assertThat(all(Action.Lose.class)).isEmpty();
    }

    @Test
    void a_move_forgets_the_holders_that_the_old_server_has_shown() {
        otherTakes(List.of("a"));
        on(new Event.Claim(1, "kept", "kept"));
        on(new Event.Claim(2, "a", "a"));
        passWhileOtherLives(20);
        actions.clear();
        other(new Request.Leave("other"));
        tables.failOver(now, 0); // any number of later terms may be lost
        pass(2 * L);

        assertThat(previousTokens()).containsExactly(OptionalLong.empty());
    }

    @Test
    void an_unused_term_passes_on_that_the_term_before_it_is_unknown() {
        on(new Event.Claim(1, "a", "a"));
        awaitFirstGrants();
        on(new Event.Release(all(Action.Grant.class).get(0).hold(), true));

        assertThat(previousTokens()).containsExactly(OptionalLong.empty(), OptionalLong.empty());
    }

    @Test
    void an_unused_token_counts_as_a_term_if_another_node_gets_it_after_a_failover() {
        awaitFirstGrants();
        on(new Event.Claim(1, "a", "a"));
        Action.Grant unused = all(Action.Grant.class).get(0);
        on(new Event.Withdraw(1));
        on(new Event.Release(unused.hold(), true));
        pass(L / 5);
        tables.failOver(now, L / 2);
        pass(2 * L);

        other(new Request.Enter("other"));
        other(new Request.CreateAndFindFree(Map.of("a", "a")));
        other(new Request.Take("other", tables.incarnation(), 0, Map.of("a", new Tokens(0, unused.token()))));
        on(new Event.Claim(2, "a", "a"));
        pass(2 * L);
        assertThat(previousTokens()).endsWith(OptionalLong.of(unused.token()));
    }

    @Test
    void each_read_of_the_notes_reaches_the_listeners() {
        awaitFirstGrants();
        on(new Event.Ask(new Request.Load(1)));

        assertThat(actions).contains(new Action.Recalled(Map.of("id", "a note")));
    }

    @Test
    void a_holder_that_was_read_before_the_first_poll_names_no_previous_term() {
        failure = new Reply.Refused();
        lost = Request.Poll.class::isInstance;
        otherTakes(List.of("a"));
        on(new Event.Claim(1, "a", "a"));
        other(new Request.Leave("other"));
        lost = request -> false;
        pass(2 * L);

        assertThat(previousTokens()).containsExactly(OptionalLong.empty());
    }

    @Test
    void a_new_claim_waits_for_the_lost_hold_of_a_withdrawn_one() {
        on(new Event.Claim(1, "a", "a"));
        awaitFirstGrants();
        on(new Event.Withdraw(1));
        lost = request -> true;
        pass(2 * L);
        lost = request -> false;
        on(new Event.Claim(2, "a", "a"));
        pass(3 * L);

        assertThat(all(Action.Grant.class)).hasSize(1);
    }

    @Test
    void a_release_does_not_bring_back_the_mark_of_a_node_without_rights() {
        on(new Event.Rights(false));
        on(new Event.Claim(1, "a", "a"));
        awaitFirstGrants();
        on(new Event.Release(all(Action.Grant.class).get(0).hold()));

        assertThat(lastBeat().freed()).isEqualTo(-2);
    }

    /** Lets another run take the keys, each with the token 7. */
    private void otherTakes(List<String> keys) {
        Map<String, String> names = new TreeMap<>();
        Map<String, Tokens> tokens = new TreeMap<>();
        for (String key : keys) {
            names.put(key, key);
            tokens.put(key, new Tokens(0, 7));
        }
        other(new Request.Enter("other"));
        other(new Request.CreateAndFindFree(names));
        other(new Request.Take("other", tables.incarnation(), 0, tokens));
    }

    private void other(Request request) {
        tables.execute(request, Set.copyOf(tables.lives()), now);
    }

    private void passWhileOtherLives(int seconds) {
        for (int i = 0; i < seconds; i++) {
            other(new Request.Beat("other", tables.incarnation(), 0, now, 0));
            pass(SECOND);
        }
    }

    private List<OptionalLong> previousTokens() {
        return all(Action.Grant.class).stream().map(Action.Grant::previous).toList();
    }

    @Test
    void a_standby_knows_the_term_that_it_has_waited_for() {
        otherTakes(List.of("a"));
        on(new Event.Claim(1, "a", "a"));
        passWhileOtherLives(3);

        other(new Request.Leave("other"));
        pass(2 * L);

        assertThat(previousTokens()).containsExactly(OptionalLong.of(7));
    }

    @Test
    void a_row_from_before_a_failover_names_no_previous_term() {
        otherTakes(List.of("held", "free"));
        other(new Request.Release("other", Map.of("free", 7L)));
        tables.failOver(now, 0); // any number of later terms may be lost

        on(new Event.Claim(1, "held", "held"));
        on(new Event.Claim(2, "free", "free"));
        pass(3 * L);

        assertThat(previousTokens()).containsExactly(OptionalLong.empty(), OptionalLong.empty());
    }

    @Test
    void a_take_whose_reply_was_lost_is_not_named_as_the_previous_term() {
        lost = request -> request instanceof Request.Take && count(Request.Take.class) == 1;
        otherTakes(List.of("a"));
        on(new Event.Claim(1, "a", "a"));
        passWhileOtherLives(3);

        other(new Request.Leave("other"));
        pass(3 * L);

        assertThat(previousTokens()).containsExactly(OptionalLong.empty());
    }

    @Test
    @Tag("slow")
    void a_thousand_keys_cost_a_standby_and_a_holder_as_many_requests_as_one() {
        assertThat(new TableProtocolTest().idleRequests(1000)).isEqualTo(new TableProtocolTest().idleRequests(1));
    }

    /** The requests of five leases as a standby, and of five as the holder. */
    private List<Integer> idleRequests(int count) {
        List<String> keys = IntStream.range(0, count).mapToObj(i -> "key-" + i).toList();
        otherTakes(keys);
        IntStream.range(0, count).forEach(i -> on(new Event.Claim(i + 1, keys.get(i), keys.get(i))));
        passWhileOtherLives(20);
        requests.clear();
        passWhileOtherLives(50);
        int asStandby = requests.size();

        other(new Request.Leave("other"));
        pass(L);
        assertThat(all(Action.Grant.class)).hasSize(count);
        requests.clear();
        pass(5 * L);
        return List.of(asStandby, requests.size());
    }

    @Test
    void a_node_whose_takes_are_refused_is_not_ready_and_backs_off() {
        failure = new Reply.Refused();
        lost = request -> request instanceof Request.Take;
        on(new Event.Claim(1, "a", "a"));
        awaitFirstGrants();
        pass(2 * L);
        requests.clear();

        for (int i = 0; i < 100; i++) {
            pass(SECOND);
            assertThat(protocol.isReady()).isFalse();
        }
        assertThat(count(Request.Take.class)).as("once a lease").isEqualTo(10);

        lost = request -> false;
        pass(L);
        assertThat(protocol.isReady()).isTrue();
    }

    @Test
    void a_node_that_is_refused_at_its_start_backs_off() {
        failure = new Reply.Refused();
        lost = request -> request instanceof Request.Enter;
        awaitFirstGrants();
        requests.clear();

        pass(10 * L);

        assertThat(count(Request.Enter.class)).as("once a lease").isEqualTo(10);
    }

    @Test
    void questions_without_end_delay_no_heartbeat() {
        on(new Event.Claim(1, "a", "a"));
        awaitFirstGrants();
        long end = now + 3 * L;
        long question = 0;
        List<Action> next = protocol.on(new Event.Ask(new Request.Ask(++question, "a")), new Moment(now, 0, 0));
        while (now < end) {
            assertThat(next).noneMatch(Action.Lose.class::isInstance);
            Action.Send send = next.stream()
                    .filter(Action.Send.class::isInstance)
                    .map(Action.Send.class::cast)
                    .findFirst()
                    .orElseThrow();
            now += SECOND / 10;
            Reply reply = tables.execute(send.request(), Set.copyOf(tables.lives()), now);
            List<Action> before = protocol.on(new Event.Ask(new Request.Ask(++question, "a")), new Moment(now, 0, 0));
            assertThat(before).isEmpty();
            next = protocol.on(new Event.Replied(send.number(), reply), new Moment(now, 0, 0));
        }
    }

    @Test
    void one_read_answers_the_loads_that_wait_but_none_that_came_after_it_was_sent() {
        awaitFirstGrants();
        Action.Send first = (Action.Send) protocol.on(new Event.Ask(new Request.Load(1)), new Moment(now, 0, 0))
                .get(0);
        on(new Event.Ask(new Request.Load(2)));
        on(new Event.Ask(new Request.Load(3)));
        Reply outdated = new Reply.Notes(Map.of());

        on(new Event.Replied(first.number(), outdated));

        assertThat(all(Action.Answer.class))
                .containsExactly(
                        new Action.Answer(1, outdated), new Action.Answer(2, NOTES), new Action.Answer(3, NOTES));
        assertThat(count(Request.Load.class)).isEqualTo(1);
    }

    @Test
    void loads_that_wait_for_a_lock_delay_no_heartbeat_and_starve_no_other_request() {
        on(new Event.Claim(1, "a", "a"));
        awaitFirstGrants();
        List<Action> seen = new ArrayList<>();
        long question = 0;
        Action.@Nullable Send send = null;
        for (long end = now + 3 * L; now < end; now += SECOND / 100) {
            Event event = ++question == 2 ? new Event.Claim(2, "b", "b") : new Event.Ask(new Request.Load(question));
            List<Action> next = new ArrayList<>(protocol.on(event, new Moment(now, 0, 0)));
            if (send != null) {
                boolean isLoad = send.request() instanceof Request.Load;
                now += isLoad ? Lease.DEFAULT.margin() : 0;
                Reply reply =
                        isLoad ? new Reply.Refused() : tables.execute(send.request(), Set.copyOf(tables.lives()), now);
                next.addAll(protocol.on(new Event.Replied(send.number(), reply), new Moment(now, 0, 0)));
            }
            send = null;
            for (Action action : next) {
                send = action instanceof Action.Send another ? another : send;
            }
            seen.addAll(next);
        }

        assertThat(seen).noneMatch(Action.Lose.class::isInstance).anyMatch(Action.Answer.class::isInstance);
        assertThat(seen).filteredOn(Action.Trust.class::isInstance).hasSizeGreaterThanOrEqualTo(10);
        assertThat(seen).filteredOn(Action.Grant.class::isInstance).hasSize(1);
    }

    @Test
    void a_replace_whose_reply_is_lost_fails_and_is_not_sent_again() {
        awaitFirstGrants();
        Action.Send sent = (Action.Send)
                protocol.on(new Event.Ask(new Request.Replace(1, "id", "", "paused")), new Moment(now, 0, 0))
                        .get(0);

        on(new Event.Replied(sent.number(), new Reply.None()));
        pass(L);

        assertThat(all(Action.Answer.class)).containsExactly(new Action.Answer(1, new Reply.None()));
        assertThat(count(Request.Replace.class)).isZero();
    }

    @Test
    void a_question_fails_while_the_database_is_out_of_reach() {
        lost = request -> true;

        on(new Event.Ask(new Request.Ask(1, "a")));

        assertThat(all(Action.Answer.class)).containsExactly(new Action.Answer(1, new Reply.None()));
    }

    @Test
    void a_deleted_key_is_taken_after_three_first_waits_with_a_token_above_the_deleted_one() {
        long raised = Long.MAX_VALUE / 2;
        otherTakes(List.of("a"));
        replaceKeys(Map.of("a", new SimTables.KeyRow("other", raised)));
        on(new Event.Claim(1, "a", "a"));
        passWhileOtherLives(20);

        on(new Event.Withdraw(1)); // as after a step-down
        replaceKeys(Map.of());
        on(new Event.Claim(2, "a", "a"));
        passWhileOtherLives(37);
        assertThat(all(Action.Grant.class)).isEmpty();
        assertThat(all(Action.Doubt.class)).hasSize(1);

        passWhileOtherLives(11);
        assertThat(all(Action.Grant.class)).extracting(Action.Grant::token).containsExactly(raised + 1);
        assertThat(previousTokens()).containsExactly(OptionalLong.empty());
    }

    private void replaceKeys(Map<String, SimTables.KeyRow> keys) {
        SimTables.State rows = tables.state();
        tables.restore(new SimTables.State(now, rows.nodes(), keys, rows.settled(), rows.deleted()));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 11})
    void the_keys_of_a_deleted_life_are_taken_as_after_its_death(int silentSeconds) {
        otherTakes(List.of("a"));
        on(new Event.Claim(1, "a", "a"));
        passWhileOtherLives(20);
        pass(silentSeconds * SECOND);

        other(new Request.Fence("other", tables.state().nodes().get("other").beat()));
        pass((11 - silentSeconds) * SECOND);
        assertThat(all(Action.Grant.class)).isEmpty();

        pass(3 * SECOND);
        assertThat(all(Action.Grant.class)).hasSize(1);
    }
}
