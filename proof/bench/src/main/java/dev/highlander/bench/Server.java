package dev.highlander.bench;

import dev.highlander.drills.site.KubernetesSite;
import dev.highlander.drills.site.RedisSite;
import dev.highlander.drills.site.Servers;
import dev.highlander.drills.site.Site;
import dev.highlander.embedded.KubernetesServer;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.embedded.RedisServer;
import java.util.List;
import java.util.Optional;

/** A server that keeps the locks of a measurement. */
enum Server {
    POSTGRES,
    TABLES,
    KUBERNETES,
    REDIS;

    /** Highlander's rights, and the two more that fabric8 needs. */
    private static final List<String> VERBS = List.of("create", "list", "watch", "patch", "delete", "get", "update");

    Site start() {
        return switch (this) {
            case POSTGRES -> Servers.of(PostgresServer.start(18));
            case TABLES -> Servers.withTables(PostgresServer.start(18));
            case KUBERNETES -> new KubernetesSite(VERBS);
            case REDIS -> new RedisSite();
        };
    }

    /** Whether its programs are installed. If not, this tells the user that the table will lack {@code row}. */
    boolean canMeasure(String row) {
        Optional<String> missing = switch (this) {
            case POSTGRES, TABLES -> Optional.empty();
            case KUBERNETES -> KubernetesServer.missing();
            case REDIS -> RedisServer.isInstalled() ? Optional.empty() : Optional.of(RedisServer.missing());
        };
        missing.ifPresent(why -> System.err.println("highlander bench: " + why + " This row is left out: " + row));
        return missing.isEmpty();
    }
}
