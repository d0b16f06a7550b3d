package dev.highlander.bench;

import dev.highlander.drills.Deaths;
import dev.highlander.drills.NaiveNode;
import dev.highlander.drills.NodeArguments;
import dev.highlander.drills.UrlNode;
import dev.highlander.drills.fault.Fault;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** A way to run one of something. */
enum Rival {
    ON_POSTGRES("**Highlander** on Postgres", UrlNode.class, Server.POSTGRES, 10),
    LISTENING_ON_POSTGRES("**Highlander** on Postgres with `listen`", UrlNode.class, Server.POSTGRES, 10),
    ON_TABLES("**Highlander** on tables", UrlNode.class, Server.TABLES, 10),
    LISTENING_ON_TABLES("**Highlander** on tables with `listen`", UrlNode.class, Server.TABLES, 10),
    BY_HAND("plain `pg_advisory_lock`", NaiveNode.class, Server.POSTGRES, 10),
    SPRING("Spring leader election on JDBC", SpringLeaderNode.class, Server.POSTGRES, 10),
    SHEDLOCK("ShedLock", ShedLockNode.class, Server.POSTGRES, 30),
    CURATOR("Curator on ZooKeeper", CuratorNode.class, Server.POSTGRES, 40),
    PEKKO("Pekko's cluster singleton", PekkoNode.class, Server.POSTGRES, 20),
    ON_KUBERNETES("**Highlander** on Kubernetes", UrlNode.class, Server.KUBERNETES, 10),
    FABRIC8("fabric8's elector on Kubernetes", Fabric8Node.class, Server.KUBERNETES, 15),
    ON_REDIS("**Highlander** on Redis", UrlNode.class, Server.REDIS, 10),
    SPRING_REDIS("Spring leader election on Redis", SpringRedisNode.class, Server.REDIS, 60);

    final String title;
    final Class<?> node;
    final Server server;

    /** The time after which it gives up a silent holder by default. The benchmark's page has the sources. */
    private final int defaultSeconds;

    Rival(String title, Class<?> node, Server server, int defaultSeconds) {
        this.title = title;
        this.node = node;
        this.server = server;
        this.defaultSeconds = defaultSeconds;
    }

    Duration defaultTimeout() {
        return Duration.ofSeconds(defaultSeconds);
    }

    /** Those whose server is installed. With {@code words}, only those whose title contains one of them. */
    static List<Rival> named(List<String> words) {
        return Stream.of(values())
                .filter(rival -> words.isEmpty() || words.stream().anyMatch(rival.title::contains))
                .filter(rival -> rival.server.canMeasure(rival.title))
                .toList();
    }

    /** Only Postgres is restarted, and the nodes of Curator and Pekko have no wire that can be cut. */
    boolean meets(Fault fault) {
        if (server == Server.KUBERNETES || server == Server.REDIS) {
            return fault != Fault.RESTART_IMMEDIATE;
        }
        return (this != CURATOR && this != PEKKO)
                || fault == Fault.SIGTERM
                || fault == Fault.SIGKILL
                || fault == Fault.FREEZE_NODE;
    }

    /** Whether its nodes may go on working beside their successor, so that a drill has to kill them. */
    boolean mayWorkOn() {
        return node != UrlNode.class && this != PEKKO;
    }

    /** What its nodes run. */
    NodeArguments.Mode mode() {
        return this == LISTENING_ON_POSTGRES || this == LISTENING_ON_TABLES
                ? NodeArguments.Mode.LISTENING_TASK
                : NodeArguments.Mode.TASK;
    }

    Deaths.Work work() {
        return new Deaths.Work(title, node, mode());
    }
}
