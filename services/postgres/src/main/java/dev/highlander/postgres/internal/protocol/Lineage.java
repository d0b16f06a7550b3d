package dev.highlander.postgres.internal.protocol;

/**
 * A history of a server's data. A promoted standby begins a new timeline, without data that it had not received. A copy
 * that was restored from a dump is another system.
 *
 * @param system the system identifier that the cluster was given when it was made
 * @param timeline the timeline of its log
 */
public record Lineage(long system, long timeline) {}
