package dev.highlander.postgres;

import org.jspecify.annotations.Nullable;

/**
 * The random name of one run of one process: 128 bits that no other run has. Nodes learn it from the database. So a
 * process that knows it is either the right one, or can read the database. Keep it out of logs.
 */
public final class RunId {
    final dev.highlander.internal.lifeline.ProcessInstanceId id;

    private RunId(dev.highlander.internal.lifeline.ProcessInstanceId id) {
        this.id = id;
    }

    /** A new random id. */
    public static RunId random() {
        return new RunId(dev.highlander.internal.lifeline.ProcessInstanceId.random());
    }

    /**
     * Reads what {@link #hex()} writes.
     *
     * @throws IllegalArgumentException for anything but 32 hexadecimal digits; the message does not repeat them
     */
    public static RunId parse(String hex) {
        return new RunId(dev.highlander.internal.lifeline.ProcessInstanceId.parse(hex));
    }

    /** Returns the id as 32 hexadecimal digits. */
    public String hex() {
        return id.hex();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof RunId run && id.equals(run.id);
    }

    @Override
    public int hashCode() {
        return id.hashCode();
    }

    /** Returns only the first digits, because the id is a secret. */
    @Override
    public String toString() {
        return id.toString();
    }
}
