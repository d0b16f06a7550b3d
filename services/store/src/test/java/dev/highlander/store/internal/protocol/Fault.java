package dev.highlander.store.internal.protocol;

import java.util.EnumSet;
import java.util.Random;
import java.util.Set;

/** The troubles of a simulated world. Clocks drift and children end by themselves in every world. */
enum Fault {
    /** Requests and replies are lost, or are late by up to five leases. */
    LATE_WRITES,
    /** Views are late and skip versions. */
    OLD_VIEWS,
    SILENT_WATCH,
    CUT,
    /** One node is cut off briefly, and then nothing reaches another one. */
    ROVING_CUT,
    FREEZE,
    SUSPEND,
    KILL,
    CLOSE,
    /** A node withdraws its claims, and makes them again. */
    WITHDRAW,
    /** Nodes send texts, which delay their releases. */
    TEXTS,
    /** Wall clocks jump. They differ by hours if the store keeps its keys, and else by less than a lease. */
    WALL_JUMP,
    DELETE_KEY,
    DELETE_RUN,
    DELETE_ALL,
    /** There are several keys, and the store takes batches. Except on Redis, the writes of a batch may arrive apart. */
    BATCHES,
    /** A key is deleted just before a creation arrives, so that even a late one succeeds. */
    DELETE_BEFORE_CREATION,
    /** All records are lost, a node is cut off as soon as it sees that, and they are lost again when it returns. Releases are late. */
    DELETE_AROUND_A_CUT,
    EDIT_KEY,
    EDIT_RUN,
    /** The store returns to a backup, and is unreachable for 1.25 leases. */
    RESTORE,
    /** The store refuses all requests for up to 0.7 leases, often twice in a row. It loses its records if {@link #DELETE_ALL} is on. */
    OUTAGE,
    /** Some nodes never take a key back. */
    STOP_ON_OUTAGE,
    DIFFERENT_LEASES,
    /** The keys are numbers, and each node has a namespace of its own. */
    NUMERIC_KEYS,
    /** A node of another namespace has a much longer lease, which no named key may wait for. */
    NEIGHBOUR,
    /** An elector of another library shares the only key. */
    FOREIGN_ELECTOR,
    /** The store is a {@link SimRedis}. Its primary is cut off and replaced, or restarts from an old dump. */
    FAILOVER,
    /** During a failover, the third server changes sides again and again. */
    REPLICA_RETURNS,
    /** Most nodes listen, and get certificates of death. Each key has claims of tasks, and of trees that outlive their process. */
    CERTIFICATES,
    /** The tasks of nodes that listen are commands. A guard is killed alone, and replaced. */
    KILL_GUARD,
    /** A hold is released many leases late, as that of a run which has reserved its key. */
    OUTLAST,
    /** The store is a {@link SimPolling}, unless it is Redis. With {@link #OLD_VIEWS}, its cursors stall between two records. */
    POLLING,
    /** A view by polling ends, and the next one reads a deposed server, which is up to five leases behind. */
    VIEW_GOES_BACK,
    /** Somebody forgets the keys, and the deletions may be late. With {@link #WALL_JUMP}, some clocks are hours ahead. */
    FORGET;

    /** Returns about half of the faults. Worlds with all of them get nowhere. Leaves out what the stated conditions exclude. */
    static Set<Fault> some(Random random) {
        Set<Fault> faults =
                EnumSet.complementOf(EnumSet.of(FORGET)); // it has worlds of its own, because it limits the clocks
        faults.removeIf(any -> random.nextBoolean());
        switch (random.nextInt(6)) {
            case 0 -> {
                faults.add(FOREIGN_ELECTOR);
                faults.removeAll(Set.of(DELETE_KEY, DELETE_ALL, EDIT_KEY, RESTORE, FAILOVER, DIFFERENT_LEASES));
            }
            case 1 -> {
                faults.add(FAILOVER);
                faults.removeAll(Set.of(RESTORE, FOREIGN_ELECTOR, DIFFERENT_LEASES));
            }
            case 2 -> {
                faults.add(DIFFERENT_LEASES);
                faults.removeAll(Set.of(FAILOVER, FOREIGN_ELECTOR, EDIT_RUN));
                faults.removeAll(
                        switch (random.nextInt(3)) {
                            case 0 -> Set.of(DELETE_ALL, DELETE_RUN);
                            case 1 -> Set.of(DELETE_ALL, DELETE_KEY, EDIT_KEY);
                            default ->
                                Set.of(DELETE_RUN, KILL, CLOSE); // a new node has not seen the lives that were lost
                        });
            }
            default -> faults.removeAll(Set.of(FAILOVER, FOREIGN_ELECTOR, DIFFERENT_LEASES));
        }
        if (faults.contains(NUMERIC_KEYS) || faults.contains(FOREIGN_ELECTOR)) {
            faults.remove(NEIGHBOUR);
        }
        if (!faults.containsAll(Set.of(DELETE_KEY, DELETE_ALL))) {
            faults.removeAll(Set.of(DELETE_BEFORE_CREATION, DELETE_AROUND_A_CUT, BATCHES));
        }
        return faults;
    }
}
