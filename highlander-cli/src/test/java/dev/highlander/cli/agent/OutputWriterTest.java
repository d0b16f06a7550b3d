package dev.highlander.cli.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.cli.NeedsUnix;
import dev.highlander.internal.job.record.LastOutput;
import dev.highlander.lock.Key;
import dev.highlander.lock.Namespace;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The order, the rate and the failures of writes, on a real folder. */
@Execution(ExecutionMode.CONCURRENT)
@NeedsUnix
@Tag("slow")
class OutputWriterTest {
    private static final Key KEY = Key.of("backup");
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir
    Path directory;

    private final List<Optional<String>> news = new CopyOnWriteArrayList<>();

    private OutputFolder folder() {
        return new OutputFolder(directory.resolve("output"), Namespace.DEFAULT);
    }

    private OutputWriter writer(Duration pause) {
        return new OutputWriter(folder(), pause, () -> true, news::add);
    }

    private static Optional<OutputEnd> output(long token, boolean isHeld, String text) {
        OutputEnd end =
                new OutputEnd(new OutputEnd.Start("a b", token, Instant.EPOCH, () -> isHeld), () -> 99, it -> {});
        end.write(text.getBytes(StandardCharsets.UTF_8), 0, text.length());
        return Optional.of(end);
    }

    private String kept(Key key) {
        return LastOutput.read(folder(), key)
                .map(output -> new String(output.bytes(), StandardCharsets.UTF_8))
                .orElse("nothing");
    }

    private String keptAfter(OutputWriter writer, Optional<OutputEnd> output) {
        writer.changed(KEY, output);
        writer.flush(KEY).join();
        return kept(KEY);
    }

    @Test
    void an_earlier_term_replaces_no_later_output_unless_the_tokens_have_fallen() throws IOException {
        OutputWriter writer = writer(Duration.ZERO);

        assertThat(keptAfter(writer, output(10, true, "new"))).isEqualTo("new");
        assertThat(keptAfter(writer, output(9, false, "late"))).isEqualTo("new");
        assertThat(keptAfter(writer, output(10, false, "its end"))).isEqualTo("its end");
        assertThat(keptAfter(writer, output(1, true, "after a restore"))).isEqualTo("after a restore");
        Files.writeString(folder().file(KEY), "damaged");
        assertThat(keptAfter(writer, output(1, false, "\0\n"))).isEqualTo("\0\n");
        assertThat(keptAfter(writer, Optional.empty())).isEqualTo("nothing");
    }

    @Test
    void changes_wait_for_the_pause_and_a_flush_writes_only_the_latest() {
        OutputWriter writer = writer(Duration.ofDays(1));
        Key other = Key.of("other");
        writer.changed(KEY, output(1, true, "first"));
        await().atMost(TIMEOUT).until(() -> kept(KEY).equals("first"));

        writer.changed(KEY, output(1, true, "second"));
        writer.changed(other, output(1, true, "second"));
        await().during(Duration.ofMillis(1500))
                .atMost(TIMEOUT)
                .until(() -> kept(KEY).equals("first"));

        assertThat(keptAfter(writer, output(1, true, "third"))).isEqualTo("third");
        assertThat(kept(other)).isEqualTo("nothing");
    }

    @Test
    void a_failure_is_told_once_and_the_latest_output_is_written_after_it() throws IOException {
        Files.createFile(folder().directory());
        OutputWriter writer = writer(Duration.ZERO);
        for (int run = 1; run <= 3; run++) {
            writer.changed(KEY, output(1, true, "run " + run));
            writer.flush(KEY).join();
        }
        await().atMost(TIMEOUT).until(() -> writer.problem().isPresent());

        Files.delete(folder().directory());

        await().atMost(TIMEOUT).until(() -> writer.problem().isEmpty());
        assertThat(kept(KEY)).isEqualTo("run 3");
        assertThat(news).hasSize(2).endsWith(Optional.empty());
        assertThat(news.get(0).orElseThrow()).contains("--output-directory");
    }

    @Test
    void only_the_files_of_removed_jobs_expire() throws IOException {
        Files.createDirectory(folder().directory());
        Path foreign = folder().directory().resolve("backup.log");
        for (Path file : List.of(folder().file(KEY), folder().file(Key.of("removed")), foreign)) {
            Files.setLastModifiedTime(
                    Files.createFile(file), FileTime.from(Instant.now().minus(Duration.ofDays(31))));
        }

        folder().retain(List.of(KEY));
        folder().retain(List.of());

        assertThat(folder().directory().toFile().listFiles())
                .containsExactlyInAnyOrder(folder().file(KEY).toFile(), foreign.toFile());
    }
}
