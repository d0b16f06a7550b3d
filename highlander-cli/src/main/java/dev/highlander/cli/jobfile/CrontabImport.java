package dev.highlander.cli.jobfile;

import dev.highlander.cli.input.Converters;
import dev.highlander.cli.input.Durations;
import dev.highlander.cli.input.FailedException;
import dev.highlander.cli.input.PrintableText;
import dev.highlander.lock.Key;
import java.io.BufferedInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A job file that was made from a crontab.
 *
 * @param yaml its text, which {@link JobFile#read} accepts; empty if no line can become a job
 * @param remarks one line for each thing that was dropped or changed, such as {@code crontab:3: MAILFROM is dropped. ...}
 */
public record CrontabImport(String yaml, List<String> remarks) {
    /** The name of a crontab on the standard input. */
    static final String UNNAMED = "crontab";

    /**
     * The names that the user has chosen.
     *
     * @param earlier the job file whose names are kept
     * @param sameMachine the shared key, even if the earlier file has another
     */
    public record Names(Optional<JobFile> earlier, Optional<Key> sameMachine) {
        public static final Names NONE = new Names(Optional.empty(), Optional.empty());
    }

    /** A system's crontab has a column of users, and a user's has none. */
    public enum Format {
        USER,
        SYSTEM
    }

    public static final class OfFormat extends Converters.OfChoice<Format> {
        OfFormat() {
            super(Format.class);
        }
    }

    public static final class OfSharedKey extends Converters.Reader<Key> {
        @Override
        protected Key read(String text) {
            try {
                return Values.machineKey(text);
            } catch (IllegalArgumentException _) {
                throw Durations.refusal(text, "is not a name for a shared key. Give one such as billing.");
            }
        }
    }

    public CrontabImport {
        remarks = List.copyOf(remarks);
    }

    /**
     * Converts {@code file}, or the standard input for {@code -}.
     *
     * @param user the user of lines that name none; by default the owner of a crontab in cron's spool, or else the present user
     * @param format by default, the path or the text decides
     * @throws FailedException if the file can't be read
     */
    public static CrontabImport of(
            Path file, Optional<String> user, Optional<Format> format, Names names, CronSurroundings machine) {
        Path source = file.toString().equals("-") ? Path.of("/dev/stdin") : file;
        String name = source.toString().equals("/dev/stdin") ? UNNAMED : file.toString();
        String path = source.toAbsolutePath().normalize().toString();
        String owner = machine.user();
        Optional<Format> known = format;
        boolean isOfSystem = path.matches(".*/(etc/crontab|cron\\.d/[^/]+)");
        if (path.matches(".*/(spool/cron(/crontabs|/tabs)?|etc/crontabs)/[^/]+")) {
            owner = String.valueOf(source.getFileName());
            known = Optional.of(format.orElse(Format.USER));
        } else if (isOfSystem) {
            known = Optional.of(format.orElse(Format.SYSTEM));
        }
        // Another user can't open /dev/stdin if root has made the pipe, as in crontab -l | sudo -u app highlander.
        try (InputStream bytes = file.toString().equals("-")
                ? System.in
                : new BufferedInputStream(new FileInputStream(source.toFile()))) {
            byte[] text = bytes.readNBytes(CrontabReader.MAX_BYTES + 1);
            CrontabReader reader = new CrontabReader(name, user.orElse(owner), machine);
            if (isOfSystem) {
                IgnoredCrontab.remarkOn(source, text).ifPresent(reader::remark);
            }
            return reader.read(text, known, names);
        } catch (IOException e) {
            throw FailedException.usage(
                    "The crontab can't be read: " + PrintableText.escaped(String.valueOf(e.getMessage()))
                            + ". Give another file, or - for the output of crontab -l.");
        }
    }
}
