package dev.highlander.store.internal.protocol;

import dev.highlander.lock.Namespace;

/**
 * The node that a protocol speaks for.
 *
 * @param isVisitor whether it never claims a key
 * @param isMarked whether it obeys reservations
 */
public record Identity(String node, Namespace namespace, boolean isVisitor, boolean isMarked) {
    Identity(String node, Namespace namespace, boolean isVisitor) {
        this(node, namespace, isVisitor, false);
    }
}
