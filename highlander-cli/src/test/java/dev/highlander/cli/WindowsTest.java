package dev.highlander.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.input.ExitStatus;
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

    @Test
    void explain_warns_of_a_system_without_a_guard() {
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(said, true, StandardCharsets.UTF_8);

        assertThat(new Cli(Map.of(), stream, stream).run("explain")).isZero();

        assertThat(said.toString(StandardCharsets.UTF_8).contains("has no guard"))
                .isEqualTo(!OS.LINUX.isCurrentOs());
    }

    @Test
    void a_path_with_a_drive_gets_an_example_of_its_url() {
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(said, true, StandardCharsets.UTF_8);

        assertThat(new Cli(Map.of(), stream, stream).run("status", "--locks", "C:\\locks"))
                .isEqualTo(ExitStatus.USAGE);

        assertThat(said.toString(StandardCharsets.UTF_8)).contains("file:///C:/locks");
    }
}
