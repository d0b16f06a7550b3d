package dev.highlander.cli.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.cli.NeedsUnix;
import dev.highlander.cli.input.FailedException;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class ProgramTest {
    private static final boolean WINDOWS = OS.WINDOWS.isCurrentOs();

    @Test
    void a_program_is_found_and_started_as_people_name_it_on_this_system(@TempDir Path folder) throws Exception {
        Path script = Files.writeString(folder.resolve("tool"), "#!/bin/sh\nexit 3\n");
        assertThat(script.toFile().setExecutable(true)).isTrue();
        Files.writeString(folder.resolve("tool.cmd"), "@exit 3\r\n"); // Maven has such a pair
        Map<String, String> environment = Map.of(WINDOWS ? "Path" : "PATH", "no?ne" + File.pathSeparator + folder);
        Path program = WINDOWS ? folder.resolve("tool.cmd") : script;

        for (String name : List.of("tool", program.getFileName().toString(), script.toString(), program.toString())) {
            Program.check(name, environment);
            assertThat(Program.find(name, environment)).as(name).contains(program);
        }
        List<String> words = Program.startable(List.of(script.toString()), environment);
        assertThat(new ProcessBuilder(words).start().waitFor()).isEqualTo(3);
    }

    @Test
    @EnabledOnOs(value = OS.WINDOWS, disabledReason = "Only Windows tells programs by their names.")
    void a_script_that_windows_can_not_start_is_refused(@TempDir Path folder) throws Exception {
        for (String name : List.of("job.ps1", "job")) {
            Path script = Files.writeString(folder.resolve(name), "exit 3");
            assertThatThrownBy(() -> Program.check(script.toString(), Map.of()))
                    .isInstanceOf(FailedException.class)
                    .hasMessageContaining("interpreter");
        }
    }

    @Test
    void a_file_of_the_present_directory_is_refused_with_its_path() {
        assertThatThrownBy(() -> Program.check("pom.xml", Map.of("PATH", "none")))
                .hasMessageContaining("." + File.separator + "pom.xml");
    }

    /** The reader of the pipe ends only when the script and its child have both closed it. */
    @Test
    @NeedsUnix
    void a_script_that_takes_too_long_is_killed_with_its_child() throws Exception {
        List<Process> pipeline = ProcessBuilder.startPipeline(List.of(
                new ProcessBuilder("sh", "-c", "sleep 300 & echo forked; exec sleep 300"), new ProcessBuilder("cat")));
        Process reader = pipeline.get(1);
        assertThat(reader.inputReader(UTF_8).readLine()).isEqualTo("forked");

        assertThat(Program.endsWithin(pipeline.get(0), 0)).isFalse();

        assertThat(reader.waitFor(2, TimeUnit.MINUTES)).isTrue();
    }
}
