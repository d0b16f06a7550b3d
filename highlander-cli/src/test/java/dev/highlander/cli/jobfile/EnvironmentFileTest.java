package dev.highlander.cli.jobfile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.highlander.cli.NeedsUnix;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@NeedsUnix
class EnvironmentFileTest {
    @TempDir
    private Path directory;

    private Map<String, String> read(String text) throws IOException {
        return EnvironmentFile.read(Files.writeString(directory.resolve("env"), text), false);
    }

    @Test
    void the_example_of_the_page_is_read() throws IOException {
        assertThat(read(JobFileTest.example("sh")))
                .isEqualTo(Map.of("SMTP_HOST", "mail.example", "SMTP_PASSWORD", "pa$$ #1"));
    }

    static Stream<Arguments> forms() {
        return Stream.of(
                arguments("\ufeff; note\r\n\r\n  A = b  c \r\n", "b  c"),
                arguments("A=", ""),
                arguments("A= # nothing", ""),
                arguments("A=#b#c=$D", "#b#c=$D"),
                arguments("A=it's", "it's"),
                arguments("A=first\nA=last", "last"),
                arguments("A=b\\\nc\\ \\\\", "bc \\"),
                arguments("A=b\\", "b"),
                arguments("A=\"b \\\"c\\\" \\n \\$\r\nd\" #note", "b \"c\" \\n $\nd"),
                arguments("export\tA='b\\'", "b\\"),
                arguments("A='it'\\''s'", "it's"));
    }

    @ParameterizedTest
    @MethodSource("forms")
    void a_value_is_read_as_people_write_it(String text, String value) throws IOException {
        assertThat(read(text)).isEqualTo(Map.of("A", value));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "hunter2",
                "A: hunter2",
                "hunter2+x==",
                "=hunter2",
                "A='hunter2",
                "A=\"hunter2\\",
                "A='x' hunter2",
                "A=x #hunter2",
                "A=hunter2\0"
            })
    void a_wrong_line_is_named_but_not_shown(String line) {
        assertThatIOException()
                .isThrownBy(() -> read("GOOD=1\n" + line))
                .withMessageContaining("in line 2. ")
                .withMessageNotContaining("hunter2");
    }

    @Test
    void only_a_regular_file_of_a_bounded_size_is_read() {
        assertThatIOException()
                .isThrownBy(() -> read("A=" + "b".repeat(EnvironmentFile.MAX_BYTES)))
                .withMessageContaining("more than 262144 bytes");
        assertThatIOException()
                .isThrownBy(() -> EnvironmentFile.read(directory, false))
                .withMessageContaining("not a regular file");
    }
}
