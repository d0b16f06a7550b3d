package dev.highlander.cli.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.cli.NeedsUnix;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.StopReason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A command stands by its stub; what shows that it is ready is a file. */
@NeedsUnix
class ReadyChildTest {
    private static final Duration LONG = Duration.ofHours(1);

    @TempDir
    private Path directory;

    private final StubCommand command = new StubCommand();

    @AfterEach
    void end() {
        command.end.complete(Exit.completed());
    }

    private Path file() {
        return directory.resolve("file");
    }

    private ReadyChild child(Duration limit, Duration grace) {
        Readiness readiness = new Readiness(
                new ReadyWhen.Check("test -e " + file()),
                new Launch("job", List.of("job"), new Inherited(Set.of()), ""));
        return new ReadyChild(command, "job", readiness, limit, grace);
    }

    private static boolean isDone(CompletionStage<?> stage) {
        return stage.toCompletableFuture().isDone();
    }

    @Test
    void the_child_has_started_when_it_is_ready_not_before() throws Exception {
        ReadyChild child = child(LONG, LONG);
        assertThat(isDone(child.started())).isFalse();

        Files.createFile(file());

        child.started().toCompletableFuture().get(120, TimeUnit.SECONDS);
        assertThat(command.asked).isEmpty();
    }

    @Test
    void ready_in_time_it_is_left_alone() throws Exception {
        Files.createFile(file());
        ReadyChild child = child(Duration.ofSeconds(30), LONG);
        child.started().toCompletableFuture().get(120, TimeUnit.SECONDS);

        command.end.complete(Exit.failed(new IOException("x")).withStatus(3));

        assertThat(child.ended().toCompletableFuture().join().status()).hasValue(3);
        assertThat(command.asked).isEmpty();
    }

    @Test
    void not_ready_in_time_it_is_stopped_then_killed_and_has_failed() {
        ReadyChild child = child(Duration.ofMillis(1), Duration.ofMillis(1));

        await().atMost(Duration.ofMinutes(2)).until(() -> isDone(child.ended()));

        Exit exit = child.ended().toCompletableFuture().join();
        assertThat(command.asked).containsExactly("stop", "kill");
        assertThat(exit.isFailure()).isTrue();
        assertThat(exit.status()).hasValue(124);
        assertThat(exit.cause())
                .hasValueSatisfying(
                        cause -> assertThat(cause).hasMessage("job was not ready within 1 ms, so it was stopped"));
        assertThat(isDone(child.started())).isFalse();
    }

    @Test
    void not_ready_in_time_and_ending_when_asked_it_is_not_killed() {
        ReadyChild child = child(Duration.ofMillis(1), LONG);
        await().atMost(Duration.ofMinutes(2)).until(() -> command.asked.contains("stop"));

        command.end.complete(Exit.stopped().withStatus(143));

        assertThat(child.ended().toCompletableFuture().join().status()).hasValue(124);
        assertThat(command.asked).containsExactly("stop");
    }

    @Test
    void stopped_before_it_is_ready_it_ends_as_the_command_does_and_is_never_ready() throws Exception {
        ReadyChild child = child(Duration.ZERO, LONG);
        child.stop(StopReason.LOST, Long.MAX_VALUE);
        Files.createFile(file());

        command.end.complete(Exit.stopped().withStatus(143));

        assertThat(child.ended().toCompletableFuture().join())
                .isEqualTo(Exit.stopped().withStatus(143));
        assertThat(command.asked).containsExactly("stop");
        assertThat(isDone(child.started())).isFalse();
    }
}
