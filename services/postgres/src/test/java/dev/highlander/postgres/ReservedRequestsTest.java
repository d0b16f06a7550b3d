package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.Receipt;
import dev.highlander.Request;
import dev.highlander.WhenStuck;
import dev.highlander.internal.request.DirectorySnapshot;
import dev.highlander.internal.request.Requester;
import dev.highlander.internal.reservation.Reservation;
import dev.highlander.internal.shared.KeyShelf;
import dev.highlander.lock.Key;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Drains and pauses while a node that can't hear them has reserved a key. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
final class ReservedRequestsTest {
    private static final Key KEY = Key.of("backup");
    private static final String ID = Reservation.idOf(KEY);
    private static final Duration LENGTH = Duration.ofSeconds(8);

    private OwnDatabase database;
    private PostgresLocks locks;
    private Highlander standby;
    private long version;

    @BeforeEach
    void open() throws Exception {
        database = new OwnDatabase();
        database.openLedger();
        locks = database.nodes.open(database.builder("standby"));
        Nodes.awaitReady(locks);
        assertThat(locks.jobRecords().absence()).isEmpty();
        renew();
        standby = Highlander.with(locks).whenStuck(WhenStuck.REPORT).candidate(false);
        standby.run("backup", term -> new CountDownLatch(1).await());
    }

    @AfterEach
    void close() throws SQLException {
        standby.close();
        database.close();
    }

    private void renew() {
        KeyShelf shelf = (KeyShelf) locks.jobRecords();
        String text = new Reservation(KEY, 1, "away", LENGTH, "", false, 0, ++version, "write").text();
        assertThat(shelf.replaceKeyRecord(ID, shelf.readKeyRecords().getOrDefault(ID, ""), text))
                .isTrue();
    }

    /** An asker without access to the records sends only texts. */
    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void a_request_is_confirmed_only_when_the_run_must_have_stopped(boolean isPause, boolean readsRecords)
            throws Exception {
        Request request = (isPause ? Request.pause(KEY) : Request.drain("away")).force();
        Requester older =
                new Requester(locks.messages().orElseThrow(), locks.notes(), "anna", "", Duration.ofSeconds(5));
        long deadBy = System.nanoTime() + Nodes.LEASE.nanos() + LENGTH.toNanos();

        Receipt receipt = readsRecords ? standby.request(request) : older.change(request, DirectorySnapshot.NONE);

        assertThat(receipt.outcome()).isEqualTo(Receipt.Outcome.DONE);
        assertThat(System.nanoTime()).isGreaterThan(deadBy);
    }

    @Test
    void a_pause_fails_while_the_run_renews_its_reservation() throws Exception {
        FutureTask<Receipt> pause = new FutureTask<>(() -> standby.request(Request.pause(KEY)));
        new Thread(pause).start();

        await().atMost(Nodes.TIMEOUT).until(() -> {
            renew();
            return pause.isDone();
        });

        assertThat(pause.get().outcome()).isEqualTo(Receipt.Outcome.LATE);
        assertThat(pause.get().busy()).containsExactly("away");
    }
}
