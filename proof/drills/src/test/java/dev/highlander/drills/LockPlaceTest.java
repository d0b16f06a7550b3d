package dev.highlander.drills;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The messages of {@code highlander run} show whether a node would take over. */
class LockPlaceTest {
    private static final LockPlace PLACE = new LockPlace() {
        @Override
        public List<String> options(int node) {
            return List.of();
        }

        @Override
        public void close() {}
    };

    private static boolean isReady(String... lines) {
        return PLACE.isReady(String.join("\n", lines) + "\n");
    }

    @Test
    void a_node_that_has_just_started_is_not_ready() {
        assertThat(isReady("INFO  Commands are guarded by process 7.")).isFalse();
    }

    @Test
    void a_node_that_waits_or_runs_the_command_is_ready() {
        assertThat(isReady("highlander: drill: standing by: node-1 holds the key"))
                .isTrue();
        assertThat(isReady("highlander: drill: running perl (token 7)")).isTrue();
    }

    @Test
    void a_node_that_lost_the_key_is_ready_when_it_stands_by_and_reaches_the_lock_service() {
        String lost = "highlander: drill: lost the key, since it was not confirmed in time: stopping perl";
        String problem = "highlander: drill: The database is unreachable. This node tries again. [UNREACHABLE]";
        String stopped = "highlander: drill: perl is stopped; standing by";
        String again = "highlander: drill: the lock service can be used again";

        assertThat(isReady("highlander: drill: running perl (token 7)", lost)).isFalse();
        assertThat(isReady(lost, stopped)).isTrue();
        assertThat(isReady(lost, problem, stopped)).isFalse();
        assertThat(isReady(lost, problem, stopped, again)).isTrue();
        assertThat(isReady(lost, problem, again)).isFalse();
    }
}
