package dev.highlander.cluster.internal.protocol;

import dev.highlander.lock.Key;
import dev.highlander.lock.Namespace;

/**
 * A key together with its namespace.
 *
 * @param namespace empty for a number, which is the same key in every namespace
 */
public record ClusterKey(String namespace, Key key) {
    public ClusterKey {
        if (key instanceof Key.Named) {
            namespace = new Namespace(namespace).name();
        } else if (!namespace.isEmpty()) {
            throw new IllegalArgumentException("The number " + key + " has no namespace, but \"" + namespace + "\".");
        }
    }

    public static ClusterKey of(Key key, Namespace namespace) {
        return new ClusterKey(key instanceof Key.Named ? namespace.name() : "", key);
    }

    @Override
    public String toString() {
        return key.toString();
    }
}
