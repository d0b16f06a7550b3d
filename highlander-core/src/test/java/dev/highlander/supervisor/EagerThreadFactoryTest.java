package dev.highlander.supervisor;

import static dev.highlander.supervisor.Supervisor.oneForOne;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/**
 * A thread factory may start its threads itself, as {@code Thread::startVirtualThread} does. The child's start then fails, so the
 * child must not run: it would be started again beside itself, and a singleton's key would be released.
 */
class EagerThreadFactoryTest {
    private final AtomicInteger runs = new AtomicInteger();
    private final List<Thread> made = new CopyOnWriteArrayList<>();

    private Thread startItself(Runnable work) {
        Thread thread = new Thread(work);
        made.add(thread);
        thread.start();
        return thread;
    }

    private void doesNotRun(ChildSpec child) throws InterruptedException {
        SupervisorSpec spec = oneForOne(child.threads(this::startItself));
        StartFailedException failure = catchThrowableOfType(StartFailedException.class, spec::start);
        for (Thread thread : made) {
            thread.join();
        }
        assertThat(runs).hasValue(0);
        assertThat(failure).hasStackTraceContaining("The thread factory has started the thread");
    }

    @Test
    void a_task_that_is_said_not_to_run_does_not_run() throws Exception {
        doesNotRun(ChildSpec.task("task", runs::incrementAndGet));
    }

    @Test
    void a_service_that_is_said_not_to_run_does_not_run() throws Exception {
        doesNotRun(ChildSpec.service("service", () -> {
            runs.incrementAndGet();
            return () -> {};
        }));
    }
}
