package dev.highlander.internal.job.schedule;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Lease;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OutlastTest {
    @ParameterizedTest
    @CsvSource({", 10, 180", ", 200, 200", "PT1M, 10, 60", "PT0S, 10, 0"})
    void a_run_reserves_the_setting_or_else_three_minutes_but_at_least_the_lease(
            Duration setting, int lease, int seconds) {
        assertThat(new Outlast(Optional.ofNullable(setting), Lease.of(ofSeconds(lease))).length())
                .hasSeconds(seconds);
    }
}
