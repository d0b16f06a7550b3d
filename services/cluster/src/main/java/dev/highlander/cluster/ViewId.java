package dev.highlander.cluster;

import org.jspecify.annotations.Nullable;

/**
 * Identifies a view. The numbers rise on each member. Two sides of a split may use the same number, so the id includes the
 * creator.
 */
record ViewId(long number, Peer creator) {
    /** Written by hand, for the same reason as in {@link Peer}. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ViewId that && that.number == number && that.creator.equals(creator);
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(number) + creator.hashCode();
    }
}
