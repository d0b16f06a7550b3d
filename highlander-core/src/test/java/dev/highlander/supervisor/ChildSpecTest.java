package dev.highlander.supervisor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;

import dev.highlander.time.DurationText;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;

class ChildSpecTest {
    private final Start recipe = () -> {
        throw new AssertionError("not to be started");
    };
    private final ChildSpec spec = ChildSpec.of("relay", recipe);

    @Test
    void a_spec_is_always_restarted_and_has_five_seconds_to_stop() {
        assertThat(spec.id()).isEqualTo("relay");
        assertThat(spec.start()).isSameAs(recipe);
        assertThat(spec.restart()).isEqualTo(Restart.ALWAYS);
        assertThat(spec.shutdown().nanos()).isEqualTo(5_000_000_000L);
        assertThat(spec).hasToString("child relay (restart ALWAYS, shutdown PT5S)");
    }

    @Test
    void each_change_gives_another_spec_and_leaves_the_rest() {
        Start other = () -> {
            throw new AssertionError("nor this");
        };
        ChildSpec changed =
                spec.restart(Restart.NEVER).shutdown(Shutdown.forEver()).start(other);
        assertThat(changed.id()).isEqualTo("relay");
        assertThat(changed.restart()).isEqualTo(Restart.NEVER);
        assertThat(changed.shutdown()).isEqualTo(Shutdown.forEver());
        assertThat(changed.start()).isSameAs(other);
        assertThat(changed).hasToString("child relay (restart NEVER, shutdown for ever)");
        assertThat(spec.restart()).isEqualTo(Restart.ALWAYS);
        assertThat(spec.start()).isSameAs(recipe);
    }

    @Test
    void an_empty_id_is_refused_at_once() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ChildSpec.of(" ", recipe))
                .withMessageContaining("id is empty");
    }

    @Test
    void what_is_missing_is_named_at_once() {
        assertThatNullPointerException()
                .isThrownBy(() -> ChildSpec.of("a", null))
                .withMessage("start");
        assertThatNullPointerException()
                .isThrownBy(() -> ChildSpec.task("a", null))
                .withMessage("task");
        assertThatNullPointerException()
                .isThrownBy(() -> ChildSpec.service("a", (Service<String>) null))
                .withMessage("service");
        assertThatNullPointerException()
                .isThrownBy(() -> ChildSpec.service("a", (Callable<AutoCloseable>) null))
                .withMessage("factory");
        assertThatNullPointerException()
                .isThrownBy(() -> ChildSpec.service("a", 1, null))
                .withMessage("factory");
        assertThatNullPointerException().isThrownBy(() -> spec.restart(null)).withMessage("restart");
        assertThatNullPointerException().isThrownBy(() -> spec.shutdown(null)).withMessage("shutdown");
    }

    @Test
    void a_grace_is_more_than_nothing_and_at_most_a_day() {
        assertThat(Shutdown.kill().nanos()).isZero();
        assertThat(Shutdown.kill()).hasToString("kill");
        assertThat(Shutdown.forEver().nanos()).isEqualTo(Long.MAX_VALUE);
        assertThat(Shutdown.grace(Duration.ofNanos(1)).nanos()).isEqualTo(1);
        assertThat(Shutdown.grace(Duration.ofDays(1)).nanos()).isEqualTo(86_400_000_000_000L);
        for (Duration bad : List.of(
                Duration.ZERO, Duration.ofSeconds(-1), Duration.ofDays(1).plusNanos(1))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> Shutdown.grace(bad))
                    .withMessageContainingAll("grace", DurationText.of(bad));
        }
    }

    @Test
    void a_command_is_checked_at_once() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ChildSpec.command("a"))
                .withMessageContaining("command is empty");
        assertThatIllegalArgumentException().isThrownBy(() -> Command.of("")).withMessageStartingWith("The command");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Command.of("echo", "a\0b"))
                .withMessageContaining("NUL");
        assertThat(Command.of("echo", "a")
                        .environment("A", "1")
                        .directory(Path.of("/"))
                        .silent())
                .hasToString("echo a");
    }

    @Test
    void which_ends_are_restarted() {
        IllegalStateException cause = new IllegalStateException();
        assertThat(Restart.ALWAYS.after(Exit.completed())).isTrue();
        assertThat(Restart.ON_FAILURE.after(Exit.completed())).isFalse();
        assertThat(Restart.ON_FAILURE.after(Exit.stopped())).isFalse();
        assertThat(Restart.ON_FAILURE.after(Exit.stopped().because(cause))).isFalse();
        assertThat(Restart.ON_FAILURE.after(Exit.failed(cause))).isTrue();
        assertThat(Restart.ON_FAILURE.after(Exit.notStarted(cause))).isTrue();
        assertThat(Restart.NEVER.after(Exit.failed(cause))).isFalse();
    }

    @Test
    void an_exit_keeps_what_is_known_of_it() {
        IllegalStateException cause = new IllegalStateException();
        assertThat(Exit.failed(cause).cause()).containsSame(cause);
        assertThat(Exit.notStarted(cause).cause()).containsSame(cause);
        assertThat(Exit.completed().cause()).isEmpty();
        Exit exit = Exit.stopped().withStatus(143).because(cause);
        assertThat(exit.kind()).isEqualTo(Exit.Kind.STOPPED);
        assertThat(exit.status()).hasValue(143);
        assertThat(exit.cause()).containsSame(cause);
        assertThat(exit.because(cause).withStatus(1).cause()).containsSame(cause);
    }
}
