package dev.highlander.cluster.internal.protocol;

import static dev.highlander.cluster.internal.protocol.Cast.A;
import static dev.highlander.cluster.internal.protocol.Cast.B;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/**
 * Members install a view at different times. If an announcement that comes before the view were dropped, texts would wait for five
 * seconds, but a joiner has only the answer time to learn the pauses.
 */
class FirstTextsOfAJoinerTest extends SteppedCluster {
    private static final ClusterView BOTH = Cast.view(2, A, B);

    FirstTextsOfAJoinerTest() {
        start(A);
        start(B);
        view(A);
    }

    private void say(Peer member, String text) {
        happens(member, new Event.Say("default", text));
    }

    @Test
    void a_repeated_text_arrives_although_the_joiner_had_the_view_first() {
        happens(B, new Event.Installed(B, BOTH));
        say(B, "question");
        happens(A, new Event.Installed(A, BOTH));

        pass(0.25);
        say(B, "question");
        say(A, "answer");

        assertThat(texts).contains("1 hears question", "2 hears answer");
    }

    @Test
    void a_text_arrives_although_the_other_member_spoke_before_the_joiner_had_the_view() {
        happens(A, new Event.Installed(A, BOTH));
        say(A, "early");
        happens(B, new Event.Installed(B, BOTH));

        say(B, "question");

        assertThat(texts).contains("1 hears question", "2 hears early");
    }
}
