package dev.highlander.jdbc.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.explore.SimJudge;
import dev.highlander.lock.Lease;
import dev.highlander.spi.Moment;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** A standby withdraws its claim while its take is under way. If its unused term hid the one before, a job would lose a tick. */
final class WithdrawnDuringTakeTest {
    private static final long MILLISECOND = 1_000_000L;

    private final SimTables tables = new SimTables(new Mistakes(), false, Lease.DEFAULT.nanos(), new SimJudge());
    private long now = MILLISECOND;

    private final class Node {
        final TableProtocol protocol;
        final List<Action.Grant> grants = new ArrayList<>();
        Event duringTake = new Event.Wake();
        boolean hasTaken;

        Node(String name) {
            protocol = new TableProtocol(new TableRules(Lease.DEFAULT), () -> name);
            on(new Event.Claim(1, "key", "key"));
        }

        void on(Event event) {
            for (Action action : protocol.on(event, new Moment(now, 0, now / 1000))) {
                if (action instanceof Action.Grant grant) {
                    grants.add(grant);
                } else if (action instanceof Action.Send send) {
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

    @Test
    void a_standby_that_makes_way_passes_the_previous_token_on() {
        handOverPast(new Event.Withdraw(1));
    }

    @Test
    void a_standby_that_closes_passes_it_on_before_it_leaves() {
        handOverPast(new Event.Close());
    }

    private void handOverPast(Event duringTake) {
        Node holder = new Node("holder");
        runUntil(() -> !holder.grants.isEmpty(), holder);
        Node passing = new Node("passing");
        Node next = new Node("next");
        long seen = now + Lease.DEFAULT.nanos() / 2;
        runUntil(() -> now > seen, holder, passing, next);
        Action.Grant ran = holder.grants.get(0);

        passing.duringTake = duringTake;
        holder.on(new Event.Withdraw(1));
        holder.on(new Event.Release(ran.hold()));
        runUntil(() -> passing.hasTaken, passing);
        runUntil(() -> !next.grants.isEmpty(), next);

        assertThat(passing.grants).isEmpty();
        assertThat(next.grants.get(0).previous()).hasValue(ran.token());
    }
}
