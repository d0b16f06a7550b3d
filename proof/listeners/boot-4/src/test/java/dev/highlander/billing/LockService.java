package dev.highlander.billing;

import dev.highlander.embedded.KubernetesServer;
import dev.highlander.embedded.LocalServer;
import dev.highlander.embedded.MongoServer;
import dev.highlander.embedded.RedisServer;
import java.util.Optional;
import java.util.function.IntFunction;

/** The service in which the drill keeps the locks. */
enum LockService {
    DATABASE,
    REDIS,
    MONGODB,
    KUBERNETES;

    /** @param url gets the port by which an instance reaches the server */
    record Running(LocalServer server, IntFunction<String> url) {}

    /** Empty if the locks need no server of their own. */
    Optional<Running> start() {
        return switch (this) {
            case DATABASE -> Optional.empty();
            case REDIS -> Optional.of(new Running(RedisServer.start(), port -> "redis://127.0.0.1:" + port));
            case MONGODB -> Optional.of(MongoServer.start()).map(server -> new Running(server, server::url));
            case KUBERNETES ->
                Optional.of(KubernetesServer.start()).map(server -> new Running(server, server.newTenant()::url));
        };
    }
}
