package dev.highlander.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.internal.job.record.JobRecord.Ending;
import dev.highlander.internal.job.record.LastOutput;
import dev.highlander.internal.shared.SharedRecord;
import dev.highlander.internal.shared.Stamp;
import dev.highlander.jdbc.JdbcLocks;
import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.lock.Key;
import dev.highlander.lock.LocalLocks;
import dev.highlander.lock.Locks;
import dev.highlander.postgres.PostgresLocks;
import dev.highlander.spi.OutputStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The record and the output of a job: their formats, and their places in each store. Never change the samples. */
@Execution(ExecutionMode.CONCURRENT)
class PromisedJobsTest {
    private static final Key KEY = Key.of("caf\u00e9 relay");
    private static final Instant TICK = Instant.parse("2020-01-02T03:04:00Z");

    @TempDir
    private Path directory;

    @Test
    void versions_read_each_others_records() throws Exception {
        List<String> lines = new ArrayList<>();
        for (Ending ending : Ending.values()) {
            JobRecord record = sample(ending, ending == Ending.OPEN ? Outcome.values() : new Outcome[0]);
            String text = new SharedRecord(record.id(), new Stamp(7, 3, "0a1b2c3d"), record.content()).text();
            assertThat(JobRecord.parse(text)).contains(record);
            lines.add(record.id() + " " + text);
        }
        Promises.in("job-records.txt").areExactly(lines);
    }

    @Test
    void versions_find_each_others_records() throws Exception {
        List<String> lines = new ArrayList<>();
        try (Database database = new Database();
                Locks postgres =
                        PostgresLocks.builder().url(database.url()).jobRecords().connect();
                Locks tables = JdbcLocks.builder().url(database.url()).connect();
                Locks files = LocalLocks.open(directory)) {
            Stream.of(postgres, tables, files).forEach(PromisedJobsTest::store);
            lines.addAll(database.rows("highlander_jobs", Map.of()));
            lines.addAll(database.rows("highlander_job", Map.of()));
        }
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (Files.size(file) > 0
                        && file.getParent().getFileName().toString().startsWith("jobs-")) {
                    lines.add(file.getParent().getFileName() + "/" + file.getFileName() + " " + Files.readString(file));
                }
            }
        }
        assertThat(lines).hasSize(3);
        Promises.in("job-places.txt").areExactly(lines);
    }

    @Test
    void versions_read_each_others_output() throws Exception {
        try (Database database = new Database();
                Locks postgres =
                        PostgresLocks.builder().url(database.url()).jobRecords().connect();
                Locks tables = JdbcLocks.builder().url(database.url()).connect()) {
            Stream.of(postgres, tables).forEach(PromisedJobsTest::storeOutput);

            List<String> lines = database.tables();
            lines.removeIf(line -> !line.startsWith("highlander_outputs "));
            lines.addAll(database.rows("highlander_outputs", Map.of("retained", TICK.toString())));
            lines.addAll(database.rows("highlander_output", Map.of("retained_ms", "" + TICK.toEpochMilli())));
            Promises.in("job-output.txt").areExactly(lines);
        }
    }

    private static void storeOutput(Locks locks) {
        LastOutput output = new LastOutput("node a", 7, TICK, TICK.plusSeconds(9), "a line\n".getBytes(UTF_8));
        Optional<LastOutput> read = Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .ignoreExceptions() // until the node has connected
                .until(
                        () -> {
                            OutputStore store =
                                    OutputStore.beside(locks.jobRecords()).orElseThrow();
                            var unused = store.replace(KEY, "", "a-version", output.encoded());
                            return LastOutput.read(store, KEY);
                        },
                        Optional::isPresent);
        assertThat(read.orElseThrow().encoded()).isEqualTo(output.encoded());
    }

    private static void store(Locks locks) {
        String id = JobRecord.idOf(KEY, "report");
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .ignoreExceptions() // until the node has connected
                .until(() -> locks.jobRecords().absence().isEmpty()
                        && (locks.jobRecords().replace(id, "", "a record")
                                || !locks.jobRecords().readAll().isEmpty()));
    }

    private static JobRecord sample(Ending ending, Outcome[] outcomes) {
        long due = TICK.plusSeconds(3600).toEpochMilli();
        return new JobRecord(
                KEY,
                "report",
                "4 * * * * Europe/Berlin",
                7,
                ending,
                due,
                ending == Ending.OPEN ? due - 1 : JobRecord.NEVER,
                ending == Ending.PAUSED ? Optional.empty() : Optional.of(entry(Outcome.SUCCEEDED)),
                TICK.toEpochMilli(),
                Stream.of(outcomes).map(PromisedJobsTest::entry).toList());
    }

    private static RunRecord entry(Outcome outcome) {
        boolean began =
                !List.of(Outcome.SKIPPED, Outcome.MISSED, Outcome.UNKNOWN).contains(outcome);
        return new RunRecord(
                TICK,
                began ? TICK : TICK.plusSeconds(60),
                began ? 1 : 2,
                outcome,
                began ? 1 : 0,
                outcome == Outcome.FAILED,
                "node-a",
                7,
                began ? Optional.of(TICK.plusMillis(5)) : Optional.empty(),
                began && outcome != Outcome.RUNNING ? Optional.of(TICK.plusSeconds(9)) : Optional.empty(),
                began ? "" : "a reason; in words");
    }
}
