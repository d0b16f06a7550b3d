package dev.highlander.kubernetes.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.embedded.KubernetesProxy;
import dev.highlander.embedded.KubernetesServer;
import dev.highlander.embedded.KubernetesServer.Answer;
import dev.highlander.embedded.KubernetesServer.Tenant;
import dev.highlander.lock.LockSettings;
import dev.highlander.spi.LockServiceProvider.Context;
import dev.highlander.spi.LockServices;
import dev.highlander.store.spi.Store;
import dev.highlander.store.spi.testkit.StoreContract;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
class LeaseStoreContractTest extends StoreContract {
    private final KubernetesServer server = Scene.server();
    private final Tenant tenant = server.newTenant();
    private final KubernetesProxy proxy = new KubernetesProxy(server);

    @Override
    protected Store open(Duration limit) {
        return ((KubernetesService) LockServices.of(Context.PLAIN).find(LockSettings.of(proxy.url(tenant))))
                .store(limit);
    }

    @Override
    protected Duration patience() {
        return Scene.TIMEOUT;
    }

    @Override
    protected void editByHand(String name) {
        Answer answer =
                server.request("PATCH", tenant.leases() + "/" + name, "{\"spec\":{\"holderIdentity\":\"operator\"}}");
        assertThat(answer.status()).as(answer.body()).isEqualTo(200);
    }

    @Override
    protected void outage(Runnable meanwhile) {
        proxy.answer(request -> Optional.of(new Answer(503, "no healthy upstream")));
        meanwhile.run();
        proxy.answer(request -> Optional.empty());
    }

    @AfterEach
    void closeProxy() {
        proxy.close();
    }
}
