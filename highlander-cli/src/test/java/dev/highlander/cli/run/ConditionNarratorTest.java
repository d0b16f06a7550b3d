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
import java.util.stream.IntStream;
import java.util.stream.Stream;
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

    @Test
    void a_new_cause_is_logged_although_its_code_and_remedy_are_the_same() {
        assertThat(warningsFor(
                        refused("a missing label", "Check the policy."),
                        refused("a full quota", "Check the policy."),
                        refused("a missing label", "Check the policy."),
                        refused("a full quota", "Check the policy.")))
                .hasSize(2)
                .last()
                .asString()
                .contains("a full quota");
    }

    @Test
    void a_description_that_never_repeats_does_not_flood_the_log_or_hide_a_new_remedy() {
        Stream<Condition> many =
                IntStream.range(1, 50).mapToObj(length -> refused("x".repeat(length), "Add the label."));

        assertThat(warningsFor(Stream.concat(many, Stream.of(refused("x", "Raise the quota.")))
                        .toArray(Condition[]::new)))
                .hasSizeLessThan(10)
                .last()
                .asString()
                .contains("Raise the quota.");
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
