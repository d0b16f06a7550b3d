package dev.highlander.postgres;

/**
 * The run of a process that runs a child, and the address at which it listens. Nodes tell each other over the database,
 * and believe it.
 *
 * @param run the run as which its {@link Lifeline} answers
 * @param at the address of that lifeline
 */
public record Announcement(RunId run, ListenAddress at) {}
