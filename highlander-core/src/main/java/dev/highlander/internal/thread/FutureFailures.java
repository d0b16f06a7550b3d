package dev.highlander.internal.thread;

import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/** Sees through the exceptions in which futures wrap the failure of another thread. */
public final class FutureFailures {
    private FutureFailures() {}

    public static Throwable unwrap(Throwable failure) {
        Throwable cause = failure;
        while ((cause instanceof ExecutionException || cause instanceof CompletionException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }
}
