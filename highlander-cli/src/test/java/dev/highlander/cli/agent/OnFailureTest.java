package dev.highlander.cli.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.Wrapper;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
class OnFailureTest extends Agents {
    private static final String TELL = "on-failure: 'cat >DIR/$HIGHLANDER_KEY.in;"
            + " echo $HIGHLANDER_KEY $HIGHLANDER_OUTCOME $HIGHLANDER_ATTEMPT $HIGHLANDER_NODE >>DIR/told'";

    @Test
    void each_last_failure_is_told_once_by_the_agent_that_records_it() throws Exception {
        byte[] output = new byte[OutputKeeper.KEPT_BYTES];
        for (int i = 0; i < output.length; i++) {
            output[i] = (byte) i;
        }
        Files.write(directory.resolve("bytes"), output);
        write("""
                fails: {shell: 'echo cut; cat DIR/bytes; exit 3', every: 1d, retries: 1, retry-pause: 1s, TELL}
                recovers: {shell: 'test $HIGHLANDER_ATTEMPT = 2', every: 1d, retries: 1, retry-pause: 1s, TELL}
                hangs: {command: sleep 600, every: 1d, time-limit: 1s, TELL}
                long: {shell: 'echo up; exec sleep 600', every: 1d, TELL}
                """.replace("TELL", TELL));
        Path told = Files.createFile(directory.resolve("told"));
        Wrapper first = agent("a");
        first.awaitOut("long: up");
        awaitHistory("recovers", "succeeded");
        eventually(() -> assertThat(Files.readAllLines(told)).hasSize(2));
        first.kill();

        Wrapper second = agent("b");
        eventually(() -> assertThat(Files.readAllLines(told)).hasSize(3));
        startByHand("long");
        second.awaitOut("long: up");
        stopAtOnce(second);

        assertThat(Files.readAllLines(told))
                .containsExactlyInAnyOrder("fails failed 2 a", "hangs timed_out 1 a", "long lost 1 a", "long lost 1 b");
        assertThat(directory.resolve("fails.in")).hasBinaryContent(output);
        assertThat(directory.resolve("long.in")).hasContent("up");
    }

    @Test
    void a_slow_or_failing_script_delays_no_tick_and_its_background_work_outlives_the_agent() throws Exception {
        write("""
                job:
                  shell: echo tick; test -e seen || { touch seen; exit 3; }
                  every: 1s
                  working-directory: DIR
                  on-failure: |
                    await() { until [ -e $1 ] || [ ! -e DIR ]; do sleep 0.2; done; }
                    echo "told of $HIGHLANDER_DETAIL"
                    await go
                    (await ended; touch delivered) >/dev/null 2>&1 &
                    exit 9
                """);
        Wrapper agent = agent("a", "--http", "127.0.0.1:0");
        agent.awaitErr("told of exit status 3");
        agent.awaitOutCount("job: tick", 3);
        Files.createFile(directory.resolve("go"));
        agent.awaitErr("status 9");

        assertThat(get(agent, "/health")).contains("\"healthy\":true", "on-failure");
        eventually(() -> assertThat(askHere("status")).contains("on-failure"));
        agent.signal("TERM");
        assertThat(agent.await()).isZero();
        Files.createFile(directory.resolve("ended"));
        eventually(() -> assertThat(directory.resolve("delivered")).exists());
    }
}
