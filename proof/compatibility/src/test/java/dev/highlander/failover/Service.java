package dev.highlander.failover;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.embedded.KubernetesServer;
import dev.highlander.embedded.LocalServer;
import dev.highlander.embedded.MySqlServer;
import dev.highlander.embedded.MySqlServer.Make;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.embedded.RedisServer;
import java.util.List;

/** The lock services on which runs reserve their key by default. */
enum Service {
    POSTGRES,
    TABLES,
    MARIADB,
    REDIS,
    KUBERNETES;

    /** Returns all, or those that {@code -Ddrills.service} names. */
    static List<Service> wanted() {
        List<Service> wanted = Drills.chosen("drills.service", values());
        assumeTrue(!wanted.contains(MARIADB) || Make.MARIADB.isInstalled(), Make.MARIADB::missing);
        assumeTrue(!wanted.contains(REDIS) || RedisServer.isInstalled(), RedisServer::missing);
        assumeTrue(
                !wanted.contains(KUBERNETES) || KubernetesServer.missing().isEmpty(), KubernetesServer.missing()::get);
        return wanted;
    }

    LocalServer start() {
        return switch (this) {
            case POSTGRES, TABLES -> PostgresServer.start(18);
            case MARIADB -> MySqlServer.start(Make.MARIADB);
            case REDIS -> RedisServer.start("appendonly yes");
            case KUBERNETES -> KubernetesServer.start();
        };
    }

    String url(LocalServer server, int port) {
        return urlPrefix() + server.url(port);
    }

    String urlPrefix() {
        return this == TABLES ? "tables:" : "";
    }
}
