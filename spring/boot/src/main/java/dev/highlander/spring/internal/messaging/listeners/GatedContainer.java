package dev.highlander.spring.internal.messaging.listeners;

import static java.util.Collections.max;
import static java.util.Collections.min;

import dev.highlander.Term;
import dev.highlander.internal.supervisor.ServiceChild;
import dev.highlander.internal.supervisor.StopDeadline;
import dev.highlander.spring.internal.messaging.receiver.HandlerGate;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.context.Lifecycle;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;
import org.springframework.util.ReflectionUtils;

/**
 * A container of RabbitMQ or JMS. Its own start and stop can wait minutes for a silent broker, so they run on another thread. A stop waits
 * for the application's code, and may leave consumers behind a closed gate. The gate opens again only after these have ended.
 *
 * <p>After the handlers, a stop waits for the broker for at most 5 s plus the {@code receiveTimeout}, or 2 s after a lost key, and less if
 * the time to stop runs out. A batch that is still filling returns to the broker. If Rabbit's {@code batchSize} only groups
 * acknowledgements, the stop waits half the grace for the group to complete. An incomplete group is delivered again as a whole.
 */
abstract class GatedContainer extends ListenerContainer {
    private static final Duration BROKER_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration SHORT_BROKER_TIMEOUT = Duration.ofSeconds(2);

    /** The time that a thread gets to go from the handler to its commit or error handler. */
    private static final Duration AFTER_HANDLER = Duration.ofMillis(100);

    final HandlerGate gate = new HandlerGate();
    private final ExecutorService brokerCalls;
    private volatile CompletableFuture<Void> latestStop = CompletableFuture.completedFuture(null);
    private volatile @Nullable Term term;

    GatedContainer(Lifecycle container, BeanFactory beans) {
        super(container, beans);
        CustomizableThreadFactory threads = new CustomizableThreadFactory("highlander-listener-");
        threads.setDaemon(true);
        brokerCalls = new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), threads);
    }

    /** Whether a refused message would return to the broker. */
    abstract boolean canBeGated();

    /** Installs the gate if it {@link #canBeGated}, and starts the container. */
    abstract void startConsumers();

    abstract long receiveTimeoutMillis();

    /** May be called again while consumers are left. */
    abstract void stopConsumers();

    /** Whether each message passes the gate. Otherwise a stop must wait for the consumers. */
    abstract boolean isGated();

    /** Whether a message that is refused now would be received again, or be dropped by an error handler. */
    abstract boolean isConsuming();

    /** The exception that makes the container return a message to the broker. */
    abstract RuntimeException refusal();

    /** Keeps the handlers in progress from acknowledging or rejecting their messages themselves, if the client allows that. */
    void preventAcknowledgements() {}

    /** Does the same for the handler of the current thread alone. */
    void preventOwnAcknowledgement() {}

    @Override
    final void startContainer() {
        term = Term.current().orElse(null);
        if (!latestStop.isDone()) {
            warn("starts when the consumers of its last term have ended. They wait for the broker.");
        }
        await(brokerCalls.submit(() -> {})); // runs after the latest stop
        prepareCutOff(canBeGated(), this::preventAcknowledgements, this::preventOwnAcknowledgement);
        gate.open();
        await(brokerCalls.submit(this::startConsumers));
    }

    private static void await(Future<?> call) {
        try {
            call.get();
        } catch (InterruptedException e) {
            call.cancel(true);
            Thread.currentThread().interrupt();
            throw new IllegalStateException("The start of the listener was called off.", e);
        } catch (ExecutionException e) {
            ReflectionUtils.rethrowRuntimeException(Objects.requireNonNull(e.getCause()));
        }
    }

    @Override
    protected final void stopAndWait() {
        long began = System.nanoTime();
        StopDeadline deadline = ServiceChild.currentDeadline();
        Duration orderly = BROKER_TIMEOUT.plusMillis(receiveTimeoutMillis());
        CompletableFuture<Void> stop = CompletableFuture.runAsync(this::endConsumers, brokerCalls);
        latestStop = stop;
        awaitUninterruptibly(() -> {
            if (deadline.hasUsed(
                    0.5)) { // Rabbit goes on until a group of messages with one acknowledgement is complete
                gate.close();
            }
            return stop.isDone() || (isGated() && gate.isIdleFor(brokerTimeout(orderly, deadline), began));
        });
        gate.close();
        awaitUninterruptibly(() -> stop.isDone()
                || (gate.isIdleFor(AFTER_HANDLER, began - AFTER_HANDLER.toNanos())
                        && consumerThreads().noneMatch(ConsumerStacks::isFinishingMessage)));
        if (stop.isDone()) {
            stop.join();
        } else {
            warn("has stopped without an answer from its broker, so its last messages may be delivered again or late.");
        }
    }

    /**
     * How long to wait for the broker after the last handler, so that the next holder gets the messages in order. The time left shrinks
     * meanwhile, so the wait takes at most half of it.
     */
    private Duration brokerTimeout(Duration orderly, StopDeadline deadline) {
        Duration left = max(List.of(Duration.ZERO, deadline.timeLeft()));
        if (!isKeyLost()) { // nothing halts, so even a handler that has overrun its grace gets its acknowledgement
            return max(List.of(SHORT_BROKER_TIMEOUT, min(List.of(orderly, left))));
        }
        return deadline.isAfterLoss() ? min(List.of(SHORT_BROKER_TIMEOUT, left)) : Duration.ZERO;
    }

    final void endConsumers() {
        stopConsumers();
        awaitUninterruptibly(() -> {
            if (isConsuming()) { // other code has started it meanwhile
                stopConsumers();
            }
            return haveConsumersEnded();
        });
    }

    /** Consumers that were left behind handle nothing, although the library may count them as running. */
    @Override
    public final boolean isRunning() {
        return latestStop.isDone() && super.isRunning();
    }

    final boolean isKeyLost() {
        Term present = term;
        return present != null && !present.isHeld();
    }

    final void enterGate() {
        while (isKeyLost() || !gate.tryEnter()) {
            refuseIfStopped();
        }
        cutOff.beginMessage();
    }

    /** Returns the message of a handler that a lost key has cut short to the broker, whatever its outcome. */
    final void leaveGate() {
        gate.leave();
        if (cutOff.keepsCurrentMessage()) {
            refuseIfStopped();
            throw refusal();
        }
    }

    /** Holds the message back until the container's own stop has begun, so that it is not requeued again and again. */
    final void refuseIfStopped() {
        awaitUninterruptibly(() -> mayHandle() || !isConsuming());
        if (!mayHandle()) {
            throw refusal();
        }
    }

    private boolean mayHandle() {
        return !isKeyLost() && !gate.isClosed();
    }

    final void warn(String predicate) {
        Term present = term;
        LOG.log(Level.WARNING, "The listener " + (present == null ? "" : present.key() + " ") + predicate);
    }
}
