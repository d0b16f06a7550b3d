package dev.highlander.cluster.internal;

import dev.highlander.lock.LockSettings;
import dev.highlander.spi.LockService;
import dev.highlander.spi.LockServiceProvider;
import dev.highlander.spi.ServiceUrl;
import java.util.Set;

/** Provides a peer cluster: {@code cluster://name?peers=a:7800,b:7800&quorum=2}. */
public final class ClusterProvider implements LockServiceProvider {
    /** Called by the service loader. */
    public ClusterProvider() {}

    @Override
    public String name() {
        return "cluster";
    }

    @Override
    public String example() {
        return "cluster://name?peers=host:7800&quorum=2";
    }

    @Override
    public Set<String> settings() {
        return Set.of("name", "peers", "dns", "bind", "quorum", "detection", "secret", "secret-file", "insecure");
    }

    @Override
    public LockService configure(LockSettings settings, Context context) {
        return ClusterService.of(settings, ServiceUrl.of(settings, this), context);
    }
}
