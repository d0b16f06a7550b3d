package dev.highlander.cli.agent;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Java can't catch a signal that was ignored at its start, so a reload did nothing, in silence. */
@Tag("thorough")
class AgentUnderNohupTest extends Agents {
    @Test
    void says_that_it_can_not_reload() throws Exception {
        write("one:\n  command: [sleep, '600']");
        String file = directory.resolve("jobs.yaml").toString();

        startBy(List.of("nohup"), "agent", file, "--output-directory", outputOf("a"))
                .awaitErr("HUP is ignored");
    }
}
