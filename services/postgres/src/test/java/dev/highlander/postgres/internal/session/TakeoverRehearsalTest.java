package dev.highlander.postgres.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Condition;
import dev.highlander.time.Time;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TakeoverRehearsalTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_key_is_taken_over_and_given_back_more_than_once(boolean listens) throws Exception {
        assertThat(new TakeoverRehearsal(Time.system(), listens).run()).isEqualTo(50);
    }

    @Test
    void a_process_dies_for_certain() {
        assertThat(new TakeoverRehearsal(Time.system(), true).certify()).isTrue();
    }

    @Test
    void a_lock_service_that_reaches_nobody_is_closed() {
        assertThat(new TakeoverRehearsal(Time.system(), false).close()).isEqualTo(Condition.closed());
    }
}
