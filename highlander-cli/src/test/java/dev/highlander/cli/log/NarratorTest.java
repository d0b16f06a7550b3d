package dev.highlander.cli.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class NarratorTest {
    private static final Duration AT_ONCE = Duration.ZERO;

    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    private String written() {
        return err.toString(StandardCharsets.UTF_8).replace(System.lineSeparator(), "\n");
    }

    private Narrator narrator(boolean terminal) {
        return new Narrator(
                new PrintStream(err, true, StandardCharsets.UTF_8), terminal, LogFormat.TEXT, Map.of(), false);
    }

    @Test
    void on_a_terminal_the_line_is_rewritten_each_second_and_erased_for_others() {
        try (Narrator narrator = narrator(true)) {
            narrator.countDown(new Countdown(System.nanoTime(), Duration.ofMillis(1_500)), AT_ONCE);
            await().atMost(Duration.ofMinutes(2))
                    .until(() -> written().contains("in 2 s") && written().contains("in 1 s"));
            narrator.warn("something else");
            narrator.endCountdown();
        }

        assertThat(written())
                .startsWith(
                        "\r\033[Khighlander: settling, since an earlier holder's command may still run: starting in 2 s"
                                + "\r\033[Khighlander: settling")
                .endsWith("starting in 1 s\r\033[Khighlander: something else\n");
    }

    @Test
    void elsewhere_the_countdown_is_one_line() {
        try (Narrator narrator = narrator(false)) {
            narrator.countDown(new Countdown(System.nanoTime(), Duration.ofMillis(1_500)), AT_ONCE);
            await().atMost(Duration.ofMinutes(2)).until(() -> !written().isEmpty());
        }

        assertThat(written())
                .isEqualTo(
                        "highlander: settling for 1.5 s, since an earlier holder's command may still run for that long\n");
    }

    @Test
    void a_countdown_that_ends_sooner_than_it_is_shown_leaves_no_trace() {
        try (Narrator narrator = narrator(true)) {
            narrator.countDown(new Countdown(System.nanoTime(), Duration.ofMinutes(1)), Duration.ofMinutes(1));
            narrator.endCountdown();
            narrator.warn("x");
        }

        assertThat(written()).isEqualTo("highlander: x\n");
    }

    @Test
    void the_countdown_rounds_up_and_does_not_go_below_zero() {
        Countdown countdown = new Countdown(0, Duration.ofSeconds(10));

        assertThat(countdown.left(1)).endsWith("starting in 10 s");
        assertThat(countdown.left(9_000_000_001L)).endsWith("starting in 1 s");
        assertThat(countdown.left(10_000_000_000L))
                .isEqualTo("settling: starting as soon as the lock service confirms the key");
    }

    @Test
    void a_reader_that_does_not_read_holds_nobody_up() {
        CountDownLatch never = new CountDownLatch(1);
        PrintStream blocked = new PrintStream(new OutputStream() {
            @Override
            public void write(int b) {
                try {
                    never.await();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }
        });

        Narrator narrator = new Narrator(blocked, true, LogFormat.TEXT, Map.of(), false);
        narrator.warn("x");
        narrator.close();
        narrator.warn("after the end");

        never.countDown();
    }
}
