package dev.highlander;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.Supervisor;
import dev.highlander.supervisor.Task;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * A child may close what it is in before its start has returned. If the start has made the child on another thread, nobody
 * knows yet whose thread that is. Then the child waits for its own end, until its start returns.
 */
class CloseDuringStartTest {
    private final List<String> heard = new CopyOnWriteArrayList<>();

    /** Returns the child only when that waits for its own end. */
    private ChildSpec slowToReturn(Task task) {
        AtomicReference<Thread> own = new AtomicReference<>();
        return ChildSpec.of("child", () -> {
            ChildSpec hidden = ChildSpec.task("child", () -> {
                own.set(Thread.currentThread());
                task.run();
            });
            CompletableFuture<Child> made = new CompletableFuture<>();
            new Thread(() -> {
                        try {
                            made.complete(hidden.start().start());
                        } catch (Exception e) {
                            made.completeExceptionally(e);
                        }
                    })
                    .start();
            Child child = made.join(); // closing interrupts this thread, which would make the start fail
            while (!waitsForAnEnd(own.get())) {
                Thread.onSpinWait();
            }
            return child;
        });
    }

    /** Says whether {@code thread} has reached that wait. Its state alone can't tell, since threads wait for locks as well. */
    private static boolean waitsForAnEnd(@Nullable Thread thread) {
        return thread != null
                && Stream.of(thread.getStackTrace())
                        .map(frame -> frame.getClassName() + "." + frame.getMethodName())
                        .anyMatch(
                                Set.of("java.util.concurrent.CompletableFuture.get", "java.lang.Object.wait")
                                        ::contains);
    }

    @Test
    void a_singleton_is_closed() throws Exception {
        Stage stage = Stage.threaded();
        CompletableFuture<Singleton> self = new CompletableFuture<>();
        Singleton singleton = stage.start(slowToReturn(() -> {
            self.join().close();
            heard.add("close returned, interrupted " + Thread.interrupted());
        }));
        self.complete(singleton);
        stage.locks.grant(Stage.KEY);

        stage.until(singleton, State.CLOSED);

        assertThat(heard).containsExactly("close returned, interrupted true");
        assertThat(stage.hold().isReleased()).isTrue();
    }

    @Test
    void a_supervisor_is_closed() throws Exception {
        CompletableFuture<Supervisor> self = new CompletableFuture<>();
        Supervisor app = Supervisor.oneForOne().start();
        self.complete(app);
        ChildSpec closes = slowToReturn(() -> {
            self.join().close();
            heard.add("close returned, interrupted " + Thread.interrupted());
        });

        assertThatThrownBy(() -> app.add(closes)).hasMessageContaining("is ending or has ended");
        assertThat(app.ended().toCompletableFuture().get(120, TimeUnit.SECONDS)).isEqualTo(Exit.stopped());

        assertThat(heard).containsExactly("close returned, interrupted true");
    }
}
