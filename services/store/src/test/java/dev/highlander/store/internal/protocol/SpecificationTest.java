package dev.highlander.store.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code proof/spec/record.md} agrees with the code and the model. */
final class SpecificationTest {
    private static final Path SPEC = Path.of(System.getProperty("basedir", "."), "..", "..", "proof", "spec");
    private static final Path MODEL = SPEC.resolve("RecordModel.java");

    private static List<MatchResult> find(String pattern, Path file) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(file))
                .results()
                .toList();
    }

    @Test
    void every_member_that_it_names_is_there() throws IOException, ClassNotFoundException {
        List<MatchResult> names = find("`([A-Z]\\w+)\\.(?!java`)(\\w+)`", SPEC.resolve("record.md"));
        assertThat(names).hasSizeGreaterThan(20);
        for (MatchResult name : names) {
            Class<?> type = Class.forName(getClass().getPackageName() + "." + name.group(1));
            assertThat(Stream.concat(Stream.of(type.getDeclaredMethods()), Stream.of(type.getDeclaredFields())))
                    .as(name.group())
                    .anyMatch(member -> member.getName().equals(name.group(2)));
        }
    }

    @Test
    void each_mistake_of_the_model_has_a_mutant() throws IOException {
        List<MatchResult> mistakes = find("new Check\\(\"([a-z]+[A-Z]\\w+)\"", MODEL);
        assertThat(mistakes).hasSize(26);
        assertThat(Stream.of(Mutant.values()).map(mutant -> mutant.name().replace("_", "")))
                .containsAll(mistakes.stream()
                        .map(name -> name.group(1).toUpperCase(Locale.ROOT))
                        .toList());
    }

    @Test
    @Tag("drills")
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void each_configuration_of_the_model_has_its_expected_result() throws IOException, InterruptedException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process model = new ProcessBuilder(java, MODEL.toString())
                .redirectErrorStream(true)
                .start();
        try {
            String output = new String(model.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(model.waitFor()).as(output).isZero();
        } finally {
            model.destroyForcibly();
        }
    }
}
