package dev.highlander.internal.job;

import dev.highlander.job.RunRecord.Outcome;

/** A task throws this if it has ended its own run early. The run gets the given outcome, and the message says why. */
public final class CutShortException extends Exception {
    private static final long serialVersionUID = 1;

    final Outcome outcome;

    public CutShortException(Outcome outcome, String why) {
        super(why, null, false, false);
        this.outcome = outcome;
    }
}
