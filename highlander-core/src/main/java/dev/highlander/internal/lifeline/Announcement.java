package dev.highlander.internal.lifeline;

import org.jspecify.annotations.Nullable;

/**
 * Identifies the process that runs a child, and the address at which it listens. Nodes exchange announcements through the
 * lock service, and trust them.
 *
 * @param process the run id with which the process's {@link Lifeline} answers
 * @param at the address of that lifeline
 * @param guarded the node whose guard this process is, if both are announced as one. Then both must be dead
 */
public record Announcement(
        ProcessInstanceId process,
        ListenAddress at,
        @Nullable Announcement guarded) {
    public Announcement(ProcessInstanceId process, ListenAddress at) {
        this(process, at, null);
    }
}
