package dev.highlander.internal.reservation;

import dev.highlander.internal.database.SessionQuestion;
import dev.highlander.lock.Subscription;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The reservation of a term, as its runs see it. Methods may be called from any thread, and return at once unless they say otherwise.
 * The defaults describe a key that can't be reserved.
 */
public interface Reserver {
    Reserver NONE = new Reserver() {};

    static Reserver of(Object term) {
        return term instanceof InternalTerm internal ? internal.reserver() : NONE;
    }

    /**
     * Says that {@code job} has a run, and how long that should outlast the lease.
     *
     * @param length zero for a run that reserves nothing
     * @param isSet whether the length comes from the setting {@code outlast}
     * @param then runs on any thread once the reservation is stored or refused, and must not block
     */
    default void reserve(Object job, Duration length, boolean isSet, Runnable then) {
        then.run();
    }

    /** Says that {@code job} has no run, background work or unstored outcome left, or that its term is over. */
    default void free(Object job) {}

    /** Whether the term has a reservation now. */
    default boolean isReserved() {
        return false;
    }

    /** Whether the term has lost its lock, and goes on under its reservation until no run is open. */
    default boolean hasOutlastedLock() {
        return false;
    }

    /** Says that a later term has written the record of a job. */
    default void superseded() {}

    /**
     * Gives {@code guard} the remaining time of the hold when it is lost, and before the key is freed. Another process that enforces the deadline must get the
     * shorter one first, because this process could freeze right after the write.
     */
    default Subscription beforeFreeing(Consumer<Duration> guard) {
        return () -> {};
    }

    /**
     * Calls {@code listener} when the node is back from an outage that would have stopped an unreserved run. It gets the time that has
     * passed since the reconnect, on a thread that may block.
     */
    default Subscription afterOutage(Consumer<Duration> listener) {
        return () -> {};
    }

    /** Waits for the database of the locks, and throws if the node does not reach it. */
    default SessionQuestion.Answer askAboutSession(SessionQuestion question) {
        return SessionQuestion.Answer.UNKNOWN;
    }

    /** Waits as {@link AbortedSessions#end} does, even if the term is over. */
    default boolean endSession(AbortedSessions.Session session) {
        return false;
    }

    /** Whether {@link #awaitAbortedSessions} has anything to wait for. */
    default boolean hasAbortedSessions() {
        return false;
    }

    /** Waits briefly for the end of the sessions that earlier work under this key has left behind, so that a start does not meet them. */
    default void awaitAbortedSessions() throws InterruptedException {}

    /** The JDBC URL of the locks, which may hold a password. Empty if they are not in a database. */
    default Optional<String> jdbcUrl() {
        return Optional.empty();
    }

    /** Limits the remaining time of a term to the lease, because a reservation can end at any moment. */
    default Duration withinLease(Duration remaining) {
        return remaining;
    }
}
