package dev.highlander.redis.internal;

import dev.highlander.Highlander;
import dev.highlander.lock.Bounds;
import dev.highlander.lock.Guarantee;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Namespace;
import dev.highlander.spi.Explanation;
import dev.highlander.spi.Listen;
import dev.highlander.spi.LockServiceProvider.Context;
import dev.highlander.store.spi.Store;
import dev.highlander.store.spi.StoreService;
import java.time.Duration;
import java.util.Optional;

/** One namespace of Redis or Valkey. */
final class RedisService extends StoreService {
    private final RedisUrl url;
    private final boolean stopsOnOutage;

    RedisService(Namespace namespace, RedisUrl url, Context context) {
        super(namespace, Listen.of(url.settings, context), url.hosts());
        this.url = url;
        this.stopsOnOutage = url.settings.isOn("stop-on-outage");
    }

    @Override
    protected Store store(Duration limit) {
        refuseUncountedSentinels();
        return new RedisStore(url, limit, time());
    }

    @Override
    protected Store storeOfVisit(Duration limit) {
        return new RedisStore(url, ServerCount.ofVisitor(url), limit, time());
    }

    private void refuseUncountedSentinels() {
        if (url.master.isPresent() && url.servers == 0) {
            throw new IllegalArgumentException("Sentinels promote replicas, but the setting servers is missing, so two"
                    + " copies could run after a failover. " + RedisProblems.countServers(3)
                    + " With servers=2, it stops while either server is down.");
        }
    }

    @Override
    protected Optional<String> application() {
        return url.settings.get("application");
    }

    /**
     * Without the setting {@code servers}, a node has refused any replica, so it has the guarantee of a single server. That would make it
     * halt a stuck child by default, which a short lease does not allow.
     */
    @Override
    public Guarantee guarantee(Lease lease) {
        Guarantee full = super.guarantee(lease);
        return url.servers > 0 || lease.length().compareTo(Highlander.SHORTEST_LEASE_TO_HALT) >= 0
                ? full
                : new Guarantee(
                        false, false, full.lease(), new Bounds(full.bounds().takeover(), Optional.empty()));
    }

    @Override
    protected boolean stopsOnOutage() {
        return stopsOnOutage;
    }

    @Override
    public Explanation explain(Lease lease, Explanation.Stop stop, Optional<Locks> connected) {
        refuseUncountedSentinels();
        return new RedisExplanation(guarantee(lease), stop, !stopsOnOutage, url.servers);
    }

    @Override
    public boolean urlHasSecret() {
        return url.hasSecret;
    }

    @Override
    public String toString() {
        return url.toString();
    }
}
