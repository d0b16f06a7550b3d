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
                        "A client for each 'highlander run', 5 writes in each lease, and about 3 reads each second while nothing happens.");
            }

            @Override
            public List<String> assumptions() {
                List<String> all = new ArrayList<>(
                        List.of(
                                "MongoDB keeps each write that a majority has in its journal: no forced reconfiguration.",
                                "Nobody restores " + MongoStore.COLLECTION + " from a backup while nodes run.",
                                "All nodes that use a key have the same lease; wall clocks within a lease, for tokens that never go back."));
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
