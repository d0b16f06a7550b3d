package dev.highlander.store.internal.protocol;

import static dev.highlander.store.internal.protocol.SimWorld.L;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Loss;
import dev.highlander.lock.Namespace;
import dev.highlander.spi.Moment;
import dev.highlander.store.spi.Content;
import dev.highlander.store.spi.Item;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When one node stops, goes on or waits. The test makes the writes of another node by hand. */
final class OneNodeTest {
    private static final String KEY = "relay";
    private static final long STEP = L / 100;
    private static final long Q = Lease.DEFAULT.settle();

    /** Is above the clock, so the next token can only follow from it. */
    private static final long HIGH_TOKEN = 1L << 40;

    private final List<Action> heard = new ArrayList<>();
    private final WriteFactory other = writesOf(Namespace.DEFAULT.name());
    private StoreProtocol node = node(false, 1);
    private SimRecords records = SimRecords.NONE;
    private SimRecords shown;
    private long now = 1000 * L;
    private long ids;
    private long view;
    private boolean isDown;
    private Predicate<Action.Write> fails = write -> false;

    @Test
    void a_key_is_taken_back_with_all_facts_of_its_take() {
        node.announce("a process");
        hold(false);
        Content taken = records.get(KEY).content();

        records = SimRecords.NONE;
        pass(STEP);

        assertThat(heard.stream().<Class<?>>map(Action::getClass))
                .containsSubsequence(Action.Interrupt.class, Action.Extend.class)
                .doesNotContain(Action.Lose.class, Action.Grant.class);
        Content back = records.get(KEY).content();
        assertThat(List.of(ParsedRecord.TOKEN, ParsedRecord.PREVIOUS, ParsedRecord.ANNOUNCEMENT))
                .allSatisfy(fact ->
                        assertThat(back.fact(fact)).isEqualTo(taken.fact(fact)).isNotEmpty());
        assertThat(back.since()).isEqualTo(taken.since());
    }

    /** One single write creates the new life. */
    @ParameterizedTest
    @CsvSource({"1,0,201", "25,8,1", "250,2,1"})
    @Tag("slow")
    void a_hundred_keys_are_taken_back_in_as_few_requests_as_the_store_allows(int size, int batches, int singles) {
        holdHundredKeys(size);

        records = SimRecords.NONE;
        pass(STEP);

        assertThat(all(Action.Batch.class)).hasSize(batches);
        assertThat(all(Action.Write.class)).hasSize(singles);
        assertThat(all(Action.Extend.class)).hasSize(100);
    }

    @Test
    @Tag("slow")
    void a_heartbeat_waits_behind_no_more_than_eight_batches() {
        holdHundredKeys(5);
        List<String> keys = records.items().keySet().stream()
                .filter(name -> name.startsWith(KEY))
                .toList();

        node.changed(view, List.of(), keys, now);
        heard.addAll(node.step(moment()));
        now += Lease.DEFAULT.heartbeat();
        heard.addAll(node.step(moment()));

        assertThat(all(Action.Batch.class))
                .hasSize(8)
                .allMatch(batch -> ((Action.Batch) batch).writes().size() == 5);
        assertThat(all(Action.Write.class))
                .singleElement()
                .matches(write -> node.isOwnLife(((Action.Write) write).name()));
    }

    @Test
    void an_answered_batch_is_not_repeated_while_its_view_is_under_way() {
        holdHundredKeys(100);
        node.changed(view, List.of(), List.of(KEY + 1, KEY + 2), now);
        node.step(moment()).forEach(this::carryOut);

        now += L / 10;
        heard.addAll(node.step(moment()));

        assertThat(all(Action.Batch.class)).hasSize(1);
    }

    @Test
    void a_second_loss_does_not_wait_for_the_view_of_a_batch() {
        holdHundredKeys(100);
        node.changed(view, List.of(), List.of(KEY + 1, KEY + 2), now);
        node.step(moment()).forEach(this::carryOut);
        heard.clear();

        records = SimRecords.NONE;
        pass(STEP);

        assertThat(all(Action.Extend.class)).hasSize(100);
    }

    @Test
    @Tag("slow")
    void a_holder_creates_other_keys_only_when_its_own_are_back() {
        holdHundredKeys(250);
        node.claim(101, KEY, KEY, false, true);

        records = SimRecords.NONE;
        pass(STEP);

        assertThat(read(KEY).content().written())
                .isGreaterThan(read(KEY + 100).content().written());
    }

    private void holdHundredKeys(int batchSize) {
        node = node(false, batchSize);
        for (int claim = 1; claim <= 100; claim++) {
            node.claim(claim, KEY + claim, KEY + claim, false, true);
        }
        pass(2 * Q);
        heard.clear();
    }

    @Test
    void a_node_that_closes_takes_its_key_back_and_then_frees_it() {
        hold(false);
        node.close();
        records = SimRecords.NONE;
        pass(2 * L);
        node.release(1, false, now);
        pass(STEP);

        assertThat(all(Action.Lose.class)).isEmpty();
        assertThat(node.isFinished()).isTrue();
        assertThat(read(KEY).isSealed()).isTrue();
        assertThat(read(KEY).life()).isEmpty();
    }

    @Test
    void a_node_hurries_until_the_stop_begins_and_takes_nothing_back_after_that() {
        hold(false);
        records = SimRecords.NONE;
        isDown = true;
        pass(3 * L / 10);
        assertThat(all(Action.Follow.class)).hasSize(15);
        assertThat(all(Action.Lose.class)).isEmpty();

        pass(3 * L / 10);
        assertThat(all(Action.Lose.class)).containsExactly(new Action.Lose(1, Loss.EXPIRED));

        heard.clear();
        pass(L / 5);
        assertThat(all(Action.Follow.class)).hasSize(2);
        isDown = false;
        pass(L);
        assertThat(records.get(KEY)).isNull();
    }

    @ParameterizedTest
    @CsvSource({"true,false,true", "true,false,false", "false,true,true", "false,true,false"})
    void a_shared_key_and_the_setting_stop_at_once(boolean isShared, boolean stopsOnOutage, boolean losesKey) {
        node = node(stopsOnOutage, 1);
        hold(isShared);
        records = records.without(losesKey ? KEY : read(KEY).life());
        assertLostAtOnce();
    }

    @Test
    void an_edit_stops_at_once() {
        hold(false);
        write(new Action.Replace(records.get(KEY), new Content("", 0, 0, 0, Map.of())));
        assertLostAtOnce();
    }

    @Test
    void a_later_term_stops_at_once() {
        hold(false);
        ParsedRecord key = read(KEY);
        write(other.take(key, new Contest(KEY, KEY, false), new Life("b", moment()), key.token() + 1, 0, "", moment()));
        assertLostAtOnce();
    }

    @Test
    void a_life_that_another_node_has_ended_stops_at_once() {
        hold(false);
        write(other.over(records.get(read(KEY).life()), moment()));
        assertLostAtOnce();
    }

    @ParameterizedTest
    @CsvSource({"relay,false,reports,1", "relay,false,default,4", "relay,true,reports,4", "'#7',false,reports,4"})
    void a_new_key_waits_for_the_leases_of_all_who_may_use_it(
            String key, boolean isShared, String namespace, int waits) {
        write(writesOf(namespace).newLife(new Life("b", moment()), moment()));
        node.claim(1, KEY, key, isShared, true);
        assertGrantedAfter(waits * Q);
    }

    /** Such a stand-in is left when a neighbour has taken its key back. */
    @Test
    void a_named_key_does_not_wait_for_a_stand_in_that_no_key_names() {
        write(new Action.Create(
                RecordNames.ofLife("b"), new Content("b", 0, 0, 0, Map.of(ParsedRecord.LEASE, "600000"))));
        node.claim(1, KEY, KEY, false, true);
        assertGrantedAfter(Q);
    }

    @Test
    void a_lease_no_longer_counts_when_its_life_is_over() {
        Item life = write(other.newLife(new Life("b", moment()), moment()));
        node.claim(1, KEY, KEY, false, true);
        pass(2 * Q);
        write(other.over(life, moment()));
        assertGrantedAfter(0);
    }

    @Test
    void a_lease_counts_for_a_settle_after_its_life_has_vanished() {
        Item life = write(other.newLife(new Life("b", moment()), moment()));
        pass(STEP);
        records = records.without(life.name());
        pass(2 * Q);
        node.claim(1, KEY, KEY, false, true);
        assertGrantedAfter(2 * Q);
    }

    @ParameterizedTest
    @CsvSource({"elector,12,true", "elector,13,false", "'',1,false"})
    void another_elector_with_a_short_duration_is_reported(String holder, long seconds, boolean isReported) {
        write(new Action.Create(KEY, new Content(holder, 0, 0, seconds, Map.of())));
        node.claim(1, KEY, KEY, true, true);
        pass(STEP);
        assertThat(heard.contains(new Action.ShortLease(KEY, seconds))).isEqualTo(isReported);
    }

    @Test
    void a_held_key_is_taken_when_the_last_heartbeat_has_stood_still_and_that_proves_no_end() {
        Life holder = otherHolds("");
        pass(L);
        write(other.heartbeat(holder, records.get(holder.name), "", moment()));

        assertGrantedAfter(4 * Q);
        assertThat(grant().ended()).isZero();
        assertThat(grant().previous()).hasValue(HIGH_TOKEN);
        assertThat(grant().token()).isEqualTo(HIGH_TOKEN + 1);
        pass(5 * Q);
        assertThat(records.get(holder.name)).isNull();
    }

    @Test
    void a_deleted_life_frees_its_key_only_after_its_stand_in_has_stood_still() {
        Life holder = otherHolds("");
        records = records.without(holder.name);
        assertGrantedAfter(4 * Q);
    }

    @ParameterizedTest
    @CsvSource({"over,true", "lease,1"})
    void an_edit_of_a_life_shortens_no_wait(String fact, String value) {
        Life holder = otherHolds("");
        pass(L);
        edit(holder.name, fact, value);
        assertGrantedAfter(4 * Q);
    }

    @Test
    void an_edited_key_proves_nothing_even_with_a_certificate() {
        Life holder = otherHolds("b process");
        pass(STEP);
        edit(KEY, ParsedRecord.LIFE, "");
        records = records.without(holder.name);
        node.certified("b process");

        assertGrantedAfter(4 * Q);
        assertThat(grant().ended()).isZero();
        assertThat(grant().previous()).isEmpty();
    }

    @Test
    void a_released_key_is_taken_at_once_and_proves_the_end_of_its_term() {
        otherHolds("");
        write(other.release(read(KEY), 5, moment()));

        assertGrantedAfter(0);
        assertThat(grant().ended()).isEqualTo(HIGH_TOKEN);
        assertThat(grant().previous()).hasValue(5);
    }

    @Test
    void only_the_certificate_of_the_announced_processes_frees_a_key() {
        otherHolds("b process");
        pass(STEP);
        node.certified("c process");
        node.certified("");
        pass(STEP);
        assertThat(heard).contains(new Action.Watch(Set.of("b process")));

        node.certified("b process");
        assertGrantedAfter(0);
        assertThat(grant().ended()).isEqualTo(HIGH_TOKEN);
    }

    @Test
    void a_take_is_not_granted_if_its_guard_was_replaced_meanwhile() {
        node.announce("first guard");
        fails = write -> {
            if (write instanceof Action.Replace && write.name().equals(KEY)) {
                node.announce("second guard");
            }
            return false;
        };
        hold(false);
        assertThat(read(KEY).content().fact(ParsedRecord.ANNOUNCEMENT)).isEqualTo("second guard");
    }

    @Test
    void a_child_that_may_outlive_its_process_is_not_announced() {
        node.announce("a process");
        node.claim(1, KEY, KEY, false, false);
        assertGrantedAfter(Q);
        assertThat(read(KEY).content().fact(ParsedRecord.ANNOUNCEMENT)).isEmpty();
    }

    @Test
    void a_released_token_never_runs_again_and_the_next_one_follows_the_clock() {
        hold(false);
        long token = read(KEY).token();
        node.release(1, false, now);

        assertGrantedAfter(STEP);
        assertThat(grant().token()).isEqualTo((now - STEP) / 1_000_000);
        assertThat(grant().previous()).hasValue(token);
    }

    @Test
    void a_withdrawn_claim_gets_no_key() {
        node.claim(1, KEY, KEY, false, true);
        pass(L);
        node.withdraw(1);
        pass(L);
        assertThat(all(Action.Grant.class)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_life_without_heartbeats_ends_with_its_lease_and_is_over_only_when_its_child_is_down(
            boolean hasTakenKeyBack) {
        hold(false);
        if (hasTakenKeyBack) {
            records = records.without(read(KEY).life());
            pass(L);
            heard.clear();
        }
        String life = read(KEY).life();
        long deadline = read(life).content().written() * 1000 + L;
        fails = write -> true;
        pass(deadline - now);
        assertThat(heard).contains(new Action.Interrupt(1));
        assertThat(all(Action.Lose.class)).isEmpty();
        assertThat(node.isReady()).isFalse();
        assertThat(node.unmarkedNodes(moment())).isEmpty();
        assertThat(node.wakeAt()).isEqualTo(deadline);

        fails = write -> false;
        pass(L / 5);
        assertThat(all(Action.Lose.class)).containsExactly(new Action.Lose(1, Loss.EXPIRED));
        assertThat(all(Action.Extend.class)).isEmpty();
        assertThat(read(life).isOver()).isFalse();

        node.release(1, false, now);
        pass(STEP);
        assertThat(read(life).isOver()).isTrue();
    }

    @Test
    void a_shared_key_is_not_trusted_beyond_its_last_renewal() {
        hold(true);
        long renewed = read(KEY).content().written() * 1000;
        assertThat(renewed).isGreaterThanOrEqualTo(now - L / 5);
        assertThat(read(KEY).content().seconds())
                .as("the wait of the other elector")
                .isEqualTo(13);
        fails = write -> write.name().equals(KEY);
        pass(2 * L);

        assertThat(all(Action.Extend.class))
                .allMatch(each -> ((Action.Extend) each).from().at() <= renewed);
    }

    @Test
    void a_shared_key_waits_for_the_duration_of_the_other_elector() {
        write(new Action.Create(KEY, new Content("elector", 0, 0, 20, Map.of())));
        node.claim(1, KEY, KEY, true, true);
        assertGrantedAfter(2 * Q);
    }

    @Test
    void a_look_lists_a_node_without_the_mark_until_its_life_stands_still() {
        node = new StoreProtocol(
                new StoreRules(Lease.DEFAULT), new Identity("a", Namespace.DEFAULT, false, true), () -> "a");
        otherHolds("");
        assertThat(node.unmarkedNodes(moment())).isEmpty();
        pass(4 * Q - STEP);
        assertThat(node.unmarkedNodes(moment())).hasValue(List.of("b"));
        pass(STEP);
        assertThat(node.unmarkedNodes(moment())).hasValue(List.of());
    }

    @Test
    void a_life_that_another_node_has_ended_gets_no_further_key() {
        hold(false);
        String ended = read(KEY).life();
        write(other.over(records.get(ended), moment()));
        pass(STEP);
        node.release(1, false, now);

        assertGrantedAfter(STEP);
        assertThat(read(KEY).life()).isNotEqualTo(ended);
    }

    @Test
    void texts_travel_with_heartbeats_and_are_told_once() {
        Life holder = otherHolds("");
        pass(STEP);
        write(other.heartbeat(holder, records.get(holder.name), "0\npause", moment()));
        pass(STEP);
        write(other.heartbeat(holder, records.get(holder.name), "0\npause\nresume", moment()));
        node.say("receipt");
        pass(L);

        assertThat(all(Action.Told.class))
                .containsExactly(new Action.Told("pause"), new Action.Told("resume"), new Action.Told("receipt"));
    }

    @ParameterizedTest
    @CsvSource({"1,5,1", "1,9,0", "10,5,5"})
    void texts_stay_for_a_slow_view_unless_they_are_many(int said, int tenthsOfALease, int kept) {
        hold(false);
        for (int i = 0; i < said; i++) {
            node.say("x".repeat(3000));
        }
        pass(tenthsOfALease * L / 10);

        ParsedRecord life = read(read(KEY).life());
        assertThat(new Mailbox().hear(life.name(), life.content().fact(ParsedRecord.SAID)))
                .hasSize(kept);
    }

    @Test
    void a_take_is_never_granted_once_its_release_was_sent() {
        node.announce("first guard");
        node.claim(1, KEY, KEY, false, true);
        fails = write -> {
            if (write instanceof Action.Replace replace && write.name().equals(KEY)) {
                boolean isRelease = replace.content().fact(ParsedRecord.LIFE).isEmpty();
                node.announce(isRelease ? "first guard" : "second guard");
                return isRelease;
            }
            return false;
        };
        pass(2 * Q);
        assertThat(all(Action.Grant.class)).isEmpty();
    }

    /** Otherwise the next holder misses the record of this term, and does not run the ticks that are due. */
    @ParameterizedTest
    @CsvSource({"false,false", "true,false", "false,true"})
    void a_take_that_is_given_up_before_its_view_is_not_the_previous_term(boolean closes, boolean releaseFails) {
        sendTakeAfterTerm(5);
        fails = write -> releaseFails && write.name().equals(KEY);

        if (closes) {
            node.close();
        } else {
            node.withdraw(1);
        }
        node.step(moment()).forEach(this::carryOut);
        pass(STEP);
        fails = write -> false;
        pass(L);

        assertThat(read(KEY).token()).isEqualTo(HIGH_TOKEN + 1);
        assertThat(read(KEY).life()).isEmpty();
        assertThat(read(KEY).previous()).isEqualTo(5);
        assertThat(node.isFinished()).isEqualTo(closes);
    }

    @Test
    void a_take_that_no_view_shows_does_not_keep_a_node_from_closing() {
        fails = write -> write.name().equals(KEY);
        sendTakeAfterTerm(5);

        node.close();
        pass(L / 10 + STEP);

        assertThat(node.isFinished()).isTrue();
    }

    private void sendTakeAfterTerm(long previous) {
        otherHolds("");
        pass(STEP);
        write(other.release(read(KEY), previous, moment()));
        records.show(node, view, shown, now);
        shown = records;
        node.step(moment()).forEach(this::carryOut);
    }

    @Test
    void a_new_claim_waits_for_the_lost_hold_of_a_withdrawn_one() {
        hold(false);
        node.withdraw(1);
        edit(KEY, ParsedRecord.LIFE, "");
        assertLostAtOnce();

        node.claim(2, KEY, KEY, false, true);
        pass(2 * Q);
        assertThat(all(Action.Grant.class)).isEmpty();
    }

    /** Another elector takes a key without a holder at once, and a view knows a heartbeat only by the time of its write. */
    @Test
    void a_take_names_its_holder_and_its_whole_lease_and_each_write_has_a_time_of_its_own() {
        Life holder = otherHolds("");
        assertThat(read(KEY).content().holder()).isEqualTo("b_b");
        assertThat(read(KEY).lease()).isEqualTo(4 * L);
        assertThat(read(KEY).content().written())
                .isGreaterThan(read(holder.name).content().written());
    }

    @Test
    void a_new_list_of_the_same_versions_begins_no_new_wait() {
        otherHolds("");
        pass(Q);
        node.viewEnded(view, now);
        assertGrantedAfter(3 * Q);
    }

    @Test
    void an_edited_key_waits_for_the_lease_in_it_even_if_its_life_was_never_seen() {
        Life holder = otherHolds("");
        edit(KEY, ParsedRecord.LIFE, "");
        records = records.without(holder.name);
        assertGrantedAfter(4 * Q);
    }

    @Test
    void a_key_has_the_name_under_which_all_versions_look_for_it() {
        assertThat(RecordNames.ofKey(Key.of(KEY), Namespace.DEFAULT)).matches("highlander-key-relay-[0-9a-f]{32}");
    }

    /** The other node holds the key, and this one claims it. */
    private Life otherHolds(String announcement) {
        Life life = new Life("b", moment());
        Contest contest = new Contest(KEY, KEY, false);
        write(other.heartbeat(life, write(other.newLife(life, moment())), "", moment()));
        write(other.newKey(contest, moment()));
        write(other.take(read(KEY), contest, life, HIGH_TOKEN, 0, announcement, moment()));
        node.claim(1, KEY, KEY, false, true);
        return life;
    }

    private void edit(String name, String fact, String value) {
        write(new Action.Replace(records.get(name), SimRecords.edited(read(name).content(), fact, value)));
    }

    private Action.Grant grant() {
        return (Action.Grant) all(Action.Grant.class).get(0);
    }

    private StoreProtocol node(boolean stopsOnOutage, int batchSize) {
        Identity identity = new Identity("a", Namespace.DEFAULT, false);
        return new StoreProtocol(new StoreRules(Lease.DEFAULT, stopsOnOutage, batchSize), identity, () -> "a" + ++ids);
    }

    /** The writes of another node, whose lease is four times as long. */
    private static WriteFactory writesOf(String namespace) {
        return new WriteFactory(
                new StoreRules(Lease.of(Duration.ofNanos(4 * L))), new Identity("b", new Namespace(namespace), false));
    }

    private void hold(boolean isShared) {
        node.claim(1, KEY, KEY, isShared, true);
        pass(2 * Q);
        assertThat(all(Action.Grant.class)).hasSize(1);
        heard.clear();
    }

    private void assertGrantedAfter(long time) {
        pass(time);
        assertThat(all(Action.Grant.class)).isEmpty();
        pass(STEP);
        assertThat(all(Action.Grant.class)).hasSize(1);
    }

    private void assertLostAtOnce() {
        pass(STEP);
        assertThat(all(Action.Lose.class)).containsExactly(new Action.Lose(1, Loss.REVOKED));
    }

    private List<Action> all(Class<? extends Action> kind) {
        return heard.stream().filter(kind::isInstance).toList();
    }

    private Moment moment() {
        return new Moment(now, 0, now / 1000);
    }

    private ParsedRecord read(String name) {
        return new StoreRules(Lease.DEFAULT).read(records.get(name), now);
    }

    private Item write(Action.Write write) {
        SimRecords.Outcome outcome = records.after(write, Long.toString(++ids), Set.of());
        records = outcome.records();
        return outcome.reply().orElse(null);
    }

    /** Requests take no time. */
    private void pass(long time) {
        for (long end = now + time; now < end; now += STEP) {
            List<Action> actions;
            int rounds = 0;
            do {
                if (++rounds > 100) {
                    throw new AssertionError("The node sends requests without end.");
                }
                if (view != 0) {
                    records.show(node, view, shown, now);
                    shown = records;
                }
                actions = node.step(moment());
                actions.forEach(this::carryOut);
            } while (actions.stream()
                    .anyMatch(each -> each instanceof Action.Write
                            || each instanceof Action.Batch
                            || each instanceof Action.Follow));
        }
    }

    private void carryOut(Action action) {
        heard.add(action);
        if (action instanceof Action.Write write && fails.test(write)) {
            node.failed(write, 0, now);
        } else if (action instanceof Action.Write write) {
            node.replied(write, Optional.ofNullable(write(write)), now);
        } else if (action instanceof Action.Batch batch) {
            batch.writes().forEach(this::write);
            batch.writes().forEach(write -> node.replied(write, Optional.empty(), now));
        } else if (action instanceof Action.Follow follow) {
            shown = null;
            view = isDown ? 0 : follow.view();
            if (isDown) {
                node.viewEnded(follow.view(), now);
            }
        }
    }
}
