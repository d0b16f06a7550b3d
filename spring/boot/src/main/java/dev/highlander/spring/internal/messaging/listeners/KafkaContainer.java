package dev.highlander.spring.internal.messaging.listeners;

import static dev.highlander.spring.internal.LibraryName.KAFKA;
import static dev.highlander.spring.internal.LibraryName.KAFKA_BATCH_INTERCEPTOR;
import static dev.highlander.spring.internal.LibraryName.KAFKA_CONSUMER;
import static dev.highlander.spring.internal.LibraryName.KAFKA_FACTORY;
import static dev.highlander.spring.internal.LibraryName.KAFKA_RECORD_INTERCEPTOR;

import dev.highlander.Term;
import dev.highlander.internal.singleton.CutOff;
import dev.highlander.internal.singleton.TermTrust;
import dev.highlander.internal.supervisor.ServiceChild;
import dev.highlander.internal.supervisor.StopDeadline;
import dev.highlander.spring.internal.LibraryName;
import dev.highlander.spring.internal.PrivateFields;
import dev.highlander.spring.internal.connections.HandlerCutOff;
import dev.highlander.spring.internal.messaging.receiver.HandlerGate;
import dev.highlander.spring.internal.messaging.receiver.UnprotectedReason;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigDef;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.kafka.config.KafkaListenerContainerFactory;
import org.springframework.kafka.config.KafkaListenerEndpoint;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.config.MethodKafkaListenerEndpoint;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.event.ConsumerStartingEvent;
import org.springframework.kafka.event.ConsumerStoppedEvent;
import org.springframework.kafka.event.ConsumerStoppedEvent.Reason;
import org.springframework.kafka.event.ConsumerStoppingEvent;
import org.springframework.kafka.listener.AbstractMessageListenerContainer;
import org.springframework.kafka.listener.BatchInterceptor;
import org.springframework.kafka.listener.CompositeBatchInterceptor;
import org.springframework.kafka.listener.CompositeRecordInterceptor;
import org.springframework.kafka.listener.ConcurrentMessageListenerContainer;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.ListenerMetadata;
import org.springframework.kafka.listener.MessageListenerContainer;
import org.springframework.kafka.listener.OffsetAndMetadataProvider;
import org.springframework.kafka.listener.RecordInterceptor;

/**
 * A container of Spring Kafka. Its own stop waits only for consumers that it counts as running, so for none after one has died.
 *
 * <p>A stop also waits for rebalance listeners. If it leaves a consumer behind, a plain {@code KafkaMessageListenerContainer} fails to
 * start until that consumer has ended. A commit inside a handler waits for {@code default.api.timeout.ms}, but after a lost key only until
 * the outage grace is over.
 */
public final class KafkaContainer<K, V> extends ListenerContainer {
    /** How long a stop waits for commits after the last handler. Without a broker they take minutes, which would halt the JVM. */
    private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(5);

    /** How long a stop waits for the consumers after a cut-off. The halt may be only 0.6 s away. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofMillis(250);

    /** How long before a halt a stop gives up the correction of a commit. */
    private static final Duration BEFORE_HALT = Duration.ofMillis(600);

    private static final double SHARE_TO_CORRECT_COMMITS = 0.9;

    private static final Set<Reason> FATAL_STOP_REASONS =
            Set.of(Reason.ERROR, Reason.AUTH, Reason.FENCED, Reason.NO_OFFSET);

    private final AbstractMessageListenerContainer<K, V> container;
    private final ConsumerFactory<?, ?> factory;
    private final HandlerGate handlerGate = new HandlerGate();
    private final SkippedRecords skipped = new SkippedRecords(this::name, this::group);
    private final Map<Thread, Consumer<?, ?>> consumers = new ConcurrentHashMap<>();
    private volatile CommitWindow window = new CommitWindow(Optional.empty());
    private volatile Optional<Term> term = Optional.empty();
    private volatile boolean hasHadConsumer;
    private List<Optional<Object>> ownInterceptors = List.of();

    static ListenerContainer of(Object container, BeanFactory beans) {
        LibraryName.resolve("it can't protect a listener of Kafka", KAFKA, KAFKA_CONSUMER);
        return new KafkaContainer<>((AbstractMessageListenerContainer<?, ?>) container, beans);
    }

    private KafkaContainer(AbstractMessageListenerContainer<K, V> container, BeanFactory beans) {
        super(container, beans);
        this.container = container;
        this.factory = PrivateFields.require(container, KAFKA_FACTORY);
        ContainerProperties settings = container.getContainerProperties();
        settings.setListenerTaskExecutor(countingExecutor(Objects.requireNonNullElseGet(
                settings.getListenerTaskExecutor(),
                () -> new SimpleAsyncTaskExecutor(container.getBeanName() + "-C-"))));
        container.setApplicationEventPublisher(observingPublisher(container.getApplicationEventPublisher(), event -> {
            if (event instanceof ConsumerStartingEvent) {
                hasHadConsumer = true;
            } else if (event instanceof ConsumerStoppingEvent stopping) {
                skipped.rewind(positions(), stopping.getConsumer(), cutOff.hasBegun());
            } else if (event instanceof ConsumerStoppedEvent stopped
                    && FATAL_STOP_REASONS.contains(stopped.getReason())) {
                fail("a consumer has stopped with the reason " + stopped.getReason(), null);
            }
        }));
        // With these two settings, all fetched records count as handled, so they must be finished.
        if (!commitsAutomatically() && !settings.isFixTxOffsets()) {
            settings.setStopImmediate(true);
            installInterceptors();
            KafkaCalls.installIn(factory);
        }
    }

    private void installInterceptors() {
        Guard guard = new Guard();
        Optional<RecordInterceptor<K, V>> otherRecords = PrivateFields.get(container, KAFKA_RECORD_INTERCEPTOR);
        Optional<BatchInterceptor<K, V>> otherBatches = PrivateFields.get(container, KAFKA_BATCH_INTERCEPTOR);
        container.setRecordInterceptor(
                otherRecords.isEmpty() ? guard : new CompositeRecordInterceptor<>(guard, otherRecords.get()));
        container.setBatchInterceptor(
                otherBatches.isEmpty() ? guard : new CompositeBatchInterceptor<>(guard, otherBatches.get()));
        ownInterceptors = interceptors();
        handlerGate.close();
    }

    private List<Optional<Object>> interceptors() {
        return List.of(
                PrivateFields.get(container, KAFKA_RECORD_INTERCEPTOR),
                PrivateFields.get(container, KAFKA_BATCH_INTERCEPTOR));
    }

    private boolean commitsAutomatically() {
        String name = ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG;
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
    public boolean isReceiving() {
        Collection<TopicPartition> assigned = container.getAssignedPartitions();
        return !container.isContainerPaused()
                && assigned != null
                && !assigned.stream().allMatch(container::isPartitionPaused);
    }

    @Override
    boolean hasHadConsumerSinceStop() {
        return hasHadConsumer;
    }

    @Override
    public boolean hasStoppedAfterError() {
        return !container.isInExpectedState();
    }

    @Override
    void startContainer() {
        if (cutOff.hasKeptAnyMessage()) {
            awaitEarlierConsumers(); // each ends by an Error, at which Spring stops the whole container
        }
        // Only a concurrent container has new consumers at each start. Another would revive one that was left behind.
        if (!(container instanceof ConcurrentMessageListenerContainer)
                && !container.isRunning()
                && !haveConsumersEnded()) {
            throw new IllegalStateException(
                    "The listener can't start while its earlier consumer still waits for Kafka.");
        }
        term = Term.current();
        if (!ownInterceptors.isEmpty()) {
            observePolls();
        }
        prepareCutOff(isGated(), () -> {}, () -> {}); // the veto needs no step of its own
        ContainerProperties settings = container.getContainerProperties();
        window = new CommitWindow(term.filter(_ -> isGated() && settings.getTopicPartitions() != null));
        if (cutOff.isPossible()) {
            OffsetAndMetadataProvider own = settings.getOffsetAndMetadataProvider();
            settings.setOffsetAndMetadataProvider(
                    new CommitVeto(own instanceof CommitVeto old ? old.own : own, cutOff));
        }
        handlerGate.open();
        container.start();
    }

    private boolean isGated() {
        return interceptors().equals(ownInterceptors);
    }

    /** Spring notes a record as handled before an interceptor learns of its end, and commits such notes even after an Error. */
    private record CommitVeto(@Nullable OffsetAndMetadataProvider own, HandlerCutOff cutOff)
            implements OffsetAndMetadataProvider {
        @Override
        public OffsetAndMetadata provide(ListenerMetadata listener, long offset) {
            if (cutOff.keepsCurrentMessage()) {
                throw new VetoedCommitException();
            }
            return own == null ? new OffsetAndMetadata(offset) : own.provide(listener, offset);
        }
    }

    private static final class VetoedCommitException extends IllegalStateException {
        private static final long serialVersionUID = 1;

        VetoedCommitException() {
            super("The listener has lost its key, so this consumer commits nothing more.");
        }
    }

    @Override
    void runConsumer(Runnable run) {
        CommitWindow ofThisStart = window;
        try {
            new KafkaCalls(outcomes.newSibling(), () -> ofThisStart.isOpen() && !isInHandlerThatKeepsRecord())
                    .watchDuring(run);
        } catch (VetoedCommitException _) {
            // Spring has skipped its own close, and an open consumer would keep its partitions from the next holder.
            Objects.requireNonNull(consumers.get(Thread.currentThread())).close();
        } finally {
            consumers.remove(Thread.currentThread());
        }
    }

    /** Outside its handler, the consumer must still be able to take a premature commit back. */
    private boolean isInHandlerThatKeepsRecord() {
        return cutOff.keepsCurrentMessage() && handlerGate.threads().contains(Thread.currentThread());
    }

    /** Comes after the application's own interceptors, so that it sees the records that the listener gets. */
    private void observePolls() {
        String name = ConsumerConfig.INTERCEPTOR_CLASSES_CONFIG;
        Properties own = container.getContainerProperties().getKafkaConsumerProperties();
        Object present = own.getOrDefault(name, own.getProperty(name));
        if (present == null) {
            present = factory.getConfigurationProperties().getOrDefault(name, "");
        }
        Set<String> classes = new LinkedHashSet<>();
        for (Object each : (List<?>) ConfigDef.parseType(name, present, ConfigDef.Type.LIST)) {
            classes.add(each instanceof Class<?> type ? type.getName() : each.toString());
        }
        classes.add(KafkaPositions.Observer.class.getName());
        own.setProperty(name, String.join(",", classes));
    }

    @Override
    protected void stopAndWait() {
        boolean mayLeaveConsumers = isGated();
        StopDeadline deadline = ServiceChild.currentDeadline();
        AtomicLong lastWork = new AtomicLong(System.nanoTime());
        awaitUninterruptibly(() -> {
            container.stop(false); // repeated, because it may restart itself after a failed authentication
            endLateCommits();
            if (isKeyLost(deadline) && deadline.timeLeft().isNegative()) {
                skipped.reportKnown(); // now, because a halt may follow
            }
            // Even after the deadline, because the cut-off may follow a moment later, and then gives time to correct a
            // commit.
            if (isHandlerAtWork()) {
                lastWork.set(System.nanoTime());
                return haveConsumersEnded();
            }
            Duration waited = Duration.ofNanos(System.nanoTime() - lastWork.get());
            boolean isOverdue = waited.compareTo(commitTimeout(deadline)) > 0 && !awaitsCorrection(deadline);
            return haveConsumersEnded() || (mayLeaveConsumers && isOverdue);
        });
        handlerGate.close();
        awaitUninterruptibly(() -> {
            endLateCommits();
            return !isHandlerAtWork();
        });
        window.stopEnds();
        hasHadConsumer = false;
        endLateCommits();
        if (!haveConsumersEnded()) {
            LOG.log(
                    Level.WARNING,
                    "The listener {0} has stopped without an answer from Kafka, so its last records may be delivered again.",
                    name());
            skipped.reportUnfinished(cutOff.hasBegun());
        }
    }

    /** A stop must repeat this, because each wakeup ends only one call, and a handler may commit again. */
    private void endLateCommits() {
        if (!window.isOpen()) {
            consumers.values().forEach(Consumer::wakeup);
        } else if (cutOff.hasBegun()) {
            handlerGate.threads().stream()
                    .map(consumers::get)
                    .filter(Objects::nonNull)
                    .forEach(Consumer::wakeup);
        }
    }

    /** Whether the stop should go on, because a premature commit can't be taken back after its end. */
    private boolean awaitsCorrection(StopDeadline deadline) {
        boolean hasTime = term.flatMap(CutOff::of)
                .filter(CutOff::hasBegun)
                .map(begun -> begun.timeUntilHalt().compareTo(BEFORE_HALT) > 0)
                .orElseGet(() -> !deadline.hasUsed(SHARE_TO_CORRECT_COMMITS));
        return hasTime && window.isLimited() && window.isOpen() && skipped.mayExist();
    }

    private boolean isKeyLost(StopDeadline deadline) {
        return deadline.isAfterLoss() || term.filter(Term::isHeld).isEmpty();
    }

    /** The time left shrinks while the wait grows, so a wait that it limits takes half of it. */
    private Duration commitTimeout(StopDeadline deadline) {
        if (cutOff.hasBegun()) {
            return CLOSE_TIMEOUT;
        }
        if (isKeyLost(deadline)) {
            return Collections.min(List.of(COMMIT_TIMEOUT, deadline.timeLeft()));
        }
        return skipped.mayExist() ? Collections.max(List.of(COMMIT_TIMEOUT, deadline.timeLeft())) : COMMIT_TIMEOUT;
    }

    /** Includes error handlers and rebalance listeners, but not a commit before or after them. */
    private boolean isHandlerAtWork() {
        return !handlerGate.threads().stream().map(Thread::getStackTrace).allMatch(ConsumerStacks::waitsForKafka)
                || consumerThreads().anyMatch(ConsumerStacks::isInRebalanceListener);
    }

    private String name() {
        return term.map(each -> each.key().toString()).orElse(container.getListenerId());
    }

    private Object group() {
        return Objects.requireNonNullElse(
                container.getGroupId(),
                factory.getConfigurationProperties().getOrDefault(ConsumerConfig.GROUP_ID_CONFIG, ""));
    }

    private KafkaPositions positions() {
        return skipped.ofCurrentThread(window);
    }

    /** Only an Error ends a consumer without a commit and without the error handler, so that the holder gets the record. */
    private <T> T enterGateOrEndConsumer(T records) {
        handlerGate.leave(); // a later interceptor may have dropped the previous record
        // After a freeze, the clock shows the loss before the stop has closed the gate.
        if (!term.map(TermTrust::lasts).orElse(true) || !handlerGate.tryEnter()) {
            throw new Error("The listener " + container.getListenerId()
                    + " leaves its records to the instance that holds its key.");
        }
        return records;
    }

    /** Keeps a record from the error handler, whatever the outcome of its handler. */
    private void endConsumerIfCutOff() {
        if (cutOff.keepsCurrentMessage()) {
            handlerGate.leave();
            throw new Error(
                    "The listener " + name() + " has lost its key, so it leaves its records to the next holder.");
        }
    }

    /** A failed record or batch stays in progress until the next, because the error handler runs without an interceptor. */
    private final class Guard implements RecordInterceptor<K, V>, BatchInterceptor<K, V> {
        @Override
        public void setupThreadState(Consumer<?, ?> consumer) {
            consumers.put(Thread.currentThread(), consumer);
            positions().forgetRevokedPartitions(consumer);
        }

        @Override
        public ConsumerRecord<K, V> intercept(ConsumerRecord<K, V> record, Consumer<K, V> consumer) {
            positions().begin(record);
            return enterGateOrEndConsumer(record);
        }

        @Override
        public ConsumerRecords<K, V> intercept(ConsumerRecords<K, V> records, Consumer<K, V> consumer) {
            records.forEach(positions()::begin);
            return enterGateOrEndConsumer(records);
        }

        @Override
        public void success(ConsumerRecord<K, V> record, Consumer<K, V> consumer) {
            endConsumerIfCutOff();
            positions().finish(record);
            outcomes.messageHandled();
        }

        @Override
        public void success(ConsumerRecords<K, V> records, Consumer<K, V> consumer) {
            endConsumerIfCutOff();
            records.forEach(positions()::finish);
            outcomes.messageHandled();
            handlerGate.leave();
        }

        /** A record that can't be deserialized fails before it is intercepted. */
        @Override
        public void failure(ConsumerRecord<K, V> record, Exception failure, Consumer<K, V> consumer) {
            endConsumerIfCutOff();
            outcomes.messageFailed(failure);
            positions().begin(record);
            if (!handlerGate.threads().contains(Thread.currentThread())) {
                handlerGate.enterEvenIfClosed();
            }
        }

        @Override
        public void failure(ConsumerRecords<K, V> records, Exception failure, Consumer<K, V> consumer) {
            endConsumerIfCutOff();
            outcomes.messageFailed(failure);
        }

        /** Follows the error handler, which may have been cut off too. */
        @Override
        public void afterRecord(ConsumerRecord<K, V> record, Consumer<K, V> consumer) {
            endConsumerIfCutOff();
        }

        @Override
        public void clearThreadState(Consumer<?, ?> consumer) {
            handlerGate.leave();
        }
    }

    /** Leaves the containers of singletons out of its list, because Spring and many applications start all that it lists. */
    public static class SingletonHidingRegistry extends KafkaListenerEndpointRegistry {
        private final Listeners listeners;

        public SingletonHidingRegistry(Listeners.Owner owner) {
            this.listeners = owner.listeners();
        }

        @Override
        public void registerListenerContainer(
                KafkaListenerEndpoint endpoint, KafkaListenerContainerFactory<?> factory, boolean start) {
            if (endpoint instanceof MethodKafkaListenerEndpoint<?, ?> own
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
        public void stop() {
            listeners.stopRegistry(super.getListenerContainers(), super::stop);
        }

        @Override
        public void stop(Runnable callback) {
            listeners.stopRegistry(super.getListenerContainers(), () -> super.stop(callback));
        }
    }
}
