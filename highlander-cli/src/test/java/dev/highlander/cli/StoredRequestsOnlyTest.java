package dev.highlander.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.input.ExitStatus;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** {@code highlander run --stored-requests-only} as a process. Lock files store a pause, but no step-down. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
class StoredRequestsOnlyTest {
    private final ByteArrayOutputStream said = new ByteArrayOutputStream();

    @TempDir
    private Path directory;

    private Map<String, String> place() {
        return Map.of("HIGHLANDER_LOCKS", directory.resolve("locks").toUri().toString());
    }

    private int ask(String... line) {
        said.reset();
        PrintStream both = new PrintStream(said, true, UTF_8);
        return new Cli(place(), both, both).run(line);
    }

    @Test
    void the_node_refuses_a_step_down_and_obeys_a_pause() throws Exception {
        try (Wrapper node = Wrapper.start(
                place(), "run", "--key=job", "--stored-requests-only", "sh", "-c", "echo up; exec sleep 1000")) {
            node.awaitErr("running sh");

            assertThat(ask("step-down", "job")).as(() -> said.toString(UTF_8)).isEqualTo(ExitStatus.NOT_HELD);
            assertThat(said.toString(UTF_8)).contains("stored");
            assertThat(node.err()).noneMatch(line -> line.contains("stopping sh"));

            assertThat(ask("pause", "job")).as(() -> said.toString(UTF_8)).isZero();
            node.awaitErr("stopping sh");
            assertThat(ask("resume", "job")).as(() -> said.toString(UTF_8)).isZero();
            node.awaitOutCount("up", 2);
        }
    }
}
