package dev.highlander.kubernetes.internal;

import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Namespace;
import dev.highlander.spi.Explanation;
import dev.highlander.spi.Listen;
import dev.highlander.spi.LockService;
import dev.highlander.spi.LockServiceProvider.Context;
import dev.highlander.spi.ServiceUrl;
import dev.highlander.store.spi.Store;
import dev.highlander.store.spi.StoreService;
import dev.highlander.time.DurationText;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.annotation.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;

/** The Leases of one namespace of Kubernetes, as a lock service. */
final class KubernetesService extends StoreService {
    static final String SHARE = "share";

    private static final String LEASE_NAME = "(?!highlander-(run|key|note|job)-)[a-z0-9]([-.a-z0-9]{0,251}[a-z0-9])?";

    private final ApiServerConfig config;
    private final boolean stopsOnOutage;
    private final Optional<String> application;
    /** The names of other electors' Leases, by the normal form of their keys. */
    private final Map<String, String> shared;

    @GuardedBy("this")
    private @Nullable ApiClient clientOfVisits;

    private KubernetesService(
            Namespace namespace, Listen listen, ApiServerConfig config, Map<String, String> shared, ServiceUrl url) {
        super(namespace, listen, config.server());
        this.config = config;
        this.shared = shared;
        this.stopsOnOutage = url.isOn("stop-on-outage");
        this.application = url.get("application");
    }

    static LockService of(LockSettings settings, ServiceUrl url, Context context, Path account) {
        Map<String, String> shared = new HashMap<>();
        for (String pair :
                url.get(SHARE).map(all -> List.of(all.split(",", -1))).orElse(List.of())) {
            int colon = pair.lastIndexOf(':');
            String name = pair.substring(colon + 1).strip();
            if (colon < 1 || !name.matches(LEASE_NAME)) {
                throw url.invalid(
                        SHARE, "comma-separated pairs KEY:LEASE, where LEASE names the Lease of the other elector");
            }
            String key = Key.parse(pair.substring(0, colon).strip()).normal().toString();
            if (shared.containsValue(name) || shared.put(key, name) != null) {
                throw url.invalid(SHARE, "each key and each Lease once");
            }
        }
        return new KubernetesService(
                settings.namespace(),
                Listen.of(url, context),
                ApiServerConfig.of(url, context.environment(), account),
                shared,
                url);
    }

    @Override
    protected Store store(Duration limit) {
        return new LeaseStore(config, limit);
    }

    /** Visits share a client, which ends when this service is garbage. So an open page needs no new connection for each visit. */
    @Override
    protected synchronized Store storeOfVisit(Duration limit) {
        if (clientOfVisits == null) {
            clientOfVisits = new ApiClient(config, limit);
        }
        return new LeaseStore(config, clientOfVisits, false);
    }

    @Override
    protected Optional<String> application() {
        return application;
    }

    @Override
    protected Optional<String> sharedName(Key key) {
        return Optional.ofNullable(shared.get(key.toString()));
    }

    @Override
    protected boolean stopsOnOutage() {
        return stopsOnOutage;
    }

    @Override
    public Explanation explain(Lease lease, Explanation.Stop stop, Optional<Locks> connected) {
        String heartbeat = DurationText.of(Duration.ofNanos(lease.heartbeat()));
        String settle = Explanation.atMost(Duration.ofNanos(lease.settle()));
        return new Explanation(guarantee(lease), stop, !stopsOnOutage) {
            @Override
            protected String server() {
                return "the API server";
            }

            @Override
            public List<String> costs() {
                return List.of(
                        "Each node has one watch, and sends one write every " + heartbeat
                                + (shared.isEmpty()
                                        ? ", however many keys the node holds."
                                        : ", plus one for each shared Lease that it holds."),
                        "The first start of a key waits " + settle + ", because a new Lease looks like a deleted one.");
            }

            @Override
            public List<String> assumptions() {
                List<String> all = new ArrayList<>(super.assumptions());
                all.add("A restore of etcd must keep the API server unreachable for at least " + settle + ".");
                all.add("Nobody may restore an old copy of a Lease while nodes run.");
                all.add("If somebody may delete or edit Lease objects, all nodes need the same --lease.");
                if (!shared.isEmpty()) {
                    all.add("Nobody may delete a shared Lease, and the other elector's lease duration must be at least "
                            + settle + ".");
                }
                return all;
            }
        };
    }

    @Override
    public String toString() {
        return config.toString();
    }
}
