package dev.highlander.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Loss;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;

/** Code that was written for the leader events of Spring Integration. */
class LeaderRolesTest {
    private static final Key REPORTS = Key.of("reports");

    private final Ran ran = new Ran();
    private final FakeLocks locks = FakeLocks.withLease(Time.system(), Lease.DEFAULT);
    private final ApplicationContextRunner application = Fakes.on(locks)
            .withConfiguration(AutoConfigurations.of(HighlanderIntegrationAutoConfiguration.class))
            .withBean(Ran.class, () -> ran)
            .withUserConfiguration(Reports.class);

    @Test
    void a_role_is_granted_with_the_key_and_revoked_before_the_key_is_given_up() {
        application.run(context -> {
            await().atMost(Duration.ofMinutes(2)).until(() -> locks.waiting(REPORTS) == 1);
            FakeLocks.FakeHold hold = locks.grant(REPORTS);
            assertThat(ran.next()).isEqualTo("granted reports, leader: true");
            context.getBean(Reports.class).hold = hold;

            context.close();

            assertThat(ran.next()).isEqualTo("revoked reports, key released: false");
            assertThat(hold.isReleased()).isTrue();
        });
    }

    @Test
    void a_role_ends_with_its_key() {
        application.run(context -> {
            await().atMost(Duration.ofMinutes(2)).until(() -> locks.waiting(REPORTS) == 1);
            context.getBean(Reports.class).hold = locks.grant(REPORTS);
            assertThat(ran.next()).startsWith("granted");

            locks.lose(REPORTS, Loss.DISCONNECTED);

            assertThat(ran.next()).startsWith("revoked");
            assertThat(context.getBean(Reports.class).leadership.isLeader()).isFalse();
        });
    }

    @Test
    void a_leader_can_yield() {
        locks.automatic();
        application.run(context -> {
            assertThat(ran.next()).startsWith("granted");
            assertThat(Highlander.find(REPORTS).orElseThrow().awaitRunning(Duration.ofMinutes(2)))
                    .isTrue();

            context.getBean(Reports.class).leadership.yield();

            assertThat(ran.next()).startsWith("revoked");
            await().atMost(Duration.ofMinutes(2))
                    .until(() -> locks.holds().get(0).isReleased());
            assertThat(context.getBean(Reports.class).ledAtRevocation).isFalse();
            assertThat(Highlander.find(REPORTS).orElseThrow().standingAside().orElse(Duration.ZERO))
                    .isLessThanOrEqualTo(Duration.ofSeconds(5));
        });
    }

    /** Even if the application has an executor for its events, the listeners must hear of the end before the key is released. */
    @Test
    void listeners_are_told_at_once_even_if_other_events_wait_for_a_thread() {
        SimpleApplicationEventMulticaster later = new SimpleApplicationEventMulticaster();
        later.setTaskExecutor(event -> {});
        application
                .withBean("applicationEventMulticaster", SimpleApplicationEventMulticaster.class, () -> later)
                .run(context -> {
                    await().atMost(Duration.ofMinutes(2)).until(() -> locks.waiting(REPORTS) == 1);
                    context.getBean(Reports.class).hold = locks.grant(REPORTS);
                    assertThat(Highlander.find(REPORTS).orElseThrow().awaitRunning(Duration.ofMinutes(2)))
                            .isTrue();
                    assertThat(ran.isEmpty()).isFalse();
                    assertThat(ran.next()).isEqualTo("granted reports, leader: true");

                    context.close();

                    assertThat(ran.isEmpty()).isFalse();
                    assertThat(ran.next()).isEqualTo("revoked reports, key released: false");
                });
    }

    @Configuration(proxyBeanMethods = false)
    static class Reports {
        private final Ran ran;
        private volatile Context leadership;
        private volatile FakeLocks.FakeHold hold;
        private volatile boolean ledAtRevocation;

        Reports(Ran ran) {
            this.ran = ran;
        }

        @Bean
        static ChildSpec leader(LeaderRoles roles) {
            return roles.role("reports");
        }

        @EventListener
        void on(OnGrantedEvent event) {
            leadership = event.getContext();
            ran.tell("granted " + event.getRole() + ", leader: " + leadership.isLeader());
        }

        @EventListener
        void on(OnRevokedEvent event) {
            ledAtRevocation = event.getContext().isLeader();
            ran.tell("revoked " + event.getRole() + ", key released: " + (hold != null && hold.isReleased()));
        }
    }
}
