package dev.highlander.spring.internal.messaging;

import dev.highlander.spring.internal.Fields;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.aopalliance.aop.Advice;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.core.task.SyncTaskExecutor;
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

    private static final Set<String> RECEIVING =
            Set.of(SourcePollingChannelAdapter.class.getName(), PollingConsumer.class.getName());

    private final Gate polls = new Gate();

    /** Takes effect at the next start of the endpoints. */
    Pollers(List<AbstractPollingEndpoint> endpoints) {
        endpoints.forEach(this::guard);
    }

    private void guard(AbstractPollingEndpoint endpoint) {
        List<Advice> chain = new ArrayList<>(
                Fields.<List<Advice>>get(endpoint, "adviceChain").orElse(List.of()));
        chain.add(0, (MethodInterceptor) this::pollIfOpen); // outermost, so that it includes the poll's transaction
        endpoint.setAdviceChain(chain);
        if (Fields.<Boolean>require(endpoint, "syncExecutor")) {
            endpoint.setTaskExecutor(includingErrorHandler(Fields.require(endpoint, "taskExecutor")));
        }
    }

    private @Nullable Object pollIfOpen(MethodInvocation poll) throws Throwable {
        if (!polls.tryEnter()) {
            return null; // as if the source had no message
        }
        try {
            return poll.proceed();
        } finally {
            polls.leave();
        }
    }

    /** The endpoint's executor calls the error handler, outside all advice. */
    private Executor includingErrorHandler(Executor own) {
        return new SyncTaskExecutor() {
            @Override
            public void execute(Runnable poll) {
                if (polls.tryEnter()) {
                    try {
                        own.execute(poll);
                    } finally {
                        polls.leave();
                    }
                }
            }
        };
    }

    void resume() {
        polls.open();
    }

    /** Lets no further poll begin, and waits for those in progress. */
    void pauseAndWait() {
        polls.close();
        while (!polls.threads().isEmpty()) {
            long deadline = System.nanoTime() + RECEIVE_TIMEOUT.toNanos();
            Receiver.await(() -> polls.threads().isEmpty() || System.nanoTime() - deadline > 0);
            polls.threads().stream().distinct().filter(Pollers::waitsForMessage).forEach(Thread::interrupt);
        }
    }

    /** Reads the stack, because advice on a source would replace it with a proxy that the application can see. */
    private static boolean waitsForMessage(Thread poller) {
        Thread.State state = poller.getState();
        return (state == Thread.State.WAITING || state == Thread.State.TIMED_WAITING)
                && Stream.of(poller.getStackTrace())
                        .anyMatch(frame -> frame.getMethodName().equals("receiveMessage")
                                && RECEIVING.contains(frame.getClassName()));
    }
}
