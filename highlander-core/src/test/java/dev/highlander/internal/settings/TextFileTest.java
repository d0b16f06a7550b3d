package dev.highlander.internal.settings;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node whose secret or key differs from the others' by a mark that no editor shows would be on its own. */
class TextFileTest {
    private static final String TEXT = "sécrèt\n";

    @TempDir
    Path directory;

    private String read(String text, Charset charset) throws IOException {
        Path file = directory.resolve("file");
        Files.write(file, text.getBytes(charset));
        return TextFile.read(file, 100, IllegalArgumentException::new);
    }

    @Test
    void a_text_is_the_same_however_its_editor_saved_it() throws IOException {
        assertThat(read(TEXT, UTF_8)).isEqualTo(TEXT);
        assertThat(read("\ufeff" + TEXT, UTF_8)).isEqualTo(TEXT);
        assertThat(read("\ufeff" + TEXT, UTF_16LE)).isEqualTo(TEXT);
        assertThat(read("\ufeff" + TEXT, UTF_16BE)).isEqualTo(TEXT);
        assertThat(read("", UTF_8)).isEmpty();
        assertThat(read("s", UTF_8)).isEqualTo("s");
    }

    @Test
    void what_can_not_be_read_is_said() {
        assertThatThrownBy(() -> read("é", Charset.forName("windows-1252"))).hasMessage("it is not UTF-8");
        assertThatThrownBy(() -> read("a".repeat(101), UTF_8)).hasMessage("it has more than 100 bytes");
        assertThatThrownBy(() -> TextFile.read(directory.resolve("none"), 100, IllegalArgumentException::new))
                .hasMessage("there is no such file");
        assertThatThrownBy(() -> TextFile.read(directory, 100, IllegalArgumentException::new))
                .hasMessage("it is a directory");
    }
}
