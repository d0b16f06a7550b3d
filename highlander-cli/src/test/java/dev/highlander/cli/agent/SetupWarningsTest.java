package dev.highlander.cli.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.cli.Wrapper;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The warnings that an agent and {@code run} give about their setup when they start. */
@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
class SetupWarningsTest extends Agents {
    private static final List<String> AS_PROCESS_1 = List.of("unshare", "-p", "-f", "--mount-proc", "--kill-child");
    private static final String REMOTE = "can go on";

    /** The warning depends only on the text, so the client is never called. */
    private static final String SCRIPT = "true || ssh db work";

    private static List<String> linesWith(String part, Wrapper ended) throws InterruptedException {
        assertThat(ended.await()).isZero();
        return ended.err().stream().filter(line -> line.contains(part)).toList();
    }

    @Test
    void the_check_and_the_agent_name_remote_work_once() throws Exception {
        write("backup: {shell: '" + SCRIPT + "', schedule: '0 0 29 2 *'}");
        assertThat(linesWith(REMOTE, highlander("agent", "--check", jobFile()))).hasSize(1);

        Wrapper agent = agent("a");
        startByHand("backup");
        agent.signal("HUP");
        eventually(() -> assertThat(agent.err())
                .filteredOn(line -> line.contains("the job file has"))
                .hasSize(2));
        agent.signal("TERM");

        assertThat(linesWith(REMOTE, agent)).singleElement().asString().contains("backup", "ssh -tt");
        assertThat(linesWith("--init", agent)).isEmpty();
    }

    @Test
    void run_names_remote_work_unless_cron_would_mail_that_each_time() throws Exception {
        assertThat(linesWith(REMOTE, highlander("run", "--key=a", "sh", "-c", SCRIPT)))
                .hasSize(1);
        assertThat(linesWith(REMOTE, highlander("run", "--key=b", "--quiet", "sh", "-c", SCRIPT)))
                .isEmpty();
    }

    @Test
    void process_1_asks_for_an_init_unless_cron_would_mail_that_each_time() throws Exception {
        assumeTrue(startBy(AS_PROCESS_1, "--version").await() == 0, "This user can't have a PID namespace.");
        write("backup: {shell: 'true', schedule: '0 0 29 2 *'}");

        assertThat(linesWith("--init", startBy(AS_PROCESS_1, "run", "--key=a", "true")))
                .hasSize(1);
        assertThat(linesWith("highlander", startBy(AS_PROCESS_1, "run", "--key=b", "--quiet", "true")))
                .isEmpty();
        agentBy(AS_PROCESS_1, "a").awaitErr("--init");
    }
}
