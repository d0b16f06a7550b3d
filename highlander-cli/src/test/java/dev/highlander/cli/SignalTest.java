package dev.highlander.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Signals to a wrapper, as processes, without a terminal. */
@EnabledOnOs(OS.LINUX)
@Tag("thorough")
class SignalTest extends Commands {
    private static final String LOOP = "while :; do sleep 0.05; done";

    private Wrapper shell(String node, String script) throws IOException {
        return killLater(Wrapper.startBy(
                List.of("env", "--default-signal=HUP,INT"), // the build may run under nohup or in the background
                "run",
                "--local",
                "--directory",
                directory.toString(),
                "--key",
                "job",
                "--node",
                node,
                "--grace",
                "20s",
                "--",
                "sh",
                "-c",
                script));
    }

    @Test
    void each_signal_reaches_the_command_as_itself_and_it_runs_on() throws Exception {
        List<String> signals = List.of("HUP", "USR1", "USR2", "ALRM", "WINCH", "URG", "PWR", "TTIN", "TTOU");
        String traps = "for name in " + String.join(" ", signals) + "; do trap \"echo got $name\" $name; done; ";
        Wrapper run = shell("node-a", traps + "trap 'exit 8' TERM; echo up; " + LOOP);
        run.awaitOut("up");

        for (String signal : signals) {
            for (int count = 1; count <= 2; count++) {
                run.signal(signal);
                run.awaitOutCount("got " + signal, count);
            }
        }
        run.signal("TERM");

        assertThat(run.await()).isEqualTo(8);
        assertThat(run.out()).hasSize(1 + 2 * signals.size());
    }

    @Test
    void a_command_that_dies_of_a_forwarded_signal_ends_the_run_with_its_status() throws Exception {
        Wrapper run = shell("node-a", "echo up; exec sleep 1000");
        run.awaitOut("up");

        run.signal("USR1");

        assertThat(run.await()).isEqualTo(128 + 10);
        assertThat(run.err()).last().asString().contains("signal 10");
    }

    @Test
    void an_interrupt_reaches_the_command_as_itself() throws Exception {
        Wrapper run = shell("node-a", "trap 'exit 9' INT; trap 'exit 8' TERM; echo up; " + LOOP);
        run.awaitOut("up");

        run.signal("INT");

        assertThat(run.await()).isEqualTo(9);
    }

    @Test
    void what_does_not_end_by_an_interrupt_is_asked_by_term_as_well() throws Exception {
        Wrapper run = shell("node-a", "trap '' INT; trap 'exit 8' TERM; echo up; " + LOOP);
        run.awaitOut("up");

        run.signal("INT");

        assertThat(run.await()).isEqualTo(8);
    }

    @Test
    void a_second_interrupt_kills_what_ignores_the_first() throws Exception {
        Wrapper run = shell("node-a", "trap '' INT TERM; echo up; " + LOOP);
        run.awaitOut("up");

        run.signal("INT");
        run.awaitErr("stopping sh");
        run.signal("INT");

        assertThat(run.await()).isEqualTo(137);
    }

    @Test
    void a_standby_without_a_terminal_takes_no_harm_from_a_reload() throws Exception {
        Wrapper first = shell("node-a", "echo up; exec sleep 1000");
        first.awaitOut("up");
        Wrapper second = shell("node-b", "exit 7");
        second.awaitErr("standing by");

        second.signal("USR1");
        second.signal("USR2");
        second.signal("HUP");
        first.signal("TERM");

        assertThat(second.await()).isEqualTo(7);
    }
}
