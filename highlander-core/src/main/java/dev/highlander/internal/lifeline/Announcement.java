package dev.highlander.internal.lifeline;

/**
 * Identifies the process that runs a child, and the address at which it listens. Nodes exchange announcements through the
 * lock service, and trust them.
 *
 * @param run the run id with which the process's {@link Lifeline} answers
 * @param at the address of that lifeline
 */
public record Announcement(RunId run, ListenAddress at) {}
