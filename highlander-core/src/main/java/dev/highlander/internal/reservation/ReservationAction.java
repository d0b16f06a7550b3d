package dev.highlander.internal.reservation;

import dev.highlander.lock.Loss;

/** An order of a {@link ReservationWait}, a {@link ReservationMachine} or a {@link ReclaimMachine} to its runner. */
sealed interface ReservationAction {
    /** Read the record, and answer with {@code found} or {@code failed}. */
    record Read() implements ReservationAction {}

    /** Compare and set the record. Answer with {@code written}, with {@code failed}, or with {@code found} if it has another text. */
    record Write(String expected, Reservation next) implements ReservationAction {}

    /** Like {@link Read}, for the {@link WaitTally}. The {@link TallyMachine} gets the answer. */
    record ReadTally() implements ReservationAction {}

    /** Like {@link Write}, for the {@link WaitTally}. An empty {@code next} removes it. */
    record WriteTally(String expected, String next) implements ReservationAction {}

    /** List the nodes that would ignore a reservation, and answer with {@code looked} or {@code lookFailed}. */
    record ListUnmarkedNodes() implements ReservationAction {}

    /** The wait is over, and the record has the text {@code stored}. */
    record Start(String stored) implements ReservationAction {}

    /** Stop the child as for a lost key. */
    record Lose(Loss why) implements ReservationAction {}

    /** Stop the child in order, because it has no lock and no run left. */
    record EndTerm() implements ReservationAction {}

    /** The store has lost the reservation, so a later term may have begun. The records of the jobs would show that. */
    record DoubtStore() implements ReservationAction {}

    /** The node has connected {@code ago} nanoseconds before now, after an outage that only the reservation could outlast. */
    record Outlasted(long ago) implements ReservationAction {}

    /** Try to bind the port of this fingerprint, and answer with {@code probed}. */
    record Probe(String fingerprint) implements ReservationAction {}

    /** List the database's busy sessions, and answer with {@code listed} or {@code listFailed}. */
    record ListSessions() implements ReservationAction {}

    /** Log that the reservation of the dead process {@code node} stays, because one of its statements may still run. */
    record ReportKept(String node, String why) implements ReservationAction {}

    /** Log that this process has freed the reservation of a dead one, which had the name {@code node}. */
    record ReportFreed(String node) implements ReservationAction {}

    default boolean isOfTally() {
        return this instanceof ReadTally || this instanceof WriteTally;
    }

    /** The answers to {@link Read} and {@link Write}. A machine has at most one of these under way. */
    interface Answers {
        /** {@code text} is empty if there is no record. */
        void found(String text);

        void written();

        /** A write that has failed may still be carried out, at any later time. */
        void failed(String why);
    }
}
