package dev.highlander.cli.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.Wrapper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The messages that an operator gets while a request waits for a long run. Postgres without a ledger stores no drain. */
@Tag("thorough")
class WaitingRequestsTest extends Agents {
    @Test
    void a_resume_names_the_step_down_that_it_cancels_and_the_status_names_the_runs_of_a_drain() throws Exception {
        usePostgres("8s");
        write("backup: {shell: 'echo up; sleep 600', every: 1h, same-machine: crontab}");
        Wrapper agent = agent("a");
        agent.awaitOut("backup: up");

        // A resume waits only briefly for a node that stalls.
        eventually(() -> {
            Wrapper stepDown = highlander("step-down", "crontab");
            agent.awaitErr("waiting for these runs");
            stepDown.awaitErr("backup");
            stepDown.close();
            assertThat(askHere("resume", "crontab")).contains("cancels", "backup");
        });
        agent.awaitErr("the jobs stay");
        eventually(() -> assertThat(askHere("resume", "crontab")).doesNotContain("cancels"));

        highlander("drain", "a");
        assertThat(agent.awaitErr("until somebody cancels that request")).doesNotContain("nothing runs");
        eventually(() -> assertThat(askHere("status", "--check"))
                .contains("a waits for these runs to end: backup.")
                .doesNotContain("in spite of"));
    }
}
