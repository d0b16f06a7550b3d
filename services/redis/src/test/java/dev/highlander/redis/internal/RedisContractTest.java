package dev.highlander.redis.internal;

import dev.highlander.embedded.RedisServer;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Namespace;
import dev.highlander.testkit.LocksContract;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
class RedisContractTest extends LocksContract {
    private static final Fixture SHARED = new Fixture();
    private static RedisServer server;

    private final int database = Fixture.nextDatabase();

    @BeforeAll
    static void start() {
        server = SHARED.server(Fixture.MANY_DATABASES);
    }

    @AfterAll
    static void stop() throws Exception {
        SHARED.close();
    }

    @Override
    protected Set<Ability> expectedAbilities() {
        return EnumSet.allOf(Ability.class);
    }

    @Override
    protected Locks open(String node, Namespace namespace) {
        return Fixture.openForContract(server.url().replace("?", "/" + database + "?"), node, namespace);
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
