package dev.highlander.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Bounds.Mishap;
import dev.highlander.lock.Lease;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** After a restart of the server a node waits for the longest lease that the tables allow, not for its own. */
@Tag("slow")
final class LongerLeaseOfOthersTest {
    private static JdbcLocks open(int seconds) {
        return JdbcLocks.builder()
                .url("jdbc:h2:mem:longer;DB_CLOSE_DELAY=-1")
                .lease(Lease.of(Duration.ofSeconds(seconds)))
                .connect();
    }

    @Test
    void is_in_the_bounds() throws Exception {
        try (JdbcLocks creator = open(60)) {
            new Claimed(creator, "first").end();
        }
        try (JdbcLocks locks = open(10)) {
            new Claimed(locks, "second").end();

            assertThat(locks.guarantee().bounds().takeoverAfter(Mishap.RESTART)).hasValue(Duration.ofSeconds(76));
            assertThat(locks.guarantee().bounds().takeoverAfter(Mishap.CRASH)).hasValue(Duration.ofMillis(13_500));
        }
    }
}
