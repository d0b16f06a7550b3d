package dev.highlander.cli.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** {@code --ready-when command:...} runs ten scripts a second. Keeping them would fill the heap while a slow command comes up. */
@EnabledOnOs(OS.LINUX)
class ReadinessTest {
    @TempDir
    private Path directory;

    @Test
    void nothing_is_kept_of_a_script_that_has_ended() throws Exception {
        Path log = Files.createFile(directory.resolve("log"));
        Launch launch = new Launch("true", List.of("true"), new Inherited(Set.of()), "");
        CompletableFuture<Boolean> ready = new CompletableFuture<>();

        new Readiness(new ReadyWhen.Check("echo looked >>'" + log + "'; false"), launch).await("command", ready);

        await().pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofMinutes(2))
                .until(() -> Files.readAllLines(log).size() >= 4);
        assertThat(ready.getNumberOfDependents()).isLessThanOrEqualTo(1);
        ready.complete(false);
    }
}
