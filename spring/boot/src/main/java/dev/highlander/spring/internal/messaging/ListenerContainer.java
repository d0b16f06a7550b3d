package dev.highlander.spring.internal.messaging;

import dev.highlander.internal.supervisor.DeadComponentException;
import java.lang.reflect.Method;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.Lifecycle;
import org.springframework.core.task.AsyncTaskExecutor;
import org.springframework.util.backoff.BackOff;
import org.springframework.util.backoff.BackOffExecution;

/** The base for the containers of all libraries. It counts their consumer threads, and tells a failure from a stop on purpose. */
public abstract class ListenerContainer extends Receiver {
    private final AtomicInteger activeConsumers = new AtomicInteger();
    private final Set<Thread> consumerThreads = ConcurrentHashMap.newKeySet();
    private volatile @Nullable RuntimeException failure;

    ListenerContainer(Lifecycle container) {
        super(container);
    }

    abstract void startContainer();

    abstract Optional<UnprotectedReason> unprotectedReason();

    /** Whether the broker drops the messages that arrive while no instance listens. */
    boolean hasTemporarySubscription() {
        return false;
    }

    /** Whether the container itself retries a message, and must go on with that after a lost key. */
    boolean retriesWithoutKey() {
        return false;
    }

    /** Makes the retries of an annotated method end with the key. Returns false if that could lose the message. */
    boolean endRetriesWithKey(Object bean, Method listener) {
        return false;
    }

    @Override
    final void startReceiving() {
        failure = null;
        startContainer();
    }

    /** A container that was stopped on purpose counts as alive, so that it is not restarted. */
    @Override
    public final boolean isAlive() {
        RuntimeException present = failure;
        if (present != null) {
            throw present;
        }
        return true;
    }

    final void fail(String why, @Nullable Throwable cause) {
        failure = new DeadComponentException("The listener container has failed: " + why + ".", cause);
    }

    final boolean haveConsumersEnded() {
        return activeConsumers.get() == 0;
    }

    /** Counts each task from its submission, because a consumer that waits for a thread may still receive a message. */
    final AsyncTaskExecutor countingExecutor(Executor threads) {
        return new AsyncTaskExecutor() {
            @Override
            public void execute(Runnable consumer) {
                CompletableFuture<Void> unused = submitCompletable(consumer);
            }

            @Override
            public CompletableFuture<Void> submitCompletable(Runnable consumer) {
                activeConsumers.incrementAndGet();
                try {
                    return CompletableFuture.runAsync(() -> runListed(consumer), threads)
                            .whenComplete((none, thrown) -> onConsumerEnded(thrown));
                } catch (RuntimeException | Error rejected) {
                    if (activeConsumers.decrementAndGet() == 0) {
                        fail("it got no thread", rejected);
                    }
                    throw rejected;
                }
            }
        };
    }

    private void runListed(Runnable consumer) {
        consumerThreads.add(Thread.currentThread());
        try {
            consumer.run();
        } finally {
            consumerThreads.remove(Thread.currentThread());
        }
    }

    final Stream<Thread> consumerThreads() {
        return consumerThreads.stream();
    }

    private void onConsumerEnded(@Nullable Throwable thrown) {
        if (thrown != null) {
            fail("a consumer has died", thrown.getCause());
        }
        activeConsumers.decrementAndGet();
    }

    /** A container that has used up its attempts to connect calls its own {@code stop()}, just as an application would. */
    final BackOff failWhenExhausted(BackOff attempts) {
        return () -> {
            BackOffExecution execution = attempts.start();
            return new BackOffExecution() {
                @Override
                public long nextBackOff() {
                    long millis = execution.nextBackOff();
                    if (millis == STOP) {
                        fail("it has used up its attempts to connect", null);
                    }
                    return millis;
                }

                @Override
                public String toString() {
                    return execution.toString(); // the container logs it
                }
            };
        };
    }

    /** Returns a publisher that shows each event to {@code observer}, and then passes it to the container's {@code own}. */
    static ApplicationEventPublisher observingPublisher(
            @Nullable ApplicationEventPublisher own, Consumer<Object> observer) {
        return event -> {
            observer.accept(event);
            if (own != null) {
                own.publishEvent(event);
            }
        };
    }
}
