package dev.highlander.cli.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ProgramTest {
    /** The reader of the pipe ends only when the script and its child have both closed it. */
    @Test
    void a_script_that_takes_too_long_is_killed_with_its_child() throws Exception {
        List<Process> pipeline = ProcessBuilder.startPipeline(List.of(
                new ProcessBuilder("sh", "-c", "sleep 300 & echo forked; exec sleep 300"), new ProcessBuilder("cat")));
        Process reader = pipeline.get(1);
        assertThat(reader.inputReader(UTF_8).readLine()).isEqualTo("forked");

        assertThat(Program.endsWithin(pipeline.get(0), 0)).isFalse();

        assertThat(reader.waitFor(2, TimeUnit.MINUTES)).isTrue();
    }
}
