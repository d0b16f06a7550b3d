package dev.highlander.postgres;

import dev.highlander.embedded.PostgresServer;
import dev.highlander.embedded.Shutdown;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import dev.highlander.testkit.LocksContract;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The contract of lock services, on a real server. Its tests wait most of the time, so they do it side by side. */
@Execution(ExecutionMode.CONCURRENT)
abstract class PostgresContract extends LocksContract {
    /** Not the shared ones: here a server is stopped while other tests run. */
    private static final Map<Integer, PostgresServer> SERVERS = new ConcurrentHashMap<>();

    private final int major;

    PostgresContract(int major) {
        this.major = major;
    }

    PostgresServer server() {
        return SERVERS.computeIfAbsent(
                major,
                _ -> PostgresServer.builder()
                        .major(major)
                        .setting("max_connections", "200")
                        .start());
    }

    @Override
    protected Set<Ability> expectedAbilities() {
        return EnumSet.complementOf(EnumSet.of(Ability.NOTES, Ability.ATOMIC_NOTES));
    }

    @Override
    protected boolean leavesOutUnusedTerms() {
        return true;
    }

    @Override
    protected Duration patience() {
        return Nodes.TIMEOUT;
    }

    @Override
    protected Optional<Outage> outage() {
        PostgresServer server = server();
        return Optional.of(new Outage() {
            @Override
            public void begin() {
                server.stop(Shutdown.FAST);
            }

            @Override
            public void end() {
                server.startAgain();
            }
        });
    }

    @Override
    protected Locks open(String node, Namespace namespace) {
        return with(PostgresLocks.builder()
                        .url(server().url())
                        .namespace(namespace)
                        .node(Node.named(node))
                        .lease(Nodes.LEASE))
                .connect();
    }

    /** The same with whatever else it is to have. */
    PostgresLocks.Builder with(PostgresLocks.Builder builder) {
        return builder;
    }
}
