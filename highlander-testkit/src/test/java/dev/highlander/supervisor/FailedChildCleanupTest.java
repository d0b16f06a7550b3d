package dev.highlander.supervisor;

import static dev.highlander.supervisor.Supervisor.oneForOne;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.supervisor.StartPermit;
import dev.highlander.testkit.ManualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A failed start or a dead service has to end without a request from its supervisor. If that end hangs, it must be logged and killed,
 * or the key would be kept for ever.
 */
class FailedChildCleanupTest {
    private static final Logger LOG = Logger.getLogger("dev.highlander.supervisor");

    private final ManualTime time = ManualTime.create();
    private final BrokenChild left = new BrokenChild();
    private final CompletableFuture<Exit> gone = new CompletableFuture<>();
    private final List<Throwable> logged = new CopyOnWriteArrayList<>();

    private final Handler listener = new Handler() {
        @Override
        public void publish(LogRecord line) {
            if (line.getThrown() != null) {
                logged.add(line.getThrown());
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    @BeforeEach
    void listens() {
        LOG.addHandler(listener);
    }

    @AfterEach
    void listensNoMore() {
        LOG.removeHandler(listener);
    }

    private SupervisorRunner startThatFails() {
        left.endedStage = gone; // so it ignores its stop
        return start(ChildSpec.of("search", () -> {
            ChildRun.announce(left);
            throw new IOException("no port");
        }));
    }

    private SupervisorRunner start(ChildSpec child) {
        SupervisorRunner app = new SupervisorRunner(oneForOne(child).name("app"), time, StartPermit.ALWAYS);
        app.begin();
        time.runUntilIdle();
        return app;
    }

    @Test
    void what_a_failed_start_has_left_is_killed_after_its_grace() {
        SupervisorRunner app = startThatFails();
        time.advance(Duration.ofSeconds(4));
        assertThat(left.asked).containsExactly("stop");
        assertThat(logged).singleElement().asString().contains("no port");

        time.advance(Duration.ofSeconds(1));
        assertThat(left.asked).containsExactly("stop", "kill");
        gone.complete(Exit.stopped());
        time.advance(Duration.ofDays(1));
        assertThat(app.over()).isDone();
        assertThat(app.over().join().cause().orElseThrow())
                .isInstanceOf(StartFailedException.class)
                .hasRootCauseMessage("no port");
        assertThat(app.stuck().toCompletableFuture()).isNotDone();
    }

    @Test
    void a_failed_child_is_stuck_if_it_ignores_its_kill() {
        SupervisorRunner app = startThatFails();
        time.advance(Duration.ofSeconds(7));
        assertThat(app.stuck().toCompletableFuture())
                .isCompletedWithValueMatching(left -> left.ids().equals(List.of("search")));
        assertThat(app.over()).isNotDone();
    }

    @Test
    void the_stop_of_a_dead_service_is_interrupted_after_its_grace() throws Exception {
        CompletableFuture<Void> death = new CompletableFuture<>();
        CountDownLatch stops = new CountDownLatch(1);
        CountDownLatch interrupted = new CountDownLatch(1);
        SupervisorRunner app = start(ChildSpec.service("web", new Service<String>() {
                    @Override
                    public String start() {
                        return "it";
                    }

                    @Override
                    public void stop(String started, StopReason why) {
                        stops.countDown();
                        try {
                            new CountDownLatch(1).await();
                        } catch (InterruptedException e) {
                            interrupted.countDown();
                        }
                    }

                    @Override
                    public CompletionStage<?> ended(String started) {
                        return death;
                    }
                })
                .restart(Restart.NEVER));
        death.completeExceptionally(new IOException("disk full"));
        assertThat(stops.await(120, SECONDS)).isTrue();
        time.advance(Duration.ofSeconds(4));
        assertThat(logged).singleElement().asString().contains("disk full");
        assertThat(interrupted.getCount()).isOne();

        time.advance(Duration.ofSeconds(1));
        assertThat(interrupted.await(120, SECONDS)).isTrue();
        time.runUntil(() -> app.children().isEmpty());
    }
}
