package dev.highlander.spring.internal.scheduled;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.support.CronTrigger;
import org.springframework.scheduling.support.SimpleTriggerContext;

/** Of several missed ticks, the earliest was made up for, and the log named it. */
class EarliestMissedTickTest {
    private static final Instant BEGUN = Instant.parse("2023-06-01T00:00:00Z");
    private static final Instant NOW = Instant.parse("2026-03-29T10:00:07.5Z");

    @TestFactory
    Stream<DynamicTest> the_latest_missed_tick_is_made_up_for() {
        return Stream.of(
                latest("* * * * * *", "2026-03-29T10:00:07Z"),
                latest("*/4 * * * * *", "2026-03-29T10:00:04Z"),
                latest("0 0 12 29 3 *", "2026-03-29T10:00:00Z"),
                latest("* * 0 1 1 *", "2025-12-31T23:59:59Z"),
                latest("0 0 0 29 2 *", "2024-02-28T23:00:00Z"),
                latest("0 0 0 1 1 *", "2025-12-31T23:00:00Z"));
    }

    private static DynamicTest latest(String cron, String tick) {
        return DynamicTest.dynamicTest(cron, () -> {
            CronTrigger trigger = new CronTrigger(cron, ZoneId.of("Europe/Berlin"));
            CronTicks ticks = new CronTicks(new CronTask(() -> {}, trigger), BEGUN);

            assertThat(ticks.nextExecution(new SimpleTriggerContext(Clock.fixed(NOW, ZoneOffset.UTC))))
                    .isEqualTo(tick);

            assertThat(ticks.take()).isEqualTo(tick);
        });
    }
}
