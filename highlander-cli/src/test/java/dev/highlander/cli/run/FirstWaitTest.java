package dev.highlander.cli.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.log.LogFormat;
import dev.highlander.cli.log.Narrator;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Problem;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A connected node that waits for the longest lease of others must not report its lock service as unreachable. */
class FirstWaitTest {
    private static final Problem WAITS = new Problem("FIRST_WAIT", "This node takes no key for 1 min 15 s.", "Wait.");
    private static final Problem DOWN = new Problem("UNREACHABLE", "The database is down.", "Start it.");

    /** Otherwise systemd restarts such a node before its wait is over, again and again. */
    @Test
    void is_no_reason_to_keep_systemd_waiting() {
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        try (Narrator narrator = new Narrator(new PrintStream(said, true), false, LogFormat.TEXT, Map.of(), false)) {
            ServiceManager systemd =
                    new ServiceManager(Map.of("NOTIFY_SOCKET", "/run/systemd/notify", "PATH", "/none"), narrator);

            systemd.condition(Condition.connecting(DOWN));
            narrator.warn("now it waits");
            systemd.condition(Condition.connecting(WAITS));
        }

        assertThat(said.toString(UTF_8))
                .as("without the tool that tells systemd")
                .matches("(?s)highlander: now it waits\\R"
                        + "highlander: systemd expects a readiness message, but systemd-notify.*");
    }
}
