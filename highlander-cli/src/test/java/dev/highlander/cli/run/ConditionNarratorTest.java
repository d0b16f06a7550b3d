package dev.highlander.cli.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.log.LogFormat;
import dev.highlander.cli.log.Narrator;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Problem;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ConditionNarratorTest {
    @Test
    void a_refusal_is_logged_once_although_each_attempt_names_another_lease() {
        assertThat(warningsFor(
                        refused("lease-1", "Add the label."),
                        refused("lease-2", "Add the label."),
                        Condition.connecting(),
                        refused("lease-3", "Add the label.")))
                .singleElement()
                .asString()
                .contains("lease-1");
    }

    @Test
    void a_refusal_is_logged_again_with_another_remedy_or_after_its_end() {
        assertThat(warningsFor(
                        refused("lease-1", "Grant create."),
                        refused("lease-1", "Grant update."),
                        Condition.ready(),
                        refused("lease-1", "Grant update.")))
                .hasSize(3);
    }

    private static Condition refused(String lease, String remedy) {
        return Condition.refused(new Problem("REJECTED", "The server rejects " + lease + ".", remedy));
    }

    private static List<String> warningsFor(Condition... conditions) {
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        try (Narrator narrator =
                new Narrator(new PrintStream(log, true, UTF_8), false, LogFormat.TEXT, Map.of(), false)) {
            List.of(conditions).forEach(new ConditionNarrator(narrator)::condition);
        }
        return log.toString(UTF_8)
                .lines()
                .filter(line -> line.contains("REJECTED"))
                .toList();
    }
}
