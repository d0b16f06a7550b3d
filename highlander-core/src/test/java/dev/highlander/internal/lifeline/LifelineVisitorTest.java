package dev.highlander.internal.lifeline;

import static dev.highlander.internal.lifeline.LifelineVisitor.Verdict.ANSWER;
import static dev.highlander.internal.lifeline.LifelineVisitor.Verdict.FOREIGN;
import static dev.highlander.internal.lifeline.LifelineVisitor.Verdict.MORE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.internal.lifeline.LifelineVisitor.Verdict;
import dev.highlander.lock.Lease;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** What a connection to a lifeline may send, and how long it may take; stepped by hand. */
class LifelineVisitorTest {
    private static final byte[] CHALLENGE =
            LifelineProof.challenge("0123456789abcdef".getBytes(StandardCharsets.US_ASCII));

    private final LifelineVisitor visitor = new LifelineVisitor(0);

    private Verdict send(byte[] bytes, long now) {
        Verdict last = MORE;
        for (byte one : bytes) {
            last = visitor.next(one, now);
        }
        return last;
    }

    @Test
    void a_whole_challenge_is_answered_and_another_after_it() {
        for (int i = 0; i < CHALLENGE.length - 1; i++) {
            assertThat(visitor.next(CHALLENGE[i], 1)).isEqualTo(MORE);
        }
        assertThat(visitor.next(CHALLENGE[CHALLENGE.length - 1], 1)).isEqualTo(ANSWER);
        assertThat(visitor.challenge()).isEqualTo(CHALLENGE);
        assertThat(visitor.missing()).isEqualTo(LifelineProof.CHALLENGE);
        assertThat(send(CHALLENGE, 2)).isEqualTo(ANSWER);
    }

    @Test
    void the_first_foreign_byte_is_seen() {
        byte[] http = "GET / HTTP/1.1\r\n".getBytes(StandardCharsets.US_ASCII);

        assertThat(visitor.next(http[0], 1)).isEqualTo(FOREIGN);
    }

    @Test
    void random_bytes_are_foreign() {
        Random random = new Random(7);
        for (int i = 0; i < 10_000; i++) {
            byte[] bytes = new byte[8];
            random.nextBytes(bytes);
            LifelineVisitor each = new LifelineVisitor(0);
            Verdict last = MORE;
            for (int at = 0; at < bytes.length && last == MORE; at++) {
                last = each.next(bytes[at], 1);
            }
            assertThat(last).isEqualTo(FOREIGN);
        }
    }

    @Test
    void the_first_challenge_has_ten_seconds_from_the_connection_not_more_by_trickling() {
        assertThat(visitor.deadline()).isEqualTo(LifelineVisitor.TIMEOUT_NANOS);
        visitor.next(CHALLENGE[0], 5);
        visitor.next(CHALLENGE[1], 9);

        assertThat(visitor.deadline()).isEqualTo(LifelineVisitor.TIMEOUT_NANOS);
    }

    @Test
    void once_it_has_asked_it_may_be_silent_for_longer_even_within_a_challenge() {
        send(CHALLENGE, 3);
        assertThat(visitor.deadline()).isEqualTo(3 + LifelineVisitor.IDLE_NANOS);

        visitor.next(CHALLENGE[0], 5);

        assertThat(visitor.deadline()).isEqualTo(3 + LifelineVisitor.IDLE_NANOS);
    }

    /** The end of a silent connection, and then a firewall that refuses new ones, would look like the death of a living holder. */
    @Test
    void between_two_challenges_it_may_be_silent_for_the_longest_lease_on_a_slower_clock() {
        send(CHALLENGE, 0);

        // The listener's clock may be 10 % fast, and the standby's 10 % slow.
        assertThat(visitor.deadline()).isGreaterThan((long) (Lease.MAX.toNanos() * 1.1 / 0.9));
    }

    @Test
    void who_asks_too_often_is_foreign_until_the_next_second() {
        for (int i = 0; i < LifelineVisitor.CHALLENGES_A_SECOND; i++) {
            assertThat(send(CHALLENGE, i)).isEqualTo(ANSWER);
        }
        assertThat(send(CHALLENGE, 100)).isEqualTo(FOREIGN);
        assertThat(send(CHALLENGE, 1_000_000_000L)).isEqualTo(ANSWER);
    }

    @Test
    void the_answer_depends_on_the_run_the_challenge_and_both_ends_of_the_connection() {
        ProcessInstanceId process = ProcessInstanceId.parse("00112233445566778899aabbccddeeff");
        InetSocketAddress at = new InetSocketAddress("10.0.0.5", 7000);
        InetSocketAddress from = new InetSocketAddress("10.0.0.9", 40_000);
        byte[] answer = LifelineProof.answer(process, at, from, CHALLENGE);
        byte[] other = LifelineProof.challenge("0123456789abcdeg".getBytes(StandardCharsets.US_ASCII));

        assertThat(answer).hasSize(LifelineProof.ANSWER).isEqualTo(LifelineProof.answer(process, at, from, CHALLENGE));
        assertThat(List.of(
                        LifelineProof.answer(
                                ProcessInstanceId.parse("00112233445566778899aabbccddeefe"), at, from, CHALLENGE),
                        LifelineProof.answer(process, new InetSocketAddress("10.0.0.6", 7000), from, CHALLENGE),
                        LifelineProof.answer(process, new InetSocketAddress("10.0.0.5", 7001), from, CHALLENGE),
                        LifelineProof.answer(process, at, new InetSocketAddress("10.0.0.8", 40_000), CHALLENGE),
                        LifelineProof.answer(process, at, new InetSocketAddress("10.0.0.9", 40_001), CHALLENGE),
                        LifelineProof.answer(process, from, at, CHALLENGE),
                        LifelineProof.answer(process, at, from, other)))
                .doesNotContain(answer);
    }

    @Test
    void a_run_id_is_read_and_written_alike_and_not_shown_whole() {
        ProcessInstanceId process = ProcessInstanceId.random();

        assertThat(ProcessInstanceId.parse(process.hex())).isEqualTo(process).hasSameHashCodeAs(process);
        assertThat(ProcessInstanceId.random()).isNotEqualTo(process);
        assertThat(process.toString()).doesNotContain(process.hex());
        for (String wrong : new String[] {"", "00", "zz112233445566778899aabbccddeeff"}) {
            assertThatThrownBy(() -> ProcessInstanceId.parse(wrong))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageStartingWith("A run id has ");
        }
    }
}
