package dev.highlander.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.UUID;
import org.awaitility.Awaitility;
import org.jgroups.EmptyMessage;
import org.jgroups.JChannel;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.util.MergeId;
import org.junit.jupiter.api.Test;

/**
 * Two members lost their connection while both still saw a third. After the heal, they took 8 to 14 seconds to merge. One of
 * them waited for the end of a merge that its leader had given up, and refused all others.
 */
class StaleMergeTest {
    private final String cluster = "merges-" + UUID.randomUUID();
    private final Loopback network = new Loopback();

    private JChannel join(String name) throws Exception {
        return Stack.channel(name, network.transport(name).get(), null, Loopback.FAST, problem -> {})
                .connect(cluster);
    }

    @Test
    void who_answers_too_late_is_told_that_it_is_over() throws Exception {
        try (JChannel leader = join("leader");
                JChannel late = join("late")) {
            GMS membership = late.getProtocolStack().findProtocol(GMS.class);
            membership.setMergeTimeout(Duration.ofHours(1).toMillis());
            MergeId stale = MergeId.create(leader.getAddress());
            assertThat(membership.getMerger().setMergeId(null, stale)).isTrue();

            membership
                    .getDownProtocol()
                    .down(new EmptyMessage(leader.getAddress())
                            .putHeader(membership.getId(), new GMS.GmsHeader(GMS.GmsHeader.MERGE_RSP).mergeId(stale)));

            Awaitility.await()
                    .atMost(Duration.ofMinutes(2))
                    .until(() -> membership.getMerger().getMergeId() == null);
        }
    }
}
