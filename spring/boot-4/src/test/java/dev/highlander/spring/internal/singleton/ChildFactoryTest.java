package dev.highlander.spring.internal.singleton;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.lock.Lease;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.LeaderRoles;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.task.VirtualThreadTaskExecutor;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.dsl.Pollers;

/** The graces and threads that each kind of bean gets. */
class ChildFactoryTest {
    private static final String VIRTUAL = "spring.threads.virtual.enabled=true";
    private static final Optional<Duration> OF_COMPONENT = Optional.of(Duration.ofSeconds(40));

    private final ApplicationContextRunner application =
            Fakes.complete().withBean(FakeLocks.class, () -> FakeLocks.withLease(Time.system(), Lease.DEFAULT));

    @Test
    void each_attribute_besides_the_key_has_a_row() {
        assertThat(AttributeTable.ROWS.stream().map(AttributeTable.Row::attribute))
                .containsExactlyInAnyOrderElementsOf(Stream.of(ClusterSingleton.class.getDeclaredMethods())
                        .map(Method::getName)
                        .filter(name -> !name.equals("value"))
                        .toList());
    }

    @Test
    void flows_and_only_roles_with_pollers_have_the_graces_of_a_component() {
        application.withUserConfiguration(Flows.class).run(context -> {
            assertThat(child(context, "flow").outageGrace()).isEqualTo(OF_COMPONENT);
            assertThat(child(context, "polling").outageGrace()).isEqualTo(OF_COMPONENT);
            assertThat(child(context, "polling").shutdown())
                    .isEqualTo(child(context, "flow").shutdown());
            assertThat(child(context, "plain").outageGrace()).isEmpty();
        });
    }

    @Test
    void a_loop_on_a_virtual_thread_has_only_the_outage_grace_that_it_states() {
        application.withBean(Loops.class).withPropertyValues(VIRTUAL).run(context -> {
            assertThat(child(context, "loop").outageGrace()).isEmpty();
            assertThat(child(context, "fast").outageGrace()).contains(Duration.ZERO);
        });
    }

    @Test
    void each_loop_on_a_virtual_thread_adds_one_carrier() {
        ApplicationContextRunner loops = application.withBean(Loops.class).withPropertyValues(VIRTUAL);
        loops.run(first -> {
            int before = carriers();

            loops.withPropertyValues("key=one-more")
                    .run(second -> assertThat(carriers()).isEqualTo(before + 1));
        });
    }

    private static int carriers() {
        new VirtualThreadTaskExecutor().execute(() -> {});
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getClass().getSimpleName().equals("CarrierThread"))
                .mapToInt(carrier -> ((ForkJoinWorkerThread) carrier).getPool().getParallelism())
                .findAny()
                .orElseThrow();
    }

    private static ChildSpec child(ConfigurableApplicationContext context, String id) {
        return SingletonBeans.find(
                        context.getBeanFactory(), context.getBean(Highlander.class), Duration.ofSeconds(30), false)
                .singletons()
                .stream()
                .map(SingletonBean::child)
                .filter(child -> child.id().equals(id))
                .findAny()
                .orElseThrow();
    }

    static class Loops {
        @ClusterSingleton("${key:loop}")
        void loop() {}

        @ClusterSingleton(value = "fast", outageGrace = "0")
        void fast() {}
    }

    @EnableIntegration
    static class Flows {
        @Bean
        ChildSpec plain(LeaderRoles roles) {
            return roles.role("plain");
        }

        @Bean
        ChildSpec polling(LeaderRoles roles) {
            return roles.role("polling");
        }

        @Bean
        IntegrationFlow inRole() {
            return IntegrationFlow.fromSupplier(
                            () -> 1,
                            adapter -> adapter.poller(Pollers.fixedDelay(10))
                                    .role("polling")
                                    .autoStartup(false))
                    .nullChannel();
        }

        @Bean
        @ClusterSingleton("flow")
        IntegrationFlow flow() {
            return IntegrationFlow.fromSupplier(() -> 1, adapter -> adapter.poller(Pollers.fixedDelay(10)))
                    .nullChannel();
        }
    }
}
