package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Key;
import dev.highlander.testlog.BusyCommonPool;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Tag("slow")
@Isolated("It occupies the common pool.")
final class BusyCommonPoolTest {
    @Test
    void a_question_to_the_session_gets_its_answer() throws Exception {
        try (OwnDatabase database = new OwnDatabase();
                var _ = new BusyCommonPool()) {
            database.openLedger();
            PostgresLocks locks = database.nodes.open(database.builder("a"));
            Nodes.awaitReady(locks);

            assertThat(locks.holder(Key.of("free")))
                    .succeedsWithin(Nodes.TIMEOUT)
                    .isEqualTo(Optional.empty());
        }
    }
}
