package dev.highlander.drills;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.Highlander;
import dev.highlander.drills.fault.SilentProxy;
import dev.highlander.embedded.MySqlServer;
import dev.highlander.embedded.MySqlServer.Make;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.internal.shared.ConditionalReads;
import dev.highlander.internal.shared.ReservationShelf;
import dev.highlander.job.Schedule;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LockSettings;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Counts what the records of jobs send over the wire, and checks that the savings change no text. */
@Tag("thorough")
final class RecordTrafficTest {

    private static final String ID = JobRecord.idOf(Key.of("report"), "report");
    private static final int LENGTH = record(0).length();

    private final PostgresServer postgres = PostgresServer.shared(18);

    @ParameterizedTest
    @CsvSource({"'', UTF8", "'', LATIN1", "'', SQL_ASCII", "tables:, UTF8", "tables:, LATIN1"})
    void postgres_is_not_sent_the_old_text(String prefix, String encoding) throws SQLException {
        String database = "traffic_" + UUID.randomUUID().toString().substring(0, 8);
        execute(
                postgres.url(),
                "create database " + database + " template template0 locale 'C' encoding '" + encoding + "'");
        try (SilentProxy wire = new SilentProxy(postgres.port());
                Highlander node = connect(prefix + url(database, wire))) {
            JobRecords records = node.locks().jobRecords();
            assertSaves(records, wire, prefix.isEmpty() ? LENGTH / 2 : LENGTH * 3 / 2);
            assertExact(
                    records,
                    postgres.url(database),
                    prefix.isEmpty() ? "highlander_jobs set record" : "highlander_job set text_kept");
        }
    }

    @ParameterizedTest
    @EnumSource
    void mysql_is_not_sent_the_old_text(Make make) throws SQLException {
        assumeTrue(make.isInstalled(), make.missing());
        try (MySqlServer server = MySqlServer.start(make);
                SilentProxy wire = new SilentProxy(server.port());
                Highlander node = connect(withMariaDbDriver(server.url(wire.port())))) {
            assertSaves(node.locks().jobRecords(), wire, LENGTH * 3 / 2);
            assertExact(node.locks().jobRecords(), withMariaDbDriver(server.url()), "highlander_job set text_kept");
        }
    }

    @Test
    void a_reservation_takes_one_round_trip() {
        try (SilentProxy wire = new SilentProxy(postgres.port());
                Highlander node = connect(url(postgres.newDatabase(), wire))) {
            ReservationShelf shelf = ((ReservationShelf.Source) node.locks().jobRecords()).reservations();
            assertThat(shelf.unmarkedNodes()).isEmpty();
            assertThat(shelf.reserve(ID, "", "text 0")).isTrue();

            assertThat(min(wire::roundTrips, n -> shelf.reserve(ID, "text " + n, "text " + (n + 1))))
                    .isEqualTo(1);
        }
    }

    @Test
    void a_node_that_waits_for_a_job_fetches_only_its_new_runs() throws SQLException {
        String database = postgres.newDatabase();
        try (SilentProxy wire = new SilentProxy(postgres.port());
                Highlander node = connect(url(database, wire))) {
            assertThat(node.locks().jobRecords().replace(ID, "", record(0))).isTrue();
            node.schedule("report", Schedule.fixedRate(Duration.ofDays(1)), run -> {});
            await(() -> shows(node, record(0)));

            long fetched = Long.MAX_VALUE;
            for (int run = 1; run <= 5 && fetched >= LENGTH; run++) { // the start of the node, or a pause, adds traffic
                String next = record(run);
                long before = wire.bytesFromServer();
                execute(
                        postgres.url(database),
                        "update highlander_jobs set record = '" + next + "' where id = '" + ID + "'");
                await(() -> shows(node, next));
                fetched = wire.bytesFromServer() - before;
            }
            assertThat(fetched).isLessThan(LENGTH);
        }
    }

    private static boolean shows(Highlander node, String text) {
        return node.jobs()
                .get(0)
                .history()
                .equals(JobRecord.parse(text).orElseThrow().history());
    }

    private static void assertSaves(JobRecords records, SilentProxy wire, int bytesOfWrite) {
        assertThat(records.replace(ID, "", record(0))).isTrue();
        assertThat(min(wire::bytesToServer, n -> records.replace(ID, record(n), record(n + 1))))
                .isLessThan(bytesOfWrite);

        Map<String, String> known = records.read(List.of(ID));
        assertThat(min(
                        wire::bytesFromServer,
                        n -> ConditionalReads.read(records, known).equals(known)))
                .isLessThan(LENGTH / 4);
    }

    private static void assertExact(JobRecords records, String url, String column) throws SQLException {
        String old = "édité;100%";
        execute(url, "update " + column + " = '" + old + "'");
        for (String text : List.of("100%;%1$s;%s;%n", ";;%1$s;", ";", "a;a;A;a ", "a ;'\"\\{,}?;NULL;a", record(0))) {
            assertThat(records.replace(ID, old + " ", text)).isFalse();
            assertThat(records.replace(ID, "more;parts;than;the;stored;text;has;" + text, text))
                    .isFalse();
            assertThat(records.replace(ID, old, text)).isTrue();

            assertThat(records.read(List.of(ID))).isEqualTo(Map.of(ID, text));
            for (String known : List.of("", old, text)) {
                assertThat(ConditionalReads.read(
                                records, Map.of(ID, known, UUID.randomUUID().toString(), text)))
                        .isEqualTo(Map.of(ID, text));
            }
            old = text;
        }
    }

    /** The cheapest of several calls, because the node's other requests use the same wire. */
    private static long min(LongSupplier counter, IntPredicate call) {
        long min = Long.MAX_VALUE;
        for (int n = 0; n < 50; n++) {
            long before = counter.getAsLong();
            assertThat(call.test(n)).isTrue();
            min = Math.min(min, counter.getAsLong() - before);
        }
        return min;
    }

    /** A full record after so many further runs. Its next tick is long past, so nodes keep reading it. */
    private static String record(int runs) {
        return IntStream.range(0, JobRecord.MAX_ENTRIES)
                .mapToObj(age -> "job-run %1$d %1$d 1 succeeded 1 tick node 1 %1$d %1$d %2$s"
                        .formatted(1_700_000_000_000L + runs - age, "x".repeat(80)))
                .collect(joining(";", "job report report daily 1 open 0 - - 0;", ""));
    }

    private String url(String database, SilentProxy wire) {
        return postgres.url(database).replace(":" + postgres.port() + "/", ":" + wire.port() + "/");
    }

    private static String withMariaDbDriver(String url) {
        return url.replace("jdbc:mysql:", "jdbc:mariadb:") + (url.contains("sslMode") ? "" : "&sslMode=DISABLED");
    }

    /** The lease is so long that the first settle never ends. */
    private static Highlander connect(String url) {
        Highlander node = Highlander.connect(LockSettings.of(url).lease(Lease.of(Duration.ofMinutes(20))))
                .withoutShutdownHook();
        await(() -> node.locks().condition().isReached());
        assertThat(node.locks().jobRecords().absence()).isEmpty();
        return node;
    }

    private static void await(BooleanSupplier condition) {
        long end = System.nanoTime() + Duration.ofMinutes(2).toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(end - System.nanoTime()).as("the time left").isPositive();
            LockSupport.parkNanos(20_000_000);
        }
    }

    private static void execute(String url, String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
