package dev.highlander.internal.job;

/** A task throws this if it has ended its own run early. The run counts as lost, and the message says why. */
public final class CutShortException extends Exception {
    private static final long serialVersionUID = 1;

    public CutShortException(String why) {
        super(why, null, false, false);
    }
}
