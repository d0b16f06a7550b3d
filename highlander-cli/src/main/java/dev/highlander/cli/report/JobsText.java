package dev.highlander.cli.report;

import static dev.highlander.cli.report.StatusText.UNKNOWN;
import static dev.highlander.cli.report.StatusText.time;

import dev.highlander.cli.input.PrintableText;
import dev.highlander.cli.report.StatusSource.ListRow;
import dev.highlander.internal.job.record.FailedRuns;
import dev.highlander.internal.request.Sentences;
import dev.highlander.job.JobStatus;
import dev.highlander.job.RunRecord;
import dev.highlander.time.DurationText;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats jobs and their runs. */
public final class JobsText {
    private static final List<String> JOBS = List.of("JOB", "LATEST", "OUTCOME", "SUCCEEDED", "NEXT", "SCHEDULE");
    private static final List<String> RUNS = List.of("JOB", "TICK", "OUTCOME", "NODE", "BEGAN", "TOOK", "DETAIL");

    private JobsText() {}

    /** A job in the form of the JSON output. */
    record Job(
            String key,
            String name,
            String schedule,
            Optional<Instant> next,
            Optional<Instant> lastSuccess,
            Optional<Instant> unsuccessfulSince,
            boolean overdue,
            boolean stored,
            Optional<String> problem,
            List<RunRecord> runs) {}

    /** Returns the jobs for the JSON output, each with at most {@code limit} runs. */
    static List<Job> json(List<JobStatus> jobs, int limit) {
        return jobs.stream()
                .map(job -> new Job(
                        job.key().toString(),
                        job.name(),
                        job.schedule(),
                        job.next(),
                        job.lastSuccess(),
                        job.unsuccessfulSince(),
                        job.overdue(),
                        job.stored(),
                        job.problem(),
                        job.history().stream().limit(limit).toList()))
                .toList();
    }

    /** A table with a row for each job, and below it a line for the jobs that are not stored. */
    static String summary(List<JobStatus> jobs) {
        List<List<String>> lines = new ArrayList<>();
        for (JobStatus job : jobs) {
            Optional<RunRecord> latest = latest(job);
            lines.add(List.of(
                    job.label(),
                    time(latest.map(JobsText::timeOf)),
                    latest.map(JobsText::outcome).orElse(UNKNOWN),
                    time(job.lastSuccess()),
                    time(job.next()),
                    job.schedule().isEmpty() ? UNKNOWN : job.schedule()));
        }
        List<String> unstored =
                jobs.stream().filter(job -> !job.stored()).map(JobStatus::label).toList();
        String remark = "\nThese jobs have no stored record, so a restart of all nodes can lose a run: "
                + PrintableText.escaped(Sentences.list(unstored)) + ".";
        return StatusText.aligned(JOBS, lines.stream()) + (unstored.isEmpty() ? "" : remark);
    }

    /** A line for each key that has listed jobs. */
    static String lists(List<ListRow> lists) {
        return lists.stream()
                .map(list -> PrintableText.escaped(list.key() + " lists " + list.listed()
                        + (list.listed() == 1 ? " job: " : " jobs: ") + list.running() + " running, "
                        + list.waiting() + " waiting, " + list.failing() + " failing. To see one, use "
                        + Sentences.command("history " + Sentences.word(list.key()) + " --job NAME") + "."))
                .collect(Collectors.joining("\n"));
    }

    /** Returns a line for each thing that the records say besides their runs. Jobs with the same remark share a line. */
    static String remarks(List<JobStatus> jobs) {
        Map<String, List<String>> labels = new LinkedHashMap<>();
        for (JobStatus job : jobs) {
            if (job.overdue()) {
                labels.put(job.label() + " is overdue: a run hangs, or no node runs the job.", List.of());
            }
            FailedRuns.last(job.history())
                    .filter(run -> !latest(job).equals(Optional.of(run)))
                    .ifPresent(run -> labels.put(lastFailure(job, run), List.of()));
            job.problem()
                    .ifPresent(why -> labels.computeIfAbsent(": " + why, _ -> new ArrayList<>())
                            .add(job.label()));
        }
        return labels.entrySet().stream()
                .map(each -> "\n" + PrintableText.escaped(Sentences.list(each.getValue()) + each.getKey()))
                .collect(Collectors.joining());
    }

    /** The table of runs may end long before this entry. */
    private static String lastFailure(JobStatus job, RunRecord run) {
        String how = switch (run.outcome()) {
            case TIMED_OUT -> " last timed out on ";
            case LOST -> " was last stopped on ";
            default -> " last failed on ";
        };
        return job.label() + how + run.node() + ", in the run that began at " + time(run.began())
                + (run.detail().isEmpty() ? "." : ": " + run.detail() + ".");
    }

    /** A skip says less than the run that caused it. */
    private static Optional<RunRecord> latest(JobStatus job) {
        return job.history().stream()
                .filter(entry -> entry.outcome() != RunRecord.Outcome.SKIPPED)
                .findFirst()
                .or(() -> job.history().stream().findFirst());
    }

    /** A table of the latest {@code limit} entries of all jobs, the latest first. */
    static String runs(List<JobStatus> jobs, int limit) {
        record Row(Instant time, List<String> cells) {}
        List<Row> all = new ArrayList<>();
        for (JobStatus job : jobs) {
            Instant time = Instant.MAX;
            for (RunRecord run : job.history()) { // the entries of a job keep their order, even if a clock was wrong
                time = Collections.min(List.of(time, timeOf(run)));
                all.add(new Row(time, cells(job, run)));
            }
        }
        Stream<List<String>> rows = all.stream()
                .sorted(Comparator.comparing(Row::time).reversed())
                .limit(limit)
                .map(Row::cells);
        return StatusText.aligned(RUNS, rows);
    }

    private static List<String> cells(JobStatus job, RunRecord run) {
        String detail = Stream.of(
                        run.ticks() > 1 ? run.ticks() + " ticks until " + time(Optional.of(run.lastTick())) : "",
                        run.attempt() > 1 ? "attempt " + run.attempt() : "",
                        run.byHand() ? "by hand" : "",
                        run.detail())
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining(", "));
        return List.of(
                job.label(),
                time(Optional.of(run.tick())),
                outcome(run),
                run.node(),
                time(run.began()),
                run.began()
                        .flatMap(began -> run.ended().map(ended -> DurationText.of(Duration.between(began, ended))))
                        .orElse(UNKNOWN),
                detail.isEmpty() ? UNKNOWN : detail);
    }

    /**
     * Whether a job has succeeded recently.
     *
     * @param sentence says so, or says what the job has done instead
     */
    public record Check(boolean passed, String sentence) {
        /** Clocks of two machines may differ this much. A success that is further ahead proves nothing. */
        private static final Duration SKEW = Duration.ofMinutes(1);

        public Check {
            sentence = PrintableText.escaped(sentence);
        }

        public static Check of(JobStatus job, Duration within, Instant now) {
            Instant success = job.lastSuccess().orElse(null);
            String problem = job.problem().map(text -> " " + text).orElse("");
            String last = "Its last success was at " + time(job.lastSuccess());
            if (success == null) {
                last = "No success is known";
            } else if (success.isAfter(now.plus(SKEW))) {
                last += ", which is in the future, so a clock is wrong";
            } else if (Duration.between(success, now).compareTo(within) <= 0) {
                return new Check(true, job.label() + " succeeded at " + time(job.lastSuccess()) + "." + problem);
            }
            String latest = latest(job)
                    .filter(run -> run.outcome() != RunRecord.Outcome.SUCCEEDED)
                    .map(run -> " Latest entry: " + outcome(run) + ", on " + run.node() + " at "
                            + time(Optional.of(timeOf(run))) + ".")
                    .orElse("");
            return new Check(
                    false,
                    job.label() + " has not succeeded within " + DurationText.of(within) + ". " + last + "." + latest
                            + problem);
        }
    }

    private static Instant timeOf(RunRecord run) {
        return run.began().orElse(run.lastTick());
    }

    private static String outcome(RunRecord run) {
        return run.outcome().name().toLowerCase(Locale.ROOT);
    }
}
