package dev.highlander.cli.jobfile;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;

/** Knows which files of {@code cron.d} Debian's cron ignores. A name such as {@code purge.disabled} is the usual way to switch one off. */
final class IgnoredCrontab {
    private static final int OTHERS_WRITE = 0b000_010_010;

    private IgnoredCrontab() {}

    /** Returns a remark if cron runs no line of {@code file}, whose content is {@code bytes}. */
    static Optional<String> remarkOn(Path file, byte[] bytes) throws IOException {
        return reason(file, new String(bytes, StandardCharsets.ISO_8859_1))
                .map(why -> "Debian's cron ignores this whole file, because " + why
                        + ". The jobs will run all the same, so remove those that must not.");
    }

    private static Optional<String> reason(Path file, String text) throws IOException {
        if (!String.valueOf(file.getFileName()).matches("[\\w-]+")) {
            return Optional.of("its name has a character other than letters, digits, _ and -");
        }
        if (!text.substring(text.lastIndexOf('\n') + 1).matches("(?s)[ \\t]*(#.*)?")) {
            return Optional.of("its last line has no line break");
        }
        if (number(file, "uid") != 0 || number(file, "uid", LinkOption.NOFOLLOW_LINKS) != 0) {
            return Optional.of("it does not belong to root");
        }
        if ((number(file, "mode") & OTHERS_WRITE) != 0) {
            return Optional.of("its group or everybody may write to it");
        }
        return number(file, "nlink") > 1 ? Optional.of("it has several hard links") : Optional.empty();
    }

    private static int number(Path file, String attribute, LinkOption... options) throws IOException {
        return (Integer) Files.getAttribute(file, "unix:" + attribute, options);
    }
}
