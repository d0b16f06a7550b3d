package dev.highlander.bench;

import dev.highlander.drills.DrillNode;
import dev.highlander.drills.NaiveNode;
import dev.highlander.drills.NodeArguments;
import dev.highlander.drills.fault.Fault;

/** A way to run one of something. */
enum Rival {
    HIGHLANDER("**Highlander**", DrillNode.class),
    LISTENING("**Highlander**, nodes that listen", DrillNode.class),
    BY_HAND("plain `pg_advisory_lock`", NaiveNode.class),
    SPRING("Spring leader election", SpringLeaderNode.class),
    SHEDLOCK("ShedLock", ShedLockNode.class),
    CURATOR("Curator on ZooKeeper", CuratorNode.class),
    PEKKO("Pekko's cluster singleton", PekkoNode.class);

    final String title;
    final Class<?> node;

    Rival(String title, Class<?> node) {
        this.title = title;
        this.node = node;
    }

    /** Those that are no faults of Postgres or of the way to it, for whoever does without. */
    boolean meets(Fault fault) {
        return (this != CURATOR && this != PEKKO)
                || fault == Fault.SIGTERM
                || fault == Fault.SIGKILL
                || fault == Fault.FREEZE_NODE;
    }

    /** Whether its nodes may go on working beside their successor, so that a drill has to kill them. */
    boolean mayWorkOn() {
        return node != DrillNode.class && this != PEKKO;
    }

    /** What its nodes run. */
    NodeArguments.Mode mode() {
        return this == LISTENING ? NodeArguments.Mode.LISTENING_TASK : NodeArguments.Mode.TASK;
    }
}
