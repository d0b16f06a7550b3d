package dev.highlander.listeners;

import static dev.highlander.listeners.ListenerContract.soon;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.NotHeldException;
import dev.highlander.Term;
import dev.highlander.listeners.ListenerContract.Instance;
import dev.highlander.testkit.FakeLocks;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.core.JdbcTemplate;

/** Two handlers lose their key. One is in {@code forEach}, and swallows its exception. The other finishes after that. */
final class CutItems {
    private final Instance instance;
    private final CountDownLatch bothAreAtWork = new CountDownLatch(2);
    private final AtomicBoolean isFirst = new AtomicBoolean(true);
    private final CompletableFuture<Integer> cleanedUp = new CompletableFuture<>();
    private final CompletableFuture<Integer> finished = new CompletableFuture<>();

    /** The instance needs two consumers and {@link SilentDatabase.Beans}. */
    CutItems(Instance instance) {
        this.instance = instance;
    }

    void assertOnlyTheirMessageComesAgain() {
        instance.handler.beforeEach = this::handle;
        FakeLocks.FakeHold hold = instance.grant();
        Handler.pass(bothAreAtWork);
        instance.handler.beforeEach = number -> {};

        instance.loseKey();

        assertThat(cleanedUp).succeedsWithin(Duration.ofSeconds(30));
        soon().until(hold::isReleased);
        List<Integer> handled = instance.handler.handled;
        assertThat(handled.remove((Object) cleanedUp.join())).isTrue();
        instance.grant();
        soon().until(() -> handled.containsAll(ListenerContract.numbers(0, ListenerContract.BACKLOG)));
        assertThat(handled).containsOnlyOnce(finished.join());
    }

    private void handle(int number) {
        if (isFirst.getAndSet(false)) {
            runItems(number);
        } else {
            bothAreAtWork.countDown();
            soon().until(() -> cleanedUp.isDone() && instance.handler.handled.contains(cleanedUp.join()));
            finished.complete(throughDatabase(number));
        }
    }

    private void runItems(int number) {
        Term term = instance.singleton().term().orElseThrow();
        try {
            term.forEach(List.of(1, 2), new SimpleAsyncTaskExecutor(), 1, item -> {
                bothAreAtWork.countDown();
                soon().until(() -> !term.isHeld());
            });
        } catch (NotHeldException e) {
            cleanedUp.complete(throughDatabase(number));
        } catch (InterruptedException e) {
            cleanedUp.completeExceptionally(e);
        }
    }

    private int throughDatabase(int number) {
        return new JdbcTemplate(SilentDatabase.poolOf(instance)).queryForObject("select ?", Integer.class, number);
    }
}
