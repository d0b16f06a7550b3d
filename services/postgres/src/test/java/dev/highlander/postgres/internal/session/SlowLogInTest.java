package dev.highlander.postgres.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Lease;
import dev.highlander.postgres.Nodes;
import dev.highlander.postgres.internal.protocol.LogInLimit;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A log-in may take longer than the limit for a reply. A node must still connect wherever the application does. */
final class SlowLogInTest {
    @Test
    @Tag("thorough")
    void a_node_connects_to_a_server_whose_log_in_takes_longer_than_a_reply_may() throws Exception {
        Properties slow = new Properties();
        slow.setProperty("options", "-c post_auth_delay=2");
        try (Nodes nodes = new Nodes()) {
            Nodes.awaitReady(
                    nodes.open(nodes.builder("a").lease(Nodes.SHORT_LEASE).properties(slow)));
        }
    }

    @Test
    void the_limit_grows_only_while_log_ins_may_be_slow() {
        LogInLimit limit = new LogInLimit(Lease.DEFAULT);
        for (long expected : new long[] {3000, 6000, 12_000, 24_000, 30_000, 30_000}) {
            assertThat(limit.millis()).isEqualTo(expected);
            limit.failedAfter(expected);
        }

        limit.succeededAfter(5000);
        limit.failedAfter(3000);
        assertThat(limit.millis()).as("after a slow log-in").isEqualTo(6000);

        limit.succeededAfter(20);
        limit.failedAfter(3000);
        assertThat(limit.millis()).as("after a quick one").isEqualTo(3000);
    }
}
