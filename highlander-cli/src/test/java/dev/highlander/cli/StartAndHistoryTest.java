package dev.highlander.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.Receipt;
import dev.highlander.Request;
import dev.highlander.WhenStuck;
import dev.highlander.cli.InProcess.Answer;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.internal.job.CommandRun;
import dev.highlander.internal.job.record.Acknowledgement;
import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.internal.job.record.KeyRecords;
import dev.highlander.jdbc.JdbcSchema;
import dev.highlander.job.JobSpec;
import dev.highlander.job.JobStatus;
import dev.highlander.job.JobTask;
import dev.highlander.job.RunRecord;
import dev.highlander.job.Schedule;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Node;
import dev.highlander.postgres.PostgresLedger;
import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.StopReason;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** {@code start}, {@code stop}, {@code history} and their twins in Java, against nodes on real lock services. */
@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
class StartAndHistoryTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String NO_HOLDER = "so nothing was started";
    private static final String WHOLE_GRANT = "grant select, insert, update, delete on";

    private final List<Highlander> nodes = new ArrayList<>();
    private boolean asksForRecords;

    private record Question(String url, List<String> line) {
        /** Asks again after a wrong answer, since a node has only a second to reply. A start that found the holder is final. */
        Answer has(int status, String... words) {
            Predicate<Answer> isRight =
                    each -> each.status() == status && Stream.of(words).allMatch(each.toString()::contains);
            Predicate<Answer> isFinal =
                    each -> line.get(0).equals("start") && !each.toString().contains(NO_HOLDER);
            Answer answer =
                    InProcess.ask(isRight.or(isFinal), Map.of("HIGHLANDER_LOCKS", url), line.toArray(String[]::new));
            assertThat(answer.toString()).contains(words);
            assertThat(answer.status()).as("%s", answer).isEqualTo(status);
            return answer;
        }
    }

    @AfterEach
    void close() {
        nodes.forEach(Highlander::close);
    }

    private static Question ask(String url, String... line) {
        return new Question(url, List.of(line));
    }

    private static Receipt answerOfHolder(Highlander asker, Request request) {
        return await().atMost(TIMEOUT)
                .until(
                        () -> asker.request(request),
                        receipt -> !receipt.message().contains(NO_HOLDER));
    }

    private static JobSpec job(String name, JobTask task) {
        return JobSpec.of(name, Schedule.fixedRate(Duration.ofDays(1)).initialDelay(Duration.ofDays(1)), task);
    }

    private Highlander node(String name, String url, JobSpec first, JobSpec... more) {
        LockSettings settings = LockSettings.of(url).node(Node.named(name));
        if (url.startsWith("postgres")) {
            settings =
                    settings.lease(Lease.of(Duration.ofSeconds(8))).set("job-records", String.valueOf(asksForRecords));
        }
        Highlander node =
                Highlander.connect(settings).whenStuck(WhenStuck.REPORT).withoutShutdownHook();
        nodes.add(node);
        node.start(node.jobs("billing", first, more));
        return node;
    }

    private Highlander holder(String url, JobSpec first, JobSpec... more) throws InterruptedException {
        Highlander node = node("a", url, first, more);
        assertThat(node.singletons().get(0).awaitRunning(TIMEOUT)).isTrue();
        await().atMost(TIMEOUT)
                .until(() ->
                        node.history().stream().allMatch(job -> !job.schedule().isEmpty()));
        return node;
    }

    private static void awaitEnded(Highlander holder, int runs) {
        await().atMost(TIMEOUT)
                .until(() -> holder.history().stream()
                                .flatMap(job -> job.history().stream())
                                .filter(run -> run.ended().isPresent())
                                .count()
                        == runs);
    }

    /** Adds a role without any grant, and returns its URL. */
    private static String stranger(PostgresServer server, String database) throws SQLException {
        execute(server, database, "create role of_" + database + " login password 'x'");
        return "postgres://of_" + database + ":x@127.0.0.1:" + server.port() + "/" + database;
    }

    private static void execute(PostgresServer server, String database, String sql) throws SQLException {
        try (Connection admin = server.connect(database);
                Statement statement = admin.createStatement()) {
            statement.execute(sql);
        }
    }

    @Test
    void every_command_takes_its_key_as_a_word_or_as_an_option(@TempDir Path folder) throws Exception {
        String url = folder.toUri().toString();
        holder(url, job("invoices", run -> {}));

        for (String command : List.of("status", "history", "where", "resume")) {
            ask(url, command, "billing", "--log", "text").has(0, "billing");
            ask(url, command, "--key", "billing").has(0, "billing");
            ask(url, command, "--key=billing").has(0, "billing");
        }
        ask(url, "status", "other").has(1, "other");
    }

    @Test
    void status_and_logs_suggest_a_key_for_a_mistyped_one(@TempDir Path folder) throws Exception {
        String url = folder.toUri().toString();
        holder(url, job("invoices", run -> {}));

        ask(url, "status", "--check", "biling").has(69, "Did you mean billing?");
        ask(
                        url,
                        "logs",
                        "biling",
                        "--output-directory",
                        folder.resolve("output").toString())
                .has(1, "Did you mean billing?");
    }

    @Test
    void a_role_that_may_write_records_acknowledges_one_failure() throws Exception {
        PostgresServer server = PostgresServer.shared(18);
        String database = server.newDatabase();
        String url = server.libpqUrl(database);
        String reader = stranger(server, database);
        asksForRecords = true;
        JobSpec failing = job("invoices", run -> {
            throw new IllegalStateException("no paper");
        });
        Highlander a = holder(url, failing.startedByAnybody(), job("reminders", run -> {}));
        execute(server, database, "grant select on highlander_jobs to of_" + database);
        ask(reader, "start", "billing", "--job", "invoices").has(0, "begins");
        awaitEnded(a, 1);

        ask(reader, "acknowledge", "billing", "--job", "invoices").has(69, "highlander_jobs");
        ask(url, "acknowledge", "biling").has(1, "billing");
        ask(url, "acknowledge", "billing").has(1, "invoices, reminders");
        ask(url, "acknowledge", "billing", "--job", "reminders").has(1, "billing/reminders");
        ask(url, "status", "--check").has(1, "problem: billing");

        JobRecords store = a.locks().jobRecords();
        Map<String, String> before = store.read(List.of(JobRecord.idOf(Key.of("billing"), "invoices")));
        ask(url, "acknowledge", "billing", "--job", "invoices").has(0, "billing/invoices");
        assertThat(store.readAll()).containsAllEntriesOf(before);
        await().atMost(TIMEOUT)
                .untilAsserted(() -> ask(url, "status", "--check").has(0, "note: billing"));

        ask(url, "start", "billing", "--job", "invoices").has(0, "begins");
        awaitEnded(a, 2);
        a.singletons().get(0).close();
        ask(url, "status", "--check").has(1, "problem: billing");

        String id = Acknowledgement.idOf(JobRecord.idOf(Key.of("billing"), "invoices"));
        assertThat(KeyRecords.read(store).orElseThrow().texts()).containsKey(id);
        ask(url, "forget", "billing", "--job", "invoices").has(0, "billing/invoices");
        assertThat(KeyRecords.read(store).orElseThrow().texts()).doesNotContainKey(id);
    }

    @Test
    void a_request_that_meets_another_says_so_and_does_not_blame_the_store() throws Exception {
        PostgresServer server = PostgresServer.shared(18);
        String database = server.newDatabase();
        String url = server.libpqUrl(database);
        asksForRecords = true;
        holder(url, job("invoices", run -> {}));
        // The program's write changes no row, as if another request had come first.
        execute(
                server,
                database,
                "create function lose() returns trigger language plpgsql as 'begin return null; end'");
        execute(
                server,
                database,
                "create trigger lose before insert on highlander_jobs for each row execute function lose()");

        Answer answer = ask(url, "start", "billing").has(1, "another request");

        assertThat(answer.toString()).doesNotContain("could not store");
    }

    @Test
    void status_names_a_read_only_database_but_not_a_read_only_role() throws Exception {
        PostgresServer server = PostgresServer.shared(18);
        String database = server.newDatabase();
        String monitor = stranger(server, database);
        execute(
                server,
                database,
                JdbcSchema.sql("postgres") + "; grant select on all tables in schema public to of_" + database);
        execute(server, database, "alter role of_" + database + " set default_transaction_read_only = on");
        List<String> urls = List.of(
                monitor,
                "tables:jdbc:postgresql://127.0.0.1:" + server.port() + "/" + database + "?password=x&user=of_"
                        + database);
        for (String url : urls) {
            assertThat(ask(url, "status").has(0, "").toString()).doesNotContain("refuses writes");
        }

        execute(server, database, "alter role of_" + database + " reset all");
        execute(server, database, "alter database " + database + " set default_transaction_read_only = on");

        for (String url : urls) {
            ask(url, "status").has(0, "refuses writes", "default_transaction_read_only");
        }
    }

    @Test
    void with_stored_records_a_role_needs_the_right_to_write_them() throws Exception {
        PostgresServer server = PostgresServer.shared(18);
        String database = server.newDatabase();
        String url = server.libpqUrl(database);
        String stranger = stranger(server, database);
        Semaphore mayEnd = new Semaphore(0);
        asksForRecords = true;
        Highlander a = holder(url, job("invoices", run -> mayEnd.acquire()));

        ask(stranger, "start", "billing").has(1, "a refuses to run billing/invoices", "highlander_jobs", WHOLE_GRANT);
        ask(stranger, "acknowledge", "billing").has(69, WHOLE_GRANT);
        ask(stranger, "forget", "billing").has(69, WHOLE_GRANT);
        ask(stranger, "history").has(69, "billing/invoices: a stores the record, and this program can't read it");
        ask(stranger, "status", "--check").has(69, "incomplete", "highlander_jobs");
        execute(server, database, "grant select on highlander_jobs to of_" + database);
        ask(stranger, "start", "billing").has(1, "could not store the request", "highlander_jobs");
        ask(stranger, "history", "--succeeded-within", "26h").has(1, "No success is known");

        execute(server, database, "grant insert, update, delete on highlander_jobs to of_" + database);
        ask(stranger, "start", "billing").has(0, "billing/invoices begins on a.");
        await().atMost(TIMEOUT).until(mayEnd::hasQueuedThreads);
        ask(stranger, "start", "billing").has(0, "when the present run has ended");
        ask(stranger, "start", "billing").has(0, "starts no further run");
        mayEnd.release(3);
        awaitEnded(a, 2);
        a.close();

        assertThat(mayEnd.availablePermits()).isOne();
        assertThat(ask(url, "history").has(0, "billing/invoices").toString()).doesNotContain("NO_LEDGER");
        ask(url, "history", "--key", "billing", "--succeeded-within", "26h").has(0, "billing/invoices succeeded at");
        ask(url, "history", "--key", "biling", "--succeeded-within", "26h")
                .has(1, "No job with the key biling", "Did you mean billing?");
        ask(url, "history", "--key", "billing", "--job", "invoice", "--succeeded-within", "26h")
                .has(1, "Did you mean invoices?");
        ask(url, "status", "--key", "billing").has(1, "billing/invoices", "succeeded");
        assertThat(JobStatus.allOf(url).get(0).history())
                .extracting(RunRecord::byHand)
                .containsExactly(true, true);
        execute(server, database, "revoke delete on highlander_jobs from of_" + database);
        ask(stranger, "forget", "billing").has(69, "highlander_jobs");

        execute(server, database, "update highlander_jobs set record = 'job billing'");
        ask(url, "history", "--key", "billing").has(0, "incomplete", "can't be read");
    }

    @Test
    void without_a_store_a_node_needs_the_job_and_the_role_of_the_holder() throws Exception {
        PostgresServer server = PostgresServer.shared(18);
        String database = server.newDatabase();
        String url = server.libpqUrl(database);
        String stranger = stranger(server, database);
        JobSpec invoices = job("invoices", run -> {});
        JobSpec open = job("prices", run -> {
                    throw new IllegalStateException("no prices");
                })
                .startedByAnybody();
        Highlander a = holder(url, invoices, open);
        Request request = Request.runNow("billing", "invoices");

        Receipt refused = answerOfHolder(node("b", stranger, invoices), request);
        assertThat(refused.outcome()).isEqualTo(Receipt.Outcome.NOT_DONE);
        assertThat(refused.message()).contains("a different database user");
        ask(url, "start", "billing", "--job", "invoices").has(1, "startedByAnybody()");

        assertThat(answerOfHolder(node("c", url, invoices), request).message())
                .isEqualTo("billing/invoices begins on a.");
        ask(stranger, "start", "billing", "--job", "prices").has(0, "billing/prices begins on a.");
        awaitEnded(a, 2);

        Answer history = ask(stranger, "history", "--json").has(0, "\"succeeded\"", "\"failed\"");
        JsonNode jobs =
                JsonMapper.shared().readTree(String.join("\n", history.out())).get("jobs");
        assertThat(jobs.findValuesAsString("outcome")).containsExactly("succeeded", "failed");
        assertThat(jobs.findValuesAsString("stored")).containsOnly("false");
        assertThat(history.err().toString()).contains("Only the jobs of running nodes are shown");
        execute(server, database, String.join(";", PostgresLedger.jobRecords("public", List.of())));
        ask(url, "status").has(0, "no stored record", "billing/invoices");
        ask(url, "history", "--succeeded-within", "1h").has(1, "invoices succeeded at", "Latest entry: failed, on a");
        ask(url, "history", "--job", "invoices", "--succeeded-within", "1h").has(0, "invoices succeeded at");
    }

    /** A node on Postgres drops texts if a hundred are waiting. The history must still have every job. */
    @Test
    void the_history_has_more_jobs_than_a_node_can_tell_at_once() throws Exception {
        PostgresServer server = PostgresServer.shared(18);
        String url = server.libpqUrl(server.newDatabase());
        holder(
                url,
                job("first", run -> {}),
                IntStream.range(1, 500)
                        .mapToObj(n -> job("job-" + n, run -> {}))
                        .toArray(JobSpec[]::new));

        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(JobStatus.allOf(url))
                        .hasSize(500)
                        .allSatisfy(job -> assertThat(job.next()).isPresent()));
    }

    @Test
    void forget_removes_only_the_records_of_jobs_that_no_node_has(@TempDir Path directory) throws Exception {
        String url = directory.resolve("locks").toUri().toString();
        Highlander before = holder(url, job("old", run -> {}), job("older", run -> {}));
        await().atMost(TIMEOUT)
                .until(() -> before.locks().jobRecords().readAll().size() == 2);
        before.close();
        Highlander a = holder(url, job("invoices", run -> {}));
        await().atMost(TIMEOUT).until(() -> a.locks().jobRecords().readAll().size() == 3);

        ask(url, "forget", "billing", "--job", "invoices").has(1, "a has that job");
        ask(url, "forget", "billing", "--job", "odl").has(1, "billing/old");
        ask(url, "forget", "billing", "--job", "old").has(0, "billing/old");
        assertThat(a.history()).extracting(JobStatus::name).containsExactly("invoices", "older");
        assertThat(a.request(Request.forget("billing")).succeeded()).isTrue();
        assertThat(a.history()).extracting(JobStatus::name).containsExactly("invoices");
    }

    private record Work(CompletableFuture<Exit> ended) implements Child {
        @Override
        public void stop(StopReason why, long killBy) {
            kill(why);
        }

        @Override
        public void kill(StopReason why) {
            ended.complete(Exit.stopped());
        }
    }

    @Test
    void a_stop_covers_the_work_that_its_run_leaves_behind_at_that_moment(@TempDir Path directory) throws Exception {
        String url = directory.resolve("locks").toUri().toString();
        Semaphore never = new Semaphore(0);
        Work work = new Work(new CompletableFuture<>());
        holder(url, job("prices", run -> {}), job("invoices", run -> {
            ((CommandRun) run).leaveInBackground(work);
            never.acquire();
        }));
        ask(url, "start", "billing", "--job", "invoices").has(0, "billing/invoices");
        await().atMost(TIMEOUT).until(never::hasQueuedThreads);

        ask(url, "stop", "billing").has(1, "invoices, prices");
        ask(url, "stop", "billing", "--job", "prices").has(1, "billing/prices");
        assertThat(never.hasQueuedThreads()).isTrue();
        ask(url, "stop", "billing", "--job", "invoices").has(0, "billing/invoices");

        assertThat(work.ended()).isDone();
    }

    @Test
    void a_request_that_starts_nothing_says_why(@TempDir Path directory) throws Exception {
        String url = directory.resolve("locks").toUri().toString();
        Highlander a = holder(url, job("invoices", run -> {}), job("prices", run -> {}));
        assertThat(a.run("relay", term -> new Semaphore(0).acquire()).awaitRunning(TIMEOUT))
                .isTrue();

        ask(url, "start", "billing").has(1, "has several jobs, so name one of them: invoices, prices.");
        assertThat(a.request(Request.runNow("billing", "price")).message()).endsWith("Did you mean prices?");
        ask(url, "start", "biling").has(1, "Did you mean billing?");
        ask(url, "start", "invoices").has(1, "Give its key too: billing.");
        ask(url, "start", "relay").has(1, "a runs no job with a schedule under the key relay");
        ask(url, "start", "billing", "--job", "").has(64, "name");
        ask(url, "start", "billing", "--job", "prices").has(0, "billing/prices begins on a.");
        awaitEnded(a, 1);
        ask(url, "history").has(0, "billing/prices", "succeeded", "by hand, asked by");

        assertThat(a.request(Request.pause("billing")).succeeded()).isTrue();
        ask(url, "start", "billing", "--job", "prices").has(1, "The key billing is paused");
    }
}
