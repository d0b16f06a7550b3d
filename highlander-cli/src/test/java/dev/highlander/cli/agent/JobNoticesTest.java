package dev.highlander.cli.agent;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.jobfile.JobFile;
import dev.highlander.internal.job.record.Entries;
import dev.highlander.internal.job.record.Notice;
import dev.highlander.internal.job.record.Suspicion;
import dev.highlander.internal.job.record.Ticks;
import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The mails and calls of {@code on-failure} about work that has not happened, or may not happen. */
@Tag("thorough")
class JobNoticesTest implements JobNotices.Programs {
    private final NoticeSender sender = new NoticeSender(30, (key, line) -> {}, () -> {});
    private final List<String> mails = new CopyOnWriteArrayList<>();
    private final List<String> scripts = new CopyOnWriteArrayList<>();

    private JobNotices backup;
    private JobNotices upload;

    @BeforeEach
    void readJobs(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("jobs.yaml"), """
                jobs:
                  backup: {shell: dump, schedule: '@hourly', zone: Asia/Tokyo, mail-to: ops, on-failure: page}
                  upload: {shell: send, every: 1d, mail-to: 'ops, dba', mail-on: failure, on-failure: page}
                """);
        List<JobNotices> jobs = JobFile.read(file, false).jobs().stream()
                .map(job -> new JobNotices(job, "a", sender))
                .toList();
        backup = jobs.get(0);
        upload = jobs.get(1);
    }

    @Override
    public Process startNotice(List<String> words, Map<String, String> facts, byte[] input) throws IOException {
        scripts.add(facts.get("HIGHLANDER_OUTCOME"));
        return new ProcessBuilder("true").start();
    }

    @Override
    public Process startMail(List<String> words, byte[] text) throws IOException {
        mails.add(new String(text, UTF_8));
        return new ProcessBuilder("true").start();
    }

    @Test
    void a_hung_run_is_mailed_once_on_each_local_day_on_which_it_costs_a_tick() {
        for (int hour : List.of(0, 14, 15, 16, 38, 39)) { // The days in Tokyo begin at the hours 15 and 39.
            backup.give(new Suspicion(Suspicion.Kind.HANGS, Instant.ofEpochSecond(3600L * hour), Instant.EPOCH), this);
        }
        Instant nextRun = Instant.ofEpochSecond(3600L * 40);
        backup.give(new Suspicion(Suspicion.Kind.HANGS, nextRun, nextRun), this);
        sender.finish();

        assertThat(mails).hasSize(4);
    }

    @ParameterizedTest
    @CsvSource({"HANGS, hangs, highlander stop backup", "OVERDUE, overdue, highlander status --key backup"})
    void a_suspicion_is_mailed_with_a_command_and_calls_no_script(Suspicion.Kind kind, String subject, String command) {
        backup.give(new Suspicion(kind, Instant.EPOCH, Instant.EPOCH), this);
        sender.finish();

        assertThat(mails).singleElement().asString().contains("To: ops\n", "] backup on a: " + subject, command);
        assertThat(scripts).isEmpty();
    }

    @Test
    void each_recipient_gets_one_mail_about_an_outage_however_many_jobs_are_due() {
        Suspicion outage = new Suspicion(Suspicion.Kind.OUTAGE, Instant.EPOCH, Instant.EPOCH);
        backup.give(outage, this);
        upload.give(outage, this);
        sender.finish();

        assertThat(mails)
                .map(mail -> mail.lines().findFirst().orElseThrow())
                .containsExactlyInAnyOrder("To: ops", "To: dba");
        assertThat(mails).allMatch(mail -> mail.contains("highlander history"));
        assertThat(scripts).isEmpty();
    }

    @Test
    void an_unknown_tick_is_mailed_and_calls_no_script() {
        backup.give(new Notice(notRun(Outcome.UNKNOWN), true, false), this);
        sender.finish();

        assertThat(mails).singleElement().asString().contains("] backup on a: unknown");
        assertThat(scripts).isEmpty();
    }

    @Test
    void the_cost_of_a_hung_run_calls_the_script_without_a_second_mail() {
        backup.give(new Notice(notRun(Outcome.MISSED), false, true), this);
        sender.finish();

        assertThat(mails).isEmpty();
        assertThat(scripts).containsExactly("missed");
    }

    @Test
    void with_mail_on_failure_each_silent_failure_is_mailed() {
        RunRecord begun = Entries.begun(0, 1, false, "a", 1, 0, "");
        Notice failure = new Notice(Entries.ended(begun, Outcome.FAILED, 0, "exit status 1"), true, true);
        for (int i = 0; i < 2; i++) {
            backup.give(failure, this);
            upload.give(failure, this);
        }
        sender.finish();

        assertThat(mails).filteredOn(mail -> mail.contains("] backup ")).hasSize(1);
        assertThat(mails).filteredOn(mail -> mail.contains("] upload ")).hasSize(2);
        assertThat(scripts).hasSize(4);
    }

    private static RunRecord notRun(Outcome outcome) {
        return Entries.notRun(new Ticks.Span(0, 0, 1), outcome, false, "a", 1, "");
    }
}
