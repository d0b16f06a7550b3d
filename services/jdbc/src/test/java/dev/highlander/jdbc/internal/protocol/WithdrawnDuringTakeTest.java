package dev.highlander.jdbc.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.explore.SimJudge;
import dev.highlander.lock.Lease;
import dev.highlander.spi.Moment;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A standby withdraws its claim while its take is under way. If its unused term hid the one before, a job would lose a tick. */
final class WithdrawnDuringTakeTest {
    private static final long MILLISECOND = 1_000_000L;
    private static final Event CLAIM = new Event.Claim(1, "key", "key");
    private static final Event MAKES_WAY = new Event.Withdraw(1);

    private final SimTables tables = new SimTables(new Mistakes(), false, Lease.DEFAULT.nanos(), new SimJudge());
    private long now = MILLISECOND;

    private final Node holder = new Node("holder");
    private final Node passing = new Node("passing");
    private final Node another = new Node("another");
    private final Node next = new Node("next");

    private final class Node {
        final TableProtocol protocol;
        final List<Action.Grant> grants = new ArrayList<>();
        final List<Request> requests = new ArrayList<>();
        Event duringTake = new Event.Wake();
        Consumer<Request> beforeEach = request -> {};
        boolean hasTaken;

        Node(String name) {
            protocol = new TableProtocol(new TableRules(Lease.DEFAULT), () -> name);
        }

        void on(Event event) {
            for (Action action : protocol.on(event, new Moment(now, 0, now / 1000))) {
                if (action instanceof Action.Grant grant) {
                    grants.add(grant);
                } else if (action instanceof Action.Send send) {
                    requests.add(send.request());
                    beforeEach.accept(send.request());
                    if (send.request() instanceof Request.Take) {
                        hasTaken = true;
                        on(duringTake);
                    }
                    on(new Event.Replied(
                            send.number(), tables.execute(send.request(), Set.copyOf(tables.lives()), now)));
                }
            }
        }
    }

    private void runUntil(BooleanSupplier done, Node... nodes) {
        for (long end = now + 3 * Lease.DEFAULT.nanos(); !done.getAsBoolean(); now += 100 * MILLISECOND) {
            assertThat(now).isLessThan(end);
            List.of(nodes).forEach(node -> node.on(new Event.Wake()));
        }
    }

    @BeforeEach
    void let_three_standbys_see_the_holder() {
        holder.on(CLAIM);
        runUntil(() -> !holder.grants.isEmpty(), holder);
        List.of(passing, another, next).forEach(standby -> standby.on(CLAIM));
        long seen = now + Lease.DEFAULT.nanos() / 2;
        runUntil(() -> now > seen, holder, passing, another, next);
    }

    @Test
    void a_standby_that_makes_way_passes_the_previous_token_on() {
        stopHolder();
        pass(passing, MAKES_WAY);

        assertThatNextFollowsTheHolder();
    }

    @Test
    void a_standby_that_closes_passes_it_on_before_it_leaves() {
        stopHolder();
        pass(passing, new Event.Close());

        assertThatNextFollowsTheHolder();
    }

    @Test
    void two_standbys_in_a_row_pass_it_on_although_the_table_has_their_texts_in_the_other_order() {
        stopHolder();
        pass(passing, MAKES_WAY);
        pass(another, MAKES_WAY);

        assertThatNextFollowsTheHolder();
    }

    @Test
    void a_term_that_passes_just_before_the_next_node_reads_the_key_is_left_out() {
        holder.on(new Event.Say("the holder stops"));
        stopHolder();
        next.beforeEach = request -> {
            if (request instanceof Request.CreateAndFindFree && !passing.hasTaken) {
                pass(passing, MAKES_WAY);
            }
        };

        assertThatNextFollowsTheHolder();
    }

    @Test
    void a_node_that_has_much_to_say_still_listens_before_it_takes_the_key() {
        stopHolder();
        pass(passing, MAKES_WAY);
        next.beforeEach = request -> {
            if (request instanceof Request.Poll || request instanceof Request.CreateAndFindFree) {
                next.on(new Event.Say("a hint"));
            }
        };

        assertThatNextFollowsTheHolder();
    }

    @Test
    void texts_do_not_starve_the_take_of_a_busy_node_on_a_slow_server() {
        holder.on(new Event.Say("the holder stops"));
        stopHolder();
        long end = now + Lease.DEFAULT.nanos();
        next.beforeEach = request -> {
            now += 300 * MILLISECOND;
            if (!next.hasTaken) {
                assertThat(now).as("the time without a take").isLessThan(end);
                next.on(new Event.Say("a hint"));
            }
        };

        runUntil(() -> !next.grants.isEmpty(), next);
    }

    @Test
    void a_standby_that_has_seen_the_holder_reads_the_texts_only_once() {
        holder.on(new Event.Say("the holder stops"));
        stopHolder();
        next.requests.clear();

        runUntil(() -> !next.grants.isEmpty(), next);

        assertThat(next.requests).filteredOn(Request.Hear.class::isInstance).hasSize(1);
    }

    private void stopHolder() {
        holder.on(new Event.Withdraw(1));
        holder.on(new Event.Release(holder.grants.get(0).hold()));
    }

    private void pass(Node standby, Event duringTake) {
        standby.duringTake = duringTake;
        runUntil(() -> standby.hasTaken, standby);
        assertThat(standby.grants).isEmpty();
    }

    private void assertThatNextFollowsTheHolder() {
        runUntil(() -> !next.grants.isEmpty(), next);
        assertThat(passing.hasTaken).isTrue();
        assertThat(next.grants.get(0).previous()).hasValue(holder.grants.get(0).token());
    }
}
