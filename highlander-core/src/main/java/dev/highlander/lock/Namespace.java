package dev.highlander.lock;

import org.jspecify.annotations.Nullable;

/**
 * Separates the keys of applications that share a lock service.
 *
 * @param name at most {@value #MAX_BYTES} bytes of UTF-8, without control characters
 */
public record Namespace(String name) {
    /** The most bytes that a namespace's name may have. */
    public static final int MAX_BYTES = 200;

    /** The default namespace. */
    public static final Namespace DEFAULT = new Namespace("default");

    public Namespace {
        Names.check("namespace", name, MAX_BYTES);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Namespace namespace && namespace.name.equals(name);
    }

    @Override
    public int hashCode() {
        return name.hashCode();
    }
}
