package dev.highlander.cluster;

/** The random address that JGroups gives to a member when it joins. */
record Peer(long high, long low) {
    @Override
    public String toString() {
        return Long.toHexString(high) + Long.toHexString(low);
    }
}
