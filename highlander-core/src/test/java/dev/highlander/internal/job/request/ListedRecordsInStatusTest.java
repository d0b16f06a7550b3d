package dev.highlander.internal.job.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.internal.job.record.ListMark;
import dev.highlander.internal.job.record.ListedRecords;
import dev.highlander.job.JobStatus;
import dev.highlander.lock.Key;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The samples have the format in which nodes store a reader and its jobs, so never change them. */
class ListedRecordsInStatusTest {
    private static final Key KEY = Key.of("reports");
    private static final long HOUR = 3_600_000;
    private static final String READER = "job reports list delay+1+min 7 open 10860000 - - 0"
            + ";job-lists 5 10800000 300 200 1 2 repeated_name acme;job-fails caf%C3%A9;stamp 7 3 x";
    private static final String LISTED = "job reports acme 0+1+*+*+*+UTC 7 open 3600000 - - 0;job-listed;stamp 7 1 x";
    private static final String REMOVED =
            "job reports acme 0+1+*+*+*+UTC 7 open 3600000 - - 0;job-removed;job-unlisted 10800000;stamp 7 1 x";

    private static KnownJobs known(String row) {
        KnownJobs known = new KnownJobs();
        known.stored(JobRecord.idOf(KEY, "list"), READER);
        known.stored(JobRecord.idOf(KEY, "acme"), row);
        return known;
    }

    @Test
    void the_promised_mark_is_read_and_written() {
        ListMark mark = known(LISTED).lists().markOf(KEY).orElseThrow();

        assertThat(mark)
                .isEqualTo(new ListMark(
                        5,
                        3 * HOUR,
                        new ListMark.Counts(300, 200, 1, List.of("café")),
                        new ListMark.Refusal(2, ListMark.Cause.REPEATED_NAME, "acme")));
        assertThat(READER).contains(mark.text() + ";stamp");
    }

    @Test
    void a_waiting_tick_is_overdue_only_when_the_holder_no_longer_reports_a_queue() {
        JobStatus waiting = known(LISTED).all(3 * HOUR + 5000).getFirst();

        assertThat(waiting.overdue()).isFalse();
        assertThat(waiting.unsuccessfulSince()).isEmpty();
        assertThat(known(LISTED).all(4 * HOUR).getFirst().overdue()).isTrue();
    }

    @Test
    void only_its_own_key_and_no_earlier_term_removes_a_job() {
        assertThat(ListedRecords.withoutJob(LISTED, KEY, 7, 3 * HOUR)).contains(REMOVED);
        assertThat(ListedRecords.withoutJob(LISTED, KEY, 6, 3 * HOUR)).isEmpty();
        assertThat(ListedRecords.withoutJob(LISTED, Key.of("other"), 7, 3 * HOUR))
                .isEmpty();
        assertThat(ListedRecords.withoutJob(REMOVED, KEY, 7, 170 * HOUR)).isEmpty();
        assertThat(ListedRecords.withoutJob(REMOVED, KEY, 7, 172 * HOUR)).contains("");
    }

    @Test
    void the_history_of_a_key_has_a_removed_job_only_if_it_is_named() {
        KnownJobs known = known(REMOVED);
        History all = new History(known.all(3 * HOUR), true, Optional.empty(), List.of(), known.damaged());

        assertThat(all.only(Optional.of(KEY), Optional.empty()).jobs())
                .map(JobStatus::name)
                .containsExactly("list");
        assertThat(all.only(Optional.of(KEY), Optional.of(Key.of("acme"))).jobs())
                .hasSize(1);
    }
}
