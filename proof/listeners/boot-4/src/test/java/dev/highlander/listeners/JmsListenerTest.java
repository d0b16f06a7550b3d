package dev.highlander.listeners;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.Term;
import dev.highlander.spring.ClusterSingleton;
import jakarta.jms.ConnectionFactory;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.annotation.JmsListenerConfigurer;
import org.springframework.jms.config.DefaultJmsListenerContainerFactory;
import org.springframework.jms.config.JmsListenerEndpointRegistrar;
import org.springframework.jms.config.JmsListenerEndpointRegistry;
import org.springframework.jms.config.SimpleJmsListenerContainerFactory;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.util.backoff.FixedBackOff;

class JmsListenerTest extends ListenerContract {
    private static JmsBroker broker;

    @BeforeAll
    static void startBroker() throws Exception {
        broker = new JmsBroker();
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
        return instance.context.getBean(JmsListenerEndpointRegistry.class).getListenerContainer("orders");
    }

    @Test
    void no_message_is_lost_if_it_is_acknowledged_on_receipt() {
        assertHandover(Orders.class, 4, "spring.jms.listener.session.transacted=false");
    }

    @Test
    void a_listener_behind_a_proxy_works_with_several_consumers() {
        Instance instance = start(List.of(Proxied.class));
        assertThat(AopUtils.isAopProxy(instance.context.getBean(Proxied.class))).isTrue();
        assertThat(container(instance).isRunning()).isFalse();

        instance.grant();

        soon().until(() -> instance.handler.handled.containsAll(numbers(0, BACKLOG)));
    }

    @Test
    void a_container_that_gives_up_on_its_broker_has_failed() throws Exception {
        JmsBroker doomed = new JmsBroker();
        queue = doomed.backlog(1);
        Instance instance = start(
                List.of(Orders.class, OneAttempt.class), doomed.properties().toArray(String[]::new));
        instance.grant();
        soon().until(() -> !instance.handler.handled.isEmpty());

        doomed.close();

        soon().until(() -> !instance.failures.isEmpty());
    }

    @Test
    void a_subscription_that_is_not_durable_gets_a_warning(CapturedOutput log) {
        start(List.of(Orders.class));
        start(List.of(Orders.class), "spring.jms.pub-sub-domain=true");

        assertThat(log.getAll()).containsOnlyOnce("subscription ends with its consumer");
    }

    @Test
    void an_instance_that_processes_no_listeners_leaves_the_key_to_others() {
        Instance instance = start(
                List.of(Orders.class),
                "spring.autoconfigure.exclude=org.springframework.boot.jms.autoconfigure.JmsAutoConfiguration,"
                        + "org.springframework.boot.autoconfigure.jms.JmsAutoConfiguration");

        assertThat(instance.context.getBean(Highlander.class).singletons()).isEmpty();
    }

    @Test
    void forms_that_cannot_be_protected_are_refused() {
        assertRefused("caches consumers", CachedConsumers.class, "spring.jms.cache.consumers=true");
        assertRefused("receiveTimeout", Orders.class, "spring.jms.listener.receive-timeout=0");
        assertRefused("several listener annotations", Twice.class);
        assertRefused("SimpleMessageListenerContainer", OtherContainer.class);
        assertRefused("default endpoint registry", OwnRegistry.class);
        assertRefused("can't take a Term", WithTerm.class);
    }

    record Orders(Handler handler) {
        @JmsListener(id = "orders", destination = "${queue}")
        @ClusterSingleton("orders")
        void receive(String order) {
            handler.handle(order);
        }
    }

    record Ordinary(Handler handler) {
        @JmsListener(destination = "${other}")
        void receive(String order) {
            handler.handle(order);
        }
    }

    record Twice(Handler handler) {
        @JmsListener(destination = "one")
        @JmsListener(destination = "two")
        @ClusterSingleton("orders")
        void receive(String order) {
            handler.handle(order);
        }
    }

    static class WithTerm {
        @JmsListener(destination = "${queue}")
        @ClusterSingleton("orders")
        void receive(String order, Term term) {}
    }

    @EnableAsync
    static class Proxied {
        @Autowired
        private Handler handler;

        @JmsListener(id = "orders", destination = "${queue}", concurrency = "3-3")
        @ClusterSingleton("orders")
        void receive(String order) {
            handler.handle(order);
        }

        @Async
        void needsProxy() {}
    }

    static class OneAttempt {
        @Bean
        DefaultJmsListenerContainerFactory jmsListenerContainerFactory(ConnectionFactory connections) {
            var factory = new DefaultJmsListenerContainerFactory();
            factory.setConnectionFactory(connections);
            factory.setBackOff(new FixedBackOff(10, 1));
            return factory;
        }
    }

    /** Has its own factory, because that of Boot may bypass the cache. */
    @Import({Orders.class, OneAttempt.class})
    static class CachedConsumers {}

    @Import(Orders.class)
    static class OtherContainer {
        @Bean
        SimpleJmsListenerContainerFactory jmsListenerContainerFactory(ConnectionFactory connections) {
            var factory = new SimpleJmsListenerContainerFactory();
            factory.setConnectionFactory(connections);
            return factory;
        }
    }

    @Import(Orders.class)
    static class OwnRegistry implements JmsListenerConfigurer {
        @Override
        public void configureJmsListeners(JmsListenerEndpointRegistrar registrar) {
            registrar.setEndpointRegistry(new JmsListenerEndpointRegistry());
        }
    }
}
