package dev.highlander.cli.input;

import org.jspecify.annotations.Nullable;

/** Ends the command with an exit status and a message that includes the remedy. */
public final class FailedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int status;

    public FailedException(int status, String message) {
        this(status, message, null);
    }

    public FailedException(int status, String message, @Nullable Throwable cause) {
        super(message, cause, false, false);
        this.status = status;
    }

    public static FailedException usage(String message) {
        return new FailedException(ExitStatus.USAGE, message);
    }

    /** Uses the library's message, which already includes a remedy. */
    public static FailedException usage(IllegalArgumentException e) {
        return usage(LibraryMessage.of(e));
    }

    /** Names the option or variable whose value the library has refused. */
    public static FailedException invalid(String source, IllegalArgumentException why, String furtherRemedy) {
        return usage("Invalid value of " + source + ": " + LibraryMessage.of(why) + furtherRemedy);
    }

    public int status() {
        return status;
    }
}
