package dev.highlander.drills;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.Term;
import dev.highlander.WhenStuck;
import dev.highlander.embedded.KubernetesServer;
import dev.highlander.embedded.MongoServer;
import dev.highlander.embedded.RedisServer;
import dev.highlander.internal.singleton.TermFence;
import dev.highlander.internal.singleton.TermFence.Marks;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LockSettings;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** In a store, the default fence gives all terms of a key one mark, which no other deployment has. */
@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
class MarksInStoresTest {
    @Test
    void on_a_single_redis_without_the_setting_servers() throws Exception {
        assumeTrue(RedisServer.isInstalled(), RedisServer.missing());
        try (RedisServer server = RedisServer.start()) {
            assertTwoNodesShareTheMark("redis://127.0.0.1:" + server.port());
        }
    }

    @Test
    void on_kubernetes() throws Exception {
        assumeTrue(
                KubernetesServer.missing().isEmpty(),
                () -> KubernetesServer.missing().orElseThrow());
        assertTwoNodesShareTheMark(KubernetesServer.shared().newTenant().url());
    }

    @Test
    void on_mongodb_a_restored_dump_has_another_mark() throws Exception {
        assumeTrue(MongoServer.isInstalled(), MongoServer.missing());
        try (MongoServer production = MongoServer.start();
                MongoServer staging = MongoServer.start()) {
            long ofProduction = assertTwoNodesShareTheMark(production.url());
            staging.restoreDumpOf(production);

            assertThat(marksOfNewNode(staging.url()).ofAnyWork()).isNotEmpty().doesNotContain(ofProduction);
        }
    }

    private static long assertTwoNodesShareTheMark(String url) throws Exception {
        long ofFirst = marksOfNewNode(url).ofWork().orElseThrow();
        assertThat(marksOfNewNode(url).ofAnyWork()).contains(ofFirst);
        return ofFirst;
    }

    private static Marks marksOfNewNode(String url) throws Exception {
        CompletableFuture<Term> begun = new CompletableFuture<>();
        try (Highlander node = Highlander.connect(LockSettings.of(url).lease(Lease.of(Duration.ofSeconds(8))));
                Singleton _ = node.whenStuck(WhenStuck.REPORT).run("billing", term -> {
                    begun.complete(term);
                    new CountDownLatch(1).await();
                })) {
            return TermFence.of(begun.get(3, TimeUnit.MINUTES)).orElseThrow().marks(false);
        }
    }
}
