package dev.highlander.postgres.internal.session;

import dev.highlander.internal.thread.Daemons;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.spi.Conditions;
import dev.highlander.time.DurationText;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The queue of questions that other threads ask on the connection of the locks. No lock depends on them. Any thread may ask, and the
 * session's thread answers.
 */
public final class Questions {
    /** The id of no record. */
    private static final List<String> NO_RECORD = List.of("00000000-0000-0000-0000-000000000000");

    private final Connector connector;
    private final Lease lease;
    private final Conditions conditions;
    private final ReservationMark mark;
    private final LoginRotation rotation;
    private final BooleanSupplier isConnected;
    private final Future<?> finished;
    private final Runnable wake;
    private final ConcurrentLinkedQueue<Question<?>> queue = new ConcurrentLinkedQueue<>();
    /** Only the session's thread uses this. */
    private int readsToWarmUp;

    /** A query that no lock depends on. */
    interface Errand<T> {
        T run(SessionConnection present) throws SQLException, RefusedException;
    }

    /** Statements that only read. They may wait for a lock only for a moment, because they delay the next check. */
    public interface QuickQuery<T> {
        T on(Connection connection) throws SQLException, RefusedException;
    }

    /** Statements about reservations, on this session's connection. */
    public interface ReservationQuery<T> {
        T on(ReservationMark mark, Connection connection) throws SQLException, RefusedException;
    }

    private static final class NoSessionException extends SQLException {
        private static final long serialVersionUID = 1;

        NoSessionException(String why) {
            super(why);
        }
    }

    /** {@code isAwaited} says that the asker only waits for the answer, and has no callback. */
    private record Question<T>(Errand<T> errand, CompletableFuture<T> answer, boolean isAwaited) {
        void ask(SessionConnection present, Consumer<Throwable> failed) throws SQLException {
            if (answer.isCancelled() && isAwaited) {
                return;
            }
            try {
                T found = errand.run(present);
                tell(asker -> asker.complete(found));
            } catch (RefusedException e) {
                tell(asker -> asker.completeExceptionally(e));
                failed.accept(e);
            } catch (Throwable t) {
                tell(asker -> asker.completeExceptionally(t));
                if (!(t instanceof SQLException e) || Problems.isOfConnection(e)) {
                    throw t;
                }
                failed.accept(t);
            }
        }

        /** A callback gets another thread, because it may be slow or wait for the session's thread. */
        void tell(Consumer<CompletableFuture<T>> how) {
            if (isAwaited) {
                how.accept(answer);
            } else {
                Daemons.thread("highlander-postgres-answer", () -> how.accept(answer))
                        .start();
            }
        }
    }

    /** {@code finished} is done when the session's thread has ended, and {@code wake} ends a wait of that thread. */
    Questions(
            Connector connector,
            Lease lease,
            Conditions conditions,
            ReservationMark mark,
            LoginRotation rotation,
            BooleanSupplier isConnected,
            Future<?> finished,
            Runnable wake) {
        this.connector = connector;
        this.lease = lease;
        this.conditions = conditions;
        this.mark = mark;
        this.rotation = rotation;
        this.isConnected = isConnected;
        this.finished = finished;
        this.wake = wake;
    }

    /** Runs {@code query} on the session's connection, when the protocol has no request. The answer needs no other thread. */
    public <T> Future<T> read(QuickQuery<T> query) {
        return ask(awaited((_, on) -> query.on(on)));
    }

    /** Like {@link #await}, for the read of each handover. */
    public Map<String, String> readReservations(List<String> ids) {
        return await(reading(ids));
    }

    private static ReservationQuery<Map<String, String>> reading(List<String> ids) {
        return (mark, on) -> mark.read(on, ids);
    }

    private <T> Question<T> awaited(ReservationQuery<T> query) {
        return new Question<>(present -> query.on(mark, present.plain()), new CompletableFuture<>(), true);
    }

    /** Runs {@code query} when the protocol has no request. Waits for at most a lease, and throws {@link LocksUnavailableException}. */
    public <T> T await(ReservationQuery<T> query) {
        requireConnection();
        CompletableFuture<T> answer = ask(awaited(query));
        try {
            return answer.get(lease.nanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw unavailable(Objects.requireNonNullElse(e.getCause(), e));
        } catch (TimeoutException e) {
            answer.cancel(false);
            throw new LocksUnavailableException(
                    "Postgres at " + connector.where() + " has not answered about reservations within "
                            + DurationText.of(lease.length()) + ". Check the server and the network.",
                    e);
        } catch (InterruptedException e) {
            answer.cancel(false);
            Thread.currentThread().interrupt();
            throw new LocksUnavailableException("The wait for reservations was interrupted.", e);
        }
    }

    /** Throws {@link LocksUnavailableException} between two sessions. */
    public void requireConnection() {
        if (!isConnected.getAsBoolean()) {
            throw unavailable(new NoSessionException(notConnected()));
        }
    }

    private String notConnected() {
        return "Not connected to " + connector.where() + ".";
    }

    LocksUnavailableException unavailable(Throwable failure) {
        String why = failure instanceof NoSessionException
                ? failure.getMessage()
                        + conditions
                                .present()
                                .problem()
                                .map(problem -> " " + problem)
                                .orElse("")
                : Problems.behind(failure, connector.where()).toString();
        return new LocksUnavailableException(why, failure);
    }

    <T> CompletableFuture<T> ask(Errand<T> errand) {
        return ask(new Question<>(errand, new CompletableFuture<>(), false));
    }

    private <T> CompletableFuture<T> ask(Question<T> question) {
        queue.add(question);
        wake.run();
        if (finished.isDone()) {
            refuseAsClosed(); // the session's thread has ended
        }
        return question.answer;
    }

    /** Answers one question at a time, and only while the protocol has no request, so that many questions can't delay a check. */
    boolean answerOne(SessionConnection present) throws SQLException {
        Question<?> question = queue.poll();
        if (question == null) {
            return false;
        }
        question.ask(present, rotation::failedInSession);
        return true;
    }

    void refuseAsDisconnected() {
        refuse(notConnected());
    }

    void refuseAsClosed() {
        refuse("These locks are closed.");
    }

    /** Refuses only the present questions. Callers that ask again at once would otherwise keep this loop from ending. */
    private void refuse(String why) {
        for (int left = queue.size(); left > 0; left--) {
            Question<?> one = queue.poll();
            if (one != null) {
                one.tell(answer -> answer.completeExceptionally(new NoSessionException(why)));
            }
        }
    }

    /** Begins the warm-up again, because the server prepares statements for each session. */
    void connected() {
        readsToWarmUp = LockRequests.WARM_UPS;
    }

    /** Prepares the read of a handover, in this JVM and on the server. A failure, as on a locked table, ends the warm-up. */
    boolean warmUpRead(SessionConnection present) throws SQLException {
        if (readsToWarmUp == 0) {
            return false;
        }
        if (readsToWarmUp == LockRequests.WARM_UPS) {
            mark.review(present.plain()); // finds the tables, or logs why this node has no mark
        }
        Question<?> question = awaited(reading(NO_RECORD));
        question.ask(present, rotation::failedInSession);
        readsToWarmUp = question.answer.isCompletedExceptionally() ? 0 : readsToWarmUp - 1;
        return true;
    }
}
