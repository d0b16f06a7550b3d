package dev.highlander.lock;

import java.util.OptionalLong;

/**
 * A confirmed check of a lock service. It shows how well leases are kept.
 *
 * @param latency the time from its sending to its confirmation, in nanoseconds
 * @param left the rest of the lease when the check was confirmed, in nanoseconds, for the hold with the shortest rest;
 *     empty if nothing was held
 */
public record Check(long latency, OptionalLong left) {}
