package dev.highlander.spring.internal.messaging.listeners;

import static dev.highlander.spring.internal.LibraryName.JMS;
import static dev.highlander.spring.internal.LibraryName.JMS_BACK_OFF;
import static dev.highlander.spring.internal.LibraryName.JMS_CLIENT_ID;
import static dev.highlander.spring.internal.LibraryName.JMS_CONNECTION;
import static dev.highlander.spring.internal.LibraryName.JMS_EXECUTOR;
import static dev.highlander.spring.internal.LibraryName.JMS_RECEIVE_TIMEOUT;
import static dev.highlander.spring.internal.LibraryName.RETRY;

import dev.highlander.spring.internal.LibraryName;
import dev.highlander.spring.internal.PrivateFields;
import dev.highlander.spring.internal.messaging.receiver.HandlerGate;
import dev.highlander.spring.internal.messaging.receiver.UnprotectedReason;
import jakarta.jms.Message;
import jakarta.jms.MessageListener;
import jakarta.jms.Session;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.Advised;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.context.Lifecycle;
import org.springframework.jms.config.JmsListenerContainerFactory;
import org.springframework.jms.config.JmsListenerEndpoint;
import org.springframework.jms.config.JmsListenerEndpointRegistry;
import org.springframework.jms.config.MethodJmsListenerEndpoint;
import org.springframework.jms.connection.CachingConnectionFactory;
import org.springframework.jms.connection.SingleConnectionFactory;
import org.springframework.jms.listener.DefaultMessageListenerContainer;
import org.springframework.jms.listener.MessageListenerContainer;
import org.springframework.jms.listener.SessionAwareMessageListener;
import org.springframework.util.ErrorHandler;

/**
 * A container of Spring JMS. It is shut down between its terms, because a stopped one may keep its consumers and their prefetched
 * messages. So a start by other code receives nothing.
 */
public final class JmsContainer extends GatedContainer {
    private final DefaultMessageListenerContainer container;
    private volatile @Nullable Object gatedListener;

    JmsContainer(Object bean, BeanFactory beans) {
        super((Lifecycle) bean, beans);
        LibraryName.resolve("it can't protect a listener of JMS", JMS, JMS_CONNECTION);
        LibraryName.resolve(ListenerRetries.IF_UNKNOWN, RETRY);
        container = (DefaultMessageListenerContainer) bean;
        container.setTaskExecutor(countingExecutor(PrivateFields.require(container, JMS_EXECUTOR)));
        container.setBackOff(failWhenExhausted(PrivateFields.require(container, JMS_BACK_OFF)));
        // Otherwise a stop interrupts the handler, and drops a message that was acknowledged on receipt.
        container.setAcceptMessagesWhileStopping(true);
        container.shutdown();
    }

    @Override
    Optional<UnprotectedReason> unprotectedReason() {
        if (container.getConnectionFactory() instanceof CachingConnectionFactory cache && cache.isCacheConsumers()) {
            return Optional.of(new UnprotectedReason(
                    "its CachingConnectionFactory caches consumers, which would keep prefetched messages from the next holder",
                    "Call setCacheConsumers(false) on it, or remove spring.jms.cache.consumers."));
        }
        if (container.getConnectionFactory() instanceof SingleConnectionFactory shared
                && PrivateFields.get(shared, JMS_CLIENT_ID).isPresent()) {
            return Optional.of(new UnprotectedReason(
                    "its shared connection has a clientId, which it would keep from the next holder",
                    "Give the container the broker's own ConnectionFactory, and set the clientId on the container."));
        }
        if (receiveTimeoutMillis() == 0) {
            return Optional.of(new UnprotectedReason(
                    "its receiveTimeout is 0, so a stop would wait until a message arrives", "Remove that setting."));
        }
        return Optional.empty();
    }

    @Override
    long receiveTimeoutMillis() {
        return PrivateFields.require(container, JMS_RECEIVE_TIMEOUT);
    }

    @Override
    boolean hasTemporarySubscription() {
        return container.isPubSubDomain() && !container.isSubscriptionDurable();
    }

    /** Without a transaction, the handler may have acknowledged the message before it failed. */
    @Override
    boolean endRetriesWithKey(Object bean, Method listener) {
        return canBeGated()
                && container.isSessionTransacted()
                && bean instanceof Advised proxy
                && new ListenerRetries(this).surround(proxy, listener);
    }

    /** Other modes acknowledge on receipt. A subclass may call its listener in a way of its own. */
    @Override
    boolean canBeGated() {
        return container.getClass() == DefaultMessageListenerContainer.class
                && (container.isSessionTransacted()
                        || container.getSessionAcknowledgeMode() == Session.CLIENT_ACKNOWLEDGE);
    }

    @Override
    void startConsumers() {
        Object listener = container.getMessageListener();
        if (listener != null && canBeGated() && !isGated()) {
            gatedListener = behindGate(listener);
            container.setMessageListener(gatedListener);
        }
        ErrorHandler errorHandler = container.getErrorHandler();
        if (errorHandler != null && !(errorHandler instanceof GatedErrorHandler)) {
            container.setErrorHandler(new GatedErrorHandler(errorHandler, gate));
        }
        container.initialize();
        container.start();
    }

    /** An error handler is the application's work too, so a stop must wait for it. */
    private record GatedErrorHandler(ErrorHandler own, HandlerGate gate) implements ErrorHandler {
        @Override
        public void handleError(Throwable failure) {
            gate.enterEvenIfClosed();
            try {
                own.handleError(failure);
            } finally {
                gate.leave();
            }
        }
    }

    /** Keeps the kind of the listener, because the container may open and commit a session for one that takes it. */
    @SuppressWarnings("unchecked")
    private Object behindGate(Object listener) {
        if (listener instanceof SessionAwareMessageListener<?>) {
            return (SessionAwareMessageListener<Message>) (message, session) ->
                    passGate(() -> ((SessionAwareMessageListener<Message>) listener).onMessage(message, session));
        }
        return (MessageListener) message -> passGate(() -> ((MessageListener) listener).onMessage(message));
    }

    private interface Delivery<E extends Exception> {
        void run() throws E;
    }

    private <E extends Exception> void passGate(Delivery<E> delivery) throws E {
        enterGate();
        try {
            delivery.run();
            outcomes.messageHandled();
        } catch (Exception e) {
            outcomes.messageFailed(e);
            throw e;
        } finally {
            leaveGate();
        }
    }

    @Override
    boolean isGated() {
        return gatedListener != null && gatedListener.equals(container.getMessageListener());
    }

    /** Only a container that caches its consumers counts them as registered. */
    @Override
    public boolean isReceiving() {
        return !container.isRecovering()
                && (container.isRegisteredWithDestination()
                        || container.getCacheLevel() < DefaultMessageListenerContainer.CACHE_CONSUMER);
    }

    @Override
    boolean isConsuming() {
        return container.isRunning();
    }

    @Override
    RuntimeException refusal() {
        return new IllegalStateException("The listener leaves this message to the instance that holds its key.");
    }

    @Override
    void stopConsumers() {
        container.stop();
        container.shutdown();
    }

    /** Leaves the containers of singletons out of its list, because Spring and many applications start all that it lists. */
    public static class SingletonHidingRegistry extends JmsListenerEndpointRegistry {
        private final Listeners listeners;

        public SingletonHidingRegistry(Listeners.Owner owner) {
            this.listeners = owner.listeners();
        }

        @Override
        public void registerListenerContainer(
                JmsListenerEndpoint endpoint, JmsListenerContainerFactory<?> factory, boolean start) {
            if (endpoint instanceof MethodJmsListenerEndpoint own
                    && Listeners.isSingleton(own.getBean(), own.getMethod())) {
                super.registerListenerContainer(endpoint, factory, false);
                listeners.adoptContainer(
                        own.getBean(), own.getMethod(), getListenerContainer(Objects.requireNonNull(own.getId())));
            } else {
                super.registerListenerContainer(endpoint, factory, start);
            }
        }

        @Override
        public Collection<MessageListenerContainer> getListenerContainers() {
            return listeners.listed(super.getListenerContainers());
        }

        @Override
        public void start() {
            listeners.startRegistry(super::start);
        }

        @Override
        public boolean isRunning() {
            return listeners.withStandIns(super::isRunning);
        }

        @Override
        public void stop() {
            listeners.stopRegistry(super.getListenerContainers(), super::stop);
        }

        @Override
        public void stop(Runnable callback) {
            listeners.stopRegistry(super.getListenerContainers(), () -> super.stop(callback));
        }
    }
}
