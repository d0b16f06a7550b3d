package dev.highlander.kubernetes.internal;

import dev.highlander.embedded.KubernetesProxy;
import dev.highlander.embedded.KubernetesServer;
import dev.highlander.embedded.KubernetesServer.Answer;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import dev.highlander.spi.LockServiceProvider.Context;
import dev.highlander.spi.LockServices;
import dev.highlander.store.spi.Store;
import dev.highlander.store.spi.StoreService;
import dev.highlander.testkit.LocksContract;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Nodes connect through {@code kubectl proxy}, because the TLS handshakes of so many would starve one JVM. */
@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
class KubernetesContractTest extends LocksContract {
    private final KubernetesServer server = Scene.server();
    private String url = Scene.urlByKubectl();
    private Optional<KubernetesProxy> proxy = Optional.empty();

    @Override
    protected Set<Ability> expectedAbilities() {
        return EnumSet.complementOf(EnumSet.of(Ability.OUTPUT));
    }

    @Override
    protected Locks open(String node, Namespace namespace) {
        KubernetesService service =
                (KubernetesService) LockServices.of(Context.PLAIN).find(LockSettings.of(url));
        return new StoreService(namespace) {
            // The contract sends many requests only once, so none may time out while a busy machine stalls the server.
            @Override
            protected Store store(Duration limit) {
                return service.store(Scene.TIMEOUT);
            }
        }.open(Node.named(node), Scene.LEASE);
    }

    @Override
    protected Duration patience() {
        return Scene.TIMEOUT;
    }

    @Override
    protected int turns() {
        return 10;
    }

    /** A load balancer answers in this way while it has no server. */
    @Override
    protected Optional<Outage> outage() {
        KubernetesProxy between = new KubernetesProxy(server);
        proxy = Optional.of(between);
        url = between.url(server.newTenant());
        return Optional.of(new Outage() {
            @Override
            public void begin() {
                between.answer(request -> Optional.of(new Answer(503, "no healthy upstream")));
            }

            @Override
            public void end() {
                between.answer(request -> Optional.empty());
            }
        });
    }

    @AfterEach
    void closeProxy() {
        closeAll();
        proxy.ifPresent(KubernetesProxy::close);
    }
}
