package dev.highlander.drills;

import static dev.highlander.drills.fault.Fault.CRASH;
import static dev.highlander.drills.fault.Fault.DELETE_ALL;
import static dev.highlander.drills.fault.Fault.DELETE_KEY;
import static dev.highlander.drills.fault.Fault.DELETE_RUN;
import static dev.highlander.drills.fault.Fault.FLUSH;
import static dev.highlander.drills.fault.Fault.OLD_DUMP;
import static dev.highlander.drills.fault.Fault.POOLER_RESTART;
import static dev.highlander.drills.fault.Fault.PROMOTION;
import static dev.highlander.drills.fault.Fault.REPLICA_ATTACHES;
import static dev.highlander.drills.fault.Fault.RESET;
import static dev.highlander.drills.fault.Fault.RESET_STATISTICS;
import static dev.highlander.drills.fault.Fault.RESET_UNSEEN;
import static dev.highlander.drills.fault.Fault.RESTART_FAST;
import static dev.highlander.drills.fault.Fault.TERMINATE_BACKEND;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.drills.fault.Fault;
import dev.highlander.drills.fault.SilentProxy;
import dev.highlander.drills.site.KubernetesSite;
import dev.highlander.drills.site.RedisSite;
import dev.highlander.drills.site.SentinelSite;
import dev.highlander.drills.site.Servers;
import dev.highlander.drills.site.Site;
import dev.highlander.embedded.KubernetesServer;
import dev.highlander.embedded.LocalServer;
import dev.highlander.embedded.MySqlServer;
import dev.highlander.embedded.PgBouncer;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.embedded.RedisServer;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The lock services of {@link OutageDrillIT}, and the outages that each can have. */
enum OutageSetUp {
    POSTGRES,
    PGBOUNCER,
    TABLES,
    MARIADB,
    REDIS,
    SENTINEL,
    KUBERNETES;

    Site start() {
        return switch (this) {
            case POSTGRES -> Servers.pair(18);
            case PGBOUNCER -> new Pooled(PostgresServer.start(18));
            case TABLES -> Servers.pair(18, "tables:");
            case MARIADB -> new Single(MySqlServer.start(MySqlServer.Make.MARIADB));
            case REDIS -> new RedisSite();
            case SENTINEL -> new SentinelSite();
            case KUBERNETES -> new KubernetesSite(KubernetesServer.VERBS);
        };
    }

    /** The first event is also tried with a job and with a command. */
    List<Fault> events() {
        return switch (this) {
            case POSTGRES -> List.of(RESTART_FAST, CRASH, TERMINATE_BACKEND, RESET, RESET_UNSEEN, PROMOTION);
            case PGBOUNCER -> List.of(POOLER_RESTART, RESET_UNSEEN);
            case TABLES -> List.of(RESTART_FAST, CRASH, RESET, PROMOTION);
            case MARIADB -> List.of(CRASH);
            case REDIS -> List.of(CRASH, OLD_DUMP, RESET, FLUSH);
            case SENTINEL -> List.of(PROMOTION, REPLICA_ATTACHES, RESET_STATISTICS);
            case KUBERNETES -> List.of(DELETE_ALL, DELETE_KEY, DELETE_RUN, RESET);
        };
    }

    void assumeInstalled() {
        switch (this) {
            case POSTGRES, TABLES -> {}
            case PGBOUNCER -> assumeTrue(PgBouncer.isInstalled(), PgBouncer.missing());
            case MARIADB -> assumeTrue(MySqlServer.Make.MARIADB.isInstalled(), MySqlServer.Make.MARIADB.missing());
            case REDIS, SENTINEL -> assumeTrue(RedisServer.isInstalled(), RedisServer.missing());
            case KUBERNETES -> assumeTrue(KubernetesServer.missing().isEmpty(), KubernetesServer.missing()::get);
        }
    }

    boolean isWanted() {
        return List.of(System.getProperty("drills.service", toString()).split(",", -1))
                .contains(toString());
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** One server, whose only fault is a crash. */
    private record Single(LocalServer server) implements Site {
        @Override
        public List<Integer> ports() {
            return List.of(server.port());
        }

        @Override
        public String url(List<Integer> ports) {
            return server.url(ports.get(0));
        }

        @Override
        public void strike(Fault fault, String holder, List<SilentProxy> wires) {
            server.crash();
            server.startAgain();
        }

        @Override
        public void close() {
            server.close();
        }
    }

    /** Postgres behind a pooler, whose only fault is a restart of the pooler. */
    private record Pooled(PostgresServer server, PgBouncer pooler) implements Site {
        Pooled(PostgresServer server) {
            this(server, PgBouncer.start(server, "session", Drills.logs("pooler"), Map.of()));
        }

        @Override
        public List<Integer> ports() {
            return List.of(pooler.port());
        }

        @Override
        public String url(List<Integer> ports) {
            return server.url(ports.get(0));
        }

        @Override
        public void strike(Fault fault, String holder, List<SilentProxy> wires) {
            pooler.restart();
        }

        @Override
        public void close() {
            pooler.close();
            server.close();
        }
    }
}
