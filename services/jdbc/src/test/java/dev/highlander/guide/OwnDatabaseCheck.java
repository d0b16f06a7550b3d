package dev.highlander.guide;

import dev.highlander.jdbc.JdbcLocks;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import dev.highlander.testkit.LocksContract;
import java.time.Duration;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@EnabledIfEnvironmentVariable(named = "CONTRACT_URL", matches = ".+")
@Execution(ExecutionMode.CONCURRENT)
class OwnDatabaseCheck extends LocksContract {
    @Override
    protected Locks open(String node, Namespace namespace) {
        return JdbcLocks.builder()
                .url(System.getenv("CONTRACT_URL"))
                .user(System.getenv("CONTRACT_USER"))
                .password(System.getenv("CONTRACT_PASSWORD"))
                .namespace(namespace)
                .node(Node.named(node))
                .connect();
    }

    /** A new node may have to wait 12.5 s before it takes a key. */
    @Override
    protected Duration patience() {
        return Duration.ofMinutes(2);
    }
}
