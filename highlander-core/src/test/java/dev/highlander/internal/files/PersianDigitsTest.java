package dev.highlander.internal.files;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Namespace;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Locale;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** In some locales, the names of messages had digits that a process with an ASCII locale can't read. */
class PersianDigitsTest {
    private final Locale before = Locale.getDefault(Locale.Category.FORMAT);

    @TempDir
    Path directory;

    @BeforeEach
    void speakPersian() {
        Locale.setDefault(Locale.Category.FORMAT, Locale.forLanguageTag("fa-IR"));
    }

    @AfterEach
    void speakAsBefore() {
        Locale.setDefault(Locale.Category.FORMAT, before);
    }

    @Test
    void are_in_no_name_of_a_message() throws IOException {
        new MessageFolder(directory, Namespace.DEFAULT, UUID.randomUUID()).write("text", Instant.now());

        assertThat(new TextFolder(directory, "messages", Namespace.DEFAULT, UUID.randomUUID()).names())
                .singleElement()
                .asString()
                .matches("[0-9]{19}-[0-9a-f-]{36}");
    }
}
