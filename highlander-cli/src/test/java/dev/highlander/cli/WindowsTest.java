package dev.highlander.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;

class WindowsTest {
    @Test
    void the_agent_asks_for_wsl_only_on_windows() {
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(said, true, StandardCharsets.UTF_8);

        assertThat(new Cli(Map.of(), stream, stream).run("agent")).isNotZero();

        assertThat(said.toString(StandardCharsets.UTF_8)).contains(OS.WINDOWS.isCurrentOs() ? "WSL" : "job file");
    }
}
