package dev.highlander.cli.jobfile;

import dev.highlander.spi.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * A job file as it was read.
 *
 * @param jobs in the order of the file; empty if there is an error
 * @param errors one line for each, such as {@code jobs.yaml:12: What is wrong. What to do.}
 */
public record JobFile(List<JobDefinition> jobs, List<String> errors) {
    static final int MOST_BYTES = 2 << 20;

    public JobFile {
        jobs = List.copyOf(jobs);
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
                    MOST_BYTES,
                    why -> new Refusal(
                            Errors.WHOLE_FILE,
                            "The job file can't be used: " + why + ". Give a readable UTF-8 file of at most "
                                    + (MOST_BYTES >> 20) + " MB."));
            jobs = JobFileReader.read(text, asRoot, errors);
        } catch (Refusal e) {
            errors.add(e.line, e.text());
        }
        return new JobFile(jobs, errors.lines(file.toString()));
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
