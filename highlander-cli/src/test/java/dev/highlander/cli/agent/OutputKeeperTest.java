package dev.highlander.cli.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.cli.NeedsUnix;
import dev.highlander.cli.jobfile.JobDefinition;
import dev.highlander.cli.jobfile.JobFile;
import dev.highlander.cli.log.LogFormat;
import dev.highlander.cli.log.Narrator;
import dev.highlander.internal.job.record.LastOutput;
import dev.highlander.lock.Key;
import dev.highlander.lock.LocalLocks;
import dev.highlander.lock.Namespace;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NeedsUnix
class OutputKeeperTest {
    private final Narrator narrator = new Narrator(System.err, false, LogFormat.TEXT, Map.of(), false);

    @TempDir
    Path directory;

    private LocalLocks locks;
    private OutputFolder folder;
    private OutputKeeper keeper;

    @BeforeEach
    void open() {
        locks = LocalLocks.builder().directory(directory.resolve("locks")).open();
        folder = new OutputFolder(directory, Namespace.DEFAULT);
        keeper = new OutputKeeper(folder, locks, narrator);
    }

    @AfterEach
    void close() {
        locks.close();
        narrator.close();
    }

    /** Loads a file with this many jobs, and returns the first. */
    private JobDefinition load(int count, boolean keepsOutput) throws IOException {
        StringBuilder yaml = new StringBuilder("defaults: {keep-output: " + keepsOutput + "}\njobs:\n");
        IntStream.range(0, count).forEach(i -> yaml.append("  job-" + i + ": {shell: date, restart: always}\n"));
        List<JobDefinition> jobs = JobFile.read(Files.writeString(directory.resolve("jobs.yaml"), yaml), false)
                .jobs();
        keeper.jobs(jobs);
        return jobs.get(0);
    }

    private Optional<byte[]> kept(JobDefinition job) {
        keeper.flush(job.key()).join();
        return LastOutput.read(folder, job.key()).map(LastOutput::bytes);
    }

    @Test
    void a_thousand_jobs_share_16_megabytes() throws IOException {
        JobDefinition job = load(1, true);
        OutputStream output = keeper.started(job, 1, () -> true);
        output.write(new byte[100_000]);
        assertThat(kept(job).orElseThrow()).hasSize(64 * 1024);

        load(1000, true);
        output.write(1);

        assertThat(kept(job).orElseThrow()).hasSize(16 * 1024 * 1024 / 1000).endsWith(1);
    }

    @Test
    void a_process_of_an_earlier_run_in_the_same_term_replaces_nothing() throws IOException {
        JobDefinition job = load(1, true);
        OutputStream earlier = keeper.started(job, 1, () -> true);
        keeper.started(job, 1, () -> true).write(2);

        earlier.write(1);

        assertThat(kept(job).orElseThrow()).containsExactly(2);
    }

    @Test
    void an_opt_out_applies_to_a_run_that_goes_on() throws IOException {
        JobDefinition job = load(1, true);
        OutputStream output = keeper.started(job, 1, () -> true);
        assertThat(kept(job)).isPresent();

        load(1, false);
        output.write(1);

        assertThat(kept(job)).isEmpty();
    }

    @Test
    void a_link_in_the_folder_is_replaced_and_never_followed() throws IOException {
        Key key = Key.of("job");
        Path other = Files.setLastModifiedTime(
                Files.writeString(directory.resolve("other"), "secret"), FileTime.fromMillis(0));
        Files.createSymbolicLink(folder.file(key), other);

        assertThatThrownBy(() -> folder.read(key)).hasCauseInstanceOf(IOException.class);
        folder.retain(List.of(key));
        assertThat(folder.replace(key, "", "1-", new byte[] {1})).isTrue();

        assertThat(Files.getLastModifiedTime(other).toMillis()).isZero();
        assertThat(folder.read(key).orElseThrow()).containsExactly(1);
    }

    @Test
    void the_output_of_a_failure_outlasts_later_starts_but_not_an_opt_out() throws IOException {
        JobDefinition job = load(1, true);
        Key place = LastOutput.placeOfFailure(job.key());
        OutputStream failing = keeper.started(job, 1, () -> true);
        failing.write(1);
        keeper.failed(job.key(), start -> true);
        keeper.flush(job.key()).join();
        failing.write(2); // its last words may arrive after its end
        keeper.started(job, 1, () -> true).write(3);
        keeper.failed(job.key(), start -> false);

        assertThat(kept(job).orElseThrow()).containsExactly(3);
        assertThat(LastOutput.read(folder, place).orElseThrow().bytes()).containsExactly(1, 2);

        load(1, false);
        keeper.failed(job.key(), start -> true);

        assertThat(kept(job)).isEmpty();
        assertThat(folder.read(place)).isEmpty();
    }
}
