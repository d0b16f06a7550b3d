package dev.highlander.spring.internal.scheduled;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Term;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.Ran;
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
