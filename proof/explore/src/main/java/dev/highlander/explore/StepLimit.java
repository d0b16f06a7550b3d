package dev.highlander.explore;

/** Fails a test whose protocol never comes to rest. A timeout would take much longer, and would depend on the machine's load. */
public final class StepLimit {
    private static final int MAX_STEPS = 50_000;

    private int steps;

    public void count() {
        if (++steps > MAX_STEPS) {
            throw new AssertionError("The protocol has not come to rest after " + MAX_STEPS + " steps.");
        }
    }
}
