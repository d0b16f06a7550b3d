package dev.highlander.cli.input;

import dev.highlander.time.DurationText;
import java.time.Duration;
import java.util.regex.Pattern;

/** Rewrites a message of the library for the command line: methods become options, and times become readable. */
final class LibraryMessage {
    private static final Pattern METHOD = Pattern.compile("\\b(peers|dns|bind|insecure)\\((\\.\\.\\.)?\\)");
    private static final Pattern TIME = Pattern.compile("\\bPT[0-9HMS.]*[HMS]\\b");

    private LibraryMessage() {}

    static String of(IllegalArgumentException e) {
        String options = METHOD.matcher(String.valueOf(e.getMessage()))
                .replaceAll("--$1")
                .replace("a secret(...)", "--secret-file or HIGHLANDER_SECRET")
                .replace(" or discovery(...)", "");
        return TIME.matcher(options).replaceAll(time -> DurationText.of(Duration.parse(time.group())));
    }
}
