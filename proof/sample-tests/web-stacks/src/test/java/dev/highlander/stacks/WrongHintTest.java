package dev.highlander.stacks;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The page asked for unrestricted access to the endpoint, although that was set. */
@Tag("thorough")
class WrongHintTest {
    @Test
    void the_hint_names_the_limit_for_all_endpoints(@TempDir Path locks) throws Exception {
        String limit = "management.endpoints.access.max-permitted";
        try (Server server = new Server(ForeignPostOnJerseyTest.Application.class, locks, limit + "=read-only")) {
            assertThat(server.get("/page/api/state").body()).contains("\"control\":\"off\"", limit);
        }
    }
}
