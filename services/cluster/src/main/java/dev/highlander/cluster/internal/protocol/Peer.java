package dev.highlander.cluster.internal.protocol;

/** The random address that JGroups gives to a member when it joins. */
public record Peer(long high, long low) {
    @Override
    public String toString() {
        return Long.toHexString(high) + Long.toHexString(low);
    }
}
