package dev.highlander;

import static dev.highlander.supervisor.Supervisor.oneForOne;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Key;
import dev.highlander.lock.LocalLocks;
import dev.highlander.lock.Locks;
import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Start;
import dev.highlander.time.Time;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A child may run before its start has returned. It needs its term by then, or a database connection that it takes is not aborted when
 * the key is lost.
 */
class TermDuringStartTest {
    @TempDir
    Path directory;

    private final CompletableFuture<Optional<Key>> seen = new CompletableFuture<>();
    private final ChildSpec relay =
            ChildSpec.task("relay", () -> seen.complete(Term.current().map(Term::key)));

    @Test
    void a_task_has_its_term() throws Exception {
        assertHasTerm(relay);
    }

    @Test
    void a_task_in_a_tree_has_its_term() throws Exception {
        assertHasTerm(ChildSpec.tree("tree", oneForOne(relay)));
    }

    @Test
    void a_task_has_its_term_when_the_same_start_begins_another() throws Exception {
        CountDownLatch both = new CountDownLatch(1);
        ChildSpec first = ChildSpec.task("first", () -> {
            both.await();
            seen.complete(Term.current().map(Term::key));
        });
        ChildSpec second = ChildSpec.task("second", () -> {});
        assertHasTerm(ChildSpec.of("two", () -> {
            Child child = first.start().start();
            second.start().start();
            both.countDown();
            return child;
        }));
    }

    private void assertHasTerm(ChildSpec child) throws Exception {
        try (Locks locks = LocalLocks.open(directory);
                Singleton singleton =
                        Highlander.with(locks).start(ChildSpec.of("slow", new SlowStart(child.start(), seen)))) {
            assertThat(seen.get(2, TimeUnit.MINUTES)).contains(singleton.key());
        }
    }

    /** Returns only when the child has taken its first step. */
    private record SlowStart(Start inner, CompletableFuture<?> step) implements Start {
        @Override
        public Child start() throws Exception {
            return start(Time.system());
        }

        @Override
        public Child start(Time time) throws Exception {
            Child child = inner.start(time);
            step.get(2, TimeUnit.MINUTES);
            return child;
        }
    }
}
