package dev.highlander.jdbc.internal.provider;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Bounds;
import dev.highlander.lock.Bounds.Mishap;
import dev.highlander.lock.Guarantee;
import dev.highlander.lock.Lease;
import dev.highlander.spi.Explanation.Stop;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** After a restart of the database, the longest lease that the tables allow decides when the next node starts. */
class LongerLeaseInTablesTest {
    @Test
    void counts_for_takeover_within() {
        Bounds bounds = new Bounds(
                Map.of(Mishap.HANG, Duration.ofMillis(15_500), Mishap.RESTART, Duration.ofSeconds(76)),
                Optional.of(Duration.ZERO));
        JdbcExplanation texts = new JdbcExplanation(
                new Guarantee(true, true, Optional.of(Lease.DEFAULT), bounds),
                new Stop(Duration.ofSeconds(5), false, false));

        assertThat(texts.tooSlowFor(Duration.ofSeconds(76))).isEmpty();
        assertThat(texts.tooSlowFor(Duration.ofSeconds(20)))
                .hasValueSatisfying(why ->
                        assertThat(why).startsWith("1 min 16 s after a restart of the database ≤ 20 s does not hold"));
    }
}
