package dev.highlander.spring.internal.singleton;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.Log;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import kotlin.Metadata;
import kotlin.Unit;
import kotlin.coroutines.Continuation;
import kotlin.coroutines.EmptyCoroutineContext;
import kotlin.jvm.functions.Function2;
import kotlinx.coroutines.BuildersKt;
import kotlinx.coroutines.CoroutineScope;
import kotlinx.coroutines.CoroutineScopeKt;
import kotlinx.coroutines.CoroutineStart;
import kotlinx.coroutines.Deferred;
import kotlinx.coroutines.Dispatchers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringBootVersion;

/** Runs with the coroutines that each line of Boot manages: 1.8.1 on Boot 3.5, and 1.11.0 on Boot 4. */
@Tag("slow")
class CoroutinesTest {
    private static final boolean ARE_OLD = SpringBootVersion.getVersion().startsWith("3.");
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private interface Block extends Function2<CoroutineScope, Continuation<? super Unit>, Object> {}

    private interface Form {
        Unit run(Block block) throws InterruptedException;
    }

    @Test
    void the_form_of_the_guide_cancels_its_work_and_waits_for_it() {
        assertThat(waitsForItsWork(CoroutinesTest::runToEnd)).isTrue();
    }

    @Test
    void a_plain_run_blocking_waits_only_in_the_versions_without_a_warning() {
        Form plain = block -> runBlocking((scope, next) -> BuildersKt.withContext(Dispatchers.getIO(), block, next));

        assertThat(waitsForItsWork(plain)).isEqualTo(!ARE_OLD);
    }

    @Test
    void only_a_kotlin_singleton_with_old_coroutines_gets_a_warning() {
        try (Log log = Log.of("dev.highlander.spring")) {
            Fakes.granted()
                    .withBean(InKotlin.class)
                    .withBean(InJava.class)
                    .run(context -> assertThat(context).hasNotFailed());

            assertThat(log.all())
                    .filteredOn(line -> line.contains("kotlinx-coroutines"))
                    .hasSize(ARE_OLD ? 1 : 0)
                    .allMatch(line -> line.contains("InKotlin"));
        }
    }

    /** The function of {@code docs/spring/loops.md}, call by call. */
    private static Unit runToEnd(Block block) throws InterruptedException {
        Deferred<Unit> work = BuildersKt.async(
                CoroutineScopeKt.CoroutineScope(Dispatchers.getIO()),
                EmptyCoroutineContext.INSTANCE,
                CoroutineStart.DEFAULT,
                block);
        CompletableFuture<Unit> ended = new CompletableFuture<>();
        work.invokeOnCompletion(failure -> {
            ended.complete(Unit.INSTANCE);
            return Unit.INSTANCE;
        });
        try {
            return runBlocking((scope, next) -> work.await(next));
        } finally {
            work.cancel(null);
            ended.join();
        }
    }

    private static Unit runBlocking(Block block) throws InterruptedException {
        return BuildersKt.runBlocking(EmptyCoroutineContext.INSTANCE, block);
    }

    /** Interrupts the form twice, as a stop and a kill do, while its coroutine blocks. */
    private static boolean waitsForItsWork(Form form) {
        CompletableFuture<CoroutineScope> begun = new CompletableFuture<>();
        CompletableFuture<Unit> batch = new CompletableFuture<>();
        FutureTask<Unit> call = new FutureTask<>(() -> form.run((scope, next) -> {
            begun.complete(scope);
            return batch.join();
        }));
        Thread thread = new Thread(call);
        thread.start();
        try {
            CoroutineScope scope = begun.join();
            thread.interrupt();
            await().atMost(TIMEOUT).until(() -> !CoroutineScopeKt.isActive(scope));
            thread.interrupt();
            await().atMost(TIMEOUT).until(() -> call.isDone() || waitsAgain(thread));
            return !call.isDone();
        } finally {
            batch.complete(Unit.INSTANCE);
            await().atMost(TIMEOUT).until(call::isDone);
        }
    }

    private static boolean waitsAgain(Thread thread) {
        return !thread.isInterrupted()
                && (thread.getState() == Thread.State.WAITING || thread.getState() == Thread.State.TIMED_WAITING);
    }

    /** Kotlin's compiler gives each class this annotation. */
    @Metadata
    static class InKotlin {
        @ClusterSingleton("relay")
        void relay() throws InterruptedException {
            new CountDownLatch(1).await();
        }
    }

    static class InJava {
        @ClusterSingleton("feed")
        void feed() throws InterruptedException {
            new CountDownLatch(1).await();
        }
    }
}
