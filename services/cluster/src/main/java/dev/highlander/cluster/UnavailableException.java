package dev.highlander.cluster;

/** No member of the cluster answered. The message says why, and what to do. */
public final class UnavailableException extends RuntimeException {
    private static final long serialVersionUID = 1;

    UnavailableException(String message) {
        super(message);
    }
}
