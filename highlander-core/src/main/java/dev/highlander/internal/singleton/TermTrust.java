package dev.highlander.internal.singleton;

import dev.highlander.Term;

/** Tells the stop of a child whether it is still alone. Unlike {@link Term#isHeld}, that stays true throughout an outage grace. */
public final class TermTrust {
    private TermTrust() {}

    /** Whether no successor of {@code term} can have started yet. Valid only until its child has ended. */
    public static boolean lasts(Term term) {
        return term instanceof HeldTerm held ? held.isTrusted() : term.isHeld();
    }
}
