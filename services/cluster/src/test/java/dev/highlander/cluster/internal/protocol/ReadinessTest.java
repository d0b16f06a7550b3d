package dev.highlander.cluster.internal.protocol;

import static dev.highlander.cluster.internal.protocol.Cast.A;
import static dev.highlander.cluster.internal.protocol.Cast.B;
import static dev.highlander.cluster.internal.protocol.Cast.C;
import static dev.highlander.cluster.internal.protocol.Cast.KEY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Lease;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A member reports a problem whenever it could not get a key, even if it sees a quorum. */
class ReadinessTest extends SteppedCluster {
    @Test
    void the_others_have_another_lease() {
        start(A);
        start(B, new ClusterSettings(Lease.of(Duration.ofSeconds(20)), 2, Cast.SECOND));
        view(A, B);
        claim(A, KEY);

        pass(2 * SETTLE);

        assertThat(events).isEmpty();
        assertThat(problems).containsEntry(A, "NO_QUORUM").containsEntry(B, "LEASE_DIFFERS");
    }

    @Test
    void nobody_acknowledges_its_beats() {
        startAll();
        pass(SETTLE);
        loses = (from, to) -> to.equals(A);
        claim(A, KEY);

        pass(SETTLE);

        assertThat(events).isEmpty();
        assertThat(problems).containsEntry(A, "NO_QUORUM");
        loses = (from, to) -> false;
        pass(SETTLE);
        assertThat(events).containsExactly("1 runs key");
        assertThat(problems).isEmpty();
    }

    @Test
    void a_healthy_cluster_has_no_problem_with_or_without_keys() {
        startAll();
        pass(5 * SETTLE);
        assertThat(problems).isEmpty();
        claim(C, KEY);
        pass(5 * SETTLE);
        assertThat(problems).isEmpty();
    }

    @Test
    void the_refusal_lasts_while_the_coordinator_of_a_new_view_has_not_answered() {
        refuseB();
        loses = (from, to) -> from.equals(A);

        view(A, B, C);

        assertThat(problems).containsEntry(B, "LEASE_DIFFERS");
    }

    @Test
    void the_refusal_ends_when_a_coordinator_accepts_the_member() {
        refuseB();
        view(C, B);

        assertThat(problems).isEmpty();
    }

    private void refuseB() {
        ClusterSettings other = new ClusterSettings(Lease.of(Duration.ofSeconds(20)), 2, Cast.SECOND);
        start(A);
        start(B, other);
        start(C, other);
        view(A, B);
    }
}
