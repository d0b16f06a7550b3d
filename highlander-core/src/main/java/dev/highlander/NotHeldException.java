package dev.highlander;

/** The term has ended, or has too little time left for the next step. */
public final class NotHeldException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    NotHeldException(String message) {
        super(message);
    }
}
