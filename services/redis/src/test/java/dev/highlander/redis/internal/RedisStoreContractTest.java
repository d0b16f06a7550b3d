package dev.highlander.redis.internal;

import dev.highlander.embedded.RedisServer;
import dev.highlander.store.spi.Store;
import dev.highlander.store.spi.testkit.StoreContract;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@Tag("thorough")
class RedisStoreContractTest extends StoreContract {
    private static final Fixture SHARED = new Fixture();
    private static RedisServer server;

    @BeforeAll
    static void start() {
        server = SHARED.server();
    }

    @AfterAll
    static void stop() throws Exception {
        SHARED.close();
    }

    @Override
    protected Store open(Duration limit) {
        return Fixture.service(server.url()).store(limit);
    }

    @Override
    protected Duration patience() {
        return Fixture.TIMEOUT;
    }

    @Override
    protected void editByHand(String name) {
        String value = server.command("HGET", "highlander:locks", name);
        server.command("HSET", "highlander:locks", name, value.replace("node", "operator"));
    }

    @Override
    protected void outage(Runnable meanwhile) {
        server.crash();
        try {
            meanwhile.run();
        } finally {
            server.startAgain();
        }
    }
}
