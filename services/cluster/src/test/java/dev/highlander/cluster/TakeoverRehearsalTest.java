package dev.highlander.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.time.Time;
import org.junit.jupiter.api.Test;

class TakeoverRehearsalTest {
    @Test
    void the_key_is_taken_over_each_time() {
        assertThat(new TakeoverRehearsal(Time.system()).run()).isEqualTo(2);
    }

    @Test
    void a_claimant_gets_a_key_and_gives_it_back() {
        assertThat(new TakeoverRehearsal(Time.system()).grant().join()).isEqualTo(1);
    }
}
