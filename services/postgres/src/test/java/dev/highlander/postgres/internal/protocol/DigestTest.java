package dev.highlander.postgres.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class DigestTest {
    @Test
    void of_nothing_is_the_sum_of_nothing() {
        assertThat(Digest.of(List.of())).isEqualTo("0");
    }

    /** The servers of Postgres 14 and 18 say this to the statement in {@code Sql.BEAT} when they have these locks. */
    @Test
    void is_what_the_server_computes() {
        List<LockId> locks = List.of(LockId.of(-1), new LockId(1, 10_000, true), LockId.of(42));
        assertThat(Digest.of(locks)).isEqualTo("640126615828");
    }

    @Test
    void tells_a_number_from_the_pair_of_its_halves() {
        assertThat(Digest.of(List.of(new LockId(0, 42, false))))
                .isNotEqualTo(Digest.of(List.of(new LockId(0, 42, true))));
    }

    @Test
    void tells_a_lock_from_none() {
        assertThat(Digest.of(List.of(LockId.of(1), LockId.of(2)))).isNotEqualTo(Digest.of(List.of(LockId.of(1))));
    }

    @Test
    void tells_numbers_with_the_same_sum_apart() {
        assertThat(Digest.of(List.of(LockId.of(1), LockId.of(4))))
                .isNotEqualTo(Digest.of(List.of(LockId.of(2), LockId.of(3))));
    }
}
