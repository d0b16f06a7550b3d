package dev.highlander.redis.internal;

import dev.highlander.embedded.SentinelGroup;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Namespace;
import dev.highlander.testkit.LocksContract;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
class SentinelContractTest extends LocksContract {
    private static final Fixture SHARED = new Fixture();
    private static SentinelGroup group;

    private final int database = Fixture.nextDatabase();

    @BeforeAll
    static void start() {
        group = SHARED.steadyGroup(Fixture.MANY_DATABASES);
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
        return Fixture.openForContract(group.url().replace("?", "/" + database + "?"), node, namespace);
    }

    @Override
    protected Duration patience() {
        return Fixture.TIMEOUT;
    }

    @Override
    protected int turns() {
        return 10;
    }
}
