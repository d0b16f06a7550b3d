package dev.highlander.spring.internal.scheduled;

import static dev.highlander.spring.internal.scheduled.ScheduledFixture.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.State;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.internal.health.NodeHealth;
import dev.highlander.internal.reservation.ReservationStatus.Kind;
import dev.highlander.job.JobSpec;
import dev.highlander.job.Schedule;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Shutdown;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cloud.context.scope.refresh.RefreshScopeRefreshedEvent;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.context.support.SimpleThreadScope;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.scheduling.annotation.Scheduled;

/** The close of a context gives up the reservations of the singletons that it will close, and nothing else gives them up. */
@Tag("thorough")
class ReservationsAtTheCloseTest {
    private static ApplicationContextRunner application() {
        PostgresServer server = PostgresServer.shared(18);
        return Fakes.plain()
                .withPropertyValues(
                        "highlander.postgres.url=" + server.url(server.newDatabase()),
                        "highlander.postgres.ledger=true",
                        "highlander.when-stuck=report")
                .withBean("feed", ChildSpec.class, () -> component("feed"));
    }

    @Test
    void reservations_end_before_the_first_listener_of_the_close_and_the_work_goes_on() {
        SlowListener slow = new SlowListener(new CompletableFuture<>());
        application().withBean(SlowListener.class, () -> slow).run(context -> {
            Highlander highlander = context.getBean(Highlander.class);
            startEndlessRun(highlander);
            Thread closing = new Thread(context::close);
            try (Singleton own = highlander.start(component("own"))) {
                awaitReserved(highlander, "feed", "run", "own");

                closing.start();

                awaitReserved(highlander, "own");
                assertThat(highlander.singletons())
                        .hasSize(3)
                        .contains(own)
                        .allMatch(each -> each.state() == State.RUNNING);
            } finally {
                slow.end().complete(null);
                closing.join();
            }
        });
    }

    @Test
    void work_that_survives_a_child_context_a_refresh_and_a_stop_stays_reserved() {
        application()
                .withInitializer(context -> context.getBeanFactory().registerScope("refresh", new SimpleThreadScope()))
                .withUserConfiguration(ScheduledFixture.Scheduling.class, Reminder.class)
                .run(context -> {
                    Highlander highlander = context.getBean(Highlander.class);
                    startEndlessRun(highlander);

                    Fakes.plain()
                            .withParent(context)
                            .withBean("inner", ChildSpec.class, () -> component("inner"))
                            .run(child -> awaitReserved(highlander, "feed", "run", "inner"));
                    awaitReserved(highlander, "feed", "run");

                    TestPropertyValues.of("reminder.cron=* * * * * *").applyTo(context);
                    context.publishEvent(new RefreshScopeRefreshedEvent());
                    awaitReserved(highlander, "feed", "run", "reminder");

                    context.stop();
                    context.start();
                    awaitReserved(highlander, "feed", "run", "reminder");
                });
    }

    private static ChildSpec component(String key) {
        return ChildSpec.component(key, () -> {}, () -> {});
    }

    private static void startEndlessRun(Highlander highlander) {
        JobSpec job = JobSpec.of("run", Schedule.fixedDelay(Duration.ofSeconds(1)), run -> {
            Thread.currentThread().join();
        });
        highlander.start(highlander.jobs("run", job).shutdown(Shutdown.grace(Duration.ofMillis(100))));
    }

    private static void awaitReserved(Highlander highlander, String... keys) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(reservedKeys(highlander)).containsExactlyInAnyOrder(keys));
    }

    private static List<String> reservedKeys(Highlander highlander) {
        return highlander.singletons().stream()
                .filter(each -> NodeHealth.reservationOf(each) == Kind.RESERVED)
                .map(each -> each.key().toString())
                .toList();
    }

    record SlowListener(CompletableFuture<Void> end) {
        @EventListener(ContextClosedEvent.class)
        @Order(Ordered.HIGHEST_PRECEDENCE)
        void delayTheClose() {
            end.join();
        }
    }

    @Scope(value = "refresh", proxyMode = ScopedProxyMode.TARGET_CLASS)
    static class Reminder {
        @Scheduled(cron = "${reminder.cron:0 0 0 29 2 *}")
        @ClusterSingleton(value = "reminder", grace = "100ms")
        public void remind() throws InterruptedException {
            Thread.currentThread().join();
        }
    }
}
