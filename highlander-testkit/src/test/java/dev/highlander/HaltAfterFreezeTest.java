package dev.highlander;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.StopReason;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** After a freeze, a child's 50 ms count from its interrupt. Otherwise a JVM with many tasks would be halted although all obey. */
class HaltAfterFreezeTest {
    private final Stage stage = Stage.simpleWithLease();
    private final CompletableFuture<Exit> ended = new CompletableFuture<>();
    private long killedAt;

    /** Its kill arrives 200 ms late, as behind those of many other children. */
    private final class Last implements Child {
        @Override
        public CompletionStage<Exit> ended() {
            return ended;
        }

        @Override
        public void stop(StopReason why, long killBy) {}

        @Override
        public void kill(StopReason why) {
            stage.time.advance(Duration.ofMillis(200));
            killedAt = stage.time.nanos();
        }

        @Override
        public boolean isPrompt() {
            return true;
        }
    }

    private void resumeAfterTheLease() {
        stage.highlander = stage.highlander.whenStuck(WhenStuck.HALT);
        stage.run(ChildSpec.of("child", Last::new));
        stage.time.leap(Duration.ofMinutes(1));
        stage.time.advance(Duration.ofMillis(100));
    }

    @Test
    void a_child_that_obeys_a_late_kill_is_neither_halted_nor_blamed() {
        resumeAfterTheLease();
        ended.complete(Exit.stopped());
        stage.time.advance(Stage.LEASE);

        assertThat(stage.halts.at).isEmpty();
        assertThat(stage.halts.prepared).isEmpty();
    }

    @Test
    void a_child_that_does_not_obey_is_halted_50_ms_after_its_kill() {
        resumeAfterTheLease();
        stage.time.advance(Stage.LEASE);

        assertThat(stage.halts.at).containsExactly(killedAt + 50_000_000L);
        assertThat(stage.halts.prepared).hasSize(1);
    }
}
