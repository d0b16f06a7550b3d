package dev.highlander.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.supervisor.Exit;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class RunTest {
    private static Exit notStarted(String message) {
        return Exit.notStarted(new IOException(message));
    }

    @Test
    void the_status_is_the_commands() {
        assertThat(Run.status(Exit.completed().withStatus(0))).hasValue(0);
        assertThat(Run.status(Exit.failed(new IOException("x")).withStatus(3))).hasValue(3);
        assertThat(Run.status(Exit.stopped().withStatus(143))).hasValue(143);
    }

    @Test
    void without_a_command_there_is_none() {
        assertThat(Run.status(Exit.stopped())).isEmpty();
    }

    @Test
    void a_start_that_fails_has_the_status_of_a_shell() {
        assertThat(Run.status(
                        notStarted("Cannot run program \"x\": Exec failed, error: 2 (No such file or directory) ")))
                .hasValue(127);
        assertThat(Run.status(notStarted("Cannot run program \"x\": Exec failed, error: 13 (Permission denied) ")))
                .hasValue(126);
        assertThat(Run.status(notStarted("Cannot run program \"x\": Exec failed, error: 12 (Cannot allocate memory) ")))
                .hasValue(126);
    }

    @Test
    void a_start_that_fails_for_a_reason_of_our_own_has_a_status_of_our_own() {
        assertThat(Run.status(notStarted("it does not answer"))).hasValue(71);
    }

    @Test
    void a_start_that_fails_is_told_with_its_cause() {
        assertThat(Run.notStarted(
                        "x", new IOException("Cannot run program \"x\": Exec failed, error: 13 (Permission denied) ")))
                .isEqualTo("x could not be started: Permission denied. Start it by hand on this machine to see"
                        + " why; the key is released");
    }

    @Test
    void a_start_that_fails_is_told_on_every_jdk() {
        assertThat(Run.notStarted(
                        "x", new IOException("Cannot run program \"x\": Exec failed, error: 13 (Permission denied) ")))
                .startsWith("x could not be started: Permission denied. Start");
        assertThat(Run.notStarted("x", new IOException("odd"))).startsWith("x could not be started: odd. Start");
    }

    @Test
    void an_end_is_told_with_its_signal() {
        assertThat(Run.ended("x", 0)).isEqualTo("x ended with status 0; the key is released");
        assertThat(Run.ended("x", 137)).isEqualTo("x ended with status 137 (signal 9); the key is released");
        assertThat(Run.ended("x", 255)).isEqualTo("x ended with status 255; the key is released");
    }
}
