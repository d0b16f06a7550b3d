package dev.highlander;

import static dev.highlander.supervisor.Supervisor.oneForOne;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.thread.Daemons;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Supervisor;
import dev.highlander.time.Time;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * The request that opens the first singleton may start shared threads. These must not pass its context, such as a tenant, on to the
 * tasks of other singletons.
 */
class ThreadContextTest {
    private static final Duration LONG = Duration.ofMinutes(2);
    private static final ThreadLocal<String> TENANT = new InheritableThreadLocal<>();

    private final ScriptedLocks locks = new ScriptedLocks(Time.system());
    private final Highlander highlander = Highlander.with(locks).whenStuck(WhenStuck.REPORT);
    private final CompletableFuture<String> seen = new CompletableFuture<>();
    private final ChildSpec task = ChildSpec.task("import", () -> {
        seen.complete(String.valueOf(TENANT.get()));
        new CountDownLatch(1).await();
    });

    @AfterEach
    void endTheRequest() {
        TENANT.remove();
    }

    @Test
    void the_task_of_a_singleton_inherits_no_thread_local() throws Exception {
        TENANT.set("north");
        try (Singleton singleton = highlander.start(task)) {
            locks.grantTo(locks.nextClaim());

            assertThat(seen).as("%s", singleton).succeedsWithin(LONG).isEqualTo("null");
        }
    }

    @Test
    void the_child_of_a_supervisor_inherits_no_thread_local() throws Exception {
        TENANT.set("north");
        try (Supervisor supervisor = oneForOne(task).start()) {
            assertThat(seen).as("%s", supervisor).succeedsWithin(LONG).isEqualTo("null");
        }
    }

    @Test
    void listeners_have_the_class_loader_of_the_highlander_and_not_that_of_its_first_singleton() throws Exception {
        CompletableFuture<ClassLoader> loader = new CompletableFuture<>();
        try (Singleton singleton = Daemons.callWith(new ClassLoader() {}, () -> highlander.start(task))) {
            singleton.listen(change -> loader.complete(Thread.currentThread().getContextClassLoader()));
            locks.grantTo(locks.nextClaim());

            assertThat(loader)
                    .succeedsWithin(LONG)
                    .isSameAs(Thread.currentThread().getContextClassLoader());
        }
    }
}
