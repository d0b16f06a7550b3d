package dev.highlander.bench;

import dev.highlander.drills.NodeArguments;
import java.net.URI;
import java.util.Objects;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.integration.redis.util.RedisLockRegistry;
import org.springframework.integration.redis.util.RedisLockRegistry.RedisLockType;

/**
 * A {@link SpringLeaderNode} on a lock of {@code RedisLockRegistry}, which waits by Pub/Sub as its guide prefers. It uses Jedis, as
 * Highlander does.
 */
final class SpringRedisNode {
    private SpringRedisNode() {}

    public static void main(String[] args) throws InterruptedException {
        NodeArguments arguments = NodeArguments.parse(args);
        URI url = URI.create(arguments.url());
        JedisConnectionFactory connections = new JedisConnectionFactory();
        RedisStandaloneConfiguration server = Objects.requireNonNull(connections.getStandaloneConfiguration());
        server.setHostName(url.getHost());
        server.setPort(url.getPort());
        connections.afterPropertiesSet();
        connections.getConnection().close(); // the node counts as ready only when it has connected
        RedisLockRegistry locks =
                new RedisLockRegistry(connections, "bench", arguments.lease().length());
        locks.setRedisLockType(RedisLockType.PUB_SUB_LOCK);
        SpringLeaderNode.run(arguments, locks, () -> {
            locks.destroy();
            connections.destroy();
        });
    }
}
