package dev.highlander.postgres;

import org.jspecify.annotations.Nullable;

/**
 * The run of a process that runs a child, and the address at which it listens. Nodes tell each other over the database,
 * and believe it.
 *
 * @param run the run as which its {@link Lifeline} answers
 * @param at the address of that lifeline
 */
public record Announcement(RunId run, ListenAddress at) {
    /** The latest result, because a node repeats the same for thousands of keys. */
    private static volatile @Nullable Read latest;

    private record Read(String run, String at, Announcement read) {}

    String wire() {
        return run.hex() + " " + at;
    }

    /** Reads what {@link #wire()} writes; null for anything else. */
    static @Nullable Announcement parse(String run, String at) {
        Read before = latest;
        if (before != null && before.run.equals(run) && before.at.equals(at)) {
            return before.read;
        }
        try {
            Announcement read = new Announcement(RunId.parse(run), ListenAddress.parse(at));
            latest = new Read(run, at, read);
            return read;
        } catch (IllegalArgumentException e) {
            return null;
        }
    }
}
