package dev.highlander.cli.jobfile;

import dev.highlander.cli.input.FailedException;
import dev.highlander.cli.input.PrintableText;
import dev.highlander.spi.TextFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
        return new CrontabReader(name, user.orElse(owner), ZoneId.systemDefault(), homes()).read(text, isOfSystem);
    }

    /** The home directories of the local users. A home that does not exist is an empty text. */
    private static Map<String, String> homes() {
        Map<String, String> homes =
                new HashMap<>(Map.of(System.getProperty("user.name"), System.getProperty("user.home")));
        try {
            for (String line : Files.readAllLines(Path.of("/etc/passwd"), StandardCharsets.ISO_8859_1)) {
                String[] fields = line.split(":", -1);
                if (fields.length > 5) {
                    homes.put(fields[0], fields[5]);
                }
            }
        } catch (IOException e) {
            // Each job without a known home gets a remark.
        }
        homes.replaceAll((user, home) -> home.matches("/[ -~]*") && Files.isDirectory(Path.of(home)) ? home : "");
        return homes;
    }
}
