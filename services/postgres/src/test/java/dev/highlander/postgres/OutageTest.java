package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.Highlander;
import dev.highlander.Receipt;
import dev.highlander.Request;
import dev.highlander.embedded.PgBouncer;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.embedded.Shutdown;
import dev.highlander.internal.lifeline.ProcessInstanceId;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Node;
import dev.highlander.postgres.internal.protocol.LockId;
import dev.highlander.postgres.internal.schema.Channels;
import dev.highlander.postgres.internal.schema.LedgerTable;
import dev.highlander.spi.Listen;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.PGConnection;
import org.postgresql.PGNotification;

/** A holder takes its key back from a real server. */
@Tag("thorough")
final class OutageTest {
    private static final Key KEY = Key.of("backup");
    /** So long that no test sees a deadline, a settle or a regular check. */
    private static final Lease LEASE = Lease.of(Duration.ofMinutes(20));

    private final String name = "holder-" + UUID.randomUUID();
    private final List<Claims> claims = new ArrayList<>();
    private Nodes nodes = new Nodes();
    private volatile boolean isShutOut;
    private Claims holder;
    private Hold hold;

    @AfterEach
    void closeAll() {
        claims.forEach(Claims::end);
        nodes.close();
    }

    private PostgresLocks.Builder builder() {
        return nodes.builder(name).lease(LEASE);
    }

    private PostgresLocks.Builder logsInAfter(Executable before) {
        return PostgresLocks.builder()
                .namespace(nodes.namespace)
                .node(Node.named(name))
                .lease(LEASE)
                .connections(() -> {
                    try {
                        before.execute();
                    } catch (Throwable t) {
                        throw new SQLException("shut out", "08001", t);
                    }
                    return nodes.server.connect("postgres");
                });
    }

    private Claims claim(PostgresLocks locks, Key key) {
        Claims made = new Claims(locks, key);
        claims.add(made);
        return made;
    }

    /** The message of an earlier holder, which spares the first settle. */
    private String cleanOf(Key key) {
        return "notify " + Channels.channel(nodes.namespace) + ", 'clean "
                + LockId.of(key, nodes.namespace).wire() + " 1'";
    }

    private void hold(PostgresLocks.Builder builder, Key key) throws Exception {
        PostgresLocks locks = nodes.open(builder);
        Nodes.awaitReady(locks);
        nodes.execute(cleanOf(key));
        holder = claim(locks, key);
        hold = holder.awaitStartable();
    }

    private void holdAndShutOut() throws Exception {
        hold(logsInAfter(() -> assertThat(isShutOut).isFalse()), KEY);
        isShutOut = true;
        nodes.terminate(name);
        await().atMost(Nodes.TIMEOUT).until(hold::isInterrupted);
    }

    private void assertConfirmedAfter(Executable outage) throws Throwable {
        long before = hold.deadBy();
        outage.execute();
        await().atMost(Nodes.TIMEOUT).until(() -> hold.deadBy() > before && !hold.isInterrupted());
        assertThat(holder.wasLost()).isFalse();
    }

    @Test
    void a_term_outlasts_a_restart_and_a_crash_and_then_ends_cleanly() throws Throwable {
        try (PostgresServer server = PostgresServer.start(18)) {
            nodes = new Nodes(server);
            hold(builder().ledger().listen("127.0.0.1:0"), KEY);

            assertConfirmedAfter(() -> server.restart(Shutdown.FAST));
            assertConfirmedAfter(() -> {
                server.crash();
                server.startAgain();
            });

            holder.end();
            Hold next = claim(nodes.open(nodes.builder("next").lease(LEASE).ledger()), KEY)
                    .awaitStartable();
            assertThat(next.previousToken()).hasValue(hold.token());
            closeAll();
        }
    }

    @Test
    void a_guarded_node_is_announced_too_and_does_not_need_the_port_after_its_guard() throws Exception {
        assertThat(runBesideATakenPort(builder())).containsPattern(" guards \\w+ 127.0.0.1:");
    }

    @Test
    void a_node_that_stops_on_an_outage_announces_its_guard_alone() throws Exception {
        assertThat(runBesideATakenPort(builder().stopOnOutage())).containsOnlyOnce("127.0.0.1:");
    }

    /** Returns the message {@code run} of a guarded node. */
    private String runBesideATakenPort(PostgresLocks.Builder builder) throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Connection listener = nodes.server.connect("postgres");
                Statement statement = listener.createStatement()) {
            statement.execute("listen " + Channels.channel(nodes.namespace));
            String address = "127.0.0.1:" + (taken.getLocalPort() - 1);
            String guard = ProcessInstanceId.random().hex() + " " + address;
            hold(builder.listen(Listen.parse(address).guardedBy(() -> guard)), KEY);
            PGConnection driver = listener.unwrap(PGConnection.class);
            return await().atMost(Nodes.TIMEOUT)
                    .until(
                            () -> Arrays.stream(driver.getNotifications())
                                    .map(PGNotification::getParameter)
                                    .filter(text -> text.contains(guard))
                                    .findFirst(),
                            Optional::isPresent)
                    .orElseThrow();
        }
    }

    @Test
    void a_standby_that_got_the_lock_first_makes_way() throws Throwable {
        holdAndShutOut();
        Claims standby = claim(nodes.open(nodes.builder("standby").lease(LEASE)), KEY);
        standby.awaitGrant();

        assertConfirmedAfter(() -> {
            isShutOut = false;
            standby.awaitLoss();
            standby.end();
        });
    }

    @Test
    void the_holder_ends_its_old_session_after_a_reset_that_the_server_has_not_seen() throws Throwable {
        try (SilentProxy proxy = new SilentProxy(nodes.server.port())) {
            hold(builder().url(nodes.server.url(proxy.port())), KEY);

            assertConfirmedAfter(proxy::dropClients);
            closeAll();
        }
    }

    @Test
    void a_plain_role_ends_its_old_session_as_soon_as_it_may() throws Throwable {
        try (SilentProxy proxy = new SilentProxy(nodes.server.port());
                OwnDatabase database = new OwnDatabase()) {
            database.execute("revoke execute on function pg_terminate_backend from public");
            holdAsRoleOf(database, proxy);

            assertConfirmedAfter(() -> {
                proxy.dropClients();
                await().atMost(Nodes.TIMEOUT)
                        .until(() -> Files.readString(nodes.server.logFile(), StandardCharsets.ISO_8859_1)
                                .contains("denied for function pg_terminate_backend"));
                database.execute("grant execute on function pg_terminate_backend to public");
            });
            closeAll();
        }
    }

    @Test
    void a_log_in_that_becomes_another_role_ends_its_old_session() throws Throwable {
        try (SilentProxy proxy = new SilentProxy(nodes.server.port());
                OwnDatabase database = new OwnDatabase()) {
            database.execute(
                    "create role of_APP role APP; alter role APP set role = of_APP".replace("APP", database.role));
            holdAsRoleOf(database, proxy);

            assertConfirmedAfter(proxy::dropClients);
            closeAll();
        }
    }

    private void holdAsRoleOf(OwnDatabase database, SilentProxy proxy) throws Exception {
        holdIn(
                database,
                nodes.open(builder()
                        .url("postgres://" + database.role + ":x@127.0.0.1:" + proxy.port() + "/" + database.name)));
    }

    private void holdIn(OwnDatabase database, PostgresLocks locks) throws Exception {
        Nodes.awaitReady(locks);
        database.execute(cleanOf(KEY));
        holder = claim(locks, KEY);
        hold = holder.awaitStartable();
    }

    @Test
    void two_pooled_sessions_are_enough_for_a_holder_with_jobs(@TempDir Path directory) throws Throwable {
        assumeTrue(PgBouncer.isInstalled(), PgBouncer.missing());
        try (OwnDatabase database = new OwnDatabase();
                PgBouncer pooler =
                        PgBouncer.start(nodes.server, "session", directory, Map.of("default_pool_size", "2"))) {
            PostgresLocks locks =
                    nodes.open(builder().url(pooler.url(database.name)).jobRecords());
            assertThat(locks.jobRecords().absence()).isEmpty();
            holdIn(database, locks);

            assertConfirmedAfter(() -> nodes.terminate(name));
            assertThat(locks.jobRecords().replace(UUID.randomUUID().toString(), "", "one"))
                    .isTrue();
            closeAll();
        }
    }

    @Test
    void a_hold_outlasts_a_restart_of_pgbouncer(@TempDir Path directory) throws Throwable {
        assumeTrue(PgBouncer.isInstalled(), PgBouncer.missing());
        try (PgBouncer pooler = PgBouncer.start(nodes.server, "session", directory, Map.of())) {
            hold(builder().url(pooler.url("postgres")), KEY);

            assertConfirmedAfter(pooler::restart);
            closeAll();
        }
    }

    @Test
    void a_second_log_in_overtakes_one_that_hangs() throws Throwable {
        AtomicBoolean hangs = new AtomicBoolean();
        CountDownLatch over = new CountDownLatch(1);
        hold(
                logsInAfter(() -> {
                            if (hangs.getAndSet(false)) {
                                over.await();
                            }
                        })
                        .lease(Lease.of(Duration.ofMinutes(1))),
                KEY);
        hangs.set(true);
        try {
            assertConfirmedAfter(() -> nodes.terminate(name));
        } finally {
            over.countDown();
        }
    }

    @Test
    void a_node_that_is_refused_for_its_lease_loses_its_hold_at_once() throws Exception {
        holdAndShutOut();
        Nodes.awaitReady(nodes.open(nodes.builder("shorter").lease(Lease.of(Duration.ofMinutes(10)))));

        isShutOut = false;

        assertThat(holder.awaitLoss()).isSameAs(hold);
    }

    @Test
    void a_node_that_was_refused_for_its_lease_settles_for_the_longer_one() throws Exception {
        hold(logsInAfter(() -> assertThat(isShutOut).isFalse()), KEY);
        PostgresLocks shorter = nodes.open(nodes.builder("shorter").lease(Lease.DEFAULT));
        assertThat(Nodes.awaitRefusal(shorter).code()).isEqualTo("LEASE_DIFFERS");

        isShutOut = true;
        nodes.terminate(name);

        assertThat(claim(shorter, KEY).awaitGrant().startNotBefore()).isGreaterThan(hold.deadBy());
    }

    /** Without a ledger, nothing knows the name of a disconnected node, so its drain is refused. */
    @ParameterizedTest(name = "ledger: {0}, drain: {1}")
    @CsvSource({"false, false", "true, true"})
    @Execution(ExecutionMode.CONCURRENT)
    void a_request_is_confirmed_only_after_a_disconnected_holder_has_stopped(boolean ledger, boolean drains)
            throws Exception {
        Lease lease = Lease.of(Duration.ofSeconds(8));
        PostgresLocks.Builder first =
                logsInAfter(() -> assertThat(isShutOut).isFalse()).lease(lease);
        PostgresLocks.Builder second = nodes.builder("standby").lease(lease);
        hold(ledger ? first.ledger() : first, KEY);
        PostgresLocks standby = nodes.open(ledger ? second.ledger() : second);
        Nodes.awaitReady(standby);
        nodes.start(standby, KEY);
        isShutOut = true;
        nodes.terminate(name);
        await().atMost(Nodes.TIMEOUT).until(hold::isInterrupted);

        Receipt receipt = Highlander.with(standby).request(drains ? Request.drain(name) : Request.pause(KEY));

        assertThat(receipt.succeeded()).as("%s", receipt).isTrue();
        assertThat(standby.time().nanos()).isGreaterThan(hold.deadBy());
    }

    @Test
    void a_holder_that_confirms_its_stop_spares_a_pause_the_wait() throws Exception {
        PostgresLocks locks = nodes.open(builder());
        nodes.startFirst(locks, KEY);
        nodes.awaitStart();

        assertThat(Highlander.with(locks).request(Request.pause(KEY)).nodes()).containsExactly(name);
    }

    @Test
    void a_term_whose_row_is_lost_ends_at_once() throws Exception {
        hold(builder().ledger(), KEY);
        nodes.execute("delete from " + LedgerTable.nameOf(nodes.namespace) + " where objsubid <> 0");

        assertLostWithSession();
    }

    @Test
    void a_numeric_key_is_lost_with_the_session() throws Exception {
        hold(builder(), Key.number(550_055));

        assertLostWithSession();
    }

    @Test
    void with_stop_on_outage_every_key_is_lost_with_the_session() throws Exception {
        hold(builder().stopOnOutage(), KEY);

        assertLostWithSession();
    }

    private void assertLostWithSession() throws Exception {
        nodes.terminate(name);
        assertThat(holder.awaitLoss()).isSameAs(hold);
    }
}
