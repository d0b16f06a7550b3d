package dev.highlander.internal.supervisor;

import java.util.function.Consumer;

/**
 * The settings of an immutable object. Only the change given to {@link #with} may write to their fields, and the object must keep them in a
 * final field.
 *
 * @param <S> the subclass itself
 */
public abstract class CopyOnChange<S extends CopyOnChange<S>> implements Cloneable {
    /** Returns a shallow copy with the change, which no other thread has seen yet. */
    @SuppressWarnings("unchecked") // a clone has the class of its original
    public final S with(Consumer<S> change) {
        try {
            S copy = (S) clone();
            change.accept(copy);
            return copy;
        } catch (CloneNotSupportedException e) {
            throw new AssertionError(e);
        }
    }
}
