package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** After a dump is restored into the running server, an old clean row or a missing row must not let a second copy start at once. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
final class RestoredLedgerTest {
    private static final Key OLD = Key.of("ran-before-the-dump");
    private static final Key NEW = Key.of("not-in-the-dump");

    private OwnDatabase database;

    @BeforeEach
    void dumpAfterACleanEnd() throws Exception {
        database = new OwnDatabase();
        database.openLedger();
        runOnce(OLD);
        database.execute(
                "create table dump (like " + database.ledger + " including all); insert into dump select * from "
                        + database.ledger + "; grant all on dump to " + database.role);
    }

    @AfterEach
    void close() throws SQLException {
        database.close();
    }

    private void runOnce(Key key) throws Exception {
        try (PostgresLocks locks = open()) {
            Claims claim = new Claims(locks, key);
            claim.awaitStartable();
            claim.end();
        }
    }

    private PostgresLocks open() {
        return database.nodes.open(database.builder("a"));
    }

    private void restore() throws SQLException {
        database.execute("drop table " + database.ledger + "; alter table dump rename to " + database.ledger);
    }

    private Duration settleOf(Key key) throws Exception {
        try (PostgresLocks locks = open()) {
            Claims claim = new Claims(locks, key);
            try {
                return claim.awaitSettle();
            } finally {
                claim.end();
            }
        }
    }

    @Test
    void restored_and_missing_rows_prove_nothing_and_later_ones_do() throws Exception {
        restore();

        assertThat(settleOf(NEW)).isPositive();
        assertThat(settleOf(OLD)).isPositive();

        runOnce(OLD);
        assertThat(settleOf(OLD)).isLessThanOrEqualTo(Duration.ZERO);
    }

    @Test
    void a_holder_whose_row_has_vanished_loses_its_key() throws Exception {
        PostgresLocks locks = open();
        Claims claim = new Claims(locks, NEW);
        Hold hold = claim.awaitStartable();
        var problem = Nodes.nextProblem(locks);

        restore();

        assertThat(claim.awaitLoss()).isSameAs(hold);
        assertThat(problem.join().code()).isEqualTo("LEDGER_REPLACED");
        claim.end();
    }

    @Test
    void a_standby_that_is_faster_than_its_next_check_trusts_no_restored_row() throws Exception {
        PostgresLocks locks = open();
        Nodes.awaitReady(locks);

        restore();

        Claims claim = new Claims(locks, OLD);
        assertThat(claim.awaitSettle()).isPositive();
        claim.end();
    }

    @Test
    void a_ledger_that_was_only_rewritten_stays_valid() throws Exception {
        database.execute("vacuum full " + database.ledger);

        assertThat(settleOf(OLD)).isLessThanOrEqualTo(Duration.ZERO);
        assertThat(settleOf(NEW)).isLessThanOrEqualTo(Duration.ZERO);
    }
}
