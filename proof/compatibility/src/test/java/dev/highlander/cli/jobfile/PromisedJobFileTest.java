package dev.highlander.cli.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.compatibility.Promises;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

@DisabledOnOs(value = OS.WINDOWS, disabledReason = "The agent does not run on Windows.")
class PromisedJobFileTest {
    private static final Path SAMPLE = Path.of("src/test/resources/jobs.yaml");
    private static final Path LATER = SAMPLE.resolveSibling("jobs-0.4.0.yaml");

    @Test
    void each_key_is_allowed_in_the_same_places() throws IOException {
        List<String> lines = new ArrayList<>();
        for (Setting<?> setting : Setting.BY_NAME.values()) {
            assertThat(Files.readString(SAMPLE) + Files.readString(LATER)).contains(" " + setting.name + ": ");
            if (setting.appliesTo(false)) {
                lines.add(setting.name + " in a daemon");
            }
            if (setting.appliesTo(true)) {
                lines.add(setting.name + " in a scheduled command");
            }
            if (!Setting.WITHOUT_DEFAULT.contains(setting)) {
                lines.add(setting.name + " in defaults");
            }
        }
        Promises.in("job-file-keys.txt").areExactly(lines);
    }

    /**
     * The hash of a job covers all its values and defaults. If it changed, {@code status} would also report different files for
     * agents of two versions that have the same file.
     */
    @Test
    void a_file_keeps_its_meaning() throws IOException {
        JobFile file = JobFile.read(SAMPLE, false);
        JobFile later = JobFile.read(LATER, false);

        assertThat(file.errors()).isEmpty();
        assertThat(later.errors()).isEmpty();
        Promises.in("job-file-hashes.txt")
                .areExactly(Stream.concat(file.jobs().stream(), later.jobs().stream())
                        .map(job -> job.key() + " " + job.hash())
                        .toList());
    }
}
