package dev.highlander.cli.jobfile;

import dev.highlander.cli.input.FailedException;
import dev.highlander.lock.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Names the jobs of an import and their shared key, so that a later import of the changed crontab gives the same names. */
final class ImportedNames {
    private ImportedNames() {}

    /**
     * Gives the jobs their final keys, and returns their shared key.
     *
     * @param origin the crontab's user and file name
     */
    static String assign(List<ImportedJob> jobs, List<String> origin, CrontabImport.Names given, Errors remarks) {
        Optional<Key> kept = given.earlier().flatMap(file -> new EarlierNames(file, remarks).giveTo(jobs));
        List<ImportedJob> renamed = makeUnique(jobs);
        for (ImportedJob job : renamed) {
            remarks.add(
                    job.line,
                    job.hasGivenKey
                            ? "Another line has the same key, so this job is called " + job.key
                                    + ". The two can now run at the same time: if they must not, merge them into one job."
                            : "Another line has the same name, so this job is called " + job.key
                                    + ". That name depends on the other lines, so always import again with --names-from.");
        }
        if (renamed.stream().anyMatch(job -> !job.hasGivenKey)) {
            remarks.add(
                    Errors.WHOLE_FILE,
                    "Some jobs have names that differ only in their ends. Rename them after their purpose before the first start,"
                            + " because a name is a key: the old and the new name of a job do not exclude each other.");
        }
        String shared = given.sameMachine().or(() -> kept).map(Key::toString).orElse(sharedKey(origin));
        if (jobs.stream().anyMatch(job -> foldedKey(job.key).equals(foldedKey(shared)))) {
            throw FailedException.usage(
                    "A job has the name of the shared key, " + shared + ". Give another name with --same-machine.");
        }
        if (given.earlier().isEmpty()) {
            remarks.add(
                    Errors.WHOLE_FILE,
                    "If an agent already runs this crontab, import with --names-from and its job file, or jobs may run twice or on different machines.");
        }
        return shared;
    }

    /** Gives each job that shares its name a suffix: a word that only this job has, or else a hash. Returns these jobs. */
    private static List<ImportedJob> makeUnique(List<ImportedJob> jobs) {
        Map<String, Integer> uses = new HashMap<>();
        Map<String, Integer> longer = new HashMap<>();
        jobs.forEach(job -> uses.merge(foldedKey(job.key), 1, Integer::sum));
        jobs.forEach(
                job -> job.suffixes.forEach(word -> longer.merge(foldedKey(job.key) + "-" + word, 1, Integer::sum)));
        Set<String> taken = new HashSet<>();
        jobs.stream().filter(job -> job.hasEarlierKey).forEach(job -> taken.add(foldedKey(job.key)));
        List<ImportedJob> renamed = new ArrayList<>();
        for (ImportedJob job : jobs) {
            String look = foldedKey(job.key);
            if (!job.hasEarlierKey && !((job.hasGivenKey || uses.getOrDefault(look, 0) == 1) && taken.add(look))) {
                renamed.add(job);
            }
        }
        for (ImportedJob job : renamed) {
            String stem = foldedKey(job.key) + "-";
            String suffix = job.suffixes.stream()
                    .filter(word -> !stem.contains(word + "-"))
                    .filter(word -> longer.getOrDefault(stem + word, 0) == 1 && !uses.containsKey(stem + word))
                    .findFirst()
                    .orElse(JobEntry.hash(job.identity).substring(0, 4));
            String base = (job.key.matches("[^#].{0,39}") ? job.key : "job") + "-" + suffix;
            job.key = base;
            for (int count = 2; !taken.add(foldedKey(job.key)); count++) {
                job.key = base + "-" + count;
            }
        }
        return renamed;
    }

    private static String foldedKey(String key) {
        return JobFileReader.foldedKey(Key.parse(key));
    }

    private static String sharedKey(List<String> texts) {
        return "crontab-" + JobEntry.hash(texts).substring(0, 6);
    }
}
