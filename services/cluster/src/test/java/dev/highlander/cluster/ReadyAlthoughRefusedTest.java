package dev.highlander.cluster;

import static dev.highlander.cluster.Cast.A;
import static dev.highlander.cluster.Cast.B;
import static dev.highlander.cluster.Cast.C;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Lease;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A member with other settings was ready in each new view, until the coordinator refused it again. Keys could be moved to it. */
class ReadyAlthoughRefusedTest extends SteppedCluster {
    ReadyAlthoughRefusedTest() {
        ClusterSettings other = new ClusterSettings(Lease.of(Duration.ofSeconds(20)), 2, Cast.SECOND);
        start(A);
        start(B, other);
        start(C, other);
        view(A, B);
    }

    @Test
    void the_refusal_lasts_while_the_coordinator_of_a_new_view_has_not_answered() {
        loses = (from, to) -> from.equals(A);

        view(A, B, C);

        assertThat(problems).containsEntry(B, "LEASE_DIFFERS");
    }

    @Test
    void the_refusal_ends_when_a_coordinator_accepts_the_member() {
        view(C, B);

        assertThat(problems).isEmpty();
    }
}
