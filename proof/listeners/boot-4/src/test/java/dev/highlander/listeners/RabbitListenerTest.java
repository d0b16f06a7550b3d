package dev.highlander.listeners;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import dev.highlander.State;
import dev.highlander.drills.fault.SilentProxy;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.testkit.FakeLocks;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.amqp.core.AmqpAdmin;
import org.springframework.amqp.core.AmqpTemplate;
import org.springframework.amqp.core.QueueBuilder;
import org.springframework.amqp.rabbit.annotation.Queue;
import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.amqp.rabbit.config.ContainerCustomizer;
import org.springframework.amqp.rabbit.connection.ConnectionFactory;
import org.springframework.amqp.rabbit.listener.AsyncConsumerStoppedEvent;
import org.springframework.amqp.rabbit.listener.RabbitListenerEndpointRegistry;
import org.springframework.amqp.rabbit.listener.SimpleMessageListenerContainer;
import org.springframework.amqp.rabbit.transaction.RabbitTransactionManager;
import org.springframework.amqp.support.AmqpHeaders;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

class RabbitListenerTest extends ListenerContract {
    private static final String SIMPLE = "spring.rabbitmq.listener.simple.";

    @AutoClose
    private static RabbitBroker broker;

    @BeforeAll
    static void startBroker(@TempDir Path folder) throws IOException {
        broker = new RabbitBroker(folder);
        broker.awaitReady();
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
        return instance.context.getBean(RabbitListenerEndpointRegistry.class).getListenerContainer("orders");
    }

    /** This container works until Highlander notices it. */
    @Override
    void assertHandledWithoutKey(List<Integer> handled) {}

    @Override
    void discardFailures(Lifecycle container) {
        ((SimpleMessageListenerContainer) container).setDefaultRequeueRejected(false);
    }

    @Override
    void useTransactions(Lifecycle container, PlatformTransactionManager transactions) {
        ((SimpleMessageListenerContainer) container).setTransactionManager(transactions);
        ((SimpleMessageListenerContainer) container).setChannelTransacted(true);
    }

    @Test
    void a_batch_outlives_a_silent_database() {
        assertSwallowingLosesNothing(Batches.class, SIMPLE + "consumer-batch-enabled=true", SIMPLE + "batch-size=10");
    }

    @Test
    void retries_outlive_a_silent_database() {
        assertRetriesOutliveSilence(Orders.class, SIMPLE + "retry.enabled=true");
    }

    @Test
    void cut_items_block_only_their_own_acknowledgement() {
        assertCutItemsSpareOtherHandlers(Orders.class, SIMPLE + "concurrency=2", SIMPLE + "prefetch=1");
    }

    @Test
    void cut_items_block_only_their_own_acknowledgement_by_hand() {
        assertCutItemsSpareOtherHandlers(
                Acknowledging.class,
                SIMPLE + "concurrency=2",
                SIMPLE + "prefetch=1",
                SIMPLE + "acknowledge-mode=manual");
    }

    @Test
    void a_handler_that_was_cut_off_cannot_acknowledge_by_hand() {
        assertSwallowingLosesNothing(Acknowledging.class, SIMPLE + "acknowledge-mode=manual");
    }

    @Test
    void a_batch_is_finished() {
        assertHandover(Batches.class, 10, SIMPLE + "consumer-batch-enabled=true", SIMPLE + "batch-size=10");
    }

    @Test
    void messages_that_share_an_acknowledgement_are_finished() {
        assertHandover(Orders.class, 10, SIMPLE + "batch-size=10", "grace=10m");
    }

    @Test
    void messages_that_share_an_acknowledgement_return_if_the_grace_runs_out() {
        Instance first = start(List.of(Orders.class), SIMPLE + "batch-size=10", "grace=100ms");
        first.handler.holds = 3;
        FakeLocks.FakeHold hold = first.grant();
        Handler.pass(first.handler.isHolding);

        first.singleton().stepDown(Duration.ofHours(1));

        soon().until(() -> !((SimpleMessageListenerContainer) container(first)).isActive());
        Instance second = start(List.of(Orders.class));
        assertKept(hold, Duration.ofSeconds(3));
        first.handler.mayGoOn.countDown();
        soon().until(hold::isReleased);
        assertThat(first.handler.handled).isEqualTo(numbers(0, 4));
        second.grant();
        soon().until(() -> second.handler.handled.containsAll(numbers(0, BACKLOG)));
    }

    @Test
    void a_batch_that_is_filling_returns_to_the_broker() {
        Instance first = start(
                List.of(Batches.class, PatientBatches.class),
                SIMPLE + "consumer-batch-enabled=true",
                SIMPLE + "batch-size=20",
                SIMPLE + "default-requeue-rejected=false");
        FakeLocks.FakeHold hold = first.grant();
        soon().until(() -> first.handler.handled.size() == 20);

        first.singleton().stepDown(Duration.ofHours(1));

        soon().until(() -> !((SimpleMessageListenerContainer) container(first)).isActive());
        first.context.getBean(AmqpTemplate.class).convertAndSend(queue, Integer.toString(BACKLOG));
        assertStopsWithoutBroker(hold);
        Instance second = start(List.of(Orders.class));
        second.grant();
        soon().until(() -> second.handler.handled.containsAll(numbers(20, BACKLOG + 1)));
        assertThat(first.handler.handled).isEqualTo(numbers(0, 20));
    }

    @Test
    void idle_consumers_end_while_another_still_works() {
        Instance instance = start(List.of(Orders.class), SIMPLE + "concurrency=3", SIMPLE + "prefetch=1");
        List<Object> events = new CopyOnWriteArrayList<>();
        instance.context.addApplicationListener(events::add);
        instance.handler.holds = 0;
        FakeLocks.FakeHold hold = instance.grant();
        soon().until(() ->
                instance.singleton().state() == State.RUNNING && instance.handler.handled.size() == BACKLOG - 1);

        instance.singleton().stepDown(Duration.ofHours(1));

        soon().atMost(Duration.ofMinutes(1)) // before the handler gives up by itself
                .until(() -> events.stream()
                                .filter(AsyncConsumerStoppedEvent.class::isInstance)
                                .count()
                        == 2);
        assertThat(hold.isReleased()).isFalse();
    }

    /** The queue drops a message that returns three times, and Boot's recoverer drops one that has used up its attempts. */
    @Test
    void retries_end_with_the_key_and_the_message_returns(CapturedOutput log) throws Exception {
        queue = broker.backlog(BACKLOG, Map.of("x-queue-type", "quorum", "x-delivery-limit", 2));

        assertRetriesEnd(Orders.class, SIMPLE + "retry.enabled=true", SIMPLE + "default-requeue-rejected=false");

        assertThat(log.getAll()).doesNotContain("covers all attempts");
    }

    @Test
    void retries_go_on_if_the_handler_may_have_acknowledged(CapturedOutput log) {
        Instance instance =
                loseKeyInSecondAttempt(Orders.class, SIMPLE + "retry.enabled=true", SIMPLE + "acknowledge-mode=manual");

        assertThat(instance.handler.handled).containsExactly(0);
        assertThat(log.getAll()).containsOnlyOnce("covers all attempts");
    }

    @Test
    void a_single_active_consumer_keeps_the_order_in_a_cut() throws Exception {
        queue = broker.backlog(BACKLOG, Map.of("x-single-active-consumer", true));
        try (SilentProxy wire = broker.newWire()) {
            Instance first = start(List.of(Orders.class), broker.propertiesThrough(wire)[0], SIMPLE + "prefetch=10");
            first.handler.holds = 0;
            FakeLocks.FakeHold hold = first.grant();
            Handler.pass(first.handler.isHolding);
            wire.silence(true, true);
            first.loseKey();
            first.handler.mayGoOn.countDown();
            assertStopsWithoutBroker(hold);
            Instance second = start(List.of(Orders.class));
            second.grant();
            soon().until(() -> second.singleton().state() == State.RUNNING);

            wire.reset(true); // as the broker does after missed heartbeats

            soon().until(() -> second.handler.handled.size() == BACKLOG);
            assertThat(second.handler.handled).isSorted();
        }
    }

    @Test
    void with_a_prefetch_of_one_handovers_do_not_use_up_a_delivery_limit() throws Exception {
        queue = broker.backlog(BACKLOG, Map.of("x-queue-type", "quorum", "x-delivery-limit", 1));
        List<Integer> handled = new ArrayList<>();
        for (int last : List.of(3, 15, BACKLOG - 1)) {
            Instance instance = start(List.of(Orders.class), SIMPLE + "prefetch=1");
            instance.handler.holds = last;
            FakeLocks.FakeHold hold = instance.grant();
            Handler.pass(instance.handler.isHolding);
            instance.singleton().stepDown(Duration.ofHours(1));
            soon().until(() -> !((SimpleMessageListenerContainer) container(instance)).isActive());
            instance.handler.mayGoOn.countDown();
            soon().until(hold::isReleased);
            handled.addAll(instance.handler.handled);
        }
        assertThat(handled).isEqualTo(numbers(0, BACKLOG));
    }

    @Test
    void a_stop_waits_for_an_error_handler() {
        Instance instance = start(List.of(Orders.class));
        instance.handler.maxFailures = 1;
        ((SimpleMessageListenerContainer) container(instance)).setErrorHandler(failure -> instance.handler.hold());

        assertKeptAfterLoss(instance);
    }

    @Test
    void a_stop_waits_for_the_commit_of_the_containers_transaction() {
        Instance instance = start(List.of(Committing.class));
        var transactions = new RabbitTransactionManager(instance.context.getBean(ConnectionFactory.class));
        transactions.setTransactionSynchronization(RabbitTransactionManager.SYNCHRONIZATION_ALWAYS);
        ((SimpleMessageListenerContainer) container(instance)).setTransactionManager(transactions);

        assertKeptAfterLoss(instance);
    }

    @Test
    void a_container_that_loses_its_queue_has_failed() {
        Instance instance = start(List.of(Orders.class));
        instance.grant();
        soon().until(() -> instance.handler.handled.size() == BACKLOG);

        instance.context.getBean(AmqpAdmin.class).deleteQueue(queue);

        soon().until(() -> !instance.failures.isEmpty());
    }

    @Test
    void a_listener_is_not_at_work_while_another_consumer_is_exclusive() {
        Instance first = start(List.of(Orders.class));
        ((SimpleMessageListenerContainer) container(first)).setExclusive(true);
        first.grant();
        soon().until(first::isAtWork);
        Instance second = start(List.of(Orders.class));

        second.grant();

        soon().until(second.singleton()::isRunning);
        soon().during(Duration.ofSeconds(3)).failFast(second::isAtWork).until(() -> true);
        first.context.close();
        soon().until(second::isAtWork);
    }

    @Test
    void a_single_active_consumer_is_at_work_only_after_its_first_message() throws Exception {
        queue = broker.backlog(BACKLOG, SingleActive.ARGUMENTS);
        Instance first = start(List.of(Orders.class, SingleActive.class));
        first.grant();
        soon().until(first::isAtWork);
        Instance second = start(List.of(Orders.class, SingleActive.class));

        second.grant();

        soon().during(Duration.ofSeconds(3)).failFast(second::isAtWork).until(second::isNotReceiving);
    }

    @Test
    void a_short_shutdown_timeout_interrupts_the_handler() {
        Instance instance = start(List.of(Orders.class));
        ((SimpleMessageListenerContainer) container(instance)).setShutdownTimeout(100);
        instance.handler.holds = 0;
        FakeLocks.FakeHold hold = instance.grant();
        Handler.pass(instance.handler.isHolding);

        instance.singleton().stepDown(Duration.ofHours(1));

        soon().atMost(Duration.ofMinutes(1)).until(hold::isReleased); // before the handler gives up by itself
    }

    @Test
    void an_anonymous_queue_gets_a_warning(CapturedOutput log) {
        start(List.of(Orders.class));
        start(List.of(Anonymous.class));

        assertThat(log.getAll()).containsOnlyOnce("subscription ends with its consumer");
    }

    @Test
    void forms_that_cannot_be_protected_are_refused() {
        assertRefused("NONE", Orders.class, SIMPLE + "acknowledge-mode=none");
        assertRefused("DirectMessageListenerContainer", Orders.class, "spring.rabbitmq.listener.type=direct");
    }

    record Orders(Handler handler) {
        @RabbitListener(id = "orders", queues = "${queue}")
        @ClusterSingleton(value = "orders", grace = "${grace:}")
        void receive(String order) {
            handler.handle(order);
        }
    }

    record Acknowledging(Handler handler) {
        @RabbitListener(id = "orders", queues = "${queue}")
        @ClusterSingleton("orders")
        void receive(String order, Channel channel, @Header(AmqpHeaders.DELIVERY_TAG) long tag) throws IOException {
            handler.handle(order);
            channel.basicAck(tag, false);
        }
    }

    record Ordinary(Handler handler) {
        @RabbitListener(queues = "${other}")
        void receive(String order) {
            handler.handle(order);
        }
    }

    record Anonymous(Handler handler) {
        @RabbitListener(queuesToDeclare = @Queue)
        @ClusterSingleton("orders")
        void receive(String order) {
            handler.handle(order);
        }
    }

    record Batches(Handler handler) {
        @RabbitListener(id = "orders", queues = "${queue}", batch = "true")
        @ClusterSingleton("orders")
        void receive(List<String> orders) {
            orders.forEach(handler::handle);
        }
    }

    static class SingleActive {
        static final Map<String, Object> ARGUMENTS = Map.of("x-single-active-consumer", true);

        @Bean
        org.springframework.amqp.core.Queue queue(@Value("${queue}") String name) {
            return QueueBuilder.durable(name).withArguments(ARGUMENTS).build();
        }
    }

    static class PatientBatches {
        @Bean
        ContainerCustomizer<SimpleMessageListenerContainer> longTimeout() {
            return container ->
                    container.setReceiveTimeout(Duration.ofMinutes(3).toMillis());
        }
    }

    record Committing(Handler handler) implements TransactionSynchronization {
        @RabbitListener(id = "orders", queues = "${queue}")
        @ClusterSingleton("orders")
        void receive(String order) {
            TransactionSynchronizationManager.registerSynchronization(this);
        }

        @Override
        public void beforeCommit(boolean readOnly) {
            handler.hold();
        }
    }
}
