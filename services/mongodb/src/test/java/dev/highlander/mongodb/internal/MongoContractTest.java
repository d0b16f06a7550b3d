package dev.highlander.mongodb.internal;

import dev.highlander.embedded.MongoServer;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Namespace;
import dev.highlander.testkit.LocksContract;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
class MongoContractTest extends LocksContract {
    private static final AtomicInteger DATABASES = new AtomicInteger();
    private static MongoServer server;

    private final int database = DATABASES.incrementAndGet();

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
    protected Set<Ability> expectedAbilities() {
        return EnumSet.allOf(Ability.class);
    }

    @Override
    protected Locks open(String node, Namespace namespace) {
        return Fixture.openForContract(server.url() + database, node, namespace);
    }

    @Override
    protected Duration patience() {
        return Fixture.TIMEOUT;
    }

    @Override
    protected int turns() {
        return 10;
    }

    @Override
    protected Optional<Outage> outage() {
        return Optional.of(new Outage() {
            @Override
            public void begin() {
                server.crash();
            }

            @Override
            public void end() {
                server.startAgain();
            }
        });
    }
}
