package dev.highlander.redis.internal;

import dev.highlander.lock.Guarantee;
import dev.highlander.spi.Explanation;
import java.util.ArrayList;
import java.util.List;

/** The guarantee of Redis, in words. */
final class RedisExplanation extends Explanation {
    private final int servers;

    RedisExplanation(Guarantee guarantee, Stop stop, boolean takesKeysBack, int servers) {
        super(guarantee, stop, takesKeysBack);
        this.servers = servers;
    }

    @Override
    protected String server() {
        return "the Redis server";
    }

    @Override
    public String afterOverlap() {
        return servers > 0
                ? ""
                : ", after a failover. State the number of servers in the URL, as servers=1 or servers=3";
    }

    @Override
    public List<String> costs() {
        return List.of(
                "2 connections for each 'highlander run', 5 writes and 5 reads in each lease, and a read whenever a key changes.");
    }

    @Override
    public List<String> assumptions() {
        List<String> all = new ArrayList<>();
        all.add(
                servers > 1
                        ? "At most " + servers + " servers; nothing runs unless " + (servers / 2 + 1)
                                + " of them acknowledge each write."
                        : "One server at a time answers at this URL: not an old primary after a failover.");
        all.add("Nobody puts an old copy of Highlander's keys into a running server, as RESTORE and SWAPDB can.");
        all.add(
                "All nodes that use a key have the same lease; wall clocks within a lease, for tokens that never go back.");
        all.addAll(super.assumptions());
        return all;
    }
}
