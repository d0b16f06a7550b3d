package dev.highlander.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.web.client.RestClient;

/** Spring's ahead-of-time processing evaluates conditions in the build, so these tests change a property after that evaluation. */
@Tag("slow")
class AheadOfTimeTest {
    private final FakeLocks locks = FakeLocks.withoutLease(Time.system()).automatic();

    private static ApplicationContextRunner deployedWith(String property) {
        return Fakes.complete()
                .withInitializer(context -> context.addBeanFactoryPostProcessor(
                        beans -> TestPropertyValues.of(property).applyTo(context)));
    }

    @Test
    void an_instance_that_is_switched_off_needs_no_lock_service_and_is_healthy() {
        deployedWith("highlander.enabled=false").withBean(Relay.class).run(context -> {
            assertThat(context.getBean(Highlander.class).singletons()).isEmpty();
            assertThat(context.getBean(LocksHealth.class).report().up()).isTrue();
        });
    }

    @Test
    void an_instance_that_is_switched_off_publishes_no_metrics() {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        deployedWith("highlander.enabled=false")
                .withBean(SimpleMeterRegistry.class, () -> registry)
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    assertThat(registry.find("highlander.ready").meters()).isEmpty();
                });
    }

    @Test
    void an_instance_that_is_switched_off_runs_nothing_on_the_locks_of_the_application() {
        deployedWith("highlander.enabled=false")
                .withBean(FakeLocks.class, () -> locks)
                .withBean(HighlanderCustomizer.class, () -> highlander -> highlander.candidate(true))
                .run(context -> {
                    try (Singleton relay = context.getBean(Highlander.class).run("relay", term -> {})) {
                        assertThat(relay.isCandidate()).isFalse();
                    }
                });
    }

    @Test
    void an_instance_that_is_switched_off_starts_no_bean_on_the_highlander_of_the_application() {
        deployedWith("highlander.enabled=false")
                .withBean("own", Highlander.class, () -> Highlander.with(locks))
                .withBean(Relay.class)
                .run(context -> assertThat(context.getBean(Highlander.class).singletons())
                        .isEmpty());
    }

    @Test
    void an_address_lets_clients_call_singletons() {
        deployedWith("highlander.address=http://127.0.0.1:8080")
                .withBean(FakeLocks.class, () -> locks)
                .withBean(RestClient.Builder.class, () -> RestClient.builder())
                .run(context -> context.getBean(RestClient.Builder.class)
                        .requestInterceptors(all -> assertThat(all).hasSize(1)));
    }

    @Test
    void the_build_keeps_the_customizer_that_a_later_address_needs() {
        Fakes.complete()
                .withPropertyValues("spring.aot.processing=true")
                .withBean(FakeLocks.class, () -> locks)
                .run(context -> assertThat(context).hasBean("highlanderRestTemplateCustomizer"));
    }

    @Test
    void a_singleton_is_refused_if_the_build_had_highlander_switched_off() {
        Refusals.assertRefused(
                deployedWith("highlander.enabled=true")
                        .withPropertyValues("highlander.enabled=false")
                        .withBean("relay", Relay.class),
                "The bean \"relay\"",
                "highlander.enabled=true");
    }

    @Test
    void a_switch_that_can_no_longer_take_effect_gets_a_warning() {
        assertWarning("highlander.enabled", true);
        assertWarning("highlander.abort-connections", true);
        assertWarning("highlander.abort-connections", false);
    }

    private static void assertWarning(String property, boolean deployed) {
        try (Log log = Log.of("dev.highlander.spring")) {
            deployedWith(property + "=" + deployed)
                    .withPropertyValues(property + "=" + !deployed)
                    .withBean(FakeLocks.class, () -> FakeLocks.withoutLease(Time.system()))
                    .run(context -> assertThat(context).hasNotFailed());

            assertThat(log.all()).filteredOn(line -> line.startsWith(property)).hasSize(1);
        }
    }

    static class Relay {
        @ClusterSingleton("relay")
        void relay() throws InterruptedException {
            new Ran().untilInterrupted("relay");
        }
    }
}
