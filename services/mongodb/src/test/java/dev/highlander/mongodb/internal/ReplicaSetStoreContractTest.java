package dev.highlander.mongodb.internal;

import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import dev.highlander.embedded.MongoReplicaSet;
import dev.highlander.embedded.MongoServer;
import dev.highlander.store.spi.Store;
import dev.highlander.store.spi.testkit.StoreContract;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Tag("drills")
@Execution(ExecutionMode.CONCURRENT)
class ReplicaSetStoreContractTest extends StoreContract {
    @AutoClose
    private static MongoReplicaSet set;

    @BeforeAll
    static void start() {
        Fixture.assumeInstalled();
        set = MongoReplicaSet.startSteady();
    }

    @Override
    protected Store open(Duration limit) {
        return Fixture.service(set.url()).store(limit);
    }

    @Override
    protected Duration patience() {
        return Fixture.TIMEOUT;
    }

    @Override
    protected void editByHand(String name) {
        set.awaitWhole()
                .client()
                .getDatabase(MongoServer.DATABASE)
                .getCollection(MongoStore.COLLECTION)
                .updateOne(Filters.eq(Documents.id(Store.LOCKS, name)), Updates.set("holder", "edited"));
    }

    @Override
    protected void outage(Runnable meanwhile) {
        set.cutOffFromMembers(set.awaitWhole());
        try {
            meanwhile.run();
        } finally {
            set.heal();
            set.awaitWhole();
        }
    }
}
