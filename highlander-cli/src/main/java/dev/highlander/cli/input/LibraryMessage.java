package dev.highlander.cli.input;

import java.util.regex.Pattern;

/** Rewrites a message of the library for the command line: methods become options. Quoted values stay as they were typed. */
final class LibraryMessage {
    private static final Pattern QUOTE_OR_METHOD =
            Pattern.compile("\"[^\"]*\"|\\b(peers|dns|bind|insecure)\\((\\.\\.\\.)?\\)");

    private LibraryMessage() {}

    static String of(IllegalArgumentException e) {
        return QUOTE_OR_METHOD
                .matcher(String.valueOf(e.getMessage()))
                .replaceAll(found -> found.group(1) == null ? "$0" : "--$1")
                .replace("a secret(...)", "--secret-file or HIGHLANDER_SECRET")
                .replace(" or discovery(...)", "");
    }
}
