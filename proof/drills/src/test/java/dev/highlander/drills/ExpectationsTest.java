package dev.highlander.drills;

import static dev.highlander.drills.RequestNode.State.OBEYS;
import static dev.highlander.drills.RequestNode.State.RUNS;
import static dev.highlander.drills.RequestNode.State.WAITS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.drills.RequestNode.State;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The drill of requests notices each way in which nodes or the status can be wrong. */
class ExpectationsTest {
    private final Expectations expected = new Expectations(true);

    /** Two nodes have these states for {@code key-a}. The first one runs the other keys. */
    private List<String> complaints(Set<String> status, State first, State second) {
        return expected.complaints(
                status, Map.of("node-0", List.of(first, RUNS, RUNS), "node-1", List.of(second, WAITS, WAITS)));
    }

    @Test
    void a_pause_that_succeeded_must_be_obeyed_and_shown() {
        expected.succeeded("key-a", true);

        assertThat(complaints(Set.of("key-a"), OBEYS, OBEYS)).isEmpty();
        assertThat(complaints(Set.of("key-a"), OBEYS, RUNS)).hasSize(1);
        assertThat(complaints(Set.of(), RUNS, WAITS)).containsExactly("the status lacks key-a");
    }

    @Test
    void a_key_that_is_not_paused_must_run() {
        assertThat(complaints(Set.of(), RUNS, OBEYS)).hasSize(1);
        assertThat(complaints(Set.of(), WAITS, WAITS)).containsExactly("no node runs key-a");
        assertThat(complaints(Set.of("key-a"), OBEYS, OBEYS)).containsExactly("the status still shows key-a");
    }

    @Test
    void an_unfinished_pause_may_stand_or_not_until_the_nodes_have_agreed() {
        expected.unfinished("key-a", true);

        assertThat(complaints(Set.of(), RUNS, WAITS)).isEmpty();
        assertThat(complaints(Set.of("key-a"), OBEYS, OBEYS)).isEmpty();
        assertThat(complaints(Set.of("key-a"), OBEYS, RUNS)).hasSize(1);

        assertThat(expected.agreed(Set.of("key-a"))).isOne();

        assertThat(complaints(Set.of(), RUNS, WAITS)).containsExactly("the status lacks key-a");
    }
}
