package dev.highlander.manual;

import dev.highlander.internal.job.schedule.Outlast;
import dev.highlander.internal.reservation.Reservation;
import dev.highlander.internal.supervisor.WorkKind;
import dev.highlander.lock.Lease;
import dev.highlander.postgres.PostgresBounds;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The pages that the quick start lists for production state their times in place, so each must follow when a default changes. */
class PathTest {
    private static final Lease LEASE = Lease.DEFAULT;
    private static final PostgresBounds POSTGRES = new PostgresBounds(LEASE);
    private static final Duration OUTLAST = new Outlast(Optional.empty(), LEASE).length();

    /** An outage that stops nothing is as long as the time to stop. */
    private static final String SHORT_OUTAGE = seconds(Duration.ofNanos(LEASE.stopBudget()));

    @Test
    void the_outage_that_a_run_survives() throws IOException {
        String outlast = OUTLAST.toMinutes() + " minutes";

        assertSays("README.md", "outage of " + outlast, "An outage of " + SHORT_OUTAGE + " suffices");
        assertSays("README.md", "stopped after " + OUTLAST.toMinutes() + " min,");
        assertSays("docs/spring/jobs.md", "outage of " + outlast, "outage of over " + SHORT_OUTAGE);
        assertSays("docs/spring/jobs.md", "outage of only " + SHORT_OUTAGE);
        assertSays("docs/stop-in-time.md", "freeze of over " + outlast, "can lose it after " + SHORT_OUTAGE);
        assertSays("docs/data.md", "which is " + outlast + " by default");
        assertSays("docs/postgres.md", "goes on for up to " + outlast);
    }

    @Test
    void the_time_to_stop() throws IOException {
        String toStop = seconds(WorkKind.JOB.outageGrace.plusNanos(LEASE.stopBudget()));
        String outageGrace = seconds(WorkKind.COMPONENT.outageGrace);

        assertSays("README.md", "has " + toStop + " to end");
        assertSays("docs/spring/jobs.md", "end within " + toStop);
        assertSays("docs/stop-in-time.md", "has " + toStop + " from its interrupt", "outage grace of " + outageGrace);
        assertSays("docs/checklist.md", "ends within " + toStop);
    }

    @Test
    void the_takeover_between_runs() throws IOException {
        assertSays(
                "docs/spring/jobs.md",
                "takes over within " + seconds(POSTGRES.takeoverAfterAnnouncedSilence()),
                "can take " + seconds(POSTGRES.takeoverAfterSilence()));
    }

    @Test
    void the_takeover_during_a_run() throws IOException {
        long minutes = Math.round(takeoverDuringRun(OUTLAST).toSeconds() / 60.0);
        long tensOfSeconds = takeoverDuringRun(Duration.ofSeconds(30)).toSeconds() / 10;
        String shortened = seconds(Duration.ofSeconds(10 * tensOfSeconds));

        assertSays("README.md", "waits " + minutes + " min, or " + shortened + " with `outlast = \"30s\"`");
        assertSays("docs/spring/jobs.md", "waits " + minutes + " minutes", "that wait is about " + shortened);
        assertSays("docs/checklist.md", "can wait " + minutes + " minutes", "may wait " + minutes + " minutes");
    }

    @Test
    void the_grace_of_a_run() throws IOException {
        String grace = seconds(Duration.ofNanos(WorkKind.JOB.grace.nanos()));

        assertSays("README.md", "interrupts a run after " + grace);
        assertSays("docs/spring/jobs.md", "gives a run " + grace + " to finish");
    }

    @Test
    void the_lease_and_the_first_wait() throws IOException {
        String settle = seconds(POSTGRES.settle());

        assertSays("README.md", "each start waits " + settle);
        assertSays("docs/spring-boot.md", "After " + settle);
        assertSays("docs/checklist.md", "by default " + seconds(LEASE.length()));
    }

    private static Duration takeoverDuringRun(Duration outlast) {
        return Reservation.waitingTime(outlast).plus(POSTGRES.takeoverAfterAnnouncedSilence());
    }

    private static String seconds(Duration time) {
        return BigDecimal.valueOf(time.toMillis(), 3).stripTrailingZeros().toPlainString() + " s";
    }

    /** Ignores line breaks and the markup of links. */
    private static void assertSays(String page, String... phrases) throws IOException {
        String text = Files.readString(Checkout.ROOT.resolve(page))
                .replaceAll("\\[([^\\[\\]]*)]\\([^)]*\\)", "$1")
                .replaceAll("\\s+", " ");

        Stream<String> missing = Stream.of(phrases).filter(phrase -> !text.contains(phrase));
        Findings.assertNone(missing.map(phrase -> page + " lacks: " + phrase));
    }
}
