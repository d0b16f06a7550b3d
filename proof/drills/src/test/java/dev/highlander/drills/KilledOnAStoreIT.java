package dev.highlander.drills;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.Highlander;
import dev.highlander.drills.site.KubernetesSite;
import dev.highlander.drills.site.RedisSite;
import dev.highlander.drills.site.Site;
import dev.highlander.embedded.KubernetesServer;
import dev.highlander.embedded.RedisServer;
import dev.highlander.lock.Holder;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Node;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Supervisor;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** With {@code listen=auto}, the death of a real process frees its task and its tree of tasks, but not a tree that may have a command. */
class KilledOnAStoreIT {
    private static final Lease LEASE = Lease.of(Duration.ofSeconds(12));
    private static final long TIMEOUT_SECONDS = 90;

    /** Runs a task, a tree, and a tree that is built from its term, and prints their names when they start. */
    static final class HolderNode {
        private HolderNode() {}

        public static void main(String[] args) throws InterruptedException {
            claimAll(connect("holder", args[0]), System.out::println);
            Orders.obey(order -> {});
            new CountDownLatch(1).await();
        }
    }

    private static Highlander connect(String node, String url) {
        return Highlander.connect(
                        LockSettings.of(url).node(Node.named(node)).lease(LEASE).set("listen", "auto"))
                .withoutShutdownHook();
    }

    private static void claimAll(Highlander node, Consumer<String> started) {
        var unusedTask = node.run("task", term -> work("task", started));
        ChildSpec leaf = ChildSpec.task("leaf", () -> work("tree", started));
        var unusedTree = node.start(ChildSpec.tree("tree", Supervisor.oneForOne(leaf)));
        ChildSpec unknown = ChildSpec.task("leaf", () -> work("term-tree", started));
        var unusedTermTree = node.start(node.tree("term-tree", term -> Supervisor.oneForOne(unknown)));
    }

    private static void work(String name, Consumer<String> started) throws InterruptedException {
        started.accept(name);
        new CountDownLatch(1).await();
    }

    @Test
    @Tag("thorough")
    void on_redis() throws Exception {
        assumeTrue(RedisServer.isInstalled(), RedisServer.missing());
        try (Site site = new RedisSite()) {
            killTheHolder(site.url(site.ports()));
        }
    }

    @Test
    @Tag("drills")
    void on_kubernetes() throws Exception {
        Optional<String> missing = KubernetesServer.missing();
        assumeTrue(missing.isEmpty(), missing::get);
        try (Site site = new KubernetesSite(KubernetesServer.VERBS)) {
            killTheHolder(site.url(site.ports()));
        }
    }

    /** Only a process that has answered can be certified dead. */
    private static void awaitAnswer(Runnable claim) throws InterruptedException {
        Semaphore answers = new Semaphore(0);
        Logger log = Logger.getLogger("dev.highlander");
        Handler handler = new Handler() {
            @Override
            public void publish(LogRecord line) {
                answers.release(line.getMessage().contains("has confirmed that it is alive") ? 1 : 0);
            }

            @Override
            public void flush() {}

            @Override
            public void close() {}
        };
        log.addHandler(handler);
        try {
            claim.run();
            assertThat(answers.tryAcquire(TIMEOUT_SECONDS, TimeUnit.SECONDS))
                    .as("the holder answers")
                    .isTrue();
        } finally {
            log.removeHandler(handler);
        }
    }

    private static void killTheHolder(String url) throws Exception {
        Process holder = new ProcessBuilder(JavaCommand.of(HolderNode.class, List.of(url)))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (Highlander standby = connect("standby", url)) {
            var firstLines = CompletableFuture.supplyAsync(
                    () -> holder.inputReader().lines().limit(3).toList());
            assertThat(firstLines.get(TIMEOUT_SECONDS, TimeUnit.SECONDS))
                    .containsExactlyInAnyOrder("task", "tree", "term-tree");
            BlockingQueue<String> started = new LinkedBlockingQueue<>();
            awaitAnswer(() -> claimAll(standby, started::add));

            holder.destroyForcibly();

            String first = started.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            String second = started.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            assertThat(new String[] {first, second}).containsExactlyInAnyOrder("task", "tree");
            assertThat(standby.locks()
                            .holder(Key.of("term-tree"))
                            .toCompletableFuture()
                            .get())
                    .as("the holder of the tree with unknown children, whose run is not over yet")
                    .map(Holder::node)
                    .contains("holder");
        } finally {
            holder.destroyForcibly().waitFor();
        }
    }
}
