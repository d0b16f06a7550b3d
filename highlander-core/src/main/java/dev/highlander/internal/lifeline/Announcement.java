package dev.highlander.internal.lifeline;

import org.jspecify.annotations.Nullable;

/**
 * Identifies the process that runs a child, and the address at which it listens. Nodes exchange announcements through the
 * lock service, and trust them.
 *
 * @param run the run id with which the process's {@link Lifeline} answers
 * @param at the address of that lifeline
 * @param guarded the node whose guard this process is, if both are announced as one. Then both must be dead
 */
public record Announcement(
        RunId run, ListenAddress at, @Nullable Announcement guarded) {
    public Announcement(RunId run, ListenAddress at) {
        this(run, at, null);
    }
}
