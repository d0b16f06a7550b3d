package dev.highlander.cluster;

import org.jspecify.annotations.Nullable;

/** The random address that JGroups gives to a member when it joins. */
record Peer(long high, long low) {
    @Override
    public String toString() {
        return Long.toHexString(high) + Long.toHexString(low);
    }

    /** Written by hand, because a record's generated method takes long to link and is slow until it is compiled. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Peer that && that.high == high && that.low == low;
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(high) + Long.hashCode(low);
    }
}
