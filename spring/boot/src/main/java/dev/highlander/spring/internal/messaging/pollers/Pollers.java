package dev.highlander.spring.internal.messaging.pollers;

import dev.highlander.Term;
import dev.highlander.internal.singleton.report.FailureWatch;
import dev.highlander.internal.supervisor.ServiceChild;
import dev.highlander.internal.supervisor.StopDeadline;
import dev.highlander.internal.thread.Interrupts;
import dev.highlander.lock.Subscription;
import dev.highlander.spring.internal.connections.HandlerCutOff;
import dev.highlander.spring.internal.messaging.pollers.sources.Sources;
import dev.highlander.spring.internal.messaging.receiver.HandlerGate;
import dev.highlander.spring.internal.messaging.receiver.Receiver;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.task.SyncTaskExecutor;
import org.springframework.integration.channel.QueueChannel;
import org.springframework.integration.endpoint.AbstractEndpoint;
import org.springframework.integration.endpoint.AbstractPollingEndpoint;
import org.springframework.integration.endpoint.PollingConsumer;

/**
 * Lets polling endpoints of Spring Integration finish their polls, and hand over what their sources have taken, before they are stopped.
 * Their own stop interrupts the poll and does not wait for it.
 *
 * <p>A source that has not returned yet may already have taken an item, such as a row, so a stop interrupts it only after 20 s, or after
 * two thirds of its time to stop if that is sooner. One that waits directly in a {@code BlockingQueue} gets 2 s.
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
    private final PollCutOff cutOff;
    private final List<AbstractPollingEndpoint> endpoints = new ArrayList<>();
    private final Sources sources;
    private final List<FailureWatch> failures = new ArrayList<>();

    private volatile Optional<Term> term = Optional.empty();
    private volatile @Nullable Thread handover;
    private volatile boolean hasFailed;

    /** Takes effect at the next start of the endpoints. {@code owner} is the name of their bean or role, and {@code flowOf} lists the flow of a source. */
    Pollers(
            String owner,
            List<AbstractEndpoint> all,
            Function<AbstractEndpoint, List<AbstractEndpoint>> flowOf,
            BeanFactory beans) {
        this.owner = owner;
        this.cutOff = new PollCutOff(pollGate, HandlerCutOff.isSwitchedOn(beans));
        this.sources = new Sources(owner, pollGate, this::holdsKey, PollerSettings::new, beans);
        for (AbstractEndpoint endpoint : all) {
            sources.adopt(
                    endpoint,
                    () -> flowOf.apply(endpoint).stream()
                            .allMatch(each -> InboundFlow.asyncStepOf(each).isEmpty()));
            if (endpoint instanceof AbstractPollingEndpoint polling) {
                endpoints.add(polling);
                installGate(polling);
                cutOff.adopt(new PollerSettings(polling), () -> flowOf.apply(endpoint));
            }
        }
        if (endpoints.stream().map(PollerSettings::new).anyMatch(PollerSettings::hasCronTrigger)) {
            Receiver.LOG.log(
                    Level.WARNING,
                    "The poller of " + owner
                            + " has a cron trigger, whose ticks have no record, so a takeover can drop a tick and a"
                            + " deployment can cut one short. Do the work in a method with @Scheduled(cron = ...) and @ClusterSingleton"
                            + " instead, as \"A poll at fixed times\" in docs/reference/flows.md shows.");
        }
    }

    private void installGate(AbstractPollingEndpoint endpoint) {
        PollerSettings settings = new PollerSettings(endpoint);
        failures.add(PollOutcomes.watch(settings));
        settings.addOutermost(poll -> pollIfOpen(endpoint, poll));
        if (!settings.hasExecutor()) {
            endpoint.setTaskExecutor(includingErrorHandler(endpoint, skippingOverlaps(settings)));
        }
    }

    /**
     * On virtual threads, Spring lets polls overlap. A fixed rate keeps that unless its source offers an item twice, because each tick may
     * make an item, such as a sample. A reactive channel has no overlap, and would wait for ever for a skipped poll.
     */
    private Executor skippingOverlaps(PollerSettings settings) {
        Executor own = settings.executor();
        if (!settings.hasFixedDelay() && !settings.readsRows() && !sources.offersItemInProgress(settings.endpoint())) {
            return own;
        }
        Lock polling = new ReentrantLock();
        return poll -> {
            if (settings.isReactive()) {
                own.execute(poll);
            } else if (polling.tryLock()) {
                try {
                    own.execute(poll);
                } finally {
                    polling.unlock();
                }
            }
        };
    }

    /** The consumer of a full queue goes on during a stop, because the poll in hand may wait for room in that queue. */
    private boolean tryEnter(AbstractPollingEndpoint endpoint) {
        return (!cutOff.isOverdue() && pollGate.tryEnter())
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
            return cutOff.run(poll);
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
                    Subscription cover = cutOff.cover();
                    try {
                        own.execute(poll);
                    } finally {
                        cover.close();
                        pollGate.leave();
                    }
                }
            }
        };
    }

    /** Call this on a thread of the term. */
    void resume() {
        term = Term.current();
        failures.forEach(each -> each.begin(term));
        cutOff.prepare();
        sources.restore();
        pollGate.open();
    }

    void pause() {
        pollGate.close();
    }

    boolean holdsKey() {
        return term.filter(Term::isHeld).isPresent();
    }

    void interrupt() {
        pollGate.threads().stream().distinct().forEach(Interrupts::send);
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
        if (!sources.isEmpty() && term.isPresent()) {
            stop.handOver(givesUp);
        }
        stop.await(() -> isIdle() || givesUp.getAsBoolean());
        cutOff.forceStop();
        try {
            if (term.isPresent()) {
                sources.closeMailboxes();
            }
            force.run();
        } finally {
            stop.await(this::isIdle);
            sources.keepRest();
            term = Optional.empty();
        }
    }

    private boolean isIdle() {
        return pollGate.threads().isEmpty() && !sources.isQueueingMails();
    }

    /** Whether all polls are past their sources, whose queues then stay as they are. */
    private boolean areSourcesAtRest() {
        return pollGate.threads().stream().allMatch(PollStacks::isSending);
    }

    private final class Stop {
        private final StopDeadline deadline = ServiceChild.currentDeadline();
        private Duration nextInterrupt = QUEUE_TIMEOUT;
        private boolean isReceivingOverdue;
        private volatile boolean isOver;

        /** Uses another thread, which can be left behind in a store that does not answer. */
        void handOver(BooleanSupplier givesUp) {
            sources.endAfterFetch();
            await(() -> sources.haveFetchesEnded() || deadline.hasUsed(SHARE_TO_RECEIVE));
            sources.reportSlowFetches();
            await(() -> areSourcesAtRest() || givesUp.getAsBoolean());
            if (isIdle()) {
                sources.findDownloads(false);
            }
            Thread thread = new Thread(this::giveBackOrHandle, owner + "-handover");
            thread.setDaemon(true);
            handover = thread;
            thread.start();
            await(() -> !thread.isAlive() || !hasTime(SHARE_TO_GIVE_BACK));
            isOver = true;
            if (areSourcesAtRest()) {
                sources.keepRest(); // now, because the process may not outlive the message in hand
            }
        }

        private void giveBackOrHandle() {
            giveBack();
            Receiver.awaitUninterruptibly(() -> isIdle() || isOver);
            giveBack(); // a store shows what a transactional poll has noted only after its commit
            if (hasTime(SHARE_TO_GIVE_BACK)) {
                sources.findDownloads(true);
            }
            if (isOver) {
                return;
            }
            pollGate.enterEvenIfClosed();
            try {
                sources.handleWhile(() -> !hasFailed && hasTime(SHARE_TO_BEGIN_MESSAGES));
            } finally {
                pollGate.leave();
            }
            sources.forgetDownloads(() -> hasTime(SHARE_TO_GIVE_BACK));
        }

        private void giveBack() {
            sources.giveBackWhile(() -> hasTime(SHARE_TO_GIVE_BACK));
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
                    ? PollStacks.isReceiving(thread)
                    : PollStacks.waitsDirectlyInQueue(thread.getStackTrace());
            List<Thread> polls = pollGate.threads();
            if (isReceivingOverdue && !polls.isEmpty() && polls.stream().allMatch(isDue)) {
                endpoints.forEach(AbstractPollingEndpoint::stop); // also closes their sources
            }
            polls.stream().distinct().filter(isDue).forEach(Interrupts::send);
            sources.interruptTransfers();
        }
    }
}
