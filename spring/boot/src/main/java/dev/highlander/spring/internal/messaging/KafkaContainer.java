package dev.highlander.spring.internal.messaging;

import dev.highlander.spring.internal.PrivateFields;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.kafka.config.KafkaListenerContainerFactory;
import org.springframework.kafka.config.KafkaListenerEndpoint;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.config.MethodKafkaListenerEndpoint;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.event.ConsumerStoppedEvent;
import org.springframework.kafka.event.ConsumerStoppedEvent.Reason;
import org.springframework.kafka.listener.AbstractMessageListenerContainer;
import org.springframework.kafka.listener.BatchInterceptor;
import org.springframework.kafka.listener.CompositeBatchInterceptor;
import org.springframework.kafka.listener.CompositeRecordInterceptor;
import org.springframework.kafka.listener.ConcurrentMessageListenerContainer;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.MessageListenerContainer;
import org.springframework.kafka.listener.RecordInterceptor;

/** A container of Spring Kafka. Its own stop waits only for consumers that it counts as running, so for none after one has died. */
public final class KafkaContainer<K, V> extends ListenerContainer {
    /** How long a stop waits for commits after the last handler. Without a broker they take minutes, which would halt the JVM. */
    private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(5);

    private static final Set<Reason> FATAL_STOP_REASONS =
            Set.of(Reason.ERROR, Reason.AUTH, Reason.FENCED, Reason.NO_OFFSET);

    private final AbstractMessageListenerContainer<K, V> container;
    private final HandlerGate handlerGate = new HandlerGate();
    private final Set<Thread> threadsInErrorHandler = ConcurrentHashMap.newKeySet();
    private List<Optional<Object>> ownInterceptors = List.of();

    static ListenerContainer of(Object container) {
        return new KafkaContainer<>((AbstractMessageListenerContainer<?, ?>) container);
    }

    private KafkaContainer(AbstractMessageListenerContainer<K, V> container) {
        super(container);
        this.container = container;
        ContainerProperties settings = container.getContainerProperties();
        settings.setListenerTaskExecutor(countingExecutor(Objects.requireNonNullElseGet(
                settings.getListenerTaskExecutor(),
                () -> new SimpleAsyncTaskExecutor(container.getBeanName() + "-C-"))));
        container.setApplicationEventPublisher(observingPublisher(container.getApplicationEventPublisher(), event -> {
            if (event instanceof ConsumerStoppedEvent stopped && FATAL_STOP_REASONS.contains(stopped.getReason())) {
                fail("a consumer has stopped with the reason " + stopped.getReason(), null);
            }
        }));
        // With these two settings, all fetched records count as handled, so they must be finished.
        if (!commitsAutomatically() && !settings.isFixTxOffsets()) {
            settings.setStopImmediate(true);
            installInterceptors();
        }
    }

    private void installInterceptors() {
        RecordInterceptor<K, V> records = new RecordGuard();
        BatchInterceptor<K, V> batches = new BatchGuard();
        Optional<RecordInterceptor<K, V>> otherRecords = PrivateFields.get(container, "recordInterceptor");
        Optional<BatchInterceptor<K, V>> otherBatches = PrivateFields.get(container, "batchInterceptor");
        container.setRecordInterceptor(
                otherRecords.isEmpty() ? records : new CompositeRecordInterceptor<>(records, otherRecords.get()));
        container.setBatchInterceptor(
                otherBatches.isEmpty() ? batches : new CompositeBatchInterceptor<>(batches, otherBatches.get()));
        ownInterceptors = interceptors();
        handlerGate.close();
    }

    private List<Optional<Object>> interceptors() {
        return List.of(
                PrivateFields.get(container, "recordInterceptor"), PrivateFields.get(container, "batchInterceptor"));
    }

    private boolean commitsAutomatically() {
        String name = ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG;
        ConsumerFactory<?, ?> factory = PrivateFields.require(container, "consumerFactory");
        String own =
                container.getContainerProperties().getKafkaConsumerProperties().getProperty(name);
        return own != null
                ? Boolean.parseBoolean(own.strip())
                : factory.getConfigurationProperties().containsKey(name) && factory.isAutoCommit();
    }

    @Override
    Optional<UnprotectedReason> unprotectedReason() {
        if (commitsAutomatically()) {
            return Optional.of(new UnprotectedReason(
                    "it has enable.auto.commit=true, so it can't stop between two fetched records without losing the rest",
                    "Remove that setting. Spring then commits the records that were handled."));
        }
        if (container.getContainerProperties().isFixTxOffsets()) {
            return Optional.of(new UnprotectedReason(
                    "it has fixTxOffsets, so it can't stop between two fetched records without losing the rest",
                    "Remove that setting."));
        }
        if (container.getContainerProperties().isAsyncAcks()) {
            return Optional.of(new UnprotectedReason(
                    "it has asyncAcks, so its work may go on after the handler has returned",
                    "Remove that setting, and finish each record in the handler."));
        }
        return Optional.empty();
    }

    @Override
    public boolean hasStoppedAfterError() {
        return !container.isInExpectedState();
    }

    @Override
    void startContainer() {
        handlerGate.open();
        container.start();
    }

    @Override
    void stopAndWait() {
        // Only a concurrent container has new consumers at each start. Another would revive one that was left behind.
        boolean mayLeaveConsumers = container instanceof ConcurrentMessageListenerContainer
                && interceptors().equals(ownInterceptors);
        long began = System.nanoTime();
        awaitUninterruptibly(() -> {
            container.stop(false); // repeated, because it may restart itself after a failed authentication
            return haveConsumersEnded()
                    || (mayLeaveConsumers && handlerGate.isIdleFor(COMMIT_TIMEOUT, began) && !isRecovering());
        });
        handlerGate.close();
        awaitUninterruptibly(() -> handlerGate.threads().isEmpty());
        if (!haveConsumersEnded()) {
            LOG.log(
                    Level.WARNING,
                    "The listener {0} has stopped without an answer from Kafka, so its last records may be delivered again.",
                    container.getListenerId());
        }
    }

    /** Whether an error handler may be at work, as opposed to a commit before or after it. */
    private boolean isRecovering() {
        return threadsInErrorHandler.stream()
                .anyMatch(thread -> !hasStackFrameIn(thread, "org.apache.kafka.clients.consumer."));
    }

    /** Only an Error ends a consumer without a commit and without the error handler, so that the holder gets the record. */
    private <T> T enterGateOrEndConsumer(T records) {
        handlerGate.leave(); // a later interceptor may have dropped the previous record
        if (!handlerGate.tryEnter()) {
            throw new Error("The listener " + container.getListenerId()
                    + " leaves its records to the instance that holds its key.");
        }
        return records;
    }

    private final class RecordGuard implements RecordInterceptor<K, V> {
        @Override
        public ConsumerRecord<K, V> intercept(ConsumerRecord<K, V> record, Consumer<K, V> consumer) {
            return enterGateOrEndConsumer(record);
        }

        /** Leaves now, because the container commits before it calls the error handler. */
        @Override
        public void failure(ConsumerRecord<K, V> record, Exception failure, Consumer<K, V> consumer) {
            threadsInErrorHandler.add(Thread.currentThread());
            handlerGate.leave();
        }

        @Override
        public void clearThreadState(Consumer<?, ?> consumer) {
            threadsInErrorHandler.remove(Thread.currentThread());
            handlerGate.leave();
        }
    }

    /** A failed batch stays in progress, because the error handler calls the listener again without an interceptor. */
    private final class BatchGuard implements BatchInterceptor<K, V> {
        @Override
        public ConsumerRecords<K, V> intercept(ConsumerRecords<K, V> records, Consumer<K, V> consumer) {
            return enterGateOrEndConsumer(records);
        }

        @Override
        public void success(ConsumerRecords<K, V> records, Consumer<K, V> consumer) {
            handlerGate.leave();
        }

        @Override
        public void clearThreadState(Consumer<?, ?> consumer) {
            handlerGate.leave();
        }
    }

    /** Leaves the containers of singletons out of its list, because Spring and many applications start all that it lists. */
    public static class SingletonHidingRegistry extends KafkaListenerEndpointRegistry {
        private final Receivers receivers;

        public SingletonHidingRegistry(Receivers receivers) {
            this.receivers = receivers;
        }

        @Override
        public void registerListenerContainer(
                KafkaListenerEndpoint endpoint, KafkaListenerContainerFactory<?> factory, boolean start) {
            if (endpoint instanceof MethodKafkaListenerEndpoint<?, ?> own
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

        @Override
        public void stop() {
            receivers.warnOfStop(super.getListenerContainers());
            super.stop();
        }

        @Override
        public void stop(Runnable callback) {
            receivers.warnOfStop(super.getListenerContainers());
            super.stop(callback);
        }
    }
}
