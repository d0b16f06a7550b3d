package dev.highlander.internal.reservation;

import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/** The side of a singleton's or a run's term that only Highlander uses. */
public interface InternalTerm {
    Reserver reserver();

    /** Returns a test of whether the current thread works for a loop that has been killed. Any thread may run that test. */
    default BooleanSupplier killOfCurrentLoop() {
        return () -> false;
    }

    /** Says that a thread of the child can't notice a kill before {@code end}, because it is in a call that Highlander is aborting. */
    default void abortsCall(CompletionStage<?> end) {}
}
