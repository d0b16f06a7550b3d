package dev.highlander.twins;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The kinds of work in the order of {@link Crew}. Each has its own key and tables. {@code proof/drills/outages.md} describes them. */
enum Work {
    COMMITS(null),
    TRANSACTIONAL(null),
    JPA(null),
    AUTOCOMMIT(null),
    TIME_LIMIT(null),
    SHORT_LIMIT(null),
    EAGER(null),
    RETRY(Gate.SHORT),
    ROW_LOCKS(Gate.SHORT),
    REPORT(Gate.LONG),
    PURGE(Gate.LONG),
    LOOP(null),
    PAUSING_LOOP(null),
    LOCKING_LOOP(null),
    POLLER(null),
    LOCKING_POLLER(null),
    PATIENT_POLLER(null);

    /** A lock in the database, which the drill holds to decide when a slow statement ends. */
    enum Gate {
        /** Opens as soon as the fault has begun, so the fault meets the answer. */
        SHORT,
        /** Opens only after the fault. */
        LONG
    }

    /** The place where the work waits for the fault. Without a gate it waits in the application, and sends its next call into the fault. */
    final @Nullable Gate gate;

    Work(@Nullable Gate gate) {
        this.gate = gate;
    }

    static Set<Work> withTimeLimit() {
        return Set.of(TIME_LIMIT, SHORT_LIMIT);
    }

    boolean locksItsOrder() {
        return this == ROW_LOCKS || this == PURGE || this == LOCKING_POLLER || this == LOCKING_LOOP;
    }

    String orders() {
        return "orders_" + Names.of(this).replace('-', '_');
    }

    String charges() {
        return "charges_" + Names.of(this).replace('-', '_');
    }
}
