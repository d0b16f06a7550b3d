package dev.highlander.cluster.internal.protocol;

import static dev.highlander.cluster.internal.protocol.Cast.A;
import static dev.highlander.cluster.internal.protocol.Cast.B;
import static dev.highlander.cluster.internal.protocol.Cast.C;
import static dev.highlander.cluster.internal.protocol.Cast.KEY;
import static dev.highlander.cluster.internal.protocol.Cast.OTHER;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/**
 * A node in a crash loop must not restart the wait for a free key each time it comes or goes, or the healthy nodes would never run
 * anything.
 */
class CrashLoopTest extends SteppedCluster {
    private long lastPeer = 10;

    /** A node starts, claims the same key and crashes, again and again. */
    private void crashLoop(double seconds) {
        double end = now + seconds;
        while (now < end) {
            Peer next = new Peer(++lastPeer, lastPeer);
            start(next);
            claim(next, KEY);
            view(A, B, next);
            pass(2);
            nodes.remove(next);
            view(A, B);
            pass(1);
        }
    }

    @Test
    void the_key_of_a_node_in_a_crash_loop_is_free_a_settle_after_its_first_crash() {
        startAll();
        claim(C, KEY);
        pass(SETTLE);
        claim(A, KEY);
        claim(B, KEY);
        assertThat(events).containsExactly("3 runs key");

        nodes.remove(C);
        view(A, B);
        double crashed = now;
        crashLoop(SETTLE - 1);
        assertThat(events).as("its child may still run").hasSize(1);
        crashLoop(crashed + SETTLE - now);

        assertThat(events).containsExactly("3 runs key", "1 runs key");
    }

    @Test
    void a_node_in_a_crash_loop_that_never_held_a_key_holds_nobody_up() {
        startAll();
        claim(A, KEY);
        pass(SETTLE);
        nodes.remove(C);
        view(A, B);

        crashLoop(5);
        claim(B, OTHER);
        crashLoop(30);

        assertThat(events).containsExactly("1 runs key", "2 runs other");
    }

    /** The standby kept the registry before it was frozen, and keeps it again. */
    @Test
    void a_holder_keeps_its_key_when_a_standby_was_frozen_and_is_back() {
        startAll();
        claim(B, KEY);
        claim(A, KEY);
        pass(SETTLE);
        assertThat(events).containsExactly("2 runs key");

        ClusterProtocol frozen = nodes.remove(A);
        pass(3);
        view(B, C);
        pass(30);
        nodes.put(A, frozen);
        inbox.get(A).clear();
        happens(A, new Event.Wake());
        view(A);
        pass(1);
        view(A, B, C);
        pass(30);

        assertThat(events).containsExactly("2 runs key");
    }
}
