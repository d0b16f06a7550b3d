package dev.highlander.handover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.drills.FirstHandover;
import dev.highlander.drills.FirstHandover.End;
import dev.highlander.drills.FirstHandover.Way;
import dev.highlander.drills.NaiveNode;
import dev.highlander.drills.NodeArguments.Mode;
import dev.highlander.drills.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Prints how long the first handover of two applications takes, beside that of a plain lock. People read the figures. */
@EnabledIfSystemProperty(named = "handovers", matches = "\\d+", disabledReason = "runs with -Dhandovers=N")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@Tag("on-request")
class FirstHandoverIT {
    private static final int TIMES = Integer.getInteger("handovers", 0);

    @Test
    void an_application_hands_over() throws Exception {
        List<Way> ways = List.of(
                new Way(
                        "plain `pg_advisory_lock`, clean stop",
                        new Program.OfClass(NaiveNode.class, Mode.TASK, 96, false),
                        End.STOP,
                        true,
                        true),
                new Way(
                        "**Highlander** in Spring Boot, clean stop",
                        new Program.OfClass(SpringNode.class, Mode.TASK, 160, true),
                        End.STOP,
                        false,
                        true));
        Path logs = Files.createTempDirectory(Files.createDirectories(Path.of("target", "drills")), "handover-");

        String table = FirstHandover.run(ways, TIMES, logs);

        System.out.print(table);
        assertThat(table.lines()).hasSize(2 + ways.size());
    }
}
