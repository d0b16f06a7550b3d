package dev.highlander.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.Highlander;
import dev.highlander.WhenStuck;
import dev.highlander.job.JobSpec;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Hold;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Key;
import dev.highlander.lock.Locks;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Messages;
import dev.highlander.spi.OutputStore;
import dev.highlander.testkit.LocksContract.Ability;
import dev.highlander.time.Time;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;

/** The part of {@link LocksContract} that jobs rely on: their records, and the previous token of a hold. */
abstract class JobsContract extends ContractBase {
    private final String id = newId();

    @Test
    void a_job_record_is_written_only_if_it_is_exactly_the_expected_one() throws Exception {
        JobRecords a = records(open("a"));
        JobRecords b = records(open("b"));

        assertThat(a.replace(id, "something", "first")).isFalse();
        assertThat(a.replace(id, "", "first")).isTrue();
        for (String other : List.of("", "FIRST", "first ", "firs")) {
            assertThat(b.replace(id, other, "wrong")).as("expects '%s'", other).isFalse();
            assertThat(b.replace(id, other, other)).as("keeps '%s'", other).isFalse();
        }
        assertThat(b.replace(id, "first", "first")).isTrue();
        assertThat(b.replace(id, "first", "second")).isTrue();
        assertThat(a.readAll()).isEqualTo(Map.of(id, "second"));

        assertThat(a.replace(id, "first", "")).isFalse();
        assertThat(a.replace(id, "second", "")).isTrue();
        assertThat(b.readAll()).isEmpty();
    }

    @Test
    void a_job_record_outlasts_its_writer_unchanged_and_stays_in_its_namespace() throws Exception {
        StringBuilder all = new StringBuilder();
        while (all.length() < Messages.MAX_LENGTH - 1) {
            all.append((char) (' ' + all.length() % 95));
        }
        String longest = all + " ";
        Locks writer = open("a");
        JobRecords written = records(writer);
        assertThat(written.replace(id, "", longest)).isTrue();
        writer.close();

        JobRecords later = records(open("b"));
        JobRecords elsewhere = records(openInAnotherNamespace("c"));

        assertThat(elsewhere.readAll()).isEmpty();
        assertThat(elsewhere.replace(id, "", "another")).isTrue();
        assertThat(later.read(List.of(id))).isEqualTo(Map.of(id, longest));
        assertThat(later.replace(id, longest, "short")).isTrue();
        assertThatThrownBy(() -> written.replace(id, "short", "too late")).isInstanceOf(RuntimeException.class);
    }

    @Test
    void a_read_returns_the_named_job_records_that_exist() throws Exception {
        JobRecords records = records(open("a"));
        List<String> many = Stream.generate(JobsContract::newId).limit(2_500).toList();
        for (String each : List.of(id, many.get(0), many.get(2_499))) {
            assertThat(records.replace(each, "", "of " + each)).isTrue();
        }

        assertThat(records.read(List.of())).isEmpty();
        assertThat(records.read(many))
                .isEqualTo(Map.of(many.get(0), "of " + many.get(0), many.get(2_499), "of " + many.get(2_499)));
    }

    @Test
    void of_several_writers_that_expect_one_job_record_one_succeeds() throws Exception {
        JobRecords a = records(open("a"));
        JobRecords b = records(open("b"));
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try {
            for (int round = 0; round < 10; round++) {
                String expected = a.read(List.of(id)).getOrDefault(id, "");
                List<Callable<List<String>>> writes = new ArrayList<>();
                for (JobRecords writer : List.of(a, b, a, b)) {
                    String text = round + " by " + writes.size();
                    writes.add(() -> writer.replace(id, expected, text) ? List.of(text) : List.of());
                }
                List<String> written = new ArrayList<>();
                for (Future<List<String>> write : threads.invokeAll(writes)) {
                    written.addAll(write.get());
                }

                assertThat(written).containsExactly(b.read(List.of(id)).getOrDefault(id, ""));
            }
        } finally {
            threads.shutdown();
        }
    }

    @Test
    void a_job_record_that_could_not_be_read_back_is_refused() throws Exception {
        JobRecords records = records(open("a"));

        for (String text : List.of("x".repeat(Messages.MAX_LENGTH + 1), "two\nlines", "caf\u00e9")) {
            assertThatIllegalArgumentException().isThrownBy(() -> records.replace(id, "", text));
        }
        assertThatIllegalArgumentException().isThrownBy(() -> records.replace("report", "", "text"));
        assertThat(records.readAll()).isEmpty();
    }

    @Test
    void a_job_catches_up_once_after_all_nodes_were_down() throws Exception {
        List<Locks> nodes = List.of(open("a"), open("b"), open("c"));
        Instant midnight = Instant.parse("2026-01-01T00:00:00Z");
        BlockingQueue<String> runs = new LinkedBlockingQueue<>();
        List<Integer> minutesOfStarts = List.of(10, 190, 200);
        List<List<String>> runsOfNodes =
                List.of(List.of("started"), List.of("tick 180", "started"), List.of("started"));
        Schedule hourly = Schedule.cron("@hourly");
        JobSpec report = JobSpec.of(
                        "report",
                        hourly,
                        run -> runs.add(
                                "tick " + Duration.between(midnight, run.tick()).toMinutes()))
                .catchUp(Duration.ofDays(1));
        JobSpec strict = JobSpec.of("strict", hourly, _ -> runs.add("too late"));
        JobSpec marker = JobSpec.of("marker", Schedule.oncePerTerm(), _ -> runs.add("started"));

        for (int i = 0; i < nodes.size(); i++) {
            var _ = records(nodes.get(i));
            Locks locks = at(midnight.plus(Duration.ofMinutes(minutesOfStarts.get(i))), nodes.get(i));
            List<String> seen = new ArrayList<>();
            try (Highlander node = Highlander.with(locks).withoutShutdownHook().whenStuck(WhenStuck.REPORT)) {
                node.start(node.jobs(key("jobs").toString(), report, strict, marker));
                while (seen.size() < runsOfNodes.get(i).size()) {
                    seen.add(String.valueOf(runs.poll(patience().toNanos(), TimeUnit.NANOSECONDS)));
                }
            }
            nodes.get(i).close();
            runs.drainTo(seen);
            assertThat(seen).as("node %s", i).containsExactlyInAnyOrderElementsOf(runsOfNodes.get(i));
        }
    }

    /** Returns the same locks with a wall clock that shows {@code now}. */
    private static Locks at(Instant now, Locks locks) {
        Time real = locks.time();
        Duration shift = Duration.between(real.instant(), now);
        Time shifted = with(Time.class, real, "instant", () -> real.instant().plus(shift));
        return with(Locks.class, locks, "time", () -> shifted);
    }

    private static <T> T with(Class<T> type, T real, String method, Supplier<Object> result) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, called, values) -> {
            try {
                return called.getName().equals(method) ? result.get() : called.invoke(real, values);
            } catch (InvocationTargetException e) {
                throw e.getTargetException();
            }
        }));
    }

    @Test
    void a_service_without_job_records_says_why_and_pretends_nothing() throws Exception {
        Locks locks = open("a");
        awaitReady(locks);
        JobRecords records = locks.jobRecords();
        Assumptions.assumeTrue(records.absence().isPresent(), "this service stores records of jobs");

        assertThat(records.absence().orElseThrow().remedy()).isNotBlank();
        assertThatThrownBy(() -> records.replace(id, "", "text")).isInstanceOf(LocksUnavailableException.class);
    }

    @Test
    void a_previous_token_is_that_of_the_term_just_before() throws Exception {
        Locks a = open("a");
        Locks b = open("b");
        Key key = key("caf\u00e9");
        Key lookAlike = key("cafe\u0301");
        List<Locks> nodes = List.of(a, a, b, a, b, a);
        List<Key> keys = List.of(key, key, key, lookAlike, key, lookAlike);
        Recorder present = claim(a, key);
        Hold before = present.awaitStartable();
        List<Hold> terms = new ArrayList<>(List.of(before));
        boolean isEverKnown = false;

        for (int i = 1; i < nodes.size(); i++) {
            Recorder next = claim(nodes.get(i), keys.get(i));
            present.end();
            Hold hold = next.awaitStartable();
            OptionalLong previous = hold.previousToken();
            if (previous.isPresent()) {
                // A greater token belongs to a term that was granted, but never started. A look-alike has two locks,
                // and the
                // next term may know only the smaller of their tokens.
                long min = keys.get(i - 1).equals(lookAlike) ? terms.get(i - 2).token() + 1 : before.token();
                assertThat(previous.getAsLong()).as("term %s", i).isBetween(min, hold.token() - 1);
                isEverKnown |= previous.getAsLong() == before.token();
            }
            present = next;
            before = hold;
            terms.add(hold);
        }

        needs(
                Ability.PREVIOUS_TOKENS,
                terms.stream().anyMatch(hold -> hold.previousToken().isPresent()),
                "this service knows no previous tokens");
        assertThat(isEverKnown)
                .as("at least one hold reports the token of the previous term")
                .isTrue();
    }

    /** Whether the service leaves terms that {@linkplain Hold#NOT_STARTED never started} out of previous tokens. False by default. */
    protected boolean leavesOutUnusedTerms() {
        return false;
    }

    @Test
    void a_term_that_never_started_is_not_the_previous_one() throws Exception {
        Assumptions.assumeTrue(leavesOutUnusedTerms(), "this service counts terms that never started");
        Locks a = open("a");
        Locks b = open("b");

        // A service need not know the previous token each time, for example just after a node has connected.
        boolean isLeftOut = false;
        for (int round = 0; round < 8 && !isLeftOut; round++) {
            isLeftOut = handOverPastUnusedTerm(a, b, key("report " + round));
        }

        assertThat(isLeftOut)
                .as("at least one hold reports the token from before the term that never started")
                .isTrue();
    }

    /** Returns whether the third term names the first one as its previous term. */
    private boolean handOverPastUnusedTerm(Locks a, Locks b, Key key) throws InterruptedException {
        Recorder first = claim(a, key);
        Hold ran = first.awaitStartable();
        Recorder second = claim(b, key);
        awaitStandby(b, key);
        first.end();
        Hold unused = second.awaitStartable();
        Recorder third = claim(a, key);
        awaitStandby(a, key);

        second.withdraw();
        unused.release(Hold.NOT_STARTED);

        return third.awaitStartable().previousToken().equals(OptionalLong.of(ran.token()));
    }

    /** Returns when a node has looked at {@code key}, which another node holds. It has then got a key that it claimed later. */
    private void awaitStandby(Locks locks, Key key) throws InterruptedException {
        claim(locks, key(key + " beside " + locks.node().name())).awaitStartable();
    }

    @Test
    void output_is_stored_byte_for_byte_if_its_version_is_the_expected_one() throws Exception {
        OutputStore a = outputs(open("a"));
        OutputStore b = outputs(open("b"));
        Key key = key("caf\u00e9 'backup'?");
        byte[] content = new byte[100_000];
        new Random(1).nextBytes(content);
        content[0] = 0;

        assertThat(b.read(key)).isEmpty();
        assertThat(a.replace(key, "1-a", "2-a", content)).isFalse();
        assertThat(a.version(key)).isEmpty();
        assertThat(a.replace(key, "", "1-a", new byte[] {'\n'})).isTrue();
        assertThat(b.replace(key, "", "1-b", content)).isFalse();
        assertThat(b.replace(key, "1-a", "2-b", content)).isTrue();
        assertThat(a.replace(key, "1-a", "1-c", new byte[] {1})).isFalse();
        b.retain(List.of(key, key("without output")));

        assertThat(a.version(key)).isEqualTo("2-b");
        assertThat(a.read(key).orElseThrow()).isEqualTo(content);
        assertThat(outputs(openInAnotherNamespace("c")).read(key)).isEmpty();
        a.remove(key);
        assertThat(b.read(key)).isEmpty();
    }

    private OutputStore outputs(Locks locks) throws InterruptedException {
        Optional<OutputStore> outputs = OutputStore.beside(records(locks));
        needs(Ability.OUTPUT, outputs.isPresent(), "this service stores no output");
        return outputs.orElseThrow();
    }

    /** Skips the test unless the service stores records of jobs. */
    private JobRecords records(Locks locks) throws InterruptedException {
        awaitReady(locks);
        JobRecords records = locks.jobRecords();
        records.absence()
                .ifPresent(why -> needs(Ability.JOB_RECORDS, false, "this service stores no records of jobs: " + why));
        return records;
    }

    private static String newId() {
        return UUID.randomUUID().toString();
    }
}
