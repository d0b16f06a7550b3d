package dev.highlander.kubernetes.internal;

import dev.highlander.lock.LockSettings;
import dev.highlander.spi.Listen;
import dev.highlander.spi.LockService;
import dev.highlander.spi.LockServiceProvider;
import dev.highlander.spi.ServiceUrl;
import java.nio.file.Path;
import java.util.Set;

/** Provides Leases: {@code kubernetes:} in a pod, and {@code kubernetes:https://host:6443?kubernetes-namespace=shop} elsewhere. */
public final class KubernetesProvider implements LockServiceProvider {
    private final Path account;

    /** Called by the service loader. */
    public KubernetesProvider() {
        this(ApiServerConfig.ACCOUNT);
    }

    KubernetesProvider(Path account) {
        this.account = account;
    }

    @Override
    public String name() {
        return "kubernetes";
    }

    @Override
    public String example() {
        return "kubernetes:";
    }

    @Override
    public Set<String> settings() {
        return Set.of(
                ApiServerConfig.NAMESPACE,
                ApiServerConfig.TOKEN_FILE,
                ApiServerConfig.CA_FILE,
                KubernetesService.SHARE,
                "stop-on-outage",
                "application",
                Listen.SETTING);
    }

    @Override
    public LockService configure(LockSettings settings, Context context) {
        return KubernetesService.of(settings, ServiceUrl.of(settings, this), context, account);
    }
}
