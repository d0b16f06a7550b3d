package dev.highlander.spring.internal.singleton;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.State;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.HighlanderIntegrationAutoConfiguration;
import dev.highlander.spring.LeaderRoles;
import dev.highlander.spring.Log;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.Order;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;

/**
 * The start or stop of a lifecycle bean may fail half-way, and so may one listener of a role. Neither bean nor role may go on after
 * its key is released, beside the copy of the next instance.
 */
@Tag("slow")
class FailedStopTest {
    private static final Key KEY = Key.of("orders");

    private final FakeLocks locks = FakeLocks.withLease(Time.system(), Lease.DEFAULT);

    private FakeLocks.FakeHold grant() {
        await().atMost(Duration.ofMinutes(2)).until(() -> locks.waiting(KEY) == 1);
        return locks.grant(KEY);
    }

    private static void stepDown() throws InterruptedException {
        Singleton singleton = Highlander.find(KEY).orElseThrow();
        assertThat(singleton.awaitRunning(Duration.ofMinutes(2))).isTrue();
        singleton.stepDown(Duration.ofHours(1));
    }

    @Test
    void a_lifecycle_whose_start_fails_is_stopped_before_its_key_is_released() {
        Fakes.on(locks).withBean(Consumer.class).run(context -> {
            Consumer consumer = context.getBean(Consumer.class);
            consumer.failsToStart = true;

            FakeLocks.FakeHold hold = grant();

            await().atMost(Duration.ofMinutes(2)).until(hold::isReleased);
            assertThat(consumer.isRunning()).isFalse();
        });
    }

    @Test
    void a_lifecycle_whose_stop_fails_keeps_its_key_while_it_runs() {
        Fakes.on(locks).withBean(Consumer.class).run(context -> {
            Consumer consumer = context.getBean(Consumer.class);
            FakeLocks.FakeHold hold = grant();
            consumer.failsToStop = true;
            try (Log log = Log.of("dev.highlander.spring")) {
                stepDown();

                assertThat(log.awaits("Its key is kept")).contains(Consumer.class.getName());
                assertThat(hold.isReleased()).isFalse();
            }
            consumer.running = false;
            await().atMost(Duration.ofMinutes(2)).until(hold::isReleased);
        });
    }

    @Test
    void a_role_that_was_granted_in_part_is_revoked_before_its_key_is_released() {
        Fakes.on(locks)
                .withConfiguration(AutoConfigurations.of(HighlanderIntegrationAutoConfiguration.class))
                .withUserConfiguration(Role.class)
                .run(context -> {
                    Role role = context.getBean(Role.class);
                    role.grantFails = true;

                    FakeLocks.FakeHold hold = grant();

                    await().atMost(Duration.ofMinutes(2)).until(hold::isReleased);
                    assertThat(role.leads).isFalse();
                });
    }

    @Test
    void all_listeners_hear_that_a_role_is_revoked_even_if_one_fails() {
        Fakes.on(locks)
                .withConfiguration(AutoConfigurations.of(HighlanderIntegrationAutoConfiguration.class))
                .withUserConfiguration(Role.class)
                .run(context -> {
                    Role role = context.getBean(Role.class);
                    role.revocationFails = true;
                    FakeLocks.FakeHold hold = grant();

                    stepDown();

                    await().atMost(Duration.ofMinutes(2)).until(hold::isReleased);
                    assertThat(role.leads).isFalse();
                    assertThat(Highlander.find(KEY).orElseThrow().state()).isNotEqualTo(State.STUCK);
                });
    }

    /** Fails with a part of it running. */
    @ClusterSingleton("orders")
    static class Consumer implements Lifecycle {
        volatile boolean running;
        volatile boolean failsToStart;
        volatile boolean failsToStop;

        @Override
        public void start() {
            running = true;
            if (failsToStart) {
                throw new IllegalStateException("on purpose");
            }
        }

        @Override
        public void stop() {
            if (failsToStop) {
                throw new IllegalStateException("on purpose");
            }
            running = false;
        }

        @Override
        public boolean isRunning() {
            return running;
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Role {
        volatile boolean leads;
        volatile boolean grantFails;
        volatile boolean revocationFails;

        @Bean
        static ChildSpec leader(LeaderRoles roles) {
            return roles.role("orders");
        }

        @EventListener
        @Order(1)
        void lead(OnGrantedEvent event) {
            leads = true;
        }

        @EventListener
        @Order(2)
        void granted(OnGrantedEvent event) {
            if (grantFails) {
                throw new IllegalStateException("on purpose");
            }
        }

        @EventListener
        @Order(1)
        void revoked(OnRevokedEvent event) {
            if (revocationFails) {
                throw new IllegalStateException("on purpose");
            }
        }

        @EventListener
        @Order(2)
        void follow(OnRevokedEvent event) {
            leads = false;
        }
    }
}
