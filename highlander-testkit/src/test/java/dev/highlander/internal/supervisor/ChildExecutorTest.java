package dev.highlander.internal.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.testkit.ManualTime;
import dev.highlander.time.Time;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChildExecutorTest {
    private final ManualTime clock = ManualTime.create();

    /** Each worker has a clock of its own, so it runs only when the test turns that clock. */
    private final List<ManualTime> workers = new ArrayList<>();

    private final Time time = (Time) Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {Time.class}, (proxy, method, arguments) -> {
                ManualTime target = clock;
                if (method.getName().equals("agenda")) {
                    target = ManualTime.create();
                    workers.add(target);
                }
                return method.invoke(target, arguments);
            });
    private final ChildExecutor executor = new ChildExecutor(time, "children", clock.agenda("watch"));

    @Test
    void only_a_worker_that_a_task_blocks_is_replaced() {
        List<String> done = new ArrayList<>();
        executor.execute(() -> clock.advance(Duration.ofSeconds(1)));
        executor.execute(() -> done.add("second"));

        clock.advance(Duration.ofSeconds(1));
        assertThat(workers).hasSize(1);

        workers.get(0).runUntilIdle();
        assertThat(workers).hasSize(2);

        workers.get(1).runUntilIdle();
        assertThat(done).containsExactly("second");
    }
}
