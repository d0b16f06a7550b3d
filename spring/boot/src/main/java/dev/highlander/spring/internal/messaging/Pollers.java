package dev.highlander.spring.internal.messaging;

import dev.highlander.spring.internal.PrivateFields;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.aopalliance.aop.Advice;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.core.task.SyncTaskExecutor;
import org.springframework.integration.channel.QueueChannel;
import org.springframework.integration.endpoint.AbstractPollingEndpoint;
import org.springframework.integration.endpoint.PollingConsumer;
import org.springframework.integration.endpoint.SourcePollingChannelAdapter;

/**
 * Lets polling endpoints of Spring Integration finish their polls before they are stopped. Their own stop interrupts the poll and
 * does not wait for it.
 */
final class Pollers {
    /** A source may block until a message comes, so a poll that has no message yet is interrupted after this time. */
    private static final Duration RECEIVE_TIMEOUT = Duration.ofSeconds(2);

    /** A source in I/O gets most of the grace, because it may have marked rows that it has not returned yet. */
    private static final Duration IO_TIMEOUT = Duration.ofSeconds(20);

    private static final Set<String> RECEIVING_CLASS_NAMES =
            Set.of(SourcePollingChannelAdapter.class.getName(), PollingConsumer.class.getName());

    private final HandlerGate pollGate = new HandlerGate();
    private final List<AbstractPollingEndpoint> endpoints;

    /** Takes effect at the next start of the endpoints. */
    Pollers(List<AbstractPollingEndpoint> endpoints) {
        this.endpoints = endpoints;
        endpoints.forEach(this::installGate);
    }

    private void installGate(AbstractPollingEndpoint endpoint) {
        List<Advice> chain = new ArrayList<>(
                PrivateFields.<List<Advice>>get(endpoint, "adviceChain").orElse(List.of()));
        // Outermost, so that it includes the poll's transaction.
        chain.add(0, (MethodInterceptor) poll -> pollIfOpen(endpoint, poll));
        endpoint.setAdviceChain(chain);
        if (PrivateFields.<Boolean>require(endpoint, "syncExecutor")) {
            endpoint.setTaskExecutor(includingErrorHandler(endpoint, PrivateFields.require(endpoint, "taskExecutor")));
        }
    }

    /** The consumer of a full queue goes on during a stop, because the poll in hand may wait for room in that queue. */
    private boolean tryEnter(AbstractPollingEndpoint endpoint) {
        return pollGate.tryEnter()
                || (endpoint instanceof PollingConsumer consumer
                        && consumer.getInputChannel() instanceof QueueChannel queue
                        && queue.getRemainingCapacity() == 0
                        && pollGate.tryEnterIfOccupied());
    }

    private @Nullable Object pollIfOpen(AbstractPollingEndpoint endpoint, MethodInvocation poll) throws Throwable {
        if (!tryEnter(endpoint)) {
            return null; // as if the source had no message
        }
        try {
            return poll.proceed();
        } finally {
            pollGate.leave();
        }
    }

    /** The endpoint's executor calls the error handler, outside all advice. */
    private Executor includingErrorHandler(AbstractPollingEndpoint endpoint, Executor own) {
        return new SyncTaskExecutor() {
            @Override
            public void execute(Runnable poll) {
                if (tryEnter(endpoint)) {
                    try {
                        own.execute(poll);
                    } finally {
                        pollGate.leave();
                    }
                }
            }
        };
    }

    void resume() {
        pollGate.open();
    }

    void interrupt() {
        pollGate.threads().stream().distinct().forEach(Thread::interrupt);
    }

    void pauseAndWait() {
        pauseAndWaitUnless(() -> false);
    }

    /** Lets no further poll begin, and waits until those in progress have ended or {@code givesUp} is true. */
    void pauseAndWaitUnless(BooleanSupplier givesUp) {
        pollGate.close();
        long began = System.nanoTime();
        BooleanSupplier isOver = () -> pollGate.threads().isEmpty() || givesUp.getAsBoolean();
        while (!isOver.getAsBoolean()) {
            long deadline = System.nanoTime() + RECEIVE_TIMEOUT.toNanos();
            Receiver.awaitUninterruptibly(() -> isOver.getAsBoolean() || System.nanoTime() - deadline > 0);
            pollGate.threads().stream()
                    .distinct()
                    .filter(Pollers::waitsForMessage)
                    .forEach(Thread::interrupt);
            if (System.nanoTime() - began > IO_TIMEOUT.toNanos()
                    && pollGate.threads().stream().allMatch(Pollers::isReceiving)) {
                endpoints.forEach(AbstractPollingEndpoint::stop); // interrupts the polls, and closes their sources
            }
        }
    }

    /** A virtual thread also waits when it reads from a socket. */
    private static boolean waitsForMessage(Thread poller) {
        Thread.State state = poller.getState();
        return (state == Thread.State.WAITING || state == Thread.State.TIMED_WAITING)
                && !Receiver.hasStackFrameIn(poller, "sun.nio.ch.")
                && isReceiving(poller);
    }

    /** Reads the stack, because advice on a source would replace it with a proxy that the application can see. */
    private static boolean isReceiving(Thread poller) {
        return Stream.of(poller.getStackTrace())
                .anyMatch(frame -> frame.getMethodName().equals("receiveMessage")
                        && RECEIVING_CLASS_NAMES.contains(frame.getClassName()));
    }
}
