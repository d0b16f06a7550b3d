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
    EDIT_KEY,
    EDIT_RUN,
    /** The store returns to a backup, and is unreachable for 1.25 leases. */
    RESTORE,
    DIFFERENT_LEASES,
    /** An elector of another library shares the only key. */
    FOREIGN_ELECTOR,
    /** The store is a {@link SimRedis}. Its primary is cut off and replaced, or restarts from an old dump. */
    FAILOVER,
    /** During a failover, the third server changes sides again and again. */
    REPLICA_RETURNS,
    /** Most nodes listen, and get certificates of death. Each key has claims of tasks, and of trees that outlive their process. */
    CERTIFICATES,
    /** The tasks of nodes that listen are commands. A guard is killed alone, and replaced. */
    KILL_GUARD;

    /** Returns about half of the faults. Worlds with all of them get nowhere. Leaves out what the stated conditions exclude. */
    static Set<Fault> some(Random random) {
        Set<Fault> faults = EnumSet.allOf(Fault.class);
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
                faults.removeAll(Set.of(FAILOVER, FOREIGN_ELECTOR, EDIT_RUN, DELETE_ALL));
                faults.removeAll(random.nextBoolean() ? Set.of(DELETE_RUN) : Set.of(DELETE_KEY, EDIT_KEY));
            }
            default -> faults.removeAll(Set.of(FAILOVER, FOREIGN_ELECTOR, DIFFERENT_LEASES));
        }
        return faults;
    }
}
