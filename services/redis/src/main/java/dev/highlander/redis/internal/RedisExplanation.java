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
        return guarantee().neverTwo()
                ? ""
                : ", because a lease below 5 s is too short to halt a JVM whose work does not stop";
    }

    @Override
    public List<String> costs() {
        return List.of(
                "Each 'highlander run' opens 2 connections. It writes and reads 5 times per lease, and reads whenever a key changes.");
    }

    @Override
    public List<String> assumptions() {
        List<String> all = new ArrayList<>();
        all.add(
                servers > 1
                        ? "There must be at most " + servers + " servers. Nothing runs unless " + (servers / 2 + 1)
                                + " of them acknowledge each write."
                        : "After a failover, the old primary must not answer at this URL.");
        if (servers == 0) {
            all.add(
                    "No replica may be promoted that has attached since the node's start. To stop the work while there is one, set servers=1.");
        }
        all.add("Nobody may put an old copy of Highlander's keys into a running server, as RESTORE and SWAPDB can.");
        all.add(
                "All nodes that want a key need a lease of the same length. Their clocks must differ by less than that, or a new copy may get a lower token than the old one.");
        all.addAll(super.assumptions());
        return all;
    }
}
