package dev.highlander.spring.internal.scheduled;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.Term;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.internal.health.NodeHealth;
import dev.highlander.internal.reservation.ReservationStatus.Kind;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.Ran;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.scheduling.annotation.Scheduled;

@Tag("thorough")
class OutlastTest {
    @Test
    void scheduled_methods_reserve_for_the_time_of_their_attribute_or_else_of_the_property() {
        PostgresServer server = PostgresServer.shared(18);
        Ran ran = new Ran();
        Fakes.plain()
                .withPropertyValues(
                        "highlander.postgres.url=" + server.url(server.newDatabase()),
                        "highlander.postgres.ledger=true",
                        "highlander.when-stuck=report",
                        "highlander.outlast=1h30m")
                .withBean(Ran.class, () -> ran)
                .withUserConfiguration(ScheduledFixture.Scheduling.class, Jobs.class)
                .run(context -> assertThat(List.of(ran.next(), ran.next(), ran.next()))
                        .containsExactlyInAnyOrder("plain 90", "own 5", "off 0"));
    }

    @Test
    void a_loop_reserves_its_outage_grace_on_a_node_without_jobs() {
        PostgresServer server = PostgresServer.shared(18);
        Fakes.plain()
                .withPropertyValues(
                        "highlander.postgres.url=" + server.url(server.newDatabase()),
                        "highlander.when-stuck=report",
                        "feed.grace=40s")
                .withUserConfiguration(Feed.class)
                .run(context -> {
                    Singleton feed =
                            context.getBean(Highlander.class).singletons().get(0);
                    await().atMost(2, TimeUnit.MINUTES).until(() -> NodeHealth.reservationOf(feed) == Kind.RESERVED);
                });
    }

    @Test
    void a_scheduled_method_with_an_outage_grace_is_refused() {
        Fakes.on(FakeLocks.withoutLease(Time.system()))
                .withUserConfiguration(ScheduledFixture.Scheduling.class, JobWithOutageGrace.class)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("outlast"));
    }

    static class Feed {
        @ClusterSingleton(value = "feed", outageGrace = "${feed.grace}")
        void read() throws InterruptedException {
            Thread.currentThread().join();
        }
    }

    static class JobWithOutageGrace {
        @Scheduled(fixedRate = 1000)
        @ClusterSingleton(value = "job", outageGrace = "40s")
        void run() {}
    }

    record Jobs(Ran ran) {
        @Scheduled(fixedRate = 1, timeUnit = TimeUnit.HOURS)
        @ClusterSingleton("plain")
        void plain(Term term) {
            tell(term);
        }

        @Scheduled(fixedRate = 1, timeUnit = TimeUnit.HOURS)
        @ClusterSingleton(value = "own", outlast = "5m")
        void own(Term term) {
            tell(term);
        }

        @Scheduled(fixedRate = 1, timeUnit = TimeUnit.HOURS)
        @ClusterSingleton(value = "off", outlast = "0")
        void off(Term term) {
            tell(term);
        }

        private void tell(Term term) {
            ran.tell(term.key() + " " + term.remaining().toMinutes());
        }
    }
}
