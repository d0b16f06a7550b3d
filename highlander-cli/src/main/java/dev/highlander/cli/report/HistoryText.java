package dev.highlander.cli.report;

import static dev.highlander.cli.report.StatusText.UNKNOWN;
import static dev.highlander.cli.report.StatusText.time;

import dev.highlander.internal.singleton.Endings;
import dev.highlander.job.JobStatus;
import dev.highlander.lock.Namespace;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Formats the history of terms and jobs as tables or as JSON. */
public final class HistoryText {
    private static final List<String> HEADER =
            List.of("KEY", "TOKEN", "NODE", "STARTED", "ENDED", "OUTCOME", "STATUS", "REASON", "ADDRESS");

    private HistoryText() {}

    /**
     * A term.
     *
     * @param outcome {@code held}, {@code clean} or {@code lost}
     * @param reason why it ended, in a few words
     * @param status the exit status of the command, if it is remembered
     */
    public record Row(
            String key,
            long token,
            String node,
            Optional<String> address,
            Instant started,
            Optional<Instant> ended,
            String outcome,
            Optional<String> reason,
            OptionalInt status) {}

    /** The terms come first, because scripts may count lines. They are absent without a ledger. */
    public static String tables(Optional<List<Row>> terms, List<JobStatus> jobs, int limit) {
        List<String> tables = new ArrayList<>();
        terms.ifPresent(
                rows -> tables.add(StatusText.aligned(HEADER, rows.stream().map(HistoryText::cells))));
        if (!jobs.isEmpty()) {
            tables.add(JobsText.summary(jobs) + JobsText.remarks(jobs));
        }
        if (!jobs.isEmpty() || terms.isEmpty()) {
            tables.add(JobsText.runs(jobs, limit));
        }
        return String.join("\n\n", tables);
    }

    private static List<String> cells(Row row) {
        return List.of(
                row.key(),
                Long.toString(row.token()),
                row.node(),
                time(Optional.of(row.started())),
                time(row.ended()),
                outcome(row),
                row.status().isPresent() ? Integer.toString(row.status().getAsInt()) : UNKNOWN,
                row.reason().orElse(UNKNOWN),
                row.address().orElse(UNKNOWN));
    }

    /** The ledger calls a term clean if its child had stopped in time. People would read that as a success. */
    private static String outcome(Row row) {
        String ending = row.reason().orElse("");
        if (Endings.isFailure(ending)) {
            return "failed";
        }
        return ending.equals(Endings.SKIPPED) ? "skipped" : row.outcome();
    }

    public static String json(Namespace namespace, List<Row> rows, List<JobStatus> jobs, List<String> gaps, int limit) {
        record Answer(String namespace, List<Row> terms, List<JobsText.Job> jobs, List<String> gaps) {}
        return Json.pretty(new Answer(namespace.name(), rows, JobsText.json(jobs, limit), gaps));
    }
}
