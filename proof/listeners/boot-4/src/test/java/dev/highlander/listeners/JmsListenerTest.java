package dev.highlander.listeners;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.highlander.Highlander;
import dev.highlander.Request;
import dev.highlander.Term;
import dev.highlander.drills.fault.SilentProxy;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.testkit.FakeLocks;
import jakarta.jms.ConnectionFactory;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.mockito.Mockito;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.annotation.JmsListenerConfigurer;
import org.springframework.jms.config.DefaultJmsListenerContainerFactory;
import org.springframework.jms.config.JmsListenerEndpointRegistrar;
import org.springframework.jms.config.JmsListenerEndpointRegistry;
import org.springframework.jms.config.SimpleJmsListenerContainerFactory;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.jms.listener.DefaultMessageListenerContainer;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.util.ClassUtils;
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

    /** Only the broker does that, after several deliveries. */
    @Override
    void discardFailures(Lifecycle container) {}

    @Override
    void useTransactions(Lifecycle container, PlatformTransactionManager transactions) {
        ((DefaultMessageListenerContainer) container).setTransactionManager(transactions);
    }

    /** Spring JMS commits its session first, unless both are in one JTA transaction. */
    @Override
    boolean acknowledgesAfterCommit() {
        return false;
    }

    @Test
    void cut_items_block_only_their_own_acknowledgement() {
        assertCutItemsSpareOtherHandlers(
                Orders.class,
                "spring.jms.listener.min-concurrency=2",
                "spring.jms.listener.max-concurrency=2",
                "queue=" + queue + "?consumer.prefetchSize=1");
    }

    @Test
    void retries_outlive_a_silent_database() {
        assertRetriesOutliveSilence(retried());
    }

    @Test
    void a_listener_is_not_at_work_while_it_reconnects() {
        try (SilentProxy wire = broker().newWire()) {
            Instance instance = start(List.of(singleton()), broker().propertiesThrough(wire));
            instance.grant();
            soon().until(instance::isAtWork);

            wire.refuse();
            wire.reset(true);

            soon().until(instance::isNotReceiving);
            wire.heal();
            soon().until(instance::isAtWork);
            instance.context.close();
        }
    }

    @Test
    void no_message_is_lost_if_it_is_acknowledged_on_receipt() {
        assertHandover(Orders.class, 4, "spring.jms.listener.session.transacted=false");
    }

    @Test
    void retries_end_with_the_key(CapturedOutput log) {
        assertRetriesEnd(retried());

        assertThat(log.getAll()).doesNotContain("covers all attempts");
    }

    @Test
    void retries_go_on_if_the_message_is_acknowledged(CapturedOutput log) {
        Instance instance = loseKeyInSecondAttempt(retried(), "spring.jms.listener.session.transacted=false");

        assertThat(instance.handler.handled).startsWith(0);
        assertThat(log.getAll()).containsOnlyOnce("covers all attempts");
    }

    private static Class<?> retried() {
        assumeFalse(SpringBootVersion.getVersion().startsWith("3."), "It needs Spring Framework 7.");
        return ClassUtils.resolveClassName("dev.highlander.listeners.RetriedOrders", null);
    }

    @Test
    void a_stop_waits_for_an_error_handler() {
        Instance instance = start(List.of(Orders.class));
        instance.handler.maxFailures = 1;
        ((DefaultMessageListenerContainer) container(instance)).setErrorHandler(failure -> instance.handler.hold());

        assertKeptAfterLoss(instance);
    }

    @Test
    void a_consumer_that_is_left_behind_returns_its_next_message() throws Exception {
        queue = broker.backlog(0);
        Instance first = start(List.of(Orders.class), "spring.jms.listener.receive-timeout=3m");
        // A shared connection would be stopped, and so deliver nothing.
        ((DefaultMessageListenerContainer) container(first)).setCacheLevel(DefaultMessageListenerContainer.CACHE_NONE);
        FakeLocks.FakeHold hold = first.grant();
        soon().until(() -> broker.hasConsumer(queue));

        first.loseKey();

        assertStopsWithoutBroker(hold);
        first.context.getBean(JmsTemplate.class).convertAndSend(queue, "0");
        Instance second = start(List.of(Orders.class));
        second.grant();
        soon().until(() -> second.handler.handled.contains(0));
        assertThat(first.handler.handled).isEmpty();
    }

    @Test
    void a_mock_claims_no_key_but_a_spy_without_a_container_is_refused() {
        assertThat(startWithReplaced(Mockito.mock(Proxied.class)).locks.claimed())
                .isZero();

        assertThatThrownBy(() -> startWithReplaced(Mockito.spy(Proxied.class)))
                .hasStackTraceContaining("default endpoint registry");
    }

    /** Registers a finished object, as {@code @MockitoBean} does. */
    private Instance startWithReplaced(Object listener) {
        return start(new SpringApplicationBuilder(Application.class)
                .initializers(context -> context.getBeanFactory().registerSingleton("orders", listener)));
    }

    @Test
    void a_refreshed_listener_is_refused_for_its_scope() {
        assertRefused("@RefreshScope", Refreshed.class);
    }

    @Test
    void a_listener_can_be_kept_off_an_instance_or_paused() throws InterruptedException {
        Instance noCandidate = start(List.of(Orders.class), "highlander.candidate=false");
        assertThat(start(List.of(Conditional.class)).locks.claimed()).isZero();
        Instance paused = start(List.of(Orders.class));
        FakeLocks.FakeHold hold = paused.grant();
        soon().until(() -> paused.handler.handled.size() == BACKLOG);

        var _ = paused.context.getBean(Highlander.class).request(Request.pause(ORDERS));

        soon().until(() -> hold.isReleased() && !container(paused).isRunning());
        assertThat(noCandidate.locks.waiting(ORDERS)).isZero();
    }

    @Test
    void only_a_listener_without_a_key_of_its_own_gets_a_warning_in_an_annotated_class(CapturedOutput log) {
        Instance instance = start(List.of(AnnotatedClass.class));

        assertThat(log.getAll()).containsOnlyOnce("runs on every instance").contains("method everywhere");
        assertThat(container(instance).isRunning()).isFalse();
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

    @ConditionalOnProperty("listens")
    @Import(Orders.class)
    static class Conditional {}

    @Scope(value = "refresh", proxyMode = ScopedProxyMode.TARGET_CLASS)
    static class Refreshed {
        @JmsListener(destination = "${queue}")
        @ClusterSingleton("orders")
        void receive(String order) {}
    }

    @EnableScheduling
    @ClusterSingleton("jobs")
    static class AnnotatedClass {
        @Scheduled(fixedDelay = 1000)
        void store() {}

        @JmsListener(destination = "other")
        void everywhere(String order) {}

        @JmsListener(id = "orders", destination = "${queue}")
        @ClusterSingleton("orders")
        void receive(String order) {}
    }
}
