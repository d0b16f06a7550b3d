package dev.highlander.spring.internal.singleton;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.testkit.ManualTime;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** On which instances a singleton should run. */
class PlacementOfBeansTest {
    private final ManualTime time = ManualTime.running();
    private final FakeLocks locks = FakeLocks.withoutLease(time).automatic();

    @Test
    void an_instance_that_is_not_a_candidate_shows_a_singleton_and_never_claims_its_key() {
        Fakes.on(locks)
                .withBean(Relay.class)
                .withPropertyValues("highlander.candidate=false", "homes=node")
                .run(context -> {
                    time.advance(Duration.ofMinutes(1));
                    assertThat(locks.claimed()).isZero();
                    assertThat(context.getBean(Highlander.class).singletons())
                            .singleElement()
                            .matches(singleton -> !singleton.isCandidate());
                });
    }

    @Test
    void an_instance_that_is_not_preferred_first_waits_for_those_that_are() {
        Fakes.on(locks)
                .withBean(Relay.class)
                .withPropertyValues("homes=web-1, web-2")
                .run(context -> {
                    time.advance(Duration.ofSeconds(1));
                    assertThat(locks.claimed()).isZero();

                    time.advance(Duration.ofSeconds(2));
                    Singleton relay = Highlander.find("relay").orElseThrow();
                    assertThat(relay.awaitRunning(Duration.ofMinutes(1))).isTrue();
                });
    }

    @Test
    void a_preferred_instance_starts_at_once() {
        Fakes.on(locks)
                .withBean(Relay.class)
                .withPropertyValues("homes=web-1, node")
                .run(context -> {
                    Singleton relay = Highlander.find("relay").orElseThrow();
                    assertThat(relay.awaitRunning(Duration.ofMinutes(1))).isTrue();
                });
    }

    static class Relay {
        @ClusterSingleton(value = "relay", preferredNodes = "${homes}")
        void loop() throws InterruptedException {
            new CountDownLatch(1).await();
        }
    }
}
