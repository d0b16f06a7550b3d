package dev.highlander.cli.jobfile;

import dev.highlander.cli.shell.RemoteClient;
import dev.highlander.internal.settings.TextFile;
import dev.highlander.lock.Key;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A job file as it was read.
 *
 * @param entries all jobs in the order of the file, also those that are switched off; empty if there is an error
 * @param errors one line for each, such as {@code jobs.yaml:12: What is wrong. What to do.}
 */
public record JobFile(Path path, List<JobDefinition> entries, List<String> errors) {
    static final int MAX_BYTES = 2 << 20;

    public JobFile {
        entries = List.copyOf(entries);
        errors = List.copyOf(errors);
    }

    /**
     * Reads and checks {@code file}. It does not look for programs, users or directories.
     *
     * @param asRoot whether each job needs a user, and only root may be able to change the files
     */
    public static JobFile read(Path file, boolean asRoot) {
        Errors errors = new Errors();
        List<JobDefinition> jobs = List.of();
        try {
            if (asRoot) {
                checkRights(file, errors);
            }
            String text = TextFile.read(
                    file,
                    MAX_BYTES,
                    why -> new Refusal(
                            Errors.WHOLE_FILE,
                            "The job file can't be used: " + why + ". Give a readable UTF-8 file of at most "
                                    + (MAX_BYTES >> 20) + " MB."));
            jobs = JobFileReader.read(text, asRoot, errors);
        } catch (Refusal e) {
            errors.add(e.line, e.text());
        }
        return new JobFile(file, jobs, errors.lines(file.toString()));
    }

    /** The jobs that are switched on. */
    public List<JobDefinition> jobs() {
        return entries.stream().filter(JobDefinition::isEnabled).toList();
    }

    /** Warns of the jobs whose remote work can go on after a stop. */
    public static List<String> remoteWorkWarnings(List<JobDefinition> jobs) {
        Map<String, List<String>> commands = new LinkedHashMap<>();
        jobs.forEach(job -> commands.put(job.key().toString(), job.words()));
        return RemoteClient.warnings(commands);
    }

    /** The errors of this file as a replacement for {@code earlier}. */
    public List<String> errorsAfter(JobFile earlier) {
        Set<Key> scheduled = earlier.entries.stream()
                .filter(job -> job.timing().isPresent())
                .map(job -> job.key().normal())
                .collect(Collectors.toSet());
        Stream<String> lost = entries.stream()
                .filter(job ->
                        job.isUndeclaredDaemon() && scheduled.contains(job.key().normal()))
                .map(job -> lineAbout(job, undeclared(job, "has lost its schedule, and would become a daemon")));
        return Stream.concat(errors.stream(), lost).toList();
    }

    static String undeclared(JobDefinition job, String what) {
        return "The job " + job.key() + " " + what
                + ". Give it a schedule, or restart: always if it is a daemon; to switch it off, also add enabled: false."
                + " A restart in defaults does not count beside scheduled jobs, so repeat it in the job.";
    }

    /** Puts the place of {@code job} before {@code text}. */
    public String lineAbout(JobDefinition job, String text) {
        return Errors.line(path.toString(), job.line(), text);
    }

    private static void checkRights(Path file, Errors errors) {
        try {
            RootOnly.problem(file).ifPresent(problem -> errors.add(Errors.WHOLE_FILE, "The job file " + problem));
        } catch (IOException e) {
            throw new Refusal(
                    Errors.WHOLE_FILE,
                    "The job file can't be used: " + RootOnly.reason(e) + ". Give the path of a file that root owns.");
        }
    }
}
