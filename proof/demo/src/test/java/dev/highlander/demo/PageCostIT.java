package dev.highlander.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import java.net.URI;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Measures the page with a thousand jobs, and prints the figures. Only the profile {@code drills} runs it. */
@EnabledOnOs(OS.LINUX)
@Tag("drills")
class PageCostIT {
    private static final int JOBS = 1000;
    private static final Duration COUNTED = Duration.ofSeconds(30);

    /** Resolves to the milliseconds from the start of the navigation until the rows have been painted. */
    private static final String USABLE = """
            return new Promise(done => (function look() {
              if (document.querySelector('.keys tbody tr')) requestAnimationFrame(() => setTimeout(() => done(Math.round(performance.now()))));
              else setTimeout(look, 5);
            })());
            """;

    @Test
    void a_thousand_jobs_and_twenty_viewers() throws Exception {
        try (Browser browser = new Browser();
                Stage stage = new Stage(Browser.LAUNCHER, List.of("a", "b", "c"), Duration.ofSeconds(20))) {
            stage.open(IntStream.range(0, JOBS)
                    .mapToObj(job -> "job-%04d: {command: ['true'], schedule: '%d * * * *'}\n".formatted(job, job % 60))
                    .collect(Collectors.joining()));
            stage.awaitCalm(JOBS);

            List<String> loads = new ArrayList<>();
            for (int i = 0; i < 9; i++) {
                browser.open(stage.page());
                loads.add(browser.run(USABLE));
            }
            browser.awaitText(".summary", "1,000 jobs");
            browser.screenshot("thousand-jobs");
            browser.open(URI.create("about:blank"));
            System.out.printf("usable after %s ms%n", loads);

            stage.awaitCalm(JOBS);
            long one = transactions(stage, 1);
            long twenty = transactions(stage, 20);
            System.out.printf(
                    "transactions in %d s: %d with one viewer, %d with twenty%n", COUNTED.toSeconds(), one, twenty);
            assertThat(twenty).isPositive().isLessThan(one * 3 / 2);

            // This comes last, because an agent goes on reading after its viewer has left.
            for (String node : stage.nodes()) {
                browser.open(stage.page(node));
                System.out.printf("the first viewer of agent %s: usable after %s ms%n", node, browser.run(USABLE));
            }
        }
    }

    /** Counts the transactions while each viewer asks once a second. */
    private static long transactions(Stage stage, int viewers) throws Exception {
        ScheduledExecutorService asking = Executors.newScheduledThreadPool(viewers);
        try (Connection connection = stage.server().connect("postgres")) {
            for (int i = 0; i < viewers; i++) {
                var _ = asking.scheduleWithFixedDelay(
                        () -> assertThatNoException().isThrownBy(() -> stage.await("an answer", state -> true)),
                        0,
                        1,
                        TimeUnit.SECONDS);
            }
            long before = transactions(connection);
            return asking.schedule(() -> transactions(connection), COUNTED.toSeconds(), TimeUnit.SECONDS)
                            .get()
                    - before;
        } finally {
            asking.shutdownNow();
        }
    }

    private static long transactions(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("select sum(xact_commit) from pg_stat_database")) {
            row.next();
            return row.getLong(1);
        }
    }
}
