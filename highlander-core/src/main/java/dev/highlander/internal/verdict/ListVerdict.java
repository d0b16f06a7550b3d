package dev.highlander.internal.verdict;

import dev.highlander.internal.job.record.ListMark;
import dev.highlander.internal.job.record.ListedRecords;
import dev.highlander.internal.verdict.Concern.Code;
import dev.highlander.internal.verdict.Concern.Level;
import dev.highlander.job.JobStatus;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The jobs that the reader of a key lists. There may be thousands, so a status shows only their counts, and the first failing ones.
 *
 * @param jobs all listed jobs, sorted by name
 * @param shown those of them that appear beside the other jobs of the key
 * @param concerns what the {@code shown} jobs leave unsaid
 */
public record ListVerdict(
        Counts counts, List<KeyVerdict.Job> jobs, List<KeyVerdict.Job> shown, List<Concern> concerns) {
    private static final int MAX_SHOWN = 10;

    /** The components are the fields of the JSON output. {@code refused} counts the rows that have got no job. */
    public record Counts(int listed, int running, int waiting, int failing, int refused) {}

    /** Returns empty for a key without a list. */
    static Optional<ListVerdict> of(KeyFacts facts, List<KeyVerdict.Job> jobs, Reading reading) {
        Optional<ListMark> mark = reading.lists().markOf(facts.key);
        if (mark.isEmpty() && jobs.isEmpty()) {
            return Optional.empty();
        }
        List<KeyVerdict.Job> failing = jobs.stream()
                .filter(job -> ListedRecords.isFailing(job.status(), reading.at(), reading.keyRecords()))
                .toList();
        List<KeyVerdict.Job> shown = failing.stream().limit(MAX_SHOWN).toList();
        ListMark.Refusal refusal = mark.orElse(ListMark.NONE).refusal();
        Counts counts = new Counts(
                jobs.size(),
                (int) jobs.stream()
                        .filter(job -> job.state() == KeyState.RUNNING)
                        .count(),
                (int) jobs.stream()
                        .filter(job -> !facts.isPaused() && isDue(job.status(), reading))
                        .count(),
                failing.size(),
                refusal.rows());
        Optional<Concern> refused = refusal.sentence()
                .map(why -> (facts.isPaused() ? Level.NOTE : Level.PROBLEM)
                        .of(Code.ROWS_REFUSED, "Some rows of its list have no job.", why));
        return Optional.of(new ListVerdict(
                counts,
                jobs,
                shown,
                Stream.concat(refused.stream(), ofOthers(failing.subList(shown.size(), failing.size())).stream())
                        .toList()));
    }

    private static boolean isDue(JobStatus job, Reading reading) {
        return job.running().isEmpty()
                && job.next().filter(reading.at()::isAfter).isPresent();
    }

    private static Optional<Concern> ofOthers(List<KeyVerdict.Job> others) {
        return Concern.worst(
                        others.stream().flatMap(job -> job.concerns().stream()).toList())
                .map(level -> level.of(
                        Code.MORE_JOBS_FAILING,
                        "More of its listed jobs are failing than are shown.",
                        "To see all of them, use " + Concern.command("history", "") + "."));
    }

    public Optional<KeyVerdict.Job> job(String name) {
        return jobs.stream().filter(job -> job.status().name().equals(name)).findFirst();
    }
}
