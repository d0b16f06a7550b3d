package dev.highlander.listeners;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.spring.ClusterSingleton;
import dev.highlander.testkit.FakeLocks;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.amqp.core.AmqpAdmin;
import org.springframework.amqp.rabbit.annotation.Queue;
import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.amqp.rabbit.listener.RabbitListenerEndpointRegistry;
import org.springframework.amqp.rabbit.listener.SimpleMessageListenerContainer;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.context.Lifecycle;

@Tag("drills")
class RabbitListenerTest extends ListenerContract {
    private static RabbitBroker broker;

    @BeforeAll
    static void startBroker(@TempDir Path folder) throws IOException {
        broker = new RabbitBroker(folder);
        broker.awaitReady();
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
        return instance.context.getBean(RabbitListenerEndpointRegistry.class).getListenerContainer("orders");
    }

    /** This container works until Highlander notices it. */
    @Override
    void assertHandledWithoutKey(List<Integer> handled) {}

    @Test
    void a_batch_is_finished() {
        assertHandover(
                Batches.class,
                10,
                "spring.rabbitmq.listener.simple.consumer-batch-enabled=true",
                "spring.rabbitmq.listener.simple.batch-size=10");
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
        assertRefused("NONE", Orders.class, "spring.rabbitmq.listener.simple.acknowledge-mode=none");
        assertRefused("DirectMessageListenerContainer", Orders.class, "spring.rabbitmq.listener.type=direct");
    }

    record Orders(Handler handler) {
        @RabbitListener(id = "orders", queues = "${queue}")
        @ClusterSingleton("orders")
        void receive(String order) {
            handler.handle(order);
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
        @RabbitListener(queues = "${queue}", batch = "true")
        @ClusterSingleton("orders")
        void receive(List<String> orders) {
            orders.forEach(handler::handle);
        }
    }
}
