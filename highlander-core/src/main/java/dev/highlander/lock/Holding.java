package dev.highlander.lock;

/**
 * A held key and its holder.
 *
 * @deprecated {@link KeyDirectory.Entry} is the same for every lock service
 */
@Deprecated(since = "0.3.0")
public record Holding(Key key, Holder holder) {}
