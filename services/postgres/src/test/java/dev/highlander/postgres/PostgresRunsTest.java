package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Key;
import dev.highlander.postgres.PostgresRuns.Run;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

final class PostgresRunsTest {
    private static final Key KEY = Key.of("report");

    @Test
    void a_run_without_an_exit_status_is_read_as_it_was_written() throws Exception {
        try (Nodes nodes = new Nodes()) {
            Nodes.awaitReady(nodes.open(nodes.builder("a").ledger()));
            PostgresRuns runs = new PostgresRuns(DatabaseUrl.parse(nodes.server.url()), nodes.namespace);

            runs.add(KEY, 71, "a", null, Duration.ofSeconds(3), OptionalInt.empty(), false);
            runs.add(KEY, 72, "a", null, Duration.ofSeconds(3), OptionalInt.of(0), true);

            assertThat(runs.ofTerms(List.of(71L, 72L)))
                    .filteredOn(run -> run.key().equals(KEY))
                    .extracting(Run::status)
                    .containsExactlyInAnyOrder(OptionalInt.empty(), OptionalInt.of(0));
        }
    }
}
