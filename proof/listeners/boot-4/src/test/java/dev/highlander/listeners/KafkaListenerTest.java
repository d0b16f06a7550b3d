package dev.highlander.listeners;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.State;
import dev.highlander.internal.request.Trouble;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.testkit.FakeLocks;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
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
import org.springframework.kafka.listener.ConcurrentMessageListenerContainer;
import org.springframework.kafka.listener.MessageListener;
import org.springframework.kafka.listener.MessageListenerContainer;

class KafkaListenerTest extends ListenerContract {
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

    /** As {@code CommonContainerStoppingErrorHandler} does. */
    @Override
    Trouble.Kind stopOnPurpose(Lifecycle container) {
        ((MessageListenerContainer) container).stopAbnormally(() -> {});
        return Trouble.Kind.STOPPED_BY_ERROR;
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
        Instance instance;
        FakeLocks.FakeHold hold;
        try (KafkaBroker doomed = new KafkaBroker()) {
            queue = doomed.backlog(BACKLOG);
            instance = start(List.of(Orders.class), doomed.properties().toArray(String[]::new));
            instance.handler.holds = 3;
            hold = instance.grant();
            Handler.pass(instance.handler.isHolding);
        }

        instance.singleton().stepDown(Duration.ofHours(1));
        soon().until(() -> !container(instance).isRunning());
        instance.handler.mayGoOn.countDown();

        soon().until(hold::isReleased);
        assertThat(log.getAll()).contains("without an answer from Kafka");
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
