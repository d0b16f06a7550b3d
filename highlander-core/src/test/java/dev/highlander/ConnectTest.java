package dev.highlander;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.lock.Condition.Phase;
import dev.highlander.lock.LocalLocks;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import dev.highlander.lock.StuckChildException;
import dev.highlander.lock.Subscription;
import dev.highlander.supervisor.Shutdown;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@link Highlander#connect}, {@link Highlander#close} and the status, on lock files. */
class ConnectTest {
    private static final Duration SOON = Duration.ofMinutes(1);

    @TempDir
    Path directory;

    private LockSettings settings(String node) {
        return LockSettings.of(directory.toUri().toString()).node(Node.named(node));
    }

    private static Singleton running(Highlander highlander, String key) throws InterruptedException {
        Singleton singleton = highlander.run(key, term -> new CountDownLatch(1).await());
        assertThat(singleton.awaitRunning(SOON)).isTrue();
        return singleton;
    }

    @Test
    void a_copy_closes_the_singletons_and_the_locks_that_connect_has_opened() throws Exception {
        Highlander first = Highlander.connect(settings("first"));
        Singleton relay = running(first, "relay");

        first.withoutShutdownHook().close();

        assertThat(relay.state()).isEqualTo(State.CLOSED);
        assertThat(first.locks().condition().phase()).isEqualTo(Phase.CLOSED);
        assertThatThrownBy(first::status).hasMessageContaining("is closed");
        assertThatThrownBy(() -> first.request(Request.pause("relay").force())).hasMessageContaining("is closed");
        first.close();
        try (Highlander second = Highlander.connect(settings("second"))) {
            assertThat(running(second, "relay").isRunning()).isTrue();
        }
    }

    @Test
    void locks_of_the_caller_stay_open() throws Exception {
        try (Locks locks = LocalLocks.open(directory)) {
            Highlander highlander = Highlander.with(locks);
            Singleton relay = running(highlander, "relay");

            highlander.close();

            assertThat(relay.state()).isEqualTo(State.CLOSED);
            assertThat(locks.condition().phase()).isEqualTo(Phase.READY);
        }
    }

    @RepeatedTest(100) // The release of the key races with the close of the locks.
    @Tag("thorough")
    void a_child_may_close_and_the_locks_close_after_it_has_ended() throws Exception {
        Highlander highlander = Highlander.connect(settings("first"));
        CountDownLatch returned = new CountDownLatch(1);
        CountDownLatch closed = new CountDownLatch(1);
        Subscription listening = highlander.locks().listen(condition -> {
            if (condition.phase() == Phase.CLOSED) {
                closed.countDown();
            }
        });

        Singleton job = highlander.run("job", term -> {
            highlander.close();
            returned.countDown();
        });

        assertThat(returned.await(1, TimeUnit.MINUTES)).isTrue();
        assertThat(closed.await(1, TimeUnit.MINUTES)).isTrue();
        assertThat(job.state()).isEqualTo(State.CLOSED);
        listening.close();
    }

    @Test
    @Tag("thorough")
    void a_stuck_child_keeps_its_own_key_and_no_other() throws Exception {
        Semaphore began = new Semaphore(0);
        Semaphore free = new Semaphore(0);
        Highlander highlander = Highlander.connect(settings("first"));
        Singleton stuck = highlander.start(highlander
                .task("stuck", term -> {
                    began.release();
                    free.acquireUninterruptibly();
                })
                .shutdown(Shutdown.kill()));
        began.acquire();
        Singleton relay = running(highlander, "relay");
        try {
            assertThatThrownBy(highlander::close)
                    .isInstanceOf(StuckChildException.class)
                    .hasMessageContaining("stuck");

            assertThat(relay.state()).isEqualTo(State.CLOSED);
            assertThat(Status.of(settings("visitor")).keys())
                    .extracting(entry -> entry.key().toString())
                    .containsExactly("stuck");
        } finally {
            free.release();
            stuck.closed().toCompletableFuture().get(1, TimeUnit.MINUTES);
        }
    }

    @Test
    @Tag("thorough")
    void a_node_and_a_visitor_see_the_same_status_of_their_namespace() throws Exception {
        LockSettings billing = settings("first").namespace(new Namespace("billing"));
        try (Highlander highlander = Highlander.connect(billing)) {
            long token = running(highlander, "relay").term().orElseThrow().token();
            assertThat(highlander.request(Request.pause("report").force()).lasting())
                    .isTrue();

            Status status = highlander.status();

            assertThat(status.keys()).singleElement().satisfies(entry -> {
                assertThat(entry.key()).hasToString("relay");
                assertThat(entry.holder().orElseThrow().node()).isEqualTo("first");
                assertThat(entry.holder().orElseThrow().token()).hasValue(token);
            });
            assertThat(status.standstills()).extracting(Standstill::name).containsExactly("report");
            assertThat(Status.of(billing)).isEqualTo(status);
            assertThat(Status.of(directory.toUri().toString()).keys()).isEmpty();
        }
    }
}
