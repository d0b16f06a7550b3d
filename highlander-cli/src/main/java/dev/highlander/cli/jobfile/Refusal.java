package dev.highlander.cli.jobfile;

/** Refuses a part of a file. The message says what is wrong and what to do. */
final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1;

    final int line;

    Refusal(int line, String message) {
        super(message, null, false, false);
        this.line = line;
    }

    String text() {
        return String.valueOf(getMessage());
    }
}
