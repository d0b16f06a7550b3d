package dev.highlander.internal.job.record;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Term;
import dev.highlander.internal.job.record.JobRecord.Ending;
import dev.highlander.internal.shared.SharedRecord;
import dev.highlander.internal.shared.Stamp;
import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Key;
import dev.highlander.lock.LocalLocks;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CommandRunsTest {
    private static final Key KEY = Key.of("backup");
    private static final String ID = JobRecord.idOf(KEY, "backup");
    private static final Instant NOW = Instant.parse("2026-03-30T00:00:00Z");

    private final List<String> warnings = new ArrayList<>();
    private LocalLocks locks;
    private JobRecords store;
    private CommandRuns runs;

    @BeforeEach
    void open(@TempDir Path directory) {
        locks = LocalLocks.open(directory.resolve("locks"));
        store = locks.jobRecords();
        assertThat(store.absence()).isEmpty();
        runs = new CommandRuns(store, KEY, Optional.of(Duration.ofHours(1)), warnings::add);
    }

    @AfterEach
    void close() {
        locks.close();
    }

    private static Term term(long token) {
        Map<String, Object> answers =
                Map.of("token", token, "node", "web-" + token, "previousToken", OptionalLong.of(token - 1));
        return (Term) Proxy.newProxyInstance(
                Term.class.getClassLoader(),
                new Class<?>[] {Term.class},
                (proxy, method, arguments) -> answers.get(method.getName()));
    }

    private void succeed(long token) {
        runs.end(term(token), NOW, NOW, Outcome.SUCCEEDED, "", NOW);
    }

    private List<Outcome> outcomes() {
        return runs.read().history().stream().map(RunRecord::outcome).toList();
    }

    @Test
    void skips_share_an_entry_and_are_owed_no_run() {
        runs.begin(term(1), NOW, NOW, Optional.empty());
        succeed(1);

        runs.skip(term(2), NOW);
        runs.skip(term(3), NOW);

        assertThat(outcomes()).containsExactly(Outcome.SKIPPED, Outcome.SUCCEEDED);
        assertThat(runs.read().history().get(0).ticks()).isEqualTo(2);
        assertThat(runs.read().owed()).isEqualTo(JobRecord.NEVER);
    }

    @Test
    void a_success_is_recorded_once_even_if_its_beginning_was_not() {
        succeed(1);
        succeed(1);

        assertThat(outcomes()).containsExactly(Outcome.SUCCEEDED);
    }

    @Test
    void a_late_end_leaves_the_run_of_a_later_term_alone() {
        runs.begin(term(1), NOW, NOW, Optional.empty());
        runs.begin(term(2), NOW, NOW, Optional.empty());

        succeed(1);

        assertThat(outcomes()).containsExactly(Outcome.RUNNING, Outcome.LOST);
    }

    @Test
    void a_scheduled_job_keeps_its_schedule_and_learns_of_a_term_without_records() {
        JobRecord scheduled = JobRecord.blank(KEY, "backup")
                .by(1, Ending.STOPPED, "every 1 h")
                .withDue(7);
        Stamp stamp = new Stamp(1, 40, "node");
        assertThat(store.replace(ID, "", new SharedRecord(ID, stamp, scheduled.content()).text()))
                .isTrue();

        succeed(2);
        assertThat(runs.read().term()).isEqualTo(2);
        succeed(4);

        assertThat(runs.read())
                .extracting(JobRecord::schedule, JobRecord::due, JobRecord::term)
                .containsExactly("every 1 h", 7L, 2L);
        assertThat(SharedRecord.of(ID, store.readAll().getOrDefault(ID, "")).stamp())
                .extracting(Stamp::token, Stamp::version)
                .containsExactly(4L, 42L);
    }

    @Test
    void a_damaged_record_is_replaced_with_a_warning() {
        assertThat(store.replace(ID, "", "job backup")).isTrue();

        runs.begin(term(1), NOW, NOW, Optional.empty());

        assertThat(outcomes()).containsExactly(Outcome.RUNNING);
        assertThat(warnings).singleElement().asString().contains("damaged");
    }
}
