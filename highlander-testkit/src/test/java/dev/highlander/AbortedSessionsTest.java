package dev.highlander;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.internal.database.Moment;
import dev.highlander.internal.database.SessionQuestion.Answer;
import dev.highlander.internal.reservation.AbortedSessions;
import dev.highlander.internal.reservation.Reserver;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a node tries to end the session of an aborted connection, and which start waits for that. */
@Execution(ExecutionMode.CONCURRENT)
class AbortedSessionsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Key KEY = Key.of("bills");

    private final AbortedSessions sessions = new AbortedSessions();
    private final Session session = new Session();

    private static final class Session implements AbortedSessions.Session {
        final Moment borrow = Moment.now();
        final CompletableFuture<Boolean> isAskedToEnd = new CompletableFuture<>();
        final CompletableFuture<Answer> answer = new CompletableFuture<>();
        volatile boolean reachesServer;

        @Override
        public Moment borrow() {
            return borrow;
        }

        @Override
        public boolean reachesServer() {
            return reachesServer;
        }

        @Override
        public Answer end() {
            isAskedToEnd.complete(true);
            return answer.join();
        }
    }

    @AfterEach
    void close() {
        session.answer.complete(Answer.UNKNOWN);
        sessions.close();
    }

    @Test
    void without_an_outage_the_server_hears_of_the_abort_by_itself() {
        session.reachesServer = true;

        assertThat(endInBackground()).succeedsWithin(TIMEOUT).isEqualTo(false);
        assertThat(session.isAskedToEnd).isNotDone();
    }

    @Test
    void a_cut_that_the_node_has_not_noticed_yet_counts() {
        session.answer.complete(Answer.GONE);

        assertThat(sessions.end(KEY, session)).isTrue();
    }

    @Test
    void an_outage_that_has_ended_before_the_abort_counts() {
        sessions.setConnected(false);
        sessions.setConnected(true);
        session.reachesServer = true;
        session.answer.complete(Answer.GONE);

        assertThat(sessions.end(KEY, session)).isTrue();
    }

    @Test
    void a_node_that_closes_in_the_outage_forgets_its_sessions() {
        sessions.setConnected(false);
        CompletableFuture<Boolean> ending = endInBackground();

        sessions.close();

        assertThat(ending).succeedsWithin(TIMEOUT).isEqualTo(false);
        assertThat(session.isAskedToEnd).isNotDone();
    }

    @Test
    void no_start_waits_under_another_key_or_in_an_outage_or_where_the_node_cannot_act() {
        CompletableFuture<Boolean> ending = endInBackground();
        assertThat(session.isAskedToEnd).succeedsWithin(TIMEOUT);
        assertThat(sessions.delaysStart(KEY)).isTrue();
        assertThat(sessions.delaysStart(Key.of("mails"))).isFalse();

        sessions.setConnected(false);
        assertThat(sessions.delaysStart(KEY)).isFalse();

        sessions.setConnected(true);
        session.answer.complete(Answer.UNKNOWN);
        assertThat(ending).succeedsWithin(TIMEOUT);
        assertThat(sessions.delaysStart(KEY)).isFalse();
    }

    /** The answer never comes, so the second start uses up the one wait. */
    @Tag("slow")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_next_start_of_a_loop_or_run_waits_once_and_not_for_ever(boolean isJob) throws Exception {
        BlockingQueue<Boolean> isUnawaited = new LinkedBlockingQueue<>();
        AtomicBoolean isFirst = new AtomicBoolean(true);
        TermTask work = term -> {
            Reserver reserver = Reserver.of(term);
            if (isFirst.getAndSet(false)) {
                new Thread(() -> reserver.endSession(session)).start();
                session.isAskedToEnd.join();
            }
            isUnawaited.add(reserver.hasAbortedSessions());
            if (!isJob) {
                throw new IllegalStateException("The connection is aborted.");
            }
        };
        try (FakeLocks locks = FakeLocks.withLease(Time.system(), Lease.of(Duration.ofHours(1)))
                .automatic()) {
            Highlander node =
                    Highlander.with(new ReservingLocks().around(locks)).withoutShutdownHook();
            Singleton singleton = isJob
                    ? node.schedule("bills", Schedule.fixedDelay(Duration.ofMillis(100)), run -> work.run(run.term()))
                    : node.run("bills", work);
            try (singleton) {
                assertThat(isUnawaited.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                        .isTrue();
                assertThat(isUnawaited.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                        .isFalse();
            }
        }
    }

    @Tag("slow")
    @Test
    void a_stop_ends_the_wait_of_a_start() throws Exception {
        CompletableFuture<Reserver> ofFirstStart = new CompletableFuture<>();
        AtomicBoolean hasStartedAgain = new AtomicBoolean();
        try (FakeLocks locks = FakeLocks.withLease(Time.system(), Lease.of(Duration.ofHours(1)))
                .automatic()) {
            Singleton singleton = Highlander.with(new ReservingLocks().around(locks))
                    .withoutShutdownHook()
                    .run("bills", term -> {
                        hasStartedAgain.set(ofFirstStart.isDone());
                        new Thread(() -> Reserver.of(term).endSession(session)).start();
                        session.isAskedToEnd.join();
                        ofFirstStart.complete(Reserver.of(term));
                        throw new IllegalStateException("The connection is aborted.");
                    });
            try (singleton) {
                Reserver reserver = ofFirstStart.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                await().atMost(TIMEOUT).until(() -> !reserver.hasAbortedSessions());
            }

            assertThat(hasStartedAgain).isFalse();
        }
    }

    private CompletableFuture<Boolean> endInBackground() {
        return CompletableFuture.supplyAsync(() -> sessions.end(KEY, session), work -> new Thread(work).start());
    }
}
