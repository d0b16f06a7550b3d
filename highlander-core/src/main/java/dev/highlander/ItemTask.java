package dev.highlander;

/**
 * The work for one item of {@link Term#forEach}.
 *
 * @param <T> the type of the items
 * @param <E> the checked exception that the work may throw. The compiler infers it from a lambda
 */
@FunctionalInterface
public interface ItemTask<T, E extends Exception> {
    /** Runs on a thread of the executor; an interrupt asks it to return soon. */
    void run(T item) throws E, InterruptedException;
}
