package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Claimant;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import dev.highlander.lock.Loss;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** When a new holder knows the term before its own. */
@Execution(ExecutionMode.CONCURRENT)
final class PreviousTokenTest {
    private static final Key KEY = Key.of("report");

    @Test
    @Tag("thorough")
    void a_node_that_joined_during_the_term_knows_it_after_a_clean_stop_and_one_that_joins_later_does_not()
            throws Exception {
        try (Nodes nodes = new Nodes()) {
            PostgresLocks old = nodes.open("old");
            Hold first = take(old);
            assertThat(first.previousToken()).isEmpty();
            PostgresLocks joined = nodes.open("joined");
            Nodes.awaitReady(joined);

            stop(old, first);
            Hold second = take(joined);
            assertThat(second.previousToken()).hasValue(first.token());

            stop(joined, second);
            Hold third = take(nodes.open("late"));
            assertThat(third.previousToken()).isEmpty();
            third.release();
        }
    }

    @Test
    void the_ledger_tells_it_to_a_node_that_was_not_connected() throws Exception {
        try (OwnDatabase database = new OwnDatabase()) {
            database.openLedger();
            PostgresLocks old = database.nodes.open(database.builder("old"));
            Hold first = take(old);
            stop(old, first);

            Hold second = take(database.nodes.open(database.builder("late")));

            assertThat(second.previousToken()).hasValue(first.token());
            second.release();
        }
    }

    private static void stop(PostgresLocks locks, Hold hold) {
        hold.release();
        locks.close();
    }

    /** The claim ends with its first hold, so that a node that releases the key does not take it again. */
    private static Hold take(PostgresLocks locks) throws Exception {
        CompletableFuture<Hold> taken = new CompletableFuture<>();
        var claim = locks.claim(KEY, new Claimant() {
            @Override
            public void granted(Hold hold) {}

            @Override
            public void startable(Hold hold) {
                taken.complete(hold);
            }

            @Override
            public void lost(Hold hold, Loss why) {
                hold.release();
            }
        });
        Hold hold = taken.get(Nodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        claim.withdraw();
        return hold;
    }
}
