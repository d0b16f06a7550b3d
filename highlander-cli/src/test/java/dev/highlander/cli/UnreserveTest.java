package dev.highlander.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.Receipt;
import dev.highlander.Request;
import dev.highlander.Singleton;
import dev.highlander.Status;
import dev.highlander.WhenStuck;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.internal.access.LastTerm;
import dev.highlander.internal.health.NodeHealth;
import dev.highlander.internal.job.record.KeyRecords;
import dev.highlander.internal.job.request.Forget;
import dev.highlander.internal.job.request.ForgetNode;
import dev.highlander.internal.job.request.Unreserve;
import dev.highlander.internal.reservation.Reservation;
import dev.highlander.internal.reservation.WaitTally;
import dev.highlander.internal.shared.KeyShelf;
import dev.highlander.internal.status.Reservations;
import dev.highlander.job.Schedule;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Node;
import dev.highlander.micrometer.HighlanderMetrics;
import dev.highlander.spi.Access;
import dev.highlander.spi.LockServiceProvider.Context;
import dev.highlander.spi.LockServices;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How an operator sees and ends a reservation, on a real server. */
@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
class UnreserveTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Key KEY = Key.of("backup");
    private static final Unreserve.Watch NO_WATCH = time -> {};

    private final PostgresServer server = PostgresServer.shared(18);
    private final String database = server.newDatabase();
    private final CountDownLatch finish = new CountDownLatch(1);

    private static Highlander node(String name, String url) {
        return Highlander.connect(LockSettings.of(url).node(Node.named(name)).lease(Lease.of(Duration.ofSeconds(8))))
                .whenStuck(WhenStuck.REPORT)
                .withoutShutdownHook();
    }

    private static Access visit(String url) {
        return LockServices.of(Context.PLAIN).find(LockSettings.of(url)).visit();
    }

    private Singleton schedule(Highlander node) {
        return node.schedule("backup", Schedule.oncePerTerm(), run -> finish.await());
    }

    private static Reservation record(Access access, Key key) throws InterruptedException {
        return Reservations.read(access).recordOf(key);
    }

    private void execute(String sql) throws SQLException {
        try (Connection admin = server.connect(database);
                Statement statement = admin.createStatement()) {
            statement.execute(sql);
        }
    }

    private void cutOff(String role) throws SQLException {
        execute("alter role " + role + " nologin");
        execute("select pg_terminate_backend(pid, 30000) from pg_stat_activity where usename = '" + role + "'");
    }

    private static void awaitOutput(String url, String pattern, String... line) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(InProcess.ask(any -> true, Map.of("HIGHLANDER_LOCKS", url), line)
                                .toString())
                        .containsPattern(pattern));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "tables:"})
    void a_run_shows_on_its_node_and_keeps_its_reservation_until_it_is_silent(String scheme) throws Exception {
        String role = "node_" + database;
        execute("create role " + role + " superuser login password 'x'");
        String url = scheme + server.url(database);
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        try (Access access = visit(url);
                Highlander a = node(
                        "a",
                        scheme + "jdbc:postgresql://127.0.0.1:" + server.port() + "/" + database + "?password=x&user="
                                + role);
                Highlander b = node("b", url)) {
            Singleton first = schedule(a);
            await().atMost(TIMEOUT)
                    .until(() -> first.jobs().get(0).running().isPresent()
                            && !record(access, KEY).isFree());
            Singleton next = schedule(b.listener(HighlanderMetrics.of(meters, b.locks())));
            assertThat(Unreserve.request(KEY, access, NO_WATCH).outcome()).isEqualTo(Receipt.Outcome.NOT_DONE);

            cutOff(role);
            await().atMost(TIMEOUT).until(() -> NodeHealth.awaitedBy(next).isPresent());
            awaitOutput(url, "(?s)backup +held +b .*unreserve", "status");
            awaitOutput(url, "backup +\\S+ +unknown ", "status");
            awaitOutput(url, "backup +\\S+ +unknown +a ", "history");
            assertThat(meters.get("highlander.held").gauge().value()).isZero();
            assertThat(meters.get("highlander.reservation")
                            .tag("state", "waits")
                            .gauge()
                            .value())
                    .isOne();
            assertThat(meters.get("highlander.reservation.wait").timeGauge().value(TimeUnit.SECONDS))
                    .isBetween(1.0, 225.0);

            execute("alter role " + role + " login");
            awaitOutput(url, "backup +running +a .* b\\s", "status");
            awaitOutput(url, "backup +running +a ", "where", "backup");
            awaitOutput(url, "backup +\\S+ +running +a ", "history");
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(List.of(Status.of(url), b.status()))
                            .allSatisfy(status -> assertThat(status.keys()
                                            .get(0)
                                            .holder()
                                            .orElseThrow()
                                            .node())
                                    .isEqualTo("a")));
            Unreserve.Watch untilRenewed = time -> {
                Reservation before = record(access, KEY);
                await().atMost(TIMEOUT).until(() -> !record(access, KEY).equals(before));
            };
            assertThat(Unreserve.request(KEY, access, untilRenewed).outcome()).isEqualTo(Receipt.Outcome.NOT_DONE);

            cutOff(role);
            finish.countDown();
            await().atMost(TIMEOUT)
                    .until(() -> Unreserve.request(KEY, access, NO_WATCH).succeeded());
            assertThat(next.awaitRunning(TIMEOUT)).isTrue();
            execute("alter role " + role + " login");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"dump", "machine"})
    void a_shared_key_is_freed_with_its_jobs_and_only_a_free_record_is_forgotten(String name) throws Exception {
        String url = server.url(database);
        try (Access access = visit(url);
                Highlander maker = node("a", url)) {
            finish.countDown();
            schedule(maker);
            await().atMost(TIMEOUT)
                    .until(() -> access.withJobRecords(store -> store.absence().isEmpty()));
            String machine = Reservation.idOf(Key.of("machine"));
            reserve(access, "machine", "");
            reserve(access, "dump", Reservation.termOf(machine, 7));
            reserve(access, "upload", Reservation.termOf(machine, 7));
            reserve(access, "of-a-later-term", Reservation.termOf(machine, 8));
            reserve(access, "alone", "");
            Key key = Key.of(name);
            assertThat(Forget.request(Request.forget(key), access, List.of()).succeeded())
                    .isFalse();

            String dead = record(access, key).node();
            LastTerm last =
                    new LastTerm(key, 7, LastTerm.End.OPEN, Optional.of(dead), Optional.empty(), Optional.empty());
            access.withJobRecords(store -> {
                KeyRecords.read(store).orElseThrow().publish("jobs.yaml", dead, List.of(last), any -> false);
                return true;
            });
            assertThat(ForgetNode.request(dead, access, "ops").warnings())
                    .singleElement()
                    .asString()
                    .contains(name);
            assertThat(record(access, key).isFree()).isFalse();

            assertThat(Unreserve.request(key, access, time -> assertThat(time).hasMillis(12_500))
                            .succeeded())
                    .isTrue();
            Reservations after = Reservations.read(access);
            assertThat(List.of("machine", "dump", "upload", "of-a-later-term", "alone"))
                    .filteredOn(each -> after.recordOf(Key.of(each)).isFree())
                    .containsExactly("machine", "dump", "upload");
            assertThat(Unreserve.request(key, access, NO_WATCH).outcome()).isEqualTo(Receipt.Outcome.UNKNOWN_NAME);

            assertThat(record(access, key).token()).isEqualTo(7);
            access.withJobRecords(store -> ((KeyShelf) store).replaceKeyRecord(WaitTally.idOf(key), "", "waited"));
            assertThat(Forget.request(Request.forget(key), access, List.of()).succeeded())
                    .isTrue();
            assertThat(record(access, key).token()).isZero();
            Map<String, String> left = access.withJobRecords(store -> ((KeyShelf) store).readKeyRecords());
            assertThat(left).doesNotContainKey(WaitTally.idOf(key));

            store(access, key, "damaged");
            assertThat(Unreserve.request(key, access, NO_WATCH).succeeded()).isTrue();
            assertThat(record(access, key).isFree()).isTrue();
        }
    }

    private static void reserve(Access access, String name, String within) throws InterruptedException {
        store(
                access,
                Key.of(name),
                new Reservation(Key.of(name), 7, "dead", Reservation.USUAL, within, true, 0, 1, "w").text());
    }

    private static void store(Access access, Key key, String text) throws InterruptedException {
        boolean isStored =
                access.withJobRecords(store -> ((KeyShelf) store).replaceKeyRecord(Reservation.idOf(key), "", text));
        assertThat(isStored).isTrue();
    }

    @Test
    void force_counts_only_on_the_command_line() {
        Map<String, String> variables = Map.of("HIGHLANDER_LOCKS", server.url(database), "HIGHLANDER_FORCE", "true");
        assertThat(InProcess.ask(any -> true, variables, "unreserve", "backup").status())
                .isEqualTo(64);
        assertThat(InProcess.ask(any -> true, variables, "unreserve", "backup", "--force")
                        .status())
                .isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"'', true", "'', false", "tables:, true", "tables:, false"})
    void a_node_with_wrapped_locks_waits_for_a_reserved_run(String scheme, boolean omitsRecords) throws Exception {
        String role = "node_" + database;
        execute("create role " + role + " superuser login password 'x'");
        String url = scheme + server.url(database);
        String asRole = "jdbc:postgresql://127.0.0.1:" + server.port() + "/" + database + "?password=x&user=" + role;
        try (Access access = visit(url);
                Highlander a = node("a", scheme + asRole);
                Highlander plain = node("b", url);
                Highlander b = Highlander.with(decorated(plain.locks(), omitsRecords))
                        .whenStuck(WhenStuck.REPORT)
                        .withoutShutdownHook()) {
            Singleton first = schedule(a);
            await().atMost(TIMEOUT)
                    .until(() -> first.jobs().get(0).running().isPresent()
                            && !record(access, KEY).isFree());
            Singleton next = b.run("backup", term -> new CountDownLatch(1).await());

            cutOff(role);
            await().atMost(TIMEOUT)
                    .until(() -> next.isRunning() || NodeHealth.awaitedBy(next).isPresent());
            boolean ranBeside = next.isRunning();
            execute("alter role " + role + " login");
            finish.countDown();

            assertThat(ranBeside).isFalse();
            assertThat(next.awaitRunning(TIMEOUT)).isTrue();
        }
    }

    /** Leaves out {@code jobRecords()}, or else wraps its result. */
    private static Locks decorated(Locks real, boolean omitsRecords) {
        JobRecords wrapped =
                proxy(JobRecords.class, (self, method, values) -> method.invoke(real.jobRecords(), values));
        return proxy(Locks.class, (self, method, values) -> {
            if (!method.getName().equals("jobRecords")) {
                return method.invoke(real, values);
            }
            return omitsRecords ? InvocationHandler.invokeDefault(self, method) : wrapped;
        });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
