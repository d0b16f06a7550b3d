package dev.highlander.redis.internal;

import dev.highlander.store.spi.StoreException;
import org.jspecify.annotations.Nullable;

/**
 * Decides how many servers one client accepts. Without the setting {@code servers}, a node must find a single server at its first
 * connection. A refusal then lasts, because after a failover both sides look single. A replica that attaches later is accepted, because
 * providers attach one for their maintenance. The requests that call this class take turns.
 */
final class ServerCount {
    private final RedisUrl url;
    private boolean mustBeSingle;
    private @Nullable Reply refused;

    private ServerCount(RedisUrl url, boolean mustBeSingle) {
        this.url = url;
        this.mustBeSingle = mustBeSingle;
    }

    static ServerCount ofNode(RedisUrl url) {
        return new ServerCount(url, url.servers == 0);
    }

    /** A visitor takes no key, and an operator must still reach the nodes that run without the setting. */
    static ServerCount ofVisitor(RedisUrl url) {
        return new ServerCount(url, false);
    }

    /** The most servers that the script may find online; zero for any number, and -1 for one without even a replica that still copies. */
    int limit() {
        return mustBeSingle ? -1 : url.servers;
    }

    /** Throws if the first answer of the script shows replication. Each connection that is accepted begins with "unproved". */
    void check(Reply reply) {
        if (mustBeSingle && (reply.is("more-servers") || reply.is("replica"))) {
            refused = reply;
        }
        mustBeSingle &= !reply.is("unproved");
        repeatRefusal();
    }

    /** Throws a {@link StoreException} if {@link #check} has thrown one. */
    void repeatRefusal() {
        if (refused != null) {
            throw new RedisProblems(url).serversMissing(refused);
        }
    }
}
