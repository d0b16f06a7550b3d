package dev.highlander.mongodb.internal;

import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import dev.highlander.embedded.MongoServer;
import dev.highlander.store.spi.Store;
import dev.highlander.store.spi.testkit.StoreContract;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
class MongoStoreContractTest extends StoreContract {
    private static MongoServer server;

    @BeforeAll
    static void start() {
        Fixture.assumeInstalled();
        server = MongoServer.start();
    }

    @AfterAll
    static void stop() {
        Optional.ofNullable(server).ifPresent(MongoServer::close);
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
        server.client()
                .getDatabase(MongoServer.DATABASE)
                .getCollection(MongoStore.COLLECTION)
                .updateOne(Filters.eq("locks/" + name), Updates.set("holder", "somebody"));
    }

    @Override
    protected void outage(Runnable meanwhile) {
        server.freeze();
        try {
            meanwhile.run();
        } finally {
            server.resume();
        }
    }
}
