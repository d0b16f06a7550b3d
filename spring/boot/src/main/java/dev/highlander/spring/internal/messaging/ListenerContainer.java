package dev.highlander.spring.internal.messaging;

import dev.highlander.internal.supervisor.DeadComponentException;
import dev.highlander.spring.internal.PrivateFields;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.Lifecycle;
import org.springframework.core.task.AsyncTaskExecutor;
import org.springframework.util.backoff.BackOff;
import org.springframework.util.backoff.BackOffExecution;

/** The base for the containers of all libraries. It counts their consumer threads, and tells a failure from a stop on purpose. */
public abstract class ListenerContainer extends Receiver {
    private final AtomicInteger activeConsumers = new AtomicInteger();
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
                    return CompletableFuture.runAsync(consumer, threads)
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

    /** Returns a publisher for {@code container} that shows each event to {@code observer} first. */
    static ApplicationEventPublisher observingPublisher(Object container, Consumer<Object> observer) {
        Optional<ApplicationEventPublisher> own = PrivateFields.get(container, "applicationEventPublisher");
        return event -> {
            observer.accept(event);
            own.ifPresent(publisher -> publisher.publishEvent(event));
        };
    }
}
