package dev.highlander.cli.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.highlander.spi.Explanation;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DurationsTest {
    @ParameterizedTest
    @CsvSource({
        "1ms, PT0.001S",
        "500ms, PT0.5S",
        "10s, PT10S",
        "2m, PT2M",
        "1h, PT1H",
        "1d, PT24H",
        "1h30m, PT1H30M",
        "1m500ms, PT1M0.5S",
        "1d2h3m4s5ms, PT26H3M4.005S",
        "PT10S, PT10S",
        "p1dt0.5s, PT24H0.5S",
        "007s, PT7S",
        "2562047h, PT2562047H"
    })
    void reads(String text, Duration expected) {
        assertThat(Durations.parse(text)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0s         | "0s" is too short. Write 1ms or more.
            PT0.0001S  | "PT0.0001S" is too short.
            PT-5S      | "PT-5S" is too short.
            -5s        | "-5s" is negative. Write a duration without a minus sign.
            10         | "10" has no unit. Write whole numbers with units, such as 500ms, 10s, 1h30m or 1d.
            ''         | "" is not a duration. Write whole numbers with units, such as 500ms, 10s, 1h30m or 1d.
            s          | "s" is not a duration.
            1.5s       | "1.5s" is not a duration.
            10 s       | "10 s" is not a duration.
            10sec      | "10sec" is not a duration.
            1h30       | "1h30" is not a duration.
            30m1h      | "30m1h" is not a duration.
            P1M        | "P1M" is not a duration.
            ٣s         | "٣s" is not a duration.
            2562048h   | "2562048h" is too long. Write less than 292 years.
            P200000D   | "P200000D" is too long.
            99999999999999999999h | "99999999999999999999h" is too long.
            9223372036854775807h  | "9223372036854775807h" is too long.
            """)
    void says_what_is_wrong(String text, String expected) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Durations.parse(text))
                .withMessageStartingWith(expected);
    }

    @ParameterizedTest
    @CsvSource({"0, PT0S", "0s, PT0S", "PT0S, PT0S", "000ms, PT0S", "1ms, PT0.001S", "30s, PT30S"})
    void a_limit_may_be_zero(String text, Duration expected) {
        assertThat(Durations.parseLimit(text)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "PT0.625S, 625 ms",
        "PT0.6241S, 625 ms",
        "PT1S, 1 s",
        "PT1.01S, 1.1 s",
        "PT59.999S, 1 min",
        "PT74.1S, 1 min 15 s",
        "PT1H1S, 1 h 1 min",
    })
    void rounds_a_limit_up(Duration limit, String expected) {
        assertThat(Explanation.atMost(limit)).isEqualTo(expected);
    }
}
