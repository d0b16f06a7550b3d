package dev.highlander.spring.internal.messaging.pollers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.State;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Loss;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.LeaderRoles;
import dev.highlander.spring.Log;
import dev.highlander.spring.Refusals;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Shutdown;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.integration.annotation.InboundChannelAdapter;
import org.springframework.integration.annotation.Poller;
import org.springframework.integration.annotation.ServiceActivator;
import org.springframework.integration.channel.QueueChannel;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.core.MessageSource;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.dsl.IntegrationFlowBuilder;
import org.springframework.integration.dsl.SourcePollingChannelAdapterSpec;
import org.springframework.integration.endpoint.MessageProducerSupport;
import org.springframework.integration.endpoint.SourcePollingChannelAdapter;
import org.springframework.integration.leader.event.OnRevokedEvent;
import org.springframework.messaging.support.GenericMessage;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.util.function.ThrowingSupplier;

/** Flows, inbound adapters and roles of Spring Integration. */
@Tag("thorough")
class InboundFlowTest {
    private static final Key ORDERS = Key.of("orders");

    private final FakeLocks locks = FakeLocks.withLease(Time.system(), new Lease(Duration.ofMinutes(10)));
    private final Rows rows = new Rows();

    @Test
    void a_flow_polls_only_with_its_key_and_finishes_its_poll() {
        assertFinishesItsRows(Polling.class);
    }

    @Test
    void a_source_with_the_annotation_for_adapters_finishes_its_poll() {
        assertFinishesItsRows(AnnotatedSource.class);
    }

    @Test
    void an_adapter_with_a_thread_of_its_own_finishes_its_rows() {
        assertFinishesItsRows(Pushing.class);
    }

    @Test
    void a_role_finishes_its_poll() {
        assertFinishesItsRows(InRole.class);
    }

    @Test
    void a_source_that_waits_for_the_answer_to_its_claim_finishes_its_poll() {
        assertFinishesItsRows(Claiming.class);
    }

    @Test
    void a_source_whose_channel_spring_creates_later_finishes_its_poll() {
        assertFinishesItsRows(WithLateChannel.class);
    }

    @Test
    void a_channel_that_is_created_later_is_checked_too() {
        application(WithLateChannel.class)
                .withPropertyValues("late=queue")
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("QueueChannel passes"));
    }

    private void assertFinishesItsRows(Class<?> flow) {
        application(flow).run(context -> {
            soon().during(Duration.ofMillis(200)).until(() -> locks.waiting(ORDERS) == 1);
            assertThat(rows.polls).hasValue(0);
            FakeLocks.FakeHold hold = locks.grant(ORDERS);
            soon().until(() -> rows.isBusy);

            singleton(context).stepDown(Duration.ZERO);

            soon().until(() -> singleton(context).state() != State.RUNNING);
            soon().during(Duration.ofMillis(2500)).failFast(hold::isReleased).until(() -> true);
            rows.mayGoOn.countDown();
            soon().until(() -> hold.isReleased() && locks.waiting(ORDERS) == 1);
            assertThat(rows.handled).containsExactly(1, 2, 3);

            locks.grant(ORDERS);
            soon().until(() -> rows.handled.size() >= 6);
        });
    }

    @Test
    void a_poll_is_interrupted_before_a_lost_key_would_halt_the_jvm() {
        assertInterruptedAfterLoss(Polling.class);
    }

    @Test
    void the_poll_of_a_role_is_interrupted_before_a_lost_key_would_halt_the_jvm() {
        assertInterruptedAfterLoss(InRole.class);
    }

    private void assertInterruptedAfterLoss(Class<?> flow) {
        application(flow).run(context -> {
            soon().until(() -> locks.waiting(ORDERS) == 1);
            FakeLocks.FakeHold hold = locks.grant(ORDERS);
            soon().until(() -> rows.isBusy);

            hold.deadBy(Time.system().nanos());
            hold.lose(Loss.DISCONNECTED);

            soon().until(hold::isReleased);
            assertThat(rows.handled).isEmpty();
        });
    }

    @Test
    void a_poll_that_outlasts_the_grace_is_interrupted_only_when_the_key_is_lost() {
        locks.automatic();
        application(WithShortGrace.class).run(context -> {
            soon().until(() -> rows.isBusy && singleton(context).isRunning());
            FakeLocks.FakeHold hold = locks.holds().get(0);
            singleton(context).stepDown(Duration.ofHours(1));
            soon().failFast(hold::isReleased).until(() -> singleton(context).state() == State.STUCK);

            hold.lose(Loss.DISCONNECTED);

            soon().until(hold::isReleased);
        });
    }

    @Test
    void a_role_is_revoked_after_its_grace_but_keeps_its_key_until_the_poll_has_ended() {
        locks.automatic();
        application(InRoleWithLongPoll.class).run(context -> {
            InRoleWithLongPoll role = context.getBean(InRoleWithLongPoll.class);
            soon().until(() -> rows.isBusy);
            FakeLocks.FakeHold hold = locks.holds().get(0);

            singleton(context).stepDown(Duration.ofHours(1));

            soon().until(() -> role.isRevoked);
            soon().during(Duration.ofMillis(500)).failFast(hold::isReleased).until(() -> true);
            role.pollEnds.complete(0);
            soon().until(hold::isReleased);
        });
    }

    @Test
    void a_flow_does_not_poll_after_a_start_of_the_context_or_if_highlander_is_off() {
        for (boolean enabled : List.of(true, false)) {
            application(Polling.class)
                    .withPropertyValues("highlander.enabled=" + enabled)
                    .run(context -> {
                        context.start();

                        SourcePollingChannelAdapter adapter = context.getBean(SourcePollingChannelAdapter.class);
                        soon().during(Duration.ofMillis(200)).until(() -> !enabled || !adapter.isRunning());
                        assertThat(rows.polls).hasValue(0);
                    });
        }
    }

    @Test
    void a_source_that_waits_for_a_message_does_not_keep_the_key() {
        assertReleases(Blocking.class);
    }

    @Test
    void a_source_that_is_parked_does_not_keep_the_key() {
        assertReleases(Parked.class);
    }

    @Test
    void a_source_that_blocks_in_a_read_does_not_keep_the_key() {
        assertReleases(Reading.class);
    }

    @Test
    void a_poll_that_waits_for_room_in_a_queue_does_not_keep_the_key() {
        rows.mayGoOn.countDown();
        assertReleases(WithFullQueue.class);
        assertThat(rows.handled)
                .as("all rows but the one that fits into the queue")
                .contains(9);
    }

    private void assertReleases(Class<?> flow) {
        locks.automatic();
        application(flow).run(context -> {
            soon().until(() -> rows.isBusy);

            singleton(context).stepDown(Duration.ofHours(1));

            soon().until(locks.holds().get(0)::isReleased);
        });
    }

    @Test
    void a_flow_that_cannot_be_protected_is_refused_if_it_would_run_everywhere() {
        Refusals.assertRefused(application(WithoutSource.class), "does not begin with", "Move");
        Refusals.assertRefused(application(WithExecutor.class), "ExecutorChannel", "autoStartup(false)");
        Refusals.assertRefused(application(Reactive.class), "ReactiveStreamsConsumer", "autoStartup(false)");
    }

    @Test
    void the_refusal_of_a_method_of_a_flow_leads_to_the_bean_of_its_source() {
        Refusals.assertRefused(application(PollingMethod.class), "@InboundChannelAdapter", "MessageSource");
        Refusals.assertRefused(application(HandlingMethod.class), "@ServiceActivator", "MessageSource");
    }

    @EnableIntegration
    static class PollingMethod {
        @ClusterSingleton("orders")
        @InboundChannelAdapter(channel = "nullChannel", poller = @Poller(fixedDelay = "10"))
        public String next() {
            return "order";
        }
    }

    @EnableIntegration
    static class HandlingMethod {
        @ClusterSingleton("orders")
        @ServiceActivator(inputChannel = "fetched")
        public void handle(String order) {}
    }

    @Test
    void a_flow_gets_a_warning_if_it_does_not_start_by_itself() {
        locks.automatic();
        rows.mayGoOn.countDown();
        try (Log log = Log.of("dev.highlander.spring")) {
            application(WithExecutor.class)
                    .withPropertyValues("manual=true")
                    .run(context -> soon().until(() -> rows.isBusy));

            assertThat(log.all()).anyMatch(line -> line.contains("ExecutorChannel"));
        }
    }

    private ApplicationContextRunner application(Class<?> flow) {
        return Fakes.complete()
                .withPropertyValues("highlander.when-stuck=report")
                .withBean(FakeLocks.class, () -> locks)
                .withBean(Rows.class, () -> rows)
                .withUserConfiguration(Integration.class, flow);
    }

    private static Singleton singleton(ApplicationContext context) {
        return context.getBean(Highlander.class).singletons().get(0);
    }

    private static ConditionFactory soon() {
        return await().atMost(Duration.ofMinutes(2));
    }

    static final class Rows {
        final AtomicInteger polls = new AtomicInteger();
        final List<Object> handled = new CopyOnWriteArrayList<>();
        final CountDownLatch mayGoOn = new CountDownLatch(1);
        volatile boolean isBusy;

        List<Integer> poll() {
            polls.incrementAndGet();
            return List.of(1, 2, 3);
        }

        boolean handle(Object row) {
            isBusy = true;
            try {
                mayGoOn.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            return handled.add(row);
        }

        IntegrationFlowBuilder polled(Consumer<SourcePollingChannelAdapterSpec> settings) {
            return IntegrationFlow.fromSupplier(
                    this::poll, settings.andThen(adapter -> adapter.poller(poller -> poller.fixedDelay(10))));
        }

        IntegrationFlow handling(IntegrationFlowBuilder source) {
            return source.split().handle(row -> handle(row.getPayload())).get();
        }
    }

    @EnableIntegration
    static class Integration {
        @Bean
        IntegrationFlow downstream(Rows rows) {
            return rows.handling(IntegrationFlow.from("batches"));
        }
    }

    static class Polling {
        @Bean
        @ClusterSingleton("orders")
        IntegrationFlow orders(Rows rows) {
            return rows.handling(rows.polled(adapter -> {}));
        }
    }

    static class WithShortGrace {
        @Bean
        @ClusterSingleton(value = "orders", grace = "100ms")
        IntegrationFlow orders(Rows rows) {
            return rows.handling(rows.polled(adapter -> {}));
        }
    }

    static class Claiming {
        @Bean
        @ClusterSingleton("orders")
        IntegrationFlow orders(Rows rows) {
            return IntegrationFlow.fromSupplier(
                            () -> rows.poll().stream().filter(rows::handle).toList(),
                            adapter -> adapter.poller(poller -> poller.fixedDelay(10)))
                    .nullChannel();
        }
    }

    static class WithLateChannel {
        @Bean
        @ClusterSingleton("orders")
        @InboundChannelAdapter(channel = "late", poller = @Poller(fixedDelay = "10"))
        MessageSource<?> orders(Rows rows) {
            return () -> new GenericMessage<>(rows.poll());
        }

        @Bean
        QueueChannel queue() {
            return new QueueChannel();
        }

        /** Acts after Highlander's beans, as Spring Integration does if Boot configures it. */
        @Bean
        static BeanDefinitionRegistryPostProcessor lastBean(
                ConfigurableListableBeanFactory beans, Environment settings) {
            SmartInitializingSingleton creator =
                    () -> beans.registerAlias(settings.getProperty("late", "batches"), "late");
            return registry -> registry.registerBeanDefinition(
                    "creator", new RootBeanDefinition(SmartInitializingSingleton.class, () -> creator));
        }
    }

    static class Blocking {
        @Bean
        @ClusterSingleton("orders")
        IntegrationFlow orders(Rows rows) {
            ThrowingSupplier<Object> take = () -> {
                rows.isBusy = true;
                return new LinkedBlockingQueue<>().take();
            };
            return IntegrationFlow.fromSupplier(take, adapter -> adapter.poller(poller -> poller.fixedDelay(10)))
                    .nullChannel();
        }
    }

    static class Parked {
        @Bean
        @ClusterSingleton(value = "orders", grace = "1s")
        IntegrationFlow orders(Rows rows) {
            return IntegrationFlow.fromSupplier(
                            () -> rows.handle(0), adapter -> adapter.poller(poller -> poller.fixedDelay(10)))
                    .nullChannel();
        }
    }

    static class Reading {
        @Bean
        @ClusterSingleton(value = "orders", grace = "1s")
        IntegrationFlow orders(Rows rows) {
            return IntegrationFlow.fromSupplier(
                            () -> read(rows), adapter -> adapter.poller(poller -> poller.fixedDelay(10)))
                    .nullChannel();
        }

        private static int read(Rows rows) {
            rows.isBusy = true;
            try (Pipe.SourceChannel silent = Pipe.open().source()) {
                return silent.read(ByteBuffer.allocate(1));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    static class WithFullQueue {
        @Bean
        ThreadPoolTaskScheduler taskScheduler() {
            ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
            scheduler.setPoolSize(2);
            return scheduler;
        }

        @Bean
        @ClusterSingleton("orders")
        IntegrationFlow orders(Rows rows) {
            return rows.polled(adapter -> adapter.autoStartup(false))
                    .transform(few -> List.of(1, 2, 3, 4, 5, 6, 7, 8, 9, 10))
                    .split()
                    .channel(channels -> channels.queue(1))
                    .handle(
                            row -> rows.handle(row.getPayload()),
                            consumer -> consumer.poller(
                                    poller -> poller.fixedDelay(500).maxMessagesPerPoll(1)))
                    .get();
        }
    }

    static class Reactive {
        @Bean
        @ClusterSingleton("orders")
        IntegrationFlow orders(Rows rows) {
            return rows.polled(adapter -> {})
                    .handle(row -> rows.handle(row.getPayload()), consumer -> consumer.reactive())
                    .get();
        }
    }

    static class WithoutSource {
        @Bean
        @ClusterSingleton("orders")
        IntegrationFlow orders(Rows rows) {
            return rows.handling(IntegrationFlow.from("requests"));
        }
    }

    static class WithExecutor {
        @Bean
        @ClusterSingleton("orders")
        IntegrationFlow orders(Rows rows, Environment settings) {
            return rows.handling(rows.polled(adapter -> adapter.autoStartup(!settings.containsProperty("manual")))
                    .channel(channels -> channels.executor(task -> new Thread(task).start())));
        }
    }

    static class AnnotatedSource {
        @Bean
        @ClusterSingleton("orders")
        @InboundChannelAdapter(channel = "batches", poller = @Poller(fixedDelay = "10"))
        MessageSource<?> orders(Rows rows) {
            return () -> new GenericMessage<>(rows.poll());
        }
    }

    static class Pushing {
        @Bean
        @ClusterSingleton("orders")
        MessageProducerSupport orders(Rows rows) {
            MessageProducerSupport adapter = new MessageProducerSupport() {
                @Override
                protected void doStart() {
                    new Thread(() -> sendMessage(new GenericMessage<>(rows.poll()))).start();
                }
            };
            adapter.setOutputChannelName("batches");
            return adapter;
        }
    }

    static class InRole {
        @Bean
        ChildSpec leader(LeaderRoles roles) {
            return roles.role("orders");
        }

        @Bean
        IntegrationFlow orders(Rows rows) {
            return rows.handling(rows.polled(adapter -> adapter.role("orders").autoStartup(false)));
        }
    }

    static class InRoleWithLongPoll {
        final CompletableFuture<Integer> pollEnds = new CompletableFuture<>();
        volatile boolean isRevoked;

        @Bean
        ChildSpec leader(LeaderRoles roles) {
            return roles.role("orders").shutdown(Shutdown.grace(Duration.ofMillis(100)));
        }

        @Bean
        IntegrationFlow orders(Rows rows) {
            return rows.polled(adapter -> adapter.role("orders").autoStartup(false))
                    .handle(batch -> {
                        rows.isBusy = true;
                        pollEnds.join();
                    })
                    .get();
        }

        @EventListener(OnRevokedEvent.class)
        void revoked() {
            isRevoked = true;
        }
    }
}
