package dev.highlander.internal.job;

import dev.highlander.Term;

/** A term that shows whether its hold is {@linkplain dev.highlander.lock.Hold#isInterrupted() interrupted}. */
public interface InterruptibleTerm extends Term {
    boolean isInterrupted();

    /** Makes the exception of {@link #ensureHeld}, whose constructor is not public. */
    RuntimeException notHeld(String message);

    static boolean isInterrupted(Term term) {
        return RunTerm.whole(term) instanceof InterruptibleTerm known && known.isInterrupted();
    }
}
