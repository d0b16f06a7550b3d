package dev.highlander.spring.internal.messaging;

import dev.highlander.Term;
import dev.highlander.internal.supervisor.ServiceChild;
import dev.highlander.internal.supervisor.StopDeadline;
import dev.highlander.spring.internal.PrivateFields;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.aopalliance.aop.Advice;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.core.task.SyncTaskExecutor;
import org.springframework.integration.channel.QueueChannel;
import org.springframework.integration.endpoint.AbstractEndpoint;
import org.springframework.integration.endpoint.AbstractPollingEndpoint;
import org.springframework.integration.endpoint.PollingConsumer;
import org.springframework.integration.endpoint.SourcePollingChannelAdapter;

/**
 * Lets polling endpoints of Spring Integration finish their polls, and hand over what their sources have taken, before they are stopped.
 * Their own stop interrupts the poll and does not wait for it.
 */
final class Pollers {
    /** A source that waits in a queue has claimed nothing. */
    private static final Duration QUEUE_TIMEOUT = Duration.ofSeconds(2);

    /** Any other source gets most of the grace, because it may have claimed something that it has not returned yet. */
    private static final Duration RECEIVE_TIMEOUT = Duration.ofSeconds(20);

    private static final double SHARE_TO_BEGIN_MESSAGES = 0.5;
    private static final double SHARE_TO_RECEIVE = 2.0 / 3;
    private static final double SHARE_TO_GIVE_BACK = 0.9;

    private final String owner;

    private final HandlerGate pollGate = new HandlerGate();
    private final List<AbstractPollingEndpoint> endpoints = new ArrayList<>();
    private final List<ImapIdle> idleAdapters = new ArrayList<>();
    private final List<Leftovers> leftovers = new ArrayList<>();
    private volatile Optional<Term> term = Optional.empty();
    private volatile @Nullable Thread handover;
    private volatile boolean hasFailed;

    /** Takes effect at the next start of the endpoints. {@code owner} is the name of their bean or role, and {@code flowOf} lists the flow of a source. */
    Pollers(String owner, List<AbstractEndpoint> all, Function<AbstractEndpoint, List<AbstractEndpoint>> flowOf) {
        this.owner = owner;

        for (AbstractEndpoint endpoint : all) {
            adoptSource(
                    endpoint,
                    () -> flowOf.apply(endpoint).stream()
                            .allMatch(each -> InboundFlow.asyncStepOf(each).isEmpty()));
            if (endpoint instanceof AbstractPollingEndpoint polling) {
                endpoints.add(polling);
                installGate(polling);
            }
        }
    }

    private void adoptSource(AbstractEndpoint endpoint, BooleanSupplier isSynchronous) {
        try {
            if (endpoint instanceof SourcePollingChannelAdapter adapter) {
                Leftovers.of(owner, adapter, isSynchronous).ifPresent(leftovers::add);
            } else if (ImapIdle.isOne(endpoint)) {
                ImapIdle idle = new ImapIdle(endpoint, pollGate);
                idleAdapters.add(idle);
                leftovers.add(idle.leftovers(owner, isSynchronous));
            }
        } catch (RuntimeException e) {
            Receiver.LOG.log(
                    Level.WARNING,
                    "Highlander can't see into the source of " + owner + ", so a stop may lose what it has fetched.",
                    e);
        }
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
        if (Thread.currentThread().equals(handover)) {
            pollGate.enterEvenIfClosed();
        } else if (!tryEnter(endpoint)) {
            return null; // as if the source had no message
        }
        try {
            return poll.proceed();
        } catch (Throwable t) {
            hasFailed = true;
            throw t;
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

    /** Call this on a thread of the term. */
    void resume() {
        term = Term.current();
        leftovers.forEach(Leftovers::restore);
        pollGate.open();
    }

    void pause() {
        pollGate.close();
    }

    boolean holdsKey() {
        return term.filter(Term::isHeld).isPresent();
    }

    void interrupt() {
        pollGate.threads().stream().distinct().forEach(Thread::interrupt);
    }

    /**
     * Lets no further poll begin, and waits until those in progress have ended or {@code givesUp} is true. Then it runs {@code force}, and
     * waits for any that remain.
     */
    void stop(BooleanSupplier givesUp, Runnable force) {
        hasFailed = false;
        pause();
        Stop stop = new Stop();
        // Without a term, this only undoes a start by other code.
        if (!leftovers.isEmpty() && term.isPresent()) {
            stop.handOver(givesUp);
        }
        stop.await(() -> isIdle() || givesUp.getAsBoolean());
        try {
            force.run();
        } finally {
            stop.await(this::isIdle);
            leftovers.forEach(Leftovers::keepRest);
            term = Optional.empty();
        }
    }

    private boolean isIdle() {
        return pollGate.threads().isEmpty() && idleAdapters.stream().noneMatch(ImapIdle::isQueueingMails);
    }

    /** Whether all polls are past their sources, whose queues then stay as they are. */
    private boolean areSourcesAtRest() {
        return pollGate.threads().stream().allMatch(thread -> Stacks.isIn(thread, "messageReceived", "sendMessage"));
    }

    private final class Stop {
        private final StopDeadline deadline = ServiceChild.currentDeadline();
        private Duration nextInterrupt = QUEUE_TIMEOUT;
        private boolean isReceivingOverdue;
        private volatile boolean isOver;

        /** Uses another thread, which can be left behind in a store that does not answer. */
        void handOver(BooleanSupplier givesUp) {
            idleAdapters.forEach(ImapIdle::endAfterFetch);
            await(() -> idleAdapters.stream().allMatch(ImapIdle::isWaiting) || deadline.hasUsed(SHARE_TO_RECEIVE));
            idleAdapters.forEach(each -> each.endWait(owner));
            await(() -> areSourcesAtRest() || givesUp.getAsBoolean());
            if (isIdle()) {
                leftovers.forEach(Leftovers::findDownloads);
            }
            Thread thread = new Thread(this::giveBackOrHandle, owner + "-handover");
            thread.setDaemon(true);
            handover = thread;
            thread.start();
            await(() -> !thread.isAlive() || !hasTime(SHARE_TO_GIVE_BACK));
            isOver = true;
            if (areSourcesAtRest()) {
                leftovers.forEach(Leftovers::keepRest); // now, because the process may not outlive the message in hand
            }
        }

        private void giveBackOrHandle() {
            leftovers.forEach(each -> each.giveBackWhile(() -> hasTime(SHARE_TO_GIVE_BACK)));
            Receiver.awaitUninterruptibly(() -> isIdle() || isOver);
            if (isOver) {
                return;
            }
            pollGate.enterEvenIfClosed();
            try {
                leftovers.forEach(each -> each.handleWhile(() -> !hasFailed && hasTime(SHARE_TO_BEGIN_MESSAGES)));
            } finally {
                pollGate.leave();
            }
        }

        private boolean hasTime(double share) {
            return !isOver && holdsKey() && !deadline.isAfterLoss() && !deadline.hasUsed(share);
        }

        void await(BooleanSupplier condition) {
            Receiver.awaitUninterruptibly(() -> {
                Duration elapsed = deadline.elapsed();
                boolean isOverdue = elapsed.compareTo(RECEIVE_TIMEOUT) >= 0 || deadline.hasUsed(SHARE_TO_RECEIVE);
                if (elapsed.compareTo(nextInterrupt) >= 0 || isOverdue != isReceivingOverdue) {
                    isReceivingOverdue = isOverdue;
                    nextInterrupt = elapsed.plus(QUEUE_TIMEOUT);
                    interruptSources();
                }
                return condition.getAsBoolean();
            });
        }

        private void interruptSources() {
            Predicate<Thread> isDue = thread -> isReceivingOverdue
                    ? Stacks.isIn(thread, "receiveMessage")
                    : Stacks.waitsDirectlyInQueue(thread.getStackTrace());
            List<Thread> polls = pollGate.threads();
            if (isReceivingOverdue && !polls.isEmpty() && polls.stream().allMatch(isDue)) {
                endpoints.forEach(AbstractPollingEndpoint::stop); // also closes their sources
            }
            polls.stream().distinct().filter(isDue).forEach(Thread::interrupt);
        }
    }
}
