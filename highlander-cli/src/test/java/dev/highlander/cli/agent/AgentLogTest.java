package dev.highlander.cli.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.Wrapper;
import dev.highlander.embedded.Ports;
import dev.highlander.embedded.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
class AgentLogTest extends Agents {
    @Test
    void a_failure_is_an_error_and_each_line_about_a_job_has_its_key() throws Exception {
        write("""
                absent: {command: no-such-program, restart: always}
                relay: {shell: 'exit 4', restart: never}
                backup: {shell: 'exit 3', schedule: '0 0 29 2 *'}
                hangs: {shell: 'sleep 600', schedule: '0 0 29 2 *', time-limit: 100ms}
                """);
        Wrapper agent = agent("a", "--log", "json");
        startByHand("backup");
        startByHand("hangs");

        assertThat(agent.awaitErr("status 4")).contains("\"level\":\"ERROR\"");
        assertThat(agent.awaitErr("the run has failed")).contains("\"level\":\"ERROR\"");
        assertThat(agent.awaitErr("running the script by hand")).contains("\"level\":\"INFO\"");
        assertThat(agent.awaitErr("has reached the time limit")).contains("\"key\":\"hangs\"");
        assertThat(agent.awaitErr("can't run on this machine")).contains("\"level\":\"WARN\"");
        assertThat(agent.err() + askHere("history")).doesNotContain("/bin/sh");
    }

    @Test
    void the_first_wait_has_a_line() throws Exception {
        write("backup: {shell: 'true', schedule: '0 0 29 2 *'}");
        PostgresServer server = PostgresServer.shared(18);

        agent("a", "--locks", server.libpqUrl(server.newDatabase()), "--allow-visible-password")
                .awaitErr("before starting backup");
    }

    @Test
    void an_idle_agent_reports_its_killed_guard_and_the_listen_of_its_configuration() throws Exception {
        write("backup: {shell: 'echo done', schedule: '0 0 29 2 *'}");
        Path config = Files.writeString(directory.resolve("config"), "listen=auto\n");
        Wrapper agent = agent("a", "--config", config.toString(), "--quiet");
        agent.awaitErr("listen is ignored");
        startByHand("backup");
        agent.awaitOut("backup: done");
        awaitHistory("backup", "succeeded");

        agent.guard().destroyForcibly();

        agent.awaitErr("the guard was killed");
    }

    @Test
    void an_agent_reports_the_listen_of_its_url_and_that_nohup_prevents_reloads() throws Exception {
        write("relay: {shell: 'true', restart: always}");

        Wrapper agent = agentBy(List.of("nohup"), "a", "--locks", "redis://127.0.0.1:" + Ports.take() + "?listen=auto");

        agent.awaitErr("listen is ignored");
        agent.awaitErr("HUP is ignored");
    }
}
