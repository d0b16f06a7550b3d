package dev.highlander.guide;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The example of docs/redis.md is a class that is compiled here. */
final class RedisGuideTest {
    @Test
    void its_example_is_compiled() throws Exception {
        String compiled = Files.readString(Path.of("src/test/java/dev/highlander/guide/MailRelay.java"))
                .replace("package dev.highlander.guide;\n\n", "");

        assertThat(Files.readString(Path.of("../../docs/redis.md"))).contains("```java\n" + compiled + "```");
    }
}
