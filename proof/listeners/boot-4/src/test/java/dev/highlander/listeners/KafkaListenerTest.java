package dev.highlander.listeners;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.State;
import dev.highlander.drills.fault.SilentProxy;
import dev.highlander.internal.health.NodeHealth;
import dev.highlander.internal.request.Trouble;
import dev.highlander.lock.Loss;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerInterceptor;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.errors.RecordDeserializationException;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.kafka.annotation.KafkaHandler;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.annotation.RetryableTopic;
import org.springframework.kafka.annotation.TopicPartition;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.config.ContainerCustomizer;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.listener.ConcurrentMessageListenerContainer;
import org.springframework.kafka.listener.ConsumerAwareRebalanceListener;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.kafka.listener.KafkaMessageListenerContainer;
import org.springframework.kafka.listener.MessageListener;
import org.springframework.kafka.listener.MessageListenerContainer;
import org.springframework.kafka.support.Acknowledgment;
import org.springframework.kafka.support.KafkaHeaders;
import org.springframework.messaging.Message;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.util.backoff.FixedBackOff;

class KafkaListenerTest extends ListenerContract {
    private static final String UNREADABLE =
            "spring.kafka.consumer.value-deserializer=" + LongDeserializer.class.getName();
    private static final String SLOW_POLLS = "spring.kafka.listener.idle-between-polls=200ms";

    private static KafkaBroker broker;

    @BeforeAll
    static void startBroker() {
        broker = new KafkaBroker();
    }

    @AfterAll
    static void stopBroker() throws Exception {
        broker.close();
    }

    @Override
    Broker broker() {
        return broker;
    }

    @Override
    Class<?> singleton() {
        return Orders.class;
    }

    @Override
    Class<?> ordinary() {
        return Ordinary.class;
    }

    @Override
    Lifecycle container(Instance instance) {
        return instance.context.getBean(KafkaListenerEndpointRegistry.class).getListenerContainer("orders");
    }

    @Test
    void a_literal_auto_startup_is_refused_and_its_remedy_leaves_the_start_to_the_application() {
        assertRefused("#{false}", LiterallyOff.class);

        Instance instance = start(List.of(StartedByHand.class));
        assertThat(instance.locks.claimed()).isZero();
        container(instance).start();
        instance.grant();

        soon().until(() -> instance.handler.handled.equals(numbers(0, BACKLOG)));
    }

    static class LiterallyOff {
        @KafkaListener(id = "orders", topics = "${queue}", autoStartup = "false")
        @ClusterSingleton("orders")
        void receive(String order) {}
    }

    record StartedByHand(Handler handler) {
        @KafkaListener(id = "orders", idIsGroup = false, topics = "${queue}", autoStartup = "#{false}")
        @ClusterSingleton("orders")
        void receive(String order) {
            handler.handle(order);
        }
    }

    /** As {@code CommonContainerStoppingErrorHandler} does. */
    @Override
    Trouble.Kind stopOnPurpose(Lifecycle container) {
        ((MessageListenerContainer) container).stopAbnormally(() -> {});
        return Trouble.Kind.STOPPED_BY_ERROR;
    }

    @Override
    void discardFailures(Lifecycle container) {
        ((ConcurrentMessageListenerContainer<?, ?>) container)
                .setCommonErrorHandler(new DefaultErrorHandler(new FixedBackOff(0, 0)));
    }

    @Override
    @SuppressWarnings("removal") // the only way to give the container a transaction on a database
    void useTransactions(Lifecycle container, PlatformTransactionManager transactions) {
        ((MessageListenerContainer) container).getContainerProperties().setTransactionManager(transactions);
    }

    @Test
    void a_batch_outlives_a_silent_database() {
        assertSwallowingLosesNothing(Batches.class, "spring.kafka.consumer.max-poll-records=10");
    }

    @Test
    void retries_outlive_a_silent_database() {
        assertRetriesOutliveSilence(Orders.class);
    }

    /** The error handler calls the listener itself, without the interceptors. */
    @Test
    void the_retries_of_a_batch_outlive_a_silent_database() {
        assertRetriesOutliveSilence(Batches.class, "spring.kafka.consumer.max-poll-records=10");
    }

    @Test
    void cut_items_block_only_their_own_acknowledgement() throws Exception {
        assertCutItemsSpareOtherPartition("batch");
    }

    @Test
    void cut_items_block_only_their_own_acknowledgement_by_hand() throws Exception {
        assertCutItemsSpareOtherPartition("manual_immediate");
    }

    @Test
    void cut_items_block_only_their_own_commit_on_the_consumer() throws Exception {
        assertCutItemsSpareOtherPartition("manual");
    }

    private void assertCutItemsSpareOtherPartition(String mode) throws Exception {
        queue = broker.backlog(BACKLOG, 2);
        assertCutItemsSpareOtherHandlers(Two.class, "spring.kafka.listener.ack-mode=" + mode);
    }

    @Test
    void a_woken_consumer_begins_no_further_record() {
        WakingTime time = new WakingTime();
        Instance instance = start(new Instance(time), new SpringApplicationBuilder(Application.class, Orders.class));
        instance.handler.beforeEach = number -> time.wakeLate();

        instance.grant();

        soon().until(() -> !instance.failures.isEmpty() || instance.handler.handled.size() == BACKLOG);
        assertThat(instance.failures).isNotEmpty();
    }

    @Test
    void a_handler_that_was_cut_off_cannot_acknowledge_by_hand() {
        assertSwallowingLosesNothing(Acknowledging.class, "spring.kafka.listener.ack-mode=manual_immediate");
    }

    @Test
    void a_commit_of_the_handler_ends_in_a_cut_from_broker_and_locks() throws Exception {
        for (Class<?> listener : List.of(Acknowledging.class, Committing.class)) {
            queue = broker.backlog(BACKLOG);
            try (SilentProxy wire = broker.newWire()) {
                Instance instance = busy(
                        start(
                                List.of(listener),
                                broker.propertiesThrough(wire)[0],
                                "highlander.when-stuck=halt",
                                "spring.kafka.listener.ack-mode=manual_immediate",
                                "commits=last"),
                        3);
                wire.silence(true, true);
                instance.handler.mayGoOn.countDown();

                SilentDatabase.loseKeyUntilReleased(
                        instance, instance.locks.holds().get(0));

                wire.heal();
                instance.grant();
                soon().until(() -> instance.handler.handled.containsAll(numbers(0, BACKLOG)));
                instance.context.close();
            }
        }
    }

    @Test
    void a_paused_listener_is_reported() {
        Instance instance = start(List.of(singleton()));
        instance.grant();
        soon().until(instance::isAtWork);

        ((MessageListenerContainer) container(instance)).pause();

        soon().until(instance::isNotReceiving);
    }

    @Test
    void the_failure_of_a_batch_is_reported() {
        assertFailureIsReported(Batches.class, "spring.kafka.consumer.max-poll-records=10");
    }

    @Test
    void a_poll_that_throws_is_reported_with_and_without_transactions() {
        for (String mode : List.of("listener.ack-mode=batch", "producer.transaction-id-prefix=unreadable")) {
            Instance instance = start(List.of(Orders.class), UNREADABLE, SLOW_POLLS, "spring.kafka." + mode);
            instance.grant();

            assertThat(awaitFailure(instance).text()).contains(SerializationException.class.getName());
            instance.context.close();
        }
    }

    @Test
    void the_messages_of_other_consumers_do_not_hide_one_that_is_blocked() throws Exception {
        queue = broker.backlog(9, 3);
        Instance instance = start(
                List.of(Three.class, Pausing.class),
                "spring.kafka.consumer.value-deserializer=" + AllButZero.class.getName());
        instance.handler.holds = 1;
        instance.grant();
        awaitFailure(instance);

        instance.handler.mayGoOn.countDown();
        soon().until(() -> instance.handler.handled.size() == 6);

        assertThat(NodeHealth.troubleOf(instance.singleton()).map(Trouble::kind))
                .contains(Trouble.Kind.WORK_FAILED);
    }

    @Test
    void the_applications_error_handler_can_still_skip_the_records_of_a_poll_that_throws() {
        Instance instance = start(List.of(Orders.class, Skipping.class), UNREADABLE);
        Skipping errors = instance.context.getBean(Skipping.class);
        instance.grant();

        soon().until(() -> errors.skipped.equals(numbers(0, BACKLOG)));
        assertThat(((ConcurrentMessageListenerContainer<?, ?>) container(instance)).getCommonErrorHandler())
                .isSameAs(errors);
    }

    @Test
    void a_listener_that_returns_from_a_cut_off_leaves_the_commits_of_its_successor(CapturedOutput log)
            throws Exception {
        try (SilentProxy wire = broker.newWire();
                SilentDatabase database = new SilentDatabase()) {
            Instance first = start(
                    List.of(Assigned.class, SilentDatabase.Beans.class),
                    database.properties(broker.propertiesThrough(wire)));
            first.handler.holds = 3;
            FakeLocks.FakeHold hold = database.grantUntilSilence(first);
            wire.silence(true, true);

            SilentDatabase.loseKeyUntilReleased(first, hold);

            assertThat(log.getAll()).contains(queue + "-0=3");
            database.wire.heal();
            assertReturnUndoesNothing(first, wire);
        }
    }

    @Test
    void a_listener_that_has_finished_its_record_in_the_cut_leaves_the_commits_of_its_successor() throws Exception {
        try (SilentProxy wire = broker.newWire()) {
            Instance first = busy(start(List.of(Assigned.class), broker.propertiesThrough(wire)), 3);
            wire.silence(true, true);

            first.loseKey();
            goOnOnceStopped(first);

            assertStopsWithoutBroker(first.locks.holds().get(0));
            assertReturnUndoesNothing(first, wire);
        }
    }

    /** As after a freeze. The instance only reports that it is stuck, so its stop goes on. */
    @Test
    void a_listener_whose_handler_has_outlasted_the_term_leaves_the_commits_of_its_successor() throws Exception {
        try (SilentProxy wire = broker.newWire()) {
            Instance first = busy(start(List.of(Assigned.class), broker.propertiesThrough(wire)), 3);

            first.locks.holds().get(0).deadBy(Time.system().nanos());
            first.loseKey();

            assertReturnUndoesNothing(first, wire);
        }
    }

    private void assertReturnUndoesNothing(Instance first, SilentProxy wire) throws Exception {
        start(List.of(Assigned.class)).grant();
        soon().until(() -> broker.committedOffset(queue) == BACKLOG);

        wire.heal();
        first.handler.mayGoOn.countDown();

        Thread consumer = first.context.getBean(Assigned.class).thread;
        soon().until(() -> !consumer.isAlive());
        first.context.close();
        assertThat(broker.committedOffset(queue)).isEqualTo(BACKLOG);
    }

    @Test
    void the_key_waits_while_a_slow_broker_takes_a_premature_commit_back() throws Exception {
        try (SilentProxy wire = broker.newWire()) {
            Instance instance = busy(
                    start(List.of(Assigned.class), broker.propertiesThrough(wire)[0], "highlander.when-stuck=halt"), 3);
            FakeLocks.FakeHold hold = instance.locks.holds().get(0);
            instance.context.getBean(Assigned.class).commitsPosition = true;
            wire.silence(false, true);
            instance.handler.mayGoOn.countDown();
            soon().until(() -> broker.committedOffset(queue) == BACKLOG);

            SilentDatabase.loseKey(instance, hold);

            assertKept(hold, Duration.ofSeconds(4));
            wire.heal();
            soon().until(hold::isReleased);
            assertThat(broker.committedOffset(queue)).isEqualTo(3);
            instance.context.close();
        }
    }

    @Test
    void a_batch_is_finished() {
        assertHandover(Batches.class, 10, "spring.kafka.consumer.max-poll-records=10");
    }

    @Test
    void if_one_of_three_consumers_dies_the_restart_waits_for_another_that_works() throws Exception {
        queue = broker.backlog(BACKLOG, 3);
        Instance instance = start(List.of(Three.class));
        instance.handler.holds = 0;
        instance.handler.diesAt.set(1);
        FakeLocks.FakeHold hold = instance.grant();

        soon().until(() -> instance.singleton().state() == State.STOPPING);

        assertKept(hold);
        assertThat(instance.handler.handled).doesNotContain(0, 1);
        instance.locks.automatic();
        instance.handler.mayGoOn.countDown();
        soon().until(() -> instance.handler.handled.containsAll(numbers(0, BACKLOG)));
        assertThat(instance.failures).isNotEmpty();
    }

    @Test
    void a_container_bean_that_dies_is_restarted_and_is_told_of_the_outage_grace(CapturedOutput log) {
        Instance instance = start(List.of(ContainerBean.class));
        instance.handler.diesAt.set(3);

        instance.locks.automatic();

        soon().until(() -> instance.handler.handled.containsAll(numbers(0, BACKLOG)));
        assertThat(instance.failures).isNotEmpty();
        assertThat(log.getAll()).containsOnlyOnce("outageGrace = \"40s\"");
    }

    @Test
    void a_stop_does_not_wait_for_a_broker_that_is_away(CapturedOutput log) throws Exception {
        List<Instance> all = new ArrayList<>();
        try (KafkaBroker doomed = new KafkaBroker()) {
            all.add(busyOn(doomed, Orders.class, "spring.kafka.listener.ack-mode=batch"));
            all.add(busyOn(doomed, Orders.class, "spring.kafka.listener.ack-mode=record"));
            all.add(busyOn(doomed, Orders.class, "spring.kafka.producer.transaction-id-prefix=orders"));
            all.add(busyOn(doomed, SingleConsumer.class, "commits=never"));
            all.add(busyOn(doomed, Committing.class, "commits=first"));
        }

        all.get(0).singleton().stepDown(Duration.ofHours(1));
        all.stream().skip(1).forEach(each -> each.locks.holds().get(0).lose(Loss.DISCONNECTED));
        all.forEach(this::goOnOnceStopped);

        soon().until(() ->
                all.stream().allMatch(each -> each.locks.holds().get(0).isReleased()));
        assertThat(log.getAll()).contains("without an answer from Kafka", queue + "-0=4");
    }

    private Instance busyOn(KafkaBroker server, Class<?> listener, String property) throws Exception {
        queue = server.backlog(BACKLOG);
        List<String> properties = new ArrayList<>(server.properties());
        properties.addAll(List.of(property, "spring.kafka.consumer.properties.default.api.timeout.ms=150000"));
        properties.add("spring.kafka.producer.properties.max.block.ms=150000");
        return busy(start(List.of(listener), properties.toArray(String[]::new)), 3);
    }

    private static Instance busy(Instance instance, int number) {
        instance.handler.holds = number;
        instance.grant();
        Handler.pass(instance.handler.isHolding);
        return instance;
    }

    private void goOnOnceStopped(Instance instance) {
        Lifecycle container = Objects.requireNonNullElseGet(
                container(instance), () -> instance.context.getBean(MessageListenerContainer.class));
        soon().until(() -> !container.isRunning());
        if (container instanceof ConcurrentMessageListenerContainer<?, ?> parent) {
            soon().until(() -> parent.getContainers().stream().noneMatch(Lifecycle::isRunning));
        }
        instance.handler.mayGoOn.countDown();
    }

    @Test
    void a_listener_that_commits_its_position_skips_no_record_of_any_partition() throws Exception {
        for (String when : List.of("first", "async", "revoked")) {
            assertNothingSkipped(when, instance -> instance.singleton().stepDown(Duration.ZERO));
        }
    }

    @Test
    void a_listener_that_commits_its_position_skips_no_record_after_a_lost_key() throws Exception {
        assertNothingSkipped("first", instance -> instance.locks.holds().get(0).lose(Loss.DISCONNECTED));
    }

    private void assertNothingSkipped(String when, java.util.function.Consumer<Instance> stop) throws Exception {
        queue = broker.backlog(BACKLOG, 3);
        OwnInterceptor.hasSeenRecords = false;
        String interceptor = "spring.kafka.consumer.properties.interceptor.classes=" + OwnInterceptor.class.getName();
        Instance instance = busy(start(List.of(Committing.class), "commits=" + when, interceptor), 1);

        stop.accept(instance);
        goOnOnceStopped(instance);

        soon().until(instance.locks.holds().get(0)::isReleased);
        assertThat(instance.handler.handled).endsWith(1);
        instance.grant();
        soon().alias(when).until(() -> instance.handler.handled.containsAll(numbers(0, BACKLOG)));
        assertThat(instance.handler.handled).hasSize(BACKLOG);
        assertThat(OwnInterceptor.hasSeenRecords).isTrue();
    }

    @Test
    void the_skipped_offsets_are_logged_before_a_handler_that_hangs_can_halt_the_jvm(CapturedOutput log) {
        Instance instance = busy(start(List.of(Committing.class), "commits=first"), 3);

        instance.locks.holds().get(0).lose(Loss.DISCONNECTED);

        soon().until(() -> log.getAll().contains(queue + "-0=3"));
        instance.handler.mayGoOn.countDown();
    }

    @Test
    void a_stop_waits_for_a_rebalance_listener() {
        Instance instance = start(List.of(Committing.class), "commits=slowly");
        FakeLocks.FakeHold hold = instance.grant();
        soon().until(() -> instance.handler.handled.size() == BACKLOG);

        instance.singleton().stepDown(Duration.ofHours(1));

        Handler.pass(instance.handler.isHolding);
        assertKept(hold);
        instance.handler.mayGoOn.countDown();
        soon().until(hold::isReleased);
    }

    @Test
    void forms_that_cannot_be_protected_are_refused() {
        assertRefused("enable.auto.commit", Orders.class, "spring.kafka.consumer.enable-auto-commit=true");
        assertRefused("asyncAcks", Orders.class, "spring.kafka.listener.async-acks=true");
        assertRefused("fixTxOffsets", FixingOffsets.class);
        assertRefused("retry topics", Retried.class);
        assertRefused("CompletableFuture", Asynchronous.class);
        assertRefused("listener of its class", OfClass.class);
    }

    record Orders(Handler handler) {
        @KafkaListener(id = "orders", idIsGroup = false, topics = "${queue}")
        @ClusterSingleton("orders")
        void receive(String order) {
            handler.handle(order);
        }
    }

    /** Names its partition, so Kafka accepts its commits at any time. */
    static class Assigned {
        private final Handler handler;
        volatile Thread thread;
        volatile boolean commitsPosition;

        Assigned(Handler handler) {
            this.handler = handler;
        }

        @KafkaListener(
                id = "orders",
                idIsGroup = false,
                topicPartitions = @TopicPartition(topic = "${queue}", partitions = "0"))
        @ClusterSingleton("orders")
        void receive(String order, Consumer<?, ?> consumer) {
            thread = Thread.currentThread();
            handler.handle(order);
            if (commitsPosition) {
                consumer.commitSync();
            }
        }
    }

    public static class AllButZero implements Deserializer<String> {
        @Override
        public String deserialize(String topic, byte[] data) {
            String text = new String(data, StandardCharsets.UTF_8);
            if (text.equals("0")) {
                throw new SerializationException("on purpose");
            }
            return text;
        }
    }

    /** Keeps a blocked consumer from failing again, which would begin a new series. */
    static class Pausing extends DefaultErrorHandler {
        @Override
        public void handleOtherException(
                Exception failure, Consumer<?, ?> consumer, MessageListenerContainer container, boolean isBatch) {
            consumer.pause(consumer.assignment());
        }
    }

    static class Skipping extends DefaultErrorHandler {
        final List<Integer> skipped = new CopyOnWriteArrayList<>();

        @Override
        public void handleOtherException(
                Exception failure, Consumer<?, ?> consumer, MessageListenerContainer container, boolean isBatch) {
            RecordDeserializationException unreadable = (RecordDeserializationException) failure;
            ((KafkaConsumer<?, ?>) consumer).seek(unreadable.topicPartition(), unreadable.offset() + 1);
            skipped.add((int) unreadable.offset());
        }
    }

    record Acknowledging(Handler handler) {
        @KafkaListener(id = "orders", idIsGroup = false, topics = "${queue}")
        @ClusterSingleton("orders")
        void receive(String order, Acknowledgment acknowledgment) {
            handler.handle(order);
            acknowledgment.acknowledge();
        }
    }

    record Committing(Handler handler, Environment settings) implements ConsumerAwareRebalanceListener {
        @KafkaListener(id = "orders", idIsGroup = false, topics = "${queue}")
        @ClusterSingleton("orders")
        void receive(String order, Consumer<?, ?> consumer) {
            commitIf("first", consumer::commitSync);
            handler.handle(order);
            if (order.equals("3")) {
                commitIf("last", consumer::commitSync);
            } else if (order.equals("1")) {
                commitIf("async", consumer::commitAsync);
            }
        }

        @Override
        public void onPartitionsRevokedAfterCommit(
                Consumer<?, ?> consumer, Collection<org.apache.kafka.common.TopicPartition> partitions) {
            commitIf("revoked", consumer::commitSync);
            commitIf("slowly", handler::hold);
        }

        private void commitIf(String when, Runnable commit) {
            if (when.equals(settings.getProperty("commits"))) {
                commit.run();
            }
        }
    }

    public static final class OwnInterceptor implements ConsumerInterceptor<Object, Object> {
        static volatile boolean hasSeenRecords;

        @Override
        public ConsumerRecords<Object, Object> onConsume(ConsumerRecords<Object, Object> records) {
            hasSeenRecords = true;
            return records;
        }

        @Override
        public void onCommit(Map<org.apache.kafka.common.TopicPartition, OffsetAndMetadata> offsets) {}

        @Override
        public void configure(Map<String, ?> settings) {}

        @Override
        public void close() {}
    }

    static class SingleConsumer {
        @Bean
        @ClusterSingleton(value = "orders", outageGrace = "0")
        MessageListenerContainer orders(
                ConsumerFactory<Object, Object> consumers, Handler handler, Environment settings) {
            MessageListenerContainer container = new KafkaMessageListenerContainer<>(
                    consumers, new ContainerProperties(settings.getRequiredProperty("queue")));
            container.setAutoStartup(false);
            container.setupMessageListener((MessageListener<String, String>) order -> handler.handle(order.value()));
            return container;
        }
    }

    static class FixingOffsets {
        @Bean
        static ContainerCustomizer<Object, Object, ConcurrentMessageListenerContainer<Object, Object>> fixOffsets() {
            return container -> container.getContainerProperties().setFixTxOffsets(true);
        }

        @KafkaListener(topics = "${queue}")
        @ClusterSingleton("orders")
        void receive(String order) {}
    }

    record Ordinary(Handler handler) {
        @KafkaListener(topics = "${other}", groupId = "${other}")
        void receive(String order) {
            handler.handle(order);
        }
    }

    /** Names its partitions, because a rebalance would wait for the first handler. */
    record Two(Handler handler, Environment settings) {
        @KafkaListener(
                id = "orders",
                idIsGroup = false,
                concurrency = "2",
                properties = "max.poll.records=1",
                topicPartitions = @TopicPartition(topic = "${queue}", partitions = "0-1"))
        @ClusterSingleton("orders")
        void receive(Message<String> order, Consumer<?, ?> consumer) {
            handler.handle(order.getPayload());
            String mode = settings.getRequiredProperty("spring.kafka.listener.ack-mode");
            if (mode.equals("manual_immediate")) {
                order.getHeaders()
                        .get(KafkaHeaders.ACKNOWLEDGMENT, Acknowledgment.class)
                        .acknowledge();
            } else if (mode.equals("manual")) {
                consumer.commitSync();
            }
        }
    }

    record Three(Handler handler) {
        @KafkaListener(concurrency = "3", topicPartitions = @TopicPartition(topic = "${queue}", partitions = "0-2"))
        @ClusterSingleton("orders")
        void receive(String order) {
            handler.handle(order);
        }
    }

    record Retried(Handler handler) {
        @RetryableTopic
        @KafkaListener(topics = "${queue}")
        @ClusterSingleton("orders")
        void receive(String order) {
            handler.handle(order);
        }
    }

    @KafkaListener(topics = "${queue}")
    record OfClass(Handler handler) {
        @KafkaHandler
        @ClusterSingleton("orders")
        void receive(String order) {
            handler.handle(order);
        }
    }

    record Batches(Handler handler) {
        @KafkaListener(topics = "${queue}", batch = "true")
        @ClusterSingleton("orders")
        void receive(List<String> orders) {
            orders.forEach(handler::handle);
        }
    }

    static class Asynchronous {
        @KafkaListener(topics = "${queue}")
        @ClusterSingleton("orders")
        CompletableFuture<Void> receive(String order) {
            return new CompletableFuture<>();
        }
    }

    static class ContainerBean {
        @Bean
        @ClusterSingleton("orders")
        MessageListenerContainer orders(
                ConcurrentKafkaListenerContainerFactory<?, ?> factory, Handler handler, Environment settings) {
            MessageListenerContainer container = factory.createContainer(settings.getRequiredProperty("queue"));
            container.setAutoStartup(false);
            container.setupMessageListener((MessageListener<String, String>) order -> handler.handle(order.value()));
            return container;
        }
    }
}
