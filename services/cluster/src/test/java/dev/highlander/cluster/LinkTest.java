package dev.highlander.cluster;

import static dev.highlander.cluster.internal.protocol.Cast.A;
import static dev.highlander.cluster.internal.protocol.Cast.KEY;
import static dev.highlander.cluster.internal.protocol.Cast.view;
import static org.assertj.core.api.Assertions.assertThatNoException;

import dev.highlander.cluster.internal.protocol.ClusterMessage.Ask;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.junit.jupiter.api.Test;

class LinkTest {
    /** An error that escapes would skip all later actions, such as telling a claimant of its hold. */
    @Test
    void an_error_loses_no_more_than_the_message_that_met_it() {
        JChannel broken = new JChannel(false) {
            @Override
            public JChannel send(Message message) {
                throw new LinkageError("thrown on purpose by a channel");
            }
        };
        Link link = new Link(broken, broken, "cluster", null);

        assertThatNoException().isThrownBy(() -> link.send(A, new Ask(view(5, A).id(), 1, KEY)));
    }
}
