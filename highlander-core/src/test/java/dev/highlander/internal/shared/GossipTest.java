package dev.highlander.internal.shared;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Messages;
import org.junit.jupiter.api.Test;

/** The rules for single records. The simulation of standstills tests how nodes come to agree. */
class GossipTest {
    private final Gossip gossip = new Gossip("7", record -> record.content().equals("spent"));

    private static SharedRecord record(long token, long version, String id) {
        return new SharedRecord("job", new Stamp(token, version, id), "stands");
    }

    @Test
    void records_are_ordered_by_token_then_version_then_id() {
        assertThat(gossip.offer(record(2, 5, "b"), 0)).isTrue();

        assertThat(gossip.offer(record(1, 9, "z"), 0)).isFalse();
        assertThat(gossip.offer(record(2, 4, "z"), 0)).isFalse();
        assertThat(gossip.offer(record(2, 5, "a"), 0)).isFalse();
        assertThat(gossip.offer(record(2, 5, "b"), 0)).isTrue();
        assertThat(gossip.offer(record(2, 5, "c"), 0)).isTrue();
        assertThat(gossip.offer(record(3, 1, "a"), 0)).isTrue();
        assertThat(gossip.all()).containsExactly(record(3, 1, "a"));
    }

    @Test
    void only_the_oldest_spent_records_are_pruned() {
        gossip.offer(record(0, 1, "a"), 0);
        for (int version = 2; version < Gossip.MAX_SPENT + 4; version++) {
            gossip.offer(new SharedRecord("r" + version, new Stamp(0, version, "a"), "spent"), 0);
        }

        assertThat(gossip.all())
                .hasSize(Gossip.MAX_SPENT + 1)
                .extracting(SharedRecord::name)
                .contains("job")
                .doesNotContain("r2", "r3");
    }

    @Test
    void a_record_that_is_too_long_to_be_passed_on_is_refused() {
        SharedRecord tooLong = new SharedRecord("job", new Stamp(0, 1, "a"), "%".repeat(Messages.MAX_LENGTH / 2));

        assertThat(gossip.offer(tooLong, 0)).isFalse();
        assertThat(gossip.all()).isEmpty();
    }

    @Test
    void a_high_version_is_accepted_once_it_has_been_repeated() {
        SharedRecord high = record(0, 3L << 32, "a");

        assertThat(gossip.offer(high, 0)).isFalse();
        assertThat(gossip.offer(high, 0)).isFalse();
        assertThat(gossip.offer(high, 0)).isTrue();
    }
}
