package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.lock.Condition.Problem;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * Some libraries interrupt every thread that they find. A thread that stays interrupted never waits, and the driver connects
 * on none.
 */
final class InterruptedThreadsTest {
    private static Thread thread(String name) {
        List<Thread> found = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals(name))
                .toList();
        assertThat(found).as(name).hasSize(1);
        return found.get(0);
    }

    @Test
    void a_node_whose_threads_were_interrupted_waits_and_connects_again() throws Exception {
        try (Nodes nodes = new Nodes()) {
            String name = "interrupted-" + nodes.namespace.name();
            PostgresLocks locks =
                    nodes.open(nodes.builder(name).listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)));
            Nodes.awaitReady(locks);
            Thread session = thread("highlander-postgres " + name);
            Thread caller = thread("highlander-lifelines " + name);

            session.interrupt();
            caller.interrupt();
            await().atMost(Nodes.PATIENCE).until(() -> !caller.isInterrupted());
            CompletableFuture<Problem> ended = Nodes.nextProblem(locks);
            nodes.terminate(name);
            assertThat(ended).succeedsWithin(Nodes.PATIENCE);
            session.interrupt();

            Nodes.awaitReady(locks);
            await().atMost(Nodes.PATIENCE).until(() -> !session.isInterrupted());
        }
    }
}
