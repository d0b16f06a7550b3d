package dev.highlander.internal.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Subscription;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class KeptConnectionTest {
    private final AtomicLong nanos = new AtomicLong();
    private final Set<Integer> open = new HashSet<>();
    private final Set<Integer> dead = new HashSet<>();
    private final KeptConnection<Integer> kept =
            new KeptConnection<>(nanos::get, each -> !dead.contains(each), open::remove);
    private final Subscription keeping = kept.keep();
    private int last;

    private int connect() {
        open.add(++last);
        return last;
    }

    private int use() {
        try (var use = kept.use(this::connect)) {
            return use.connection();
        }
    }

    @Test
    void a_connection_is_used_until_it_is_dead_or_old() {
        assertThat(List.of(use(), use())).containsOnly(1);
        dead.add(1);
        assertThat(List.of(use(), use())).containsOnly(2);
        nanos.addAndGet(KeptConnection.LIFETIME.toNanos());
        assertThat(List.of(use(), use())).containsOnly(3);
        assertThat(open).containsOnly(3);
    }

    @Test
    void overlapping_uses_share_nothing_and_leave_one_connection() {
        use();
        try (var outer = kept.use(this::connect)) {
            assertThat(use()).isNotEqualTo(outer.connection());
        }
        assertThat(open).hasSize(1);
    }

    @Test
    void the_last_keeper_closes_the_connection() {
        Subscription other = kept.keep();
        use();
        other.close();
        other.close();
        assertThat(open).containsOnly(1);
        keeping.close();
        assertThat(open).isEmpty();
    }

    @Test
    void a_use_that_outlasts_the_keeper_closes_its_connection() {
        try (var use = kept.use(this::connect)) {
            keeping.close();
            assertThat(open).containsOnly(use.connection());
        }
        assertThat(open).isEmpty();
    }
}
