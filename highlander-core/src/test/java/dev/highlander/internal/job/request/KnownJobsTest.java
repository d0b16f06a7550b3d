package dev.highlander.internal.job.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.highlander.internal.job.JobStorage;
import dev.highlander.internal.job.RunRequestMessage.Kept;
import dev.highlander.internal.job.RunRequestMessage.Offer;
import dev.highlander.internal.job.RunRequestMessage.Ticket;
import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.internal.shared.SharedRecord;
import dev.highlander.internal.shared.Stamp;
import dev.highlander.job.JobStatus;
import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.lock.Key;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The sample has the format in which nodes store and tell a record, so never change it. */
class KnownJobsTest {
    private static final Key KEY = Key.of("billing");
    private static final String ID = JobRecord.idOf(KEY, "invoices");

    private final String sample;
    private final KnownJobs known = new KnownJobs();

    KnownJobsTest() throws IOException {
        sample = Files.readAllLines(Path.of("src/test/resources/promises/job-record.txt"))
                .get(0);
    }

    private JobStatus only() {
        List<JobStatus> all = known.all(7_300_000);
        assertThat(all).hasSize(1);
        return all.get(0);
    }

    @Test
    void the_promised_record_is_read() {
        known.stored(ID, sample);

        JobStatus job = only();
        assertThat(job.label()).isEqualTo("billing/invoices");
        assertThat(job.schedule()).isEqualTo("cron @hourly");
        assertThat(job.next()).contains(Instant.ofEpochMilli(10_800_000));
        assertThat(job.lastSuccess()).contains(Instant.ofEpochMilli(3_600_500));
        assertThat(job.problem()).isEmpty();
        assertThat(job.history())
                .extracting(RunRecord::outcome, RunRecord::attempt, RunRecord::byHand, RunRecord::detail)
                .containsExactly(
                        tuple(Outcome.FAILED, 2, true, "asked by anna"), tuple(Outcome.SUCCEEDED, 1, false, ""));
    }

    @Test
    void the_question_for_a_record_keeps_its_form() {
        assertThat(JobStorage.question(ID, new Stamp(7, 3, "x")))
                .isEqualTo("job-ask 9409989c-e49b-3de8-bdbf-eb65971c6409 7 3 x");
    }

    @Test
    void the_latest_stamp_wins_in_any_order() {
        known.stored(ID, sample);
        known.heard(sample.replace("hourly", "daily").replace("stamp 7 3", "stamp 8 1"));
        known.heard(sample.replace("hourly", "weekly").replace("stamp 7 3", "stamp 7 4"));

        assertThat(only().schedule()).isEqualTo("cron @daily");
        assertThat(only().stored()).isFalse();
    }

    @Test
    void a_damaged_record_is_listed_under_its_id_and_is_a_gap_for_other_keys() {
        known.stored(ID, sample.substring(0, 30));

        assertThat(only().name()).isEqualTo(ID);
        History all = new History(List.of(only()), true, Optional.empty(), List.of(), known.damaged());
        assertThat(all.only(Optional.of(KEY), Optional.empty()).gaps())
                .singleElement()
                .asString()
                .contains(ID, "can't be read");
    }

    @Test
    void a_retry_is_pending_unless_it_is_overdue_or_the_next_tick_replaces_it() {
        assertThat(List.of(7_310_000L, 7_200_000L, 10_900_000L, JobRecord.NEVER))
                .map(this::isPending)
                .containsExactly(true, false, false, false);
    }

    private boolean isPending(long retryAt) {
        JobRecord record = JobRecord.parse(sample).orElseThrow().withRetryAt(retryAt);
        known.stored(ID, new SharedRecord(ID, new Stamp(7, 3, "x"), record.content()).text());
        return known.pendingRetries(7_300_000).contains(ID);
    }

    @Test
    void a_damaged_entry_is_reported() {
        known.stored(ID, sample.replace("failed", "exploded"));

        assertThat(only().history()).hasSize(1);
        assertThat(only().problem().orElseThrow()).contains("can't be read (1 of 3)");
    }

    @Test
    void a_stored_request_is_not_a_job() {
        known.stored(ID, "job-start 7 8 5 billing invoices record anna");

        assertThat(known.all(0)).isEmpty();
    }

    @Test
    void a_record_that_a_node_has_and_the_reader_lacks_is_reported() {
        known.offered(
                new Offer("7", new Ticket("8", 5), "a", KEY, "invoices", true, Kept.TOLD, Optional.empty()),
                Optional.empty());
        assertThat(only().problem().orElseThrow()).contains("did not arrive");

        known.offered(
                new Offer("7", new Ticket("8", 5), "b", KEY, "invoices", true, Kept.STORED, Optional.empty()),
                Optional.of("No right."));
        assertThat(only().problem().orElseThrow()).contains("b stores the record", "No right.");
    }

    @Test
    void a_job_is_unoffered_only_if_the_nodes_were_asked_for_it_and_it_is_not_a_command_from_cron() {
        known.stored(ID, sample);
        assertThat(known.unoffered(KEY::equals)).containsExactly(ID);
        assertThat(known.unoffered(key -> false)).isEmpty();

        JobRecord ofCron = JobRecord.parse(sample).orElseThrow().by(7, JobRecord.Ending.OPEN, "--once-per 1h");
        known.stored(ID, new SharedRecord(ID, new Stamp(7, 3, "x"), ofCron.content()).text());
        assertThat(known.unoffered(KEY::equals)).isEmpty();
    }
}
