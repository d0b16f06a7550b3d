package dev.highlander.cli.jobfile;

import dev.highlander.cli.input.FailedException;
import dev.highlander.cli.input.PrintableText;
import dev.highlander.spi.TextFile;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;

/**
 * A job file that was made from a crontab.
 *
 * @param yaml its text, which {@link JobFile#read} accepts
 * @param remarks one line for each thing that was dropped or changed, such as {@code crontab:3: MAILTO is dropped. ...}
 */
public record CrontabImport(String yaml, List<String> remarks) {
    private static final int MOST_BYTES = 1 << 20;

    public CrontabImport {
        remarks = List.copyOf(remarks);
    }

    /**
     * Converts {@code file}, or the standard input for {@code -}.
     *
     * @param user the user of lines that name none; by default the owner of a crontab in cron's spool, or else the present user
     * @throws FailedException if the file can't be read, or has no line that can become a job
     */
    public static CrontabImport of(Path file, Optional<String> user) {
        Path source = file.toString().equals("-") ? Path.of("/dev/stdin") : file;
        String name = source.toString().equals("/dev/stdin") ? "crontab" : file.toString();
        String text = TextFile.read(
                source,
                MOST_BYTES,
                why -> FailedException.usage("The crontab " + PrintableText.escaped(file.toString())
                        + " can't be used: " + why + ". Give another file, or - for the output of crontab -l."));
        String path = source.toAbsolutePath().normalize().toString();
        String owner = path.matches(".*/(spool/cron(/crontabs|/tabs)?|etc/crontabs)/[^/]+")
                ? String.valueOf(source.getFileName())
                : System.getProperty("user.name");
        boolean isOfSystem = path.matches(".*/(etc/crontab|cron\\.d/[^/]+)");
        return new CrontabReader(name, user.orElse(owner), ZoneId.systemDefault()).read(text, isOfSystem);
    }
}
