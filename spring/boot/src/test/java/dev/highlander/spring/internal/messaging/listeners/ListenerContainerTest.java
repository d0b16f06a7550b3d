package dev.highlander.spring.internal.messaging.listeners;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.amqp.core.AcknowledgeMode;
import org.springframework.amqp.listener.MessageRejectedWhileStoppingException;
import org.springframework.amqp.rabbit.config.RetryInterceptorBuilder;
import org.springframework.amqp.rabbit.listener.SimpleMessageListenerContainer;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.jms.connection.SingleConnectionFactory;
import org.springframework.jms.listener.DefaultMessageListenerContainer;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.listener.ConcurrentMessageListenerContainer;
import org.springframework.kafka.listener.ContainerProperties;

/**
 * Reads each private field that the adapters need, without a broker. It is not in the modules of the lines, because Boot 3 would configure
 * these libraries in their other tests.
 */
class ListenerContainerTest {
    @Test
    void the_settings_of_kafka_are_read() {
        assertThat(wrapAndStop(kafka(Map.of())).unprotectedReason()).isEmpty();
        assertThat(wrapAndStop(kafka(Map.of("enable.auto.commit", true))).unprotectedReason())
                .isPresent();
    }

    private static Object kafka(Map<String, Object> settings) {
        return new ConcurrentMessageListenerContainer<>(
                new DefaultKafkaConsumerFactory<>(settings), new ContainerProperties("orders"));
    }

    @Test
    void the_settings_of_jms_are_read() {
        var connections = new SingleConnectionFactory();
        var container = new DefaultMessageListenerContainer();
        container.setConnectionFactory(connections);
        container.setTaskExecutor(Runnable::run);
        ListenerContainer adapter = wrapAndStop(container);
        assertThat(adapter.unprotectedReason()).isEmpty();

        container.setReceiveTimeout(0);
        assertThat(adapter.unprotectedReason().orElseThrow().why()).contains("receiveTimeout");
        connections.setClientId("shop");
        assertThat(adapter.unprotectedReason().orElseThrow().why()).contains("clientId");
    }

    @Test
    void the_settings_of_rabbit_are_read() {
        var container = new SimpleMessageListenerContainer();
        container.setAdviceChain(RetryInterceptorBuilder.stateless().build());
        var adapter = (RabbitContainer) wrapAndStop(container);
        assertThat(adapter.unprotectedReason()).isEmpty();
        assertThat(adapter.retriesWithoutKey()).isFalse();
        assertThat(adapter.refusal()).isInstanceOf(MessageRejectedWhileStoppingException.class);

        container.setAcknowledgeMode(AcknowledgeMode.NONE);
        assertThat(adapter.unprotectedReason()).isPresent();
        assertThat(adapter.retriesWithoutKey()).isTrue();
    }

    private static ListenerContainer wrapAndStop(Object container) {
        var beans = new DefaultListableBeanFactory();
        beans.registerSingleton("environment", new StandardEnvironment());
        ListenerContainer adapter =
                ListenerLibrary.wrapContainer(container, beans).orElseThrow();
        adapter.stop();
        return adapter;
    }
}
