package dev.highlander.mongodb.internal;

import dev.highlander.embedded.MongoReplicaSet;
import dev.highlander.embedded.MongoServer;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Namespace;
import dev.highlander.testkit.LocksContract;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Tag("drills")
@Execution(ExecutionMode.CONCURRENT)
class ReplicaSetContractTest extends LocksContract {
    private static final AtomicInteger DATABASES = new AtomicInteger();

    @AutoClose
    private static MongoReplicaSet set;

    private final String url = set.url().replace("?", DATABASES.incrementAndGet() + "?");

    @BeforeAll
    static void start() {
        Fixture.assumeInstalled();
        set = MongoReplicaSet.startSteady();
    }

    @Override
    protected Locks open(String node, Namespace namespace) {
        return Fixture.openForContract(url, node, namespace);
    }

    @Override
    protected Set<Ability> expectedAbilities() {
        return EnumSet.allOf(Ability.class);
    }

    @Override
    protected Duration patience() {
        return Fixture.TIMEOUT;
    }

    @Override
    protected Optional<Outage> outage() {
        MongoServer primary = set.awaitWhole();
        return Optional.of(new Outage() {
            @Override
            public void begin() {
                set.cutOffFromAll(primary);
            }

            @Override
            public void end() {
                set.electSuccessor(primary);
                set.heal();
            }
        });
    }

    @Override
    protected boolean leavesOutUnusedTerms() {
        return true;
    }

    @Override
    protected int turns() {
        return 10;
    }
}
