package dev.highlander.spring.internal.messaging.pollers;

import dev.highlander.Term;
import dev.highlander.internal.thread.Daemons;
import dev.highlander.lock.Subscription;
import dev.highlander.spring.internal.connections.HandlerCutOff;
import dev.highlander.spring.internal.messaging.pollers.sources.FileMark;
import dev.highlander.spring.internal.messaging.pollers.sources.Sources;
import dev.highlander.spring.internal.messaging.receiver.HandlerGate;
import dev.highlander.spring.internal.messaging.receiver.Receiver;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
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

/** Keeps the message of a poll that was cut off with its source, even if a handler swallows the failure. */
final class PollCutOff {
    /** These reject a message whose flow fails, before any advice sees that failure. */
    private static final Set<String> POLLED_BROKERS = Set.of("amqp:message-source", "kafka:message-source");

    /** A rollback may remove a file's mark too, so a later reset of the filter could remove the mark of the next holder. */
    private static final long RESET_NANOS = 3_000_000_000L;

    private final HandlerGate polls;

    /** These wait for the first term, because a channel may not exist before. */
    private final List<Runnable> channelGuards = new ArrayList<>();

    private volatile String key = "";
    private boolean isAllowed;
    private boolean hasPoller;
    private volatile HandlerCutOff present = HandlerCutOff.NEVER;

    PollCutOff(HandlerGate polls, boolean isSwitchedOn) {
        this.polls = polls;
        this.isAllowed = isSwitchedOn;
    }

    void adopt(PollerSettings poller, Supplier<List<AbstractEndpoint>> flow) {
        hasPoller = true;
        poller.addInnermost(this::failIfCutOff);
        if (poller.endpoint() instanceof SourcePollingChannelAdapter adapter) {
            isAllowed &= !POLLED_BROKERS.contains(String.valueOf(adapter.getComponentType()));
            channelGuards.add(() -> guardChannels(adapter, flow.get()));
        }
    }

    /** Call this on a thread of the term. */
    void prepare() {
        key = Term.current().map(term -> term.key().toString()).orElse("");
        present = isAllowed && hasPoller ? HandlerCutOff.prepare(true, () -> {}) : HandlerCutOff.onlyWatch();
        if (present.isPossible()) {
            channelGuards.removeIf(PollCutOff::succeeds);
        }
    }

    private static boolean succeeds(Runnable guard) {
        try {
            guard.run();
            return true;
        } catch (DestinationResolutionException notYet) {
            return false;
        }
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
            if (!present.hasBegun()) {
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
            cover.close();
        }
    }

    /** Fails the poll inside its transaction, so that this does not commit. */
    @SuppressWarnings("NullAway") // a holder has no message at first either
    private @Nullable Object failIfCutOff(MethodInvocation poll) throws Throwable {
        refuseIfCutOff();
        try {
            Object message = poll.proceed();
            refuseIfCutOff();
            return message;
        } finally {
            if (present.hasBegun()) {
                // Without its message, the end of a transaction neither deletes nor moves the item.
                TransactionSynchronizationManager.getResourceMap().values().stream()
                        .filter(IntegrationResourceHolder.class::isInstance)
                        .forEach(holder -> ((IntegrationResourceHolder) holder).setMessage(null));
            }
        }
    }

    private void refuseIfCutOff() {
        if (isCurrentPollCutOff()) {
            throw new IllegalStateException("The poll of " + key + " leaves its message to the next holder.");
        }
    }

    private boolean isCurrentPollCutOff() {
        return present.hasBegun() && polls.threads().contains(Thread.currentThread());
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

    private final class Guard implements ChannelInterceptor {
        private final @Nullable SourcePollingChannelAdapter sender;

        Guard(@Nullable SourcePollingChannelAdapter sender) {
            this.sender = sender;
        }

        @Override
        public Message<?> preSend(Message<?> message, MessageChannel channel) {
            if (sender == null) {
                refuseIfCutOff();
            } else if (StaticMessageHeaderAccessor.getAcknowledgmentCallback(message) != null && !present.hasBegun()) {
                present.callOff(); // another source of that kind, or a wrapper of one
            }
            return message;
        }

        @Override
        public void afterSendCompletion(
                Message<?> message, MessageChannel channel, boolean isSent, @Nullable Exception failure) {
            if (sender != null && isCurrentPollCutOff()) {
                Sources.markOf(sender, message).ifPresent(PollCutOff.this::giveBack);
            }
        }
    }

    /** The error flow can't reset the filter any more. A store or a server may be silent, so the poll does not wait for it. */
    private void giveBack(FileMark mark) {
        boolean mayRollBack = mark.mayBlock() && TransactionSynchronizationManager.isActualTransactionActive();
        Runnable reset = () -> {
            try {
                if (mayRollBack) {
                    present.limitConnections(RESET_NANOS);
                }
                mark.removal().run();
            } catch (RuntimeException e) {
                Receiver.LOG.log(
                        Level.ERROR,
                        "The filter of " + key + " may still count the file " + mark.file()
                                + " as seen. If no instance handles it, remove it from that filter.",
                        e);
            }
        };
        if (!mark.mayBlock()) {
            reset.run();
        } else {
            Daemons.thread(key + "-handover", reset).start();
        }
    }
}
