package dev.highlander.bench;

import dev.highlander.embedded.KubernetesServer;
import dev.highlander.embedded.LocalServer;
import dev.highlander.embedded.MongoServer;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.embedded.RedisServer;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;

/**
 * A server whose costs are counted.
 *
 * @param url makes the URL for a node that connects to a given port
 * @param written counts the bytes that the server has stored; always 0 if it is not counted
 */
record CostServer(LocalServer process, IntFunction<String> url, LongSupplier written) implements AutoCloseable {

    static Optional<CostServer> postgres(String prefix) {
        PostgresServer server = PostgresServer.start(18);
        return Optional.of(new CostServer(server, port -> prefix + server.url(port), () -> 0));
    }

    static Optional<CostServer> kubernetes() {
        if (!Server.KUBERNETES.canMeasure("Kubernetes")) {
            return Optional.empty();
        }
        KubernetesServer server = KubernetesServer.start();
        return Optional.of(new CostServer(server, server::url, server::bytesPutIntoEtcd));
    }

    static Optional<CostServer> redis() {
        if (!Server.REDIS.canMeasure("Redis")) {
            return Optional.empty();
        }
        RedisServer server = RedisServer.start("appendonly yes", "auto-aof-rewrite-percentage 0");
        return Optional.of(new CostServer(server, server::url, () -> Long.parseLong(server.info("aof_current_size"))));
    }

    static Optional<CostServer> mongoDb() {
        if (!MongoServer.isInstalled()) {
            System.err.println("highlander bench: " + MongoServer.missing() + " This row is left out: MongoDB");
            return Optional.empty();
        }
        MongoServer server = MongoServer.startAsOnlyMember();
        return Optional.of(new CostServer(server, port -> server.url(port) + "?directConnection=true", () -> 0));
    }

    @Override
    public void close() {
        process.close();
    }
}
