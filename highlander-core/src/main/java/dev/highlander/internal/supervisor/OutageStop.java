package dev.highlander.internal.supervisor;

/**
 * The times of a stop after a lost key, if the key is reserved for that stop.
 *
 * @param usualKillAt when the singleton's child would be killed without an outage grace. The children of a tree share the time until then
 * @param killAt when each outage grace ends at the latest. It falls if the reservation ends early
 */
public record OutageStop(long lostAt, long usualKillAt, long killAt) {}
