package dev.highlander.cli.cron;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.InProcess;
import dev.highlander.cli.InProcess.Answer;
import dev.highlander.cli.Wrapper;
import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.lock.Key;
import dev.highlander.lock.LocalLocks;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Starts lines of a crontab as processes, with the key {@code backup} in lock files by default. */
@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
abstract class Crontab {
    static final Key KEY = Key.of("backup");
    static final String RUNS = "echo ran";
    /** Runs until it gets a line of input. */
    static final String HANGS = "echo ran; read go";

    private static final String ID = JobRecord.idOf(KEY, "backup");

    private final List<Wrapper> started = new ArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void end() {
        started.forEach(Wrapper::close);
        closePlace();
    }

    void closePlace() {}

    private Path locks() {
        return directory.resolve("locks");
    }

    /** The variables that name the lock service. */
    Map<String, String> place() {
        return Map.of("HIGHLANDER_LOCAL", "true", "HIGHLANDER_DIRECTORY", locks().toString());
    }

    Answer ask(String... words) {
        return InProcess.run(place(), words);
    }

    Wrapper highlander(String... words) throws IOException {
        Wrapper wrapper = Wrapper.start(place(), words);
        started.add(wrapper);
        return wrapper;
    }

    Wrapper start(String node, String options, String script) throws IOException {
        List<String> words = new ArrayList<>(List.of("run", "--key", "backup", "--node", node));
        words.addAll(List.of(options.split(" ", -1)));
        words.addAll(List.of("--", "sh", "-c", script));
        return highlander(words.toArray(String[]::new));
    }

    /** Runs a line to its end, which must have {@code status}. */
    Wrapper run(int status, String options, String script) throws IOException, InterruptedException {
        Wrapper wrapper = start("web-1", options, script);
        assertThat(wrapper.await()).as("%s", wrapper).isEqualTo(status);
        return wrapper;
    }

    JobRecord record() {
        try (LocalLocks files = LocalLocks.open(locks())) {
            return JobRecord.parse(files.jobRecords().readAll().getOrDefault(ID, ""))
                    .orElseThrow();
        }
    }

    /** Stores a success of another node, whose process was started at {@code tick}. */
    void succeeded(Instant tick, Instant began) {
        RunRecord run = new RunRecord(
                tick, tick, 1, Outcome.SUCCEEDED, 1, false, "web-0", 0, Optional.of(began), Optional.of(began), "");
        long never = JobRecord.NEVER;
        JobRecord record = new JobRecord(
                KEY,
                "backup",
                "--once-per 1 d",
                0,
                JobRecord.Ending.OPEN,
                never,
                never,
                Optional.of(run),
                never,
                List.of(run));
        try (LocalLocks files = LocalLocks.open(locks())) {
            assertThat(files.jobRecords().absence()).isEmpty();
            assertThat(files.jobRecords().replace(ID, "", record.content())).isTrue();
        }
    }
}
