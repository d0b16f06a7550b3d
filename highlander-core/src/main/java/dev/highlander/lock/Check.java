package dev.highlander.lock;

import java.util.OptionalLong;

/**
 * A confirmed check of a lock service. Its times show how close holds come to expiring.
 *
 * @param latency the time from its sending to its confirmation, in nanoseconds
 * @param left the shortest remaining lease of any hold when the check was confirmed, in nanoseconds; empty if nothing
 *     was held
 */
public record Check(long latency, OptionalLong left) {}
