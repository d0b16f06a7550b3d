package dev.highlander.spring.internal.messaging;

import dev.highlander.spring.internal.PrivateFields;
import java.util.Collection;
import java.util.Objects;
import java.util.Optional;
import org.springframework.context.Lifecycle;
import org.springframework.jms.config.JmsListenerContainerFactory;
import org.springframework.jms.config.JmsListenerEndpoint;
import org.springframework.jms.config.JmsListenerEndpointRegistry;
import org.springframework.jms.config.MethodJmsListenerEndpoint;
import org.springframework.jms.connection.CachingConnectionFactory;
import org.springframework.jms.connection.SingleConnectionFactory;
import org.springframework.jms.listener.DefaultMessageListenerContainer;
import org.springframework.jms.listener.MessageListenerContainer;

/**
 * A container of Spring JMS. It is shut down between its terms, because a stopped one may keep its consumers and their prefetched
 * messages. So a start by other code receives nothing.
 */
public final class JmsContainer extends ListenerContainer {
    private final DefaultMessageListenerContainer container;

    JmsContainer(Object bean) {
        super((Lifecycle) bean);
        container = (DefaultMessageListenerContainer) bean;
        container.setTaskExecutor(countingExecutor(PrivateFields.require(container, "taskExecutor")));
        container.setBackOff(failWhenExhausted(PrivateFields.require(container, "backOff")));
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
                && PrivateFields.get(shared, "clientId").isPresent()) {
            return Optional.of(new UnprotectedReason(
                    "its shared connection has a clientId, which it would keep from the next holder",
                    "Give the container the broker's own ConnectionFactory, and set the clientId on the container."));
        }
        if (PrivateFields.<Long>require(container, "receiveTimeout") == 0) {
            return Optional.of(new UnprotectedReason(
                    "its receiveTimeout is 0, so a stop would wait until a message arrives", "Remove that setting."));
        }
        return Optional.empty();
    }

    @Override
    boolean hasTemporarySubscription() {
        return container.isPubSubDomain() && !container.isSubscriptionDurable();
    }

    @Override
    void startContainer() {
        container.initialize();
        container.start();
    }

    @Override
    void stopAndWait() {
        container.stop();
        container.shutdown();
        awaitUninterruptibly(this::haveConsumersEnded);
    }

    /** Leaves the containers of singletons out of its list, because Spring and many applications start all that it lists. */
    public static class SingletonHidingRegistry extends JmsListenerEndpointRegistry {
        private final Receivers receivers;

        public SingletonHidingRegistry(Receivers receivers) {
            this.receivers = receivers;
        }

        @Override
        public void registerListenerContainer(
                JmsListenerEndpoint endpoint, JmsListenerContainerFactory<?> factory, boolean start) {
            if (endpoint instanceof MethodJmsListenerEndpoint own
                    && Receivers.isSingleton(own.getBean(), own.getMethod())) {
                super.registerListenerContainer(endpoint, factory, false);
                receivers.adoptContainer(
                        own.getBean(), own.getMethod(), getListenerContainer(Objects.requireNonNull(own.getId())));
            } else {
                super.registerListenerContainer(endpoint, factory, start);
            }
        }

        @Override
        public Collection<MessageListenerContainer> getListenerContainers() {
            return receivers.withoutSingletons(super.getListenerContainers());
        }
    }
}
