package dev.highlander.bench;

import dev.highlander.drills.DrillNode;
import dev.highlander.drills.NaiveNode;
import dev.highlander.drills.NodeArguments;
import dev.highlander.drills.UrlNode;
import dev.highlander.drills.fault.Fault;
import java.util.List;
import java.util.stream.Stream;

/** A way to run one of something. */
enum Rival {
    HIGHLANDER("**Highlander**", DrillNode.class),
    LISTENING("**Highlander**, nodes that listen", DrillNode.class),
    BY_HAND("plain `pg_advisory_lock`", NaiveNode.class),
    SPRING("Spring leader election", SpringLeaderNode.class),
    SHEDLOCK("ShedLock", ShedLockNode.class),
    CURATOR("Curator on ZooKeeper", CuratorNode.class),
    PEKKO("Pekko's cluster singleton", PekkoNode.class),
    ON_KUBERNETES("**Highlander** on Kubernetes", UrlNode.class, Server.KUBERNETES),
    FABRIC8("fabric8's elector on Kubernetes", Fabric8Node.class, Server.KUBERNETES),
    ON_REDIS("**Highlander** on Redis", UrlNode.class, Server.REDIS),
    SPRING_REDIS("Spring leader election on Redis", SpringRedisNode.class, Server.REDIS);

    final String title;
    final Class<?> node;
    final Server server;

    Rival(String title, Class<?> node) {
        this(title, node, Server.POSTGRES);
    }

    Rival(String title, Class<?> node, Server server) {
        this.title = title;
        this.node = node;
        this.server = server;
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
        if (server != Server.POSTGRES) {
            return fault != Fault.RESTART_IMMEDIATE;
        }
        return (this != CURATOR && this != PEKKO)
                || fault == Fault.SIGTERM
                || fault == Fault.SIGKILL
                || fault == Fault.FREEZE_NODE;
    }

    /** Whether its nodes may go on working beside their successor, so that a drill has to kill them. */
    boolean mayWorkOn() {
        return node != DrillNode.class && node != UrlNode.class && this != PEKKO;
    }

    /** What its nodes run. */
    NodeArguments.Mode mode() {
        return this == LISTENING ? NodeArguments.Mode.LISTENING_TASK : NodeArguments.Mode.TASK;
    }
}
