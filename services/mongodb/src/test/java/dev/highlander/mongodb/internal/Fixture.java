package dev.highlander.mongodb.internal;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.embedded.MongoServer;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import dev.highlander.spi.LockServiceProvider.Context;
import dev.highlander.spi.LockServices;
import dev.highlander.store.spi.Content;
import dev.highlander.store.spi.Store;
import dev.highlander.store.spi.StoreException;
import dev.highlander.store.spi.StoreService;
import java.time.Duration;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

final class Fixture {
    static final Duration TIMEOUT = Duration.ofSeconds(90);
    static final Content CONTENT = new Content("node", 1, 2, 3, Map.of("text", "$one"));

    private Fixture() {}

    static void assumeInstalled() {
        assumeTrue(MongoServer.isInstalled(), MongoServer.missing());
    }

    static MongoUrl url(String text) {
        return new MongoUrl(LockSettings.of(text), Context.PLAIN, null);
    }

    static MongoService service(String url) {
        return (MongoService) LockServices.of(Context.PLAIN).find(LockSettings.of(url));
    }

    /**
     * The contract sends many requests only once, so none may time out while a busy machine stalls the server. Its nodes poll less
     * often than usual, because many of them share this machine.
     */
    static Locks openForContract(String url, String node, Namespace namespace) {
        return new StoreService(namespace) {
            @Override
            protected Store store(Duration limit) {
                return new MongoStore(url(url), TIMEOUT, Duration.ofMillis(500), false);
            }
        }.open(Node.named(node), Lease.of(Duration.ofSeconds(8)));
    }

    static StoreException failure(ThrowingCallable request) {
        return assertThatExceptionOfType(StoreException.class)
                .isThrownBy(request)
                .actual();
    }
}
