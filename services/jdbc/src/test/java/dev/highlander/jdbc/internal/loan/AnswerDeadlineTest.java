package dev.highlander.jdbc.internal.loan;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** All numbers are the age of the call, in seconds. */
class AnswerDeadlineTest {
    private final AnswerDeadline deadline = new AnswerDeadline();

    @ParameterizedTest
    @CsvSource({"0, 5", "8, 22", "64, 141", "120, 260", "3600, 3740"})
    void a_silent_session_gets_the_time_of_the_next_retransmission(int reconnect, int end) {
        assertThat(endOfSilenceFrom(reconnect)).isEqualTo(end);
    }

    @Test
    void a_working_session_gets_all_the_time_that_it_needs() {
        assertThat(IntStream.rangeClosed(8, 1000)).noneMatch(age -> isOver(age, true));

        assertThat(endOfSilenceFrom(1001)).isEqualTo(1015);
    }

    @Test
    void short_work_does_not_shorten_the_wait() {
        assertThat(isOver(64, true)).isFalse();

        assertThat(endOfSilenceFrom(65)).isEqualTo(141);
    }

    @Test
    void a_reconnect_begins_the_wait_anew() {
        assertThat(IntStream.rangeClosed(8, 21)).noneMatch(age -> isOver(age, false));
        deadline.disconnected();

        assertThat(endOfSilenceFrom(24)).isEqualTo(56);
    }

    @Test
    void a_freeze_begins_the_wait_anew() {
        assertThat(isOver(8, false)).isFalse();

        assertThat(endOfSilenceFrom(24)).isEqualTo(56);
    }

    private int endOfSilenceFrom(int first) {
        return IntStream.range(first, 10_000)
                .filter(age -> isOver(age, false))
                .findFirst()
                .orElseThrow();
    }

    private boolean isOver(int age, boolean works) {
        return deadline.isOverAfterReply(age * 1000L, works);
    }
}
