package dev.highlander.spring.internal.messaging.listeners;

import dev.highlander.Term;
import dev.highlander.internal.node.OpenSingletons;
import dev.highlander.internal.singleton.report.FailureWatch;
import dev.highlander.internal.supervisor.DeadComponentException;
import dev.highlander.lock.Subscription;
import dev.highlander.spring.internal.connections.HandlerCutOff;
import dev.highlander.spring.internal.messaging.receiver.Receiver;
import dev.highlander.spring.internal.messaging.receiver.UnprotectedReason;
import java.lang.reflect.Method;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.Lifecycle;
import org.springframework.core.task.AsyncTaskExecutor;
import org.springframework.util.backoff.BackOff;
import org.springframework.util.backoff.BackOffExecution;

/** The base for the containers of all libraries. It counts their consumer threads, and tells a failure from a stop on purpose. */
public abstract class ListenerContainer extends Receiver {
    private final AtomicInteger activeConsumers = new AtomicInteger();
    private final Set<Thread> consumerThreads = ConcurrentHashMap.newKeySet();
    private final boolean abortsConnections;
    private volatile @Nullable RuntimeException failure;

    /** The cut-off of the latest start. Each start gets a new one, because a cut-off that has begun stays so. */
    volatile HandlerCutOff cutOff = HandlerCutOff.NEVER;

    /** Hears the outcome of each message that passes the gate. */
    final FailureWatch outcomes = new FailureWatch(OpenSingletons::workOf);

    ListenerContainer(Lifecycle container, BeanFactory beans) {
        super(container);
        abortsConnections = HandlerCutOff.isSwitchedOn(beans);
    }

    /** Call this before the consumers start. Without a gate, a handler that is made to fail could lose its message. */
    final void prepareCutOff(boolean hasGate, Runnable blockAcks, Runnable blockOwnAck) {
        cutOff = hasGate && abortsConnections
                ? HandlerCutOff.prepare(false, blockAcks, blockOwnAck)
                : HandlerCutOff.onlyWatch();
    }

    abstract void startContainer();

    /** Makes sure that a start by other code handles no message. Containers of Kafka and JMS are like that from the beginning. */
    void closeGate() {}

    /** Takes the lock only outside of a term, because a stop holds it while it waits for a handler, which may be the caller. */
    final boolean isStartedByOthers() {
        if (isStarted()) {
            return false;
        }
        synchronized (this) {
            return !isStarted() && (isRunning() || hasHadConsumerSinceStop());
        }
    }

    /** Covers a container that may have stopped itself at its closed gate, before anybody has seen it run. */
    boolean hasHadConsumerSinceStop() {
        return false;
    }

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
    protected final void startReceiving() {
        failure = null;
        outcomes.begin(Term.current());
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

    /** Lets a start wait for the consumers of the last term, and forgets their failures. An interrupt calls that start off. */
    final void awaitEarlierConsumers() {
        while (!haveConsumersEnded()) {
            if (Thread.currentThread().isInterrupted()) {
                throw new IllegalStateException("The start of the listener was called off.");
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
        failure = null;
    }

    /** Counts each task from its submission, because a consumer that waits for a thread may still receive a message. */
    final AsyncTaskExecutor countingExecutor(Executor threads) {
        return new AsyncTaskExecutor() {
            @Override
            public void execute(Runnable consumer) {
                CompletableFuture<Void> _ = submitCompletable(consumer);
            }

            @Override
            public CompletableFuture<Void> submitCompletable(Runnable consumer) {
                activeConsumers.incrementAndGet();
                try {
                    return CompletableFuture.runAsync(() -> runListed(consumer), threads)
                            .whenComplete((_, thrown) -> onConsumerEnded(thrown));
                } catch (RuntimeException | Error rejected) {
                    if (activeConsumers.decrementAndGet() == 0) {
                        fail("it got no thread", rejected);
                    }
                    throw rejected;
                }
            }
        };
    }

    /** Covers the whole thread, because the container's own transaction begins before the gate and commits after it. */
    private void runListed(Runnable consumer) {
        consumerThreads.add(Thread.currentThread());
        Subscription cover = cutOff.cover();
        try {
            runConsumer(consumer);
        } finally {
            cover.close();
            consumerThreads.remove(Thread.currentThread());
        }
    }

    void runConsumer(Runnable consumer) {
        consumer.run();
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
