package dev.highlander.cli.input;

import dev.highlander.cluster.internal.SettingsException;

/** Gets a message of the library for the command line, with options in place of methods. */
final class LibraryMessage {
    private static final SettingsException.Names OPTIONS = new SettingsException.Names(
            "--bind", "--peers", "--dns", "--dns", "--secret-file or HIGHLANDER_SECRET", "--insecure");

    private LibraryMessage() {}

    static String of(IllegalArgumentException e) {
        return e instanceof SettingsException wrong ? wrong.messageWith(OPTIONS) : String.valueOf(e.getMessage());
    }
}
