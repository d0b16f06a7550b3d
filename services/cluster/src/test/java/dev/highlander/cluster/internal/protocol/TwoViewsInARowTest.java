package dev.highlander.cluster.internal.protocol;

import static dev.highlander.cluster.internal.protocol.Cast.A;
import static dev.highlander.cluster.internal.protocol.Cast.B;
import static dev.highlander.cluster.internal.protocol.Cast.C;
import static dev.highlander.cluster.internal.protocol.Cast.KEY;
import static dev.highlander.cluster.internal.protocol.Cast.OTHER;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** A member's report may miss a short view. If the wait for a free key began anew then, a takeover would take up to two settles. */
class TwoViewsInARowTest extends SteppedCluster {
    private static final Peer D = new Peer(4, 4);

    /** The holder crashes, and ten seconds of the wait pass. */
    private void holderCrashes() {
        startAll();
        claim(C, KEY);
        pass(SETTLE);
        claim(A, KEY);
        nodes.remove(C);
        view(A, B);
        pass(10);
    }

    /** A node joins and crashes while B does nothing. Then B catches up. */
    private void shortView(boolean isSeenByB) {
        ClusterProtocol slow = nodes.remove(B);
        start(D);
        view(A, B, D);
        if (!isSeenByB) {
            inbox.get(B).clear();
        }
        nodes.remove(D);
        view(A, B);
        nodes.put(B, slow);
    }

    @Test
    void a_late_report_continues_the_wait() {
        holderCrashes();
        shortView(true);
        shortView(true);

        pass(2);
        assertThat(events).as("the earlier child may still run").containsExactly("3 runs key");
        pass(0.5);
        assertThat(events).containsExactly("3 runs key", "1 runs key");
    }

    @Test
    void a_late_report_continues_the_wait_if_the_slow_member_holds_another_key() {
        startAll();
        claim(B, OTHER);
        claim(C, KEY);
        pass(SETTLE);
        claim(A, KEY);
        nodes.remove(C);
        view(A, B);
        pass(10);
        shortView(true);

        pass(2.5);

        assertThat(events).endsWith("1 runs key").doesNotContain("2 lost it");
    }

    /** It may have been in another view of that number, and acknowledged the old holder there. */
    @Test
    void the_wait_begins_anew_if_the_member_never_reports_for_that_view() {
        holderCrashes();
        shortView(false);

        pass(SETTLE - 0.5);
        assertThat(events).containsExactly("3 runs key");
        pass(1);
        assertThat(events).containsExactly("3 runs key", "1 runs key");
    }

    @Test
    void a_holder_that_reports_late_and_is_then_cut_off_is_waited_for() {
        assertThat(holderReportsLateAndIsCutOff()).containsExactly("2 runs key", "2 lost it", "1 runs key");
    }

    @Test
    void a_registry_that_overlooks_the_terms_in_a_late_report_starts_a_second_copy() {
        rules = SimMutants.rules("6: overlooks the terms in a late report");

        assertThat(holderReportsLateAndIsCutOff()).startsWith("2 runs key", "1 runs key");
    }

    private List<String> holderReportsLateAndIsCutOff() {
        startAll();
        claim(B, KEY);
        pass(SETTLE);
        claim(A, KEY);
        ClusterProtocol slow = nodes.remove(B);
        view(A, B, C);
        view(A, C);
        nodes.put(B, slow);
        loses = (from, to) -> to.equals(B);
        pass(2 * SETTLE);
        return events;
    }
}
