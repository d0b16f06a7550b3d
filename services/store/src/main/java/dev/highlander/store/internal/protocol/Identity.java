package dev.highlander.store.internal.protocol;

import dev.highlander.lock.Namespace;

/**
 * The node that a protocol speaks for.
 *
 * @param isVisitor whether it never claims a key
 */
public record Identity(String node, Namespace namespace, boolean isVisitor) {}
