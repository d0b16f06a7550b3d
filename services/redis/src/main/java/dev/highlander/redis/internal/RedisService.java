package dev.highlander.redis.internal;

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

    /** A promoted replica looks like a single server, so only the user can know how many servers make a majority. */
    @Override
    public Guarantee guarantee(Lease lease) {
        Guarantee full = super.guarantee(lease);
        return url.servers > 0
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
