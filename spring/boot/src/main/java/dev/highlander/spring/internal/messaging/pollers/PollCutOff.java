package dev.highlander.spring.internal.messaging.pollers;

import dev.highlander.Term;
import dev.highlander.internal.singleton.CutOff;
import dev.highlander.internal.singleton.TermTrust;
import dev.highlander.lock.Subscription;
import dev.highlander.spring.internal.connections.HandlerCutOff;
import dev.highlander.spring.internal.messaging.pollers.sources.Sources;
import dev.highlander.spring.internal.messaging.receiver.HandlerGate;
import dev.highlander.spring.internal.messaging.receiver.Receiver;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.integration.StaticMessageHeaderAccessor;
import org.springframework.integration.endpoint.AbstractEndpoint;
import org.springframework.integration.endpoint.IntegrationConsumer;
import org.springframework.integration.endpoint.SourcePollingChannelAdapter;
import org.springframework.integration.transaction.IntegrationResourceHolder;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageChannel;
import org.springframework.messaging.core.DestinationResolutionException;
import org.springframework.messaging.support.ChannelInterceptor;
import org.springframework.messaging.support.InterceptableChannel;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Keeps the message of a poll that a lost key has cut short with its source, even if a handler swallows the failure. */
final class PollCutOff {
    /** These reject a message whose flow fails, before any advice sees that failure. */
    private static final Set<String> POLLED_BROKERS = Set.of("amqp:message-source", "kafka:message-source");

    private static final ThreadLocal<@Nullable Poll> OF_THREAD = new ThreadLocal<>();

    private final HandlerGate polls;

    /** These wait for the first term, because a channel may not exist before. */
    private final List<Runnable> channelGuards = new ArrayList<>();

    private volatile Optional<Term> term = Optional.empty();
    private volatile String key = "";
    private boolean isAllowed;
    private boolean hasPoller;
    private volatile HandlerCutOff present = HandlerCutOff.NEVER;
    private volatile boolean isStopForced;

    PollCutOff(HandlerGate polls, boolean isSwitchedOn) {
        this.polls = polls;
        this.isAllowed = isSwitchedOn;
    }

    void adopt(PollerSettings poller, Supplier<List<AbstractEndpoint>> flow) {
        hasPoller = true;
        poller.addInnermost(call -> failIfCutOff(new Poll(poller.endpoint()), call));
        if (poller.endpoint() instanceof SourcePollingChannelAdapter adapter) {
            isAllowed &= !POLLED_BROKERS.contains(String.valueOf(adapter.getComponentType()));
            channelGuards.add(() -> guardChannels(adapter, flow.get()));
        }
    }

    /** Call this on a thread of the term. */
    void prepare() {
        term = Term.current();
        isStopForced = false;
        key = term.map(each -> each.key().toString()).orElse("");
        present = isAllowed && hasPoller
                ? HandlerCutOff.prepare(true, () -> {}, PollCutOff::leaveIfCommitIsRefused)
                : HandlerCutOff.onlyWatch();
        if (present.isPossible()) {
            present.askAboutRedelivery(PollCutOff::isCurrentItemRepeated);
            channelGuards.removeIf(PollCutOff::succeeds);
        }
    }

    private static boolean isCurrentItemRepeated() {
        Poll poll = OF_THREAD.get();
        return poll != null && poll.isRepeatedAfterRollback();
    }

    private static boolean succeeds(Runnable guard) {
        try {
            guard.run();
            return true;
        } catch (DestinationResolutionException _) {
            return false;
        }
    }

    /** Whether the next holder may be running. This asks the clock, because after a freeze a poll may run before any stop has begun. */
    boolean isOverdue() {
        return !term.map(TermTrust::lasts).orElse(true);
    }

    /** Ends the polls' waits for the store of a filter. A stop can run out of time without a cut-off, as in a tree. */
    void forceStop() {
        isStopForced = true;
    }

    /** A poll that waits keeps a lost key from moving. After the cut-off, or once it is overdue, a file's mark may be the next holder's. */
    private boolean mayWaitForFilter() {
        return term.filter(Term::isHeld).isEmpty() && !present.hasBegun() && !isOverdue() && !isStopForced;
    }

    Subscription cover() {
        return present.cover();
    }

    /** Runs a poll with all its advice. If it is cut off, it ends as if it had found nothing, because an error flow could discard the item. */
    @Nullable
    Object run(MethodInvocation poll) throws Throwable {
        Subscription cover = cover();
        try {
            return poll.proceed();
        } catch (Throwable t) {
            if (!present.keepsCurrentMessage()) {
                throw t;
            }
            Receiver.LOG.log(
                    Level.WARNING,
                    "A poll of " + key
                            + " was cut off, and its error flow is skipped. If its source has marked the message"
                            + " outside a transaction, recover it by hand.",
                    t);
            return null;
        } finally {
            Poll ended = OF_THREAD.get();
            OF_THREAD.remove();
            if (ended != null) {
                ended.fileReturn.ifPresent(file -> file.finish(this::mayWaitForFilter));
            }
            cover.close();
        }
    }

    /** Fails the poll inside its transaction, so that this does not commit. */
    private @Nullable Object failIfCutOff(Poll poll, MethodInvocation call) throws Throwable {
        refuseIfCutOff();
        if (poll.endpoint instanceof SourcePollingChannelAdapter && isOverdue()) {
            return null; // the process was frozen while the transaction began
        }
        OF_THREAD.set(poll);
        try {
            Object message = call.proceed();
            poll.keepIfOverdue();
            refuseIfCutOff();
            return message;
        } catch (Throwable t) {
            poll.keepIfOverdue();
            throw t;
        } finally {
            poll.isFlowOver = true;
            if (present.keepsCurrentMessage()) {
                poll.leaveMessage();
            }
        }
    }

    /** The fence of transactions can refuse a poll after its flow is over. */
    private static void leaveIfCommitIsRefused() {
        Poll poll = OF_THREAD.get();
        if (poll != null && poll.isFlowOver) {
            poll.leaveMessage();
        }
    }

    private void refuseIfCutOff() {
        if (isCurrentPollCutOff()) {
            throw new IllegalStateException("The poll of " + key + " leaves its message to the next holder.");
        }
    }

    private boolean isCurrentPollCutOff() {
        return present.keepsCurrentMessage() && polls.threads().contains(Thread.currentThread());
    }

    /** Skips the later steps of a flow, because they may delete the item. */
    private void guardChannels(SourcePollingChannelAdapter adapter, List<AbstractEndpoint> flow) {
        MessageChannel first = adapter.getOutputChannel();
        Stream<MessageChannel> later = flow.stream()
                .filter(IntegrationConsumer.class::isInstance)
                .map(step -> ((IntegrationConsumer) step).getInputChannel());
        for (MessageChannel channel :
                Stream.concat(Stream.ofNullable(first), later).distinct().toList()) {
            if (channel instanceof InterceptableChannel interceptable) {
                interceptable.addInterceptor(new Guard(channel.equals(first) ? adapter : null));
            }
        }
    }

    /** One call of a source, and the flow of its message. */
    private final class Poll {
        private final AbstractEndpoint endpoint;

        /** A poll is made inside all advice of its poller. */
        private final boolean isTransactional = TransactionSynchronizationManager.isActualTransactionActive();

        private @Nullable Message<?> received;
        private boolean isFlowOver;
        private boolean mayHaveTakenItemForGood;
        private Optional<FileReturn> fileReturn = Optional.empty();

        Poll(AbstractEndpoint endpoint) {
            this.endpoint = endpoint;
        }

        /** Asked before each statement. If one of the source's own is outside the transaction, a handler's transaction can't make up for it. */
        boolean isRepeatedAfterRollback() {
            boolean isRepeated = !isFlowOver
                    && !mayHaveTakenItemForGood
                    && endpoint instanceof SourcePollingChannelAdapter sender
                    && Redelivery.followsRollback(sender, received, isTransactional);
            mayHaveTakenItemForGood |= !isRepeated && received == null;
            return isRepeated;
        }

        /** Leaves the message to the next holder if that may be running and is certain to get it. Returns whether both are so. */
        boolean keepIfOverdue() {
            boolean isRepeated = !isFlowOver
                    && isOverdue()
                    && received != null
                    && endpoint instanceof SourcePollingChannelAdapter sender
                    && Redelivery.followsRollback(sender, received, isTransactional);
            if (isRepeated) {
                term.flatMap(CutOff::of).ifPresent(CutOff::keepCurrentMessage);
            }
            return isRepeated;
        }

        @SuppressWarnings("NullAway") // a holder has no message at first either
        void leaveMessage() {
            if (received != null && endpoint instanceof SourcePollingChannelAdapter sender) {
                // The error flow is skipped, so it can't reset the filter.
                fileReturn =
                        Sources.markOf(sender, received).map(mark -> new FileReturn(key, mark, present, isOverdue()));
                received = null;
            }
            // Without its message, the end of a transaction neither deletes nor moves the item.
            TransactionSynchronizationManager.getResourceMap().values().stream()
                    .filter(IntegrationResourceHolder.class::isInstance)
                    .forEach(holder -> ((IntegrationResourceHolder) holder).setMessage(null));
        }
    }

    private final class Guard implements ChannelInterceptor {
        private final @Nullable SourcePollingChannelAdapter sender;

        Guard(@Nullable SourcePollingChannelAdapter sender) {
            this.sender = sender;
        }

        @Override
        public Message<?> preSend(Message<?> message, MessageChannel channel) {
            if (sender != null
                    && StaticMessageHeaderAccessor.getAcknowledgmentCallback(message) != null
                    && !present.keepsCurrentMessage()) {
                present.callOff(); // another source of that kind, or a wrapper of one
            }
            Poll poll = OF_THREAD.get();
            if (poll != null && poll.received == null && poll.endpoint.equals(sender)) {
                poll.received = message;
            }
            if ((poll != null && poll.keepIfOverdue()) || sender == null) {
                refuseIfCutOff();
            }
            return message;
        }
    }
}
