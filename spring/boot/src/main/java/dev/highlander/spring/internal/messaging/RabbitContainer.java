package dev.highlander.spring.internal.messaging;

import static org.springframework.amqp.rabbit.listener.AbstractMessageListenerContainer.DEFAULT_SHUTDOWN_TIMEOUT;

import dev.highlander.spring.internal.PrivateFields;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.springframework.amqp.core.Queue;
import org.springframework.amqp.rabbit.listener.ListenerContainerConsumerFailedEvent;
import org.springframework.amqp.rabbit.listener.MethodRabbitListenerEndpoint;
import org.springframework.amqp.rabbit.listener.RabbitListenerContainerFactory;
import org.springframework.amqp.rabbit.listener.RabbitListenerEndpoint;
import org.springframework.amqp.rabbit.listener.RabbitListenerEndpointRegistry;
import org.springframework.amqp.rabbit.listener.SimpleMessageListenerContainer;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.context.Lifecycle;

/** A container of Spring AMQP. After 5 s, its own stop interrupts the handler, closes its channel and returns. */
public final class RabbitContainer extends ListenerContainer {
    private final SimpleMessageListenerContainer container;
    private final ListableBeanFactory beans;

    RabbitContainer(Object bean, ListableBeanFactory beans) {
        super((Lifecycle) bean);
        this.beans = beans;
        container = (SimpleMessageListenerContainer) bean;
        container.setTaskExecutor(countingExecutor(PrivateFields.require(container, "taskExecutor")));
        container.setRecoveryBackOff(failWhenExhausted(PrivateFields.require(container, "recoveryBackOff")));
        container.setApplicationEventPublisher(observingPublisher(container, event -> {
            if (event instanceof ListenerContainerConsumerFailedEvent failed && failed.isFatal()) {
                fail(String.valueOf(failed.getReason()), failed.getThrowable());
            }
        }));
        // Returns the prefetched messages to the broker, unless it has already forgotten them.
        container.setForceStop(!container.getAcknowledgeMode().isAutoAck());
    }

    @Override
    Optional<UnprotectedReason> unprotectedReason() {
        if (container.getAcknowledgeMode().isAutoAck()) {
            return Optional.of(new UnprotectedReason(
                    "it has the acknowledge mode NONE, so it can't stop before the end of a backlog without losing the rest",
                    "Use the mode AUTO, which is the default."));
        }
        return Optional.empty();
    }

    @Override
    boolean hasTemporarySubscription() {
        List<String> names = List.of(container.getQueueNames());
        return beans.getBeansOfType(Queue.class, false, false).values().stream()
                .anyMatch(queue ->
                        names.contains(queue.getActualName()) && (queue.isAutoDelete() || queue.isExclusive()));
    }

    @Override
    void startContainer() {
        container.start();
    }

    /**
     * Lifts the timeout only for this stop, because a handler that stops its own container would otherwise wait for itself. A timeout below
     * the default stays, because the application then relies on the interrupt to end a handler before the JVM halts.
     */
    @Override
    void stopAndWait() {
        long timeoutMillis = PrivateFields.<Long>require(container, "shutdownTimeout");
        container.setShutdownTimeout(timeoutMillis < DEFAULT_SHUTDOWN_TIMEOUT ? timeoutMillis : Integer.MAX_VALUE);
        container.stop();
        container.setShutdownTimeout(timeoutMillis);
        awaitUninterruptibly(this::haveConsumersEnded);
    }

    /**
     * Leaves the containers of singletons out of its list, because Spring and many applications start all that it lists. It never names
     * their interface, which is in another package since Spring AMQP 4.1.
     */
    public static class SingletonHidingRegistry extends RabbitListenerEndpointRegistry {
        private final Receivers receivers;

        public SingletonHidingRegistry(Receivers receivers) {
            this.receivers = receivers;
        }

        @Override
        public synchronized void registerListenerContainer(
                RabbitListenerEndpoint endpoint, RabbitListenerContainerFactory<?> factory, boolean start) {
            if (endpoint instanceof MethodRabbitListenerEndpoint own
                    && Receivers.isSingleton(own.getBean(), own.getMethod())) {
                List<Object> before = new ArrayList<>(super.getListenerContainers());
                super.registerListenerContainer(endpoint, factory, false);
                List<Object> added = new ArrayList<>(super.getListenerContainers());
                added.removeAll(before);
                receivers.adoptContainer(own.getBean(), own.getMethod(), added.get(0));
            } else {
                super.registerListenerContainer(endpoint, factory, start);
            }
        }

        @Override
        @SuppressWarnings({"rawtypes", "unchecked"})
        public Collection getListenerContainers() {
            return receivers.withoutSingletons(super.getListenerContainers());
        }
    }
}
