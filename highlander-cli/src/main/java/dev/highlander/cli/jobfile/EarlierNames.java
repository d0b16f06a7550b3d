package dev.highlander.cli.jobfile;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import dev.highlander.lock.Key;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Finds the lines of a crontab in its earlier job file, although either may have been edited since. */
final class EarlierNames {
    /** Gives equal lists for two jobs that count as the same. */
    private interface Likeness extends Function<JobDefinition, List<?>> {}

    /** The closest likeness comes first, so that a new line never takes the name of an unchanged one. */
    private static final List<Likeness> SAME_COMMAND = List.of(
            job -> List.of(script(job), job.user(), times(job), job.environment(), zone(job)),
            job -> List.of(script(job), job.user(), times(job), job.environment()),
            job -> List.of(script(job), job.user(), times(job), withoutPath(job), zone(job)),
            job -> List.of(script(job), job.user(), times(job), withoutPath(job)),
            job -> List.of(script(job), job.user(), times(job)),
            job -> List.of(script(job), job.user()),
            job -> List.of(script(job), times(job)));

    /** These are guesses, so they count only if they fit one line and one job. */
    private static final List<Likeness> EDITED_COMMAND = List.of(
            job -> List.of(LineName.of(script(job)).whole(), job.user(), times(job)),
            job -> List.of(LineName.of(script(job)).stem, job.user(), times(job)),
            job -> List.of(LineName.of(script(job)).whole(), job.user()),
            job -> List.of(job.key()));

    private final Errors remarks;
    private final Map<Key, JobDefinition> left = new LinkedHashMap<>();
    private final List<JobDefinition> found = new ArrayList<>();

    EarlierNames(JobFile earlier, Errors remarks) {
        this.remarks = remarks;
        earlier.entries().forEach(job -> left.put(job.key(), job));
    }

    /** Gives the lines their earlier keys, and returns the shared key that most of them had. */
    Optional<Key> giveTo(List<ImportedJob> lines) {
        SAME_COMMAND.forEach(likeness -> match(lines, likeness, false));
        EDITED_COMMAND.forEach(likeness -> match(lines, likeness, true));
        left.keySet()
                .forEach(key -> remarks.add(
                        Errors.WHOLE_FILE,
                        "No line matches the earlier job " + key
                                + ". If its line has only changed, give the new job that name,"
                                + " or both run until all agents have the new file."));
        remarks.add(
                Errors.WHOLE_FILE,
                "Only the names come from the earlier job file. Compare both files, and copy your own changes, such as"
                        + " time-limit or enabled.");
        Stream<JobDefinition> own = found.isEmpty() ? left.values().stream() : found.stream();
        return own
                .flatMap(job -> job.sameMachine().stream())
                .collect(groupingBy(key -> key, LinkedHashMap::new, counting()))
                .entrySet()
                .stream()
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey);
    }

    private void match(List<ImportedJob> lines, Likeness likeness, boolean isGuess) {
        match(lines, likeness, isGuess, 0);
        match(lines, likeness, isGuess, 1);
    }

    private void match(List<ImportedJob> lines, Likeness likeness, boolean isGuess, int form) {
        Map<List<?>, List<JobDefinition>> earlier = left.values().stream().collect(groupingBy(likeness));
        Map<List<?>, List<ImportedJob>> open = lines.stream()
                .filter(line -> !line.hasEarlierKey)
                .collect(groupingBy(line -> likeness.apply(line.forms.get(form))));
        open.forEach((traits, alike) -> {
            List<JobDefinition> jobs = earlier.getOrDefault(traits, List.of());
            if (!isGuess || (alike.size() == 1 && jobs.size() == 1)) {
                alike.forEach(line -> jobs.stream()
                        .filter(job -> left.containsKey(job.key()) && mayTake(line, job.key()))
                        .findFirst()
                        .ifPresent(job -> give(job, line, isGuess)));
            }
        });
    }

    /** A line with {@code highlander run} keeps its key, with the suffix that an earlier import may have added. */
    private static boolean mayTake(ImportedJob line, Key key) {
        return !line.hasGivenKey || (key + "-").startsWith(line.key + "-");
    }

    private void give(JobDefinition job, ImportedJob line, boolean isGuess) {
        left.remove(job.key());
        found.add(job);
        line.key = job.key().toString();
        line.hasEarlierKey = true;
        if (isGuess && !line.hasGivenKey) {
            remarks.add(
                    line.line,
                    "The line is matched to the earlier job " + line.key
                            + ", whose command differs. Rename it if it is a new job.");
        }
    }

    /** Leaves out the shell and its options, so that a job is still found after somebody has added pipefail. */
    private static String script(JobDefinition job) {
        List<String> words = job.words();
        int last = words.size() - 1;
        return last > 1 && words.get(last - 1).equals("-c") ? words.get(last) : String.join(" ", words);
    }

    /** The {@code PATH} that an import adds depends on its version. */
    private static Map<String, String> withoutPath(JobDefinition job) {
        Map<String, String> others = new LinkedHashMap<>(job.environment());
        others.remove("PATH");
        return others;
    }

    /** The schedule without its zone, which depends on the machine of the import. */
    private static String times(JobDefinition job) {
        return job.timing()
                .map(timing ->
                        timing.schedule().toString().replace(zone(job), "").strip())
                .orElse("");
    }

    private static String zone(JobDefinition job) {
        return job.timing().map(timing -> timing.zone().getId()).orElse("");
    }
}
