package dev.highlander.postgres.internal.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Phase;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Key;
import dev.highlander.postgres.Nodes;
import dev.highlander.postgres.PostgresLocks;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two applications that claim one key exclude each other. Both must say so, or one waits for ever and nobody knows why. */
class ApplicationsThatShareAKeyTest {
    private static final Key RELAY = Key.of("relay");

    @Test
    @Tag("thorough")
    void nodes_on_a_real_server_report_it_in_their_condition() throws Exception {
        try (Nodes nodes = new Nodes()) {
            PostgresLocks first = nodes.open(nodes.builder("a").application("orders"));
            nodes.startFirst(first, RELAY);
            nodes.awaitStart();
            PostgresLocks second = nodes.open(nodes.builder("b").application("billing"));
            nodes.start(second, RELAY);
            PostgresLocks third = nodes.open(nodes.builder("c").application("orders"));
            nodes.start(third, Key.of("other"));

            for (PostgresLocks locks : List.of(first, second)) {
                await().atMost(Nodes.TIMEOUT)
                        .until(() ->
                                locks.condition().problem().map(Problem::code).equals(Optional.of("SHARED_KEY")));
                assertThat(locks.condition().phase()).isEqualTo(Phase.READY);
            }
            assertThat(third.condition()).isEqualTo(Condition.ready());

            nodes.start(second, Key.of("other")); // a key that is claimed later counts too
            await().atMost(Nodes.TIMEOUT)
                    .until(() -> third.condition().problem().map(Problem::code).equals(Optional.of("SHARED_KEY")));
        }
    }
}
