package dev.highlander;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Loss;
import dev.highlander.supervisor.Exit;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A step of the wall clock must leave a task its usual time to end, or a healthy JVM would be halted. */
class ClockSetForwardTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final Stage stage = Stage.simpleWithLease();
    private final Stage.Puppets puppets = stage.puppets();
    private Singleton singleton;

    @BeforeEach
    void run() {
        stage.highlander = stage.highlander.whenStuck(WhenStuck.HALT);
        singleton = stage.run(puppets.spec());
    }

    @Test
    void the_child_is_stopped_and_has_its_usual_time_to_end() {
        for (int checks = 0; checks < 7; checks++) {
            stage.time.advance(Duration.ofSeconds(2));
            stage.hold().confirm();
        }
        Term term = singleton.term().orElseThrow();

        stage.time.setForward(MINUTE);

        assertThat(term.isHeld()).isFalse();
        stage.time.advance(Duration.ofMillis(3099));
        assertThat(puppets.last().asked).containsExactly("stop LOST at 14100", "kill LOST at 16500");
        puppets.last().end(Exit.stopped());
        stage.time.advance(MINUTE);
        assertThat(stage.halts.at).isEmpty();
    }

    @Test
    void a_child_that_does_not_end_in_that_time_halts_the_jvm_and_the_message_names_the_step() {
        stage.time.setForward(MINUTE);

        assertThat(untilHalt()).hasMillis(3100);
        assertThat(stage.halts.prepared).singleElement().asString().contains("The wall clock was set forward by ");
    }

    @Test
    void a_step_does_not_shorten_a_stop_that_has_begun() {
        stage.hold().lose(Loss.DISCONNECTED);
        stage.time.advance(Duration.ofSeconds(1));
        stage.time.setForward(MINUTE);

        assertThat(untilHalt()).hasMillis(3100);
    }

    @Test
    void a_step_does_not_move_a_halt_past_the_lease() {
        stage.time.advance(Duration.ofSeconds(8));
        stage.time.setForward(MINUTE);

        assertThat(untilHalt()).hasSeconds(1);
    }

    @Test
    void a_step_gives_no_time_for_a_suspend() {
        stage.time.setForward(MINUTE);
        stage.hold().confirm();
        stage.time.leap(MINUTE);

        assertThat(untilHalt()).hasMillis(150);
        assertThat(stage.halts.prepared).singleElement().asString().contains("suspended");
    }

    private Duration untilHalt() {
        long from = stage.time.nanos();
        stage.time.advance(MINUTE);
        assertThat(stage.halts.at).hasSize(1);
        return Duration.ofNanos(stage.halts.at.get(0) - from);
    }
}
