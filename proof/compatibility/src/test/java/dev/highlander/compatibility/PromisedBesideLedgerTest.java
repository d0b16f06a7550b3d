package dev.highlander.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.lock.Key;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Namespace;
import dev.highlander.postgres.DatabaseUrl;
import dev.highlander.postgres.PostgresRuns;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.HighlanderAutoConfiguration;
import dev.highlander.spring.HighlanderSchedulingAutoConfiguration;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** The ledger and the tables beside it: runs of commands, ticks of schedules, and notes. An application of Spring makes them all. */
@Tag("thorough")
class PromisedBesideLedgerTest {
    private static final Promises ROWS = Promises.in("postgres-rows.txt");
    private static final Key KEY = Key.of("caf\u00e9 relay");
    private static final Instant BEGAN = Instant.parse("2020-01-02T03:04:05Z");
    private static final Instant ENDED = BEGAN.plusSeconds(60);

    /** Its tick is due once a year, so it runs only if the table says that the latest tick was missed. */
    @EnableScheduling
    static class Reports {
        private final CountDownLatch ran = new CountDownLatch(1);

        @ClusterSingleton(value = "reports", catchUp = true)
        @Scheduled(cron = "0 0 0 1 1 *", zone = "UTC")
        void yearly() {
            ran.countDown();
        }
    }

    @Test
    void this_version_and_earlier_ones_read_each_others_rows() throws Exception {
        try (Database database = new Database()) {
            PostgresRuns runs = new PostgresRuns(DatabaseUrl.parse(database.url()), Namespace.DEFAULT);
            try (AnnotationConfigApplicationContext application = start(database);
                    Hints hints = new Hints(application.getBean(Locks.class))) {
                hints.keepNotes();
                runs.add(KEY, 7, "node-\u00e4", BEGAN, Duration.ofMinutes(1), OptionalInt.of(0), true);
                awaitJobRecord(database);
            }
            Promises.in("postgres-tables.txt").areExactly(database.tables());
            ROWS.areExactly(rows(database));

            database.execute("delete from highlander_jobs"); // earlier versions have no such records
            for (String table : List.of("highlander_runs", "highlander_notes")) {
                database.execute("delete from " + table);
                database.restore(ROWS, table);
            }
            restoreTicks(database);

            assertThat(runs.lastSuccess(KEY, Duration.ofDays(36_500)).success())
                    .contains(new PostgresRuns.Run(KEY, 7, "node-\u00e4", BEGAN, ENDED, OptionalInt.of(0), true));
            try (AnnotationConfigApplicationContext application = start(database)) {
                Hints.assertNotesAreRead(application.getBean(Locks.class));
                assertThat(application.getBean(Reports.class).ran.await(2, TimeUnit.MINUTES))
                        .as("the tick that was missed since the recorded one runs")
                        .isTrue();
            }
        }
    }

    private static List<String> rows(Database database) throws Exception {
        List<String> lines = new ArrayList<>();
        lines.addAll(database.rows("highlander_runs", Map.of("began", BEGAN.toString(), "ended", ENDED.toString())));
        database.rows("highlander_notes", Map.of()).forEach(row -> lines.add(Hints.withFixedTime(row)));
        return lines;
    }

    /** The row counts only with the token of the key's latest term. */
    private static void restoreTicks(Database database) throws Exception {
        database.restore(Promises.in("postgres-ticks.txt"), "highlander_ticks");
        String ledger = database.query("select tablename from pg_tables where tablename like 'highlander_ledger%'")
                .get(0);
        database.execute(
                "update highlander_ticks set token = (select max(token) from " + ledger + " where key = 'reports')");
    }

    private static void awaitJobRecord(Database database) {
        await().atMost(Duration.ofMinutes(2))
                .ignoreExceptions() // until the table is there
                .until(() -> !database.query("select 1 from highlander_jobs where record like '%yearly%'")
                        .isEmpty());
    }

    private static AnnotationConfigApplicationContext start(Database database) {
        Map<String, Object> properties = Map.of(
                "highlander.postgres.url", database.url(),
                "highlander.postgres.ledger", "true",
                "highlander.node", "node-a",
                "highlander.lease", "2s",
                "highlander.when-stuck", "report");
        AnnotationConfigApplicationContext application = new AnnotationConfigApplicationContext();
        application.getEnvironment().getPropertySources().addFirst(new MapPropertySource("test", properties));
        application.register(
                HighlanderSchedulingAutoConfiguration.class, HighlanderAutoConfiguration.class, Reports.class);
        application.refresh();
        return application;
    }
}
