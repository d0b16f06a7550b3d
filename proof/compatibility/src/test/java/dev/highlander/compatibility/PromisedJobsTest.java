package dev.highlander.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.Request;
import dev.highlander.internal.access.LastTerm;
import dev.highlander.internal.job.record.Acknowledgement;
import dev.highlander.internal.job.record.AgentRecords;
import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.internal.job.record.JobRecord.Ending;
import dev.highlander.internal.job.record.KeyRecords;
import dev.highlander.internal.job.record.LastOutput;
import dev.highlander.internal.job.record.RecordChain;
import dev.highlander.internal.request.DirectorySnapshot;
import dev.highlander.internal.request.Requester;
import dev.highlander.internal.reservation.Reservation;
import dev.highlander.internal.reservation.WaitTally;
import dev.highlander.internal.shared.SharedRecord;
import dev.highlander.internal.shared.Stamp;
import dev.highlander.jdbc.JdbcLocks;
import dev.highlander.job.JobSpec;
import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.job.Schedule;
import dev.highlander.lock.JobRecords;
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
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The formats and places of all that is stored with jobs: records, output, keys of agents and pauses. Never change the samples. */
@Execution(ExecutionMode.CONCURRENT)
class PromisedJobsTest {
    private static final Key KEY = Key.of("caf\u00e9 relay");
    private static final String FILE = "web-1:/etc/jobs.yaml";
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
        JobRecord waited = new JobRecord(
                KEY, "report", "every hour", 7, Ending.STOPPED, 1000, 2000, Optional.empty(), 3000, List.of(), 4000);
        assertThat(JobRecord.parse(waited.content())).contains(waited);
        lines.add(waited.id() + " " + waited.content());
        Promises.in("job-records.txt").areExactly(lines);
    }

    @Test
    void versions_find_each_others_records() throws Exception {
        Promises.in("job-places.txt").areExactly(places("jobs-", PromisedJobsTest::store));
    }

    @Test
    void versions_find_each_others_records_about_keys() throws Exception {
        Promises.in("key-places.txt").areExactly(places("keys-", PromisedJobsTest::storeAboutKey));
    }

    @Test
    void versions_read_each_others_records_about_keys() throws Exception {
        List<LastTerm> terms = Stream.of(LastTerm.End.values())
                .map(end -> new LastTerm(
                        Key.of("relay " + end),
                        7,
                        end,
                        Optional.of("node a"),
                        Optional.of(TICK),
                        Optional.of(Duration.ofSeconds(10))))
                .toList();
        try (Locks files = LocalLocks.open(directory)) {
            KeyRecords empty = KeyRecords.read(files.jobRecords()).orElseThrow();
            empty.publish(FILE, "node a", terms, node -> false);
            empty.retire(terms.get(0));

            KeyRecords stored = KeyRecords.read(files.jobRecords()).orElseThrow();
            assertThat(stored.terms()).containsAll(terms);
            Promises.in("key-records.txt").areExactly(lines(stored.texts()));
        }
    }

    @Test
    void versions_read_each_others_acknowledgements() throws Exception {
        String id = Acknowledgement.idOf(JobRecord.idOf(Key.of("billing"), "invoices"));

        Promises.in("acknowledgements.txt")
                .areExactly(List.of(id + " " + new Acknowledgement(7, TICK.toEpochMilli(), 2, "ops on a").text()));
    }

    @Test
    void versions_read_each_others_reservations() throws Exception {
        Key key = Key.of("nightly export");
        String id = Reservation.idOf(key);
        Reservation record = new Reservation(
                key, 7, "node a", Reservation.USUAL, Reservation.termOf(id, 6), true, TICK.toEpochMilli(), 2, "a.2");
        String ofJavaJob = record.text() + " 40000." + SharedRecord.nameOf("a machine");

        assertThat(Reservation.parse(record.text())).contains(record);
        Promises.in("reservations.txt")
                .areExactly(List.of(
                        id + " " + record.text(),
                        id + " " + record.freed("b.1").text(),
                        id + " " + Reservation.stored(key, ofJavaJob).text()));
    }

    @Test
    void versions_go_on_with_each_others_waits() throws Exception {
        WaitTally tally = new WaitTally(SharedRecord.nameOf("a reservation"), Duration.ofSeconds(30), 8, 9, 7);

        assertThat(WaitTally.parse(tally.text())).contains(tally);
        Promises.in("waits.txt").areExactly(List.of(WaitTally.idOf(Key.of("nightly export")) + " " + tally.text()));
    }

    @Test
    void versions_read_the_marks_of_each_others_agents() throws Exception {
        JobRecord record = sample(Ending.PAUSED, new Outcome[0]);
        try (Locks files = LocalLocks.open(directory)) {
            JobRecords store = files.jobRecords();
            store.replace(record.id(), "", record.content() + AgentRecords.mark(FILE));
            List<String> lines = new ArrayList<>(lines(store.readAll()));

            AgentRecords.update(store, FILE, key -> false);

            lines.addAll(lines(store.readAll()));
            Promises.in("agent-marks.txt").areExactly(lines);
        }
    }

    @Test
    void versions_read_the_records_of_each_others_renamed_jobs() throws Exception {
        JobRecord record = sample(Ending.PAUSED, new Outcome[0]);
        try (Locks files = LocalLocks.open(directory)) {
            JobRecords store = files.jobRecords();
            store.replace(record.id(), "", record.content());

            var _ = RecordChain.read(store, record.key(), "renamed", () -> Optional.of(record.id()), id -> false)
                    .write(store, record, "", new Stamp(7, 3, "0a1b2c3d"));

            Promises.in("renamed-jobs.txt").areExactly(lines(store.readAll()));
        }
    }

    @Test
    void versions_find_each_others_copy_of_a_pause() throws Exception {
        try (Database database = new Database();
                Locks postgres = PostgresLocks.builder().url(database.url()).connect();
                Highlander highlander = Highlander.with(postgres)) {
            highlander.schedule(JobSpec.of("report", Schedule.cron("0 0 1 1 *"), run -> {}));
            Requester anna =
                    new Requester(postgres.messages().orElseThrow(), postgres.notes(), "anna", "", Duration.ZERO);

            List<String> copies = Awaitility.await()
                    .atMost(Duration.ofMinutes(2))
                    .ignoreExceptions() // until the node has connected
                    .until(
                            () -> {
                                var _ = anna.change(Request.pause("mail relay").force(), DirectorySnapshot.NONE);
                                return database.rows("highlander_jobs", Map.of()).stream()
                                        .filter(row -> row.contains("anna"))
                                        .map(row -> row.replaceFirst(
                                                        ";stamp 0 \\d+ [-0-9a-f]{36}", ";stamp 0 VERSION ID")
                                                .replaceFirst(" \\d{13} ", " MILLIS "))
                                        .toList();
                            },
                            rows -> !rows.isEmpty());

            Promises.in("pause-copies.txt").areExactly(copies);
        }
    }

    private static List<String> lines(Map<String, String> records) {
        return records.entrySet().stream()
                .map(each -> each.getKey() + " " + each.getValue())
                .toList();
    }

    /** Stores one record in each lock service, and returns its rows and its file. */
    private List<String> places(String folder, Consumer<Locks> store) throws Exception {
        List<String> lines = new ArrayList<>();
        try (Database database = new Database();
                Locks postgres =
                        PostgresLocks.builder().url(database.url()).jobRecords().connect();
                Locks tables = JdbcLocks.builder().url(database.url()).connect();
                Locks files = LocalLocks.open(directory)) {
            Stream.of(postgres, tables, files).forEach(store);
            lines.addAll(database.rows("highlander_jobs", Map.of()));
            lines.addAll(database.rows("highlander_job", Map.of()));
        }
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (Files.size(file) > 0
                        && file.getParent().getFileName().toString().startsWith(folder)) {
                    lines.add(file.getParent().getFileName() + "/" + file.getFileName() + " " + Files.readString(file));
                }
            }
        }
        assertThat(lines).hasSize(3);
        return lines;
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
        LastOutput output = new LastOutput("node a", 7, TICK, TICK.plusSeconds(9), "a line\n".getBytes(UTF_8), false);
        Optional<LastOutput> read = Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .ignoreExceptions() // until the node has connected
                .until(
                        () -> {
                            OutputStore store =
                                    OutputStore.beside(locks.jobRecords()).orElseThrow();
                            var _ = store.replace(KEY, "", "a-version", output.encoded());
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

    private static void storeAboutKey(Locks locks) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .ignoreExceptions() // until the node has connected
                .until(() -> {
                    KeyRecords records = KeyRecords.read(locks.jobRecords()).orElseThrow();
                    return !records.texts().isEmpty()
                            || records.shelf().replaceKeyRecord(JobRecord.idOf(KEY, "report"), "", "a record");
                });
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
