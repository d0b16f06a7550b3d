package dev.highlander;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.LocalLocks;
import dev.highlander.lock.Locks;
import dev.highlander.supervisor.Backoff;
import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.ChildSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A start that fails may have begun a task already. The next start waits until that task is down. */
class FailedStartTest {
    @TempDir
    Path directory;

    private final CountDownLatch begun = new CountDownLatch(3);
    private final CountDownLatch never = new CountDownLatch(1);
    private final AtomicInteger running = new AtomicInteger();
    private final AtomicInteger max = new AtomicInteger();

    @Test
    void a_task_that_a_failed_start_has_left_is_stopped_before_the_next_start() throws Exception {
        ChildSpec task = ChildSpec.task("task", this::run);
        ChildSpec fails = ChildSpec.of("fails", () -> {
            Child left = task.start().start();
            throw new IOException("no port for " + left);
        });
        Backoff soon = new Backoff(Duration.ofMillis(1), Duration.ofMillis(1));
        try (Locks locks = LocalLocks.open(directory);
                Singleton singleton = Highlander.with(locks)
                        .backoff(soon)
                        .restartInPlace(1_000, Duration.ofSeconds(1))
                        .start(fails)) {
            assertThat(begun.await(2, TimeUnit.MINUTES)).isTrue();
            assertThat(singleton.key().toString()).isEqualTo("fails");
        }
        assertThat(max).hasValue(1);
        assertThat(running).hasValue(0);
    }

    private void run() throws InterruptedException {
        max.accumulateAndGet(running.incrementAndGet(), Math::max);
        begun.countDown();
        try {
            never.await();
        } finally {
            running.decrementAndGet();
        }
    }
}
