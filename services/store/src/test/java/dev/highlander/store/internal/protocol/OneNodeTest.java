package dev.highlander.store.internal.protocol;

import static dev.highlander.store.internal.protocol.SimWorld.L;
import static org.assertj.core.api.Assertions.assertThat;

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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When one node stops, goes on or waits. The simulation can't judge these cases, because a mistake makes no second copy there. */
final class OneNodeTest {
    private static final String KEY = "relay";
    private static final long STEP = L / 100;
    private static final long Q = Lease.DEFAULT.settle();

    private final List<Action> heard = new ArrayList<>();
    private final WriteFactory other = writesOf(Namespace.DEFAULT.name());
    private StoreProtocol node = node(false);
    private SimRecords records = SimRecords.NONE;
    private SimRecords shown;
    private long now = 1000 * L;
    private long ids;
    private long view;
    private boolean isDown;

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
        assertThat(List.of(Reading.TOKEN, Reading.PREVIOUS, Reading.ANNOUNCEMENT))
                .allSatisfy(fact ->
                        assertThat(back.fact(fact)).isEqualTo(taken.fact(fact)).isNotEmpty());
        assertThat(back.since()).isEqualTo(taken.since());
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
        node = node(stopsOnOutage);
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
        Reading key = read(KEY);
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
        write(new Action.Create(RecordNames.ofLife("b"), new Content("b", 0, 0, 0, Map.of(Reading.LEASE, "600000"))));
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

    private StoreProtocol node(boolean stopsOnOutage) {
        Identity identity = new Identity("a", Namespace.DEFAULT, false);
        return new StoreProtocol(new StoreRules(Lease.DEFAULT, stopsOnOutage), identity, () -> "a" + ++ids);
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

    private Reading read(String name) {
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
            do {
                if (view != 0) {
                    records.show(node, view, shown, now);
                    shown = records;
                }
                actions = node.step(moment());
                actions.forEach(this::carryOut);
            } while (actions.stream().anyMatch(each -> each instanceof Action.Write || each instanceof Action.Follow));
        }
    }

    private void carryOut(Action action) {
        heard.add(action);
        if (action instanceof Action.Write write) {
            node.replied(write, Optional.ofNullable(write(write)), now);
        } else if (action instanceof Action.Follow follow) {
            shown = null;
            view = isDown ? 0 : follow.view();
            if (isDown) {
                node.viewEnded(follow.view(), now);
            }
        }
    }
}
