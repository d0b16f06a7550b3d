package dev.highlander.mongodb.internal;

import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Namespace;
import dev.highlander.spi.Explanation;
import dev.highlander.spi.Listen;
import dev.highlander.spi.LockServiceProvider.Context;
import dev.highlander.store.spi.Store;
import dev.highlander.store.spi.StoreService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** One namespace in a database of MongoDB. */
final class MongoService extends StoreService {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private final MongoUrl url;
    private final boolean stopsOnOutage;

    MongoService(Namespace namespace, MongoUrl url, Context context) {
        super(namespace, Listen.of(url.settings, context), url.hosts);
        this.url = url;
        this.stopsOnOutage = url.settings.isOn("stop-on-outage");
    }

    @Override
    protected Store store(Duration limit) {
        return new MongoStore(url, limit, POLL_INTERVAL, false);
    }

    @Override
    protected Store storeOfVisit(Duration limit) {
        return new MongoStore(url, limit, POLL_INTERVAL, true);
    }

    @Override
    protected Optional<String> application() {
        return url.settings.get("application");
    }

    @Override
    protected boolean stopsOnOutage() {
        return stopsOnOutage;
    }

    @Override
    public Explanation explain(Lease lease, Explanation.Stop stop, Optional<Locks> connected) {
        return new Explanation(guarantee(lease), stop, !stopsOnOutage) {
            @Override
            protected String server() {
                return "the MongoDB server";
            }

            @Override
            public List<String> costs() {
                return List.of(
                        "Each 'highlander run' opens one client. When idle, it writes 5 times per lease, and reads about 3 times a second.");
            }

            @Override
            public List<String> assumptions() {
                List<String> all = new ArrayList<>(
                        List.of(
                                "Nobody may force a reconfiguration of the replica set, because that can lose confirmed writes.",
                                "Nobody may restore " + MongoStore.COLLECTION + " from a backup while nodes run.",
                                "All nodes that want a key need a lease of the same length. Their clocks must differ by less than that, or a new copy may get a lower token than the old one."));
                all.addAll(super.assumptions());
                return all;
            }
        };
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
