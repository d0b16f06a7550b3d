package dev.highlander.cli.report;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.input.ExitStatus;
import dev.highlander.cli.input.FailedException;
import dev.highlander.cli.report.StatusSource.Row;
import dev.highlander.cli.report.StatusWatch.Form;
import dev.highlander.lock.Namespace;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** The state of all keys, again and again. */
class StatusWatchTest {
    private static final String AT = "2026-01-02T03:04:05Z";

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private List<Row> rows = List.of();
    private List<String> gaps = List.of();
    private String outage = "";

    private static Row row(String key, String node) {
        return new Row(
                key,
                "running",
                Optional.of(node),
                Optional.empty(),
                OptionalLong.of(1),
                Optional.empty(),
                Optional.of(List.of()));
    }

    private StatusWatch watch(Form form, OutputStream to) {
        return new StatusWatch(
                () -> {
                    if (!outage.isEmpty()) {
                        throw new FailedException(ExitStatus.UNAVAILABLE, outage);
                    }
                    return StatusTextTest.look(rows, List.of(), gaps);
                },
                Namespace.DEFAULT,
                form,
                new PrintStream(to, false, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                () -> Instant.parse(AT));
    }

    @Test
    void an_incomplete_status_says_so_once_and_says_when_it_is_complete() {
        StatusWatch watch = watch(Form.LINES, out);
        gaps = List.of("web-2 did not answer.");
        watch.look();
        watch.look();
        assertThat(written()).isEqualToIgnoringNewLines(AT + " This status is incomplete. web-2 did not answer.");

        gaps = List.of();
        watch.look();
        assertThat(written()).isEqualToIgnoringNewLines(AT + " The status is complete again.");
    }

    private String written() {
        String text = out.toString(StandardCharsets.UTF_8).replace(System.lineSeparator(), "\n");
        out.reset();
        return text;
    }

    @Test
    void where_there_is_no_terminal_each_change_is_a_line() {
        StatusWatch watch = watch(Form.LINES, out);
        rows = List.of(row("a", "n1"), row("b", "n1"));
        assertThat(watch.look()).isTrue();
        assertThat(written()).isEqualTo(AT + " a running on n1, token 1\n" + AT + " b running on n1, token 1\n");

        watch.look();
        assertThat(written()).isEmpty();

        rows = List.of(row("a", "n2"));
        watch.look();
        assertThat(written()).isEqualTo(AT + " a running on n2, token 1\n" + AT + " b is no longer held\n");
    }

    @Test
    void an_outage_is_told_once_and_its_end_too() {
        StatusWatch watch = watch(Form.LINES, out);
        outage = "Postgres can't be reached.";
        assertThat(watch.look()).isTrue();
        assertThat(watch.look()).isTrue();
        assertThat(written()).isEqualTo(AT + " Postgres can't be reached.\n");

        outage = "";
        rows = List.of(row("a", "n1"));
        watch.look();
        assertThat(written())
                .isEqualTo(AT + " The lock service is reachable again.\n" + AT + " a running on n1, token 1\n");
    }

    @Test
    void as_json_each_look_is_a_line_and_an_outage_is_not_among_them() {
        StatusWatch watch = watch(Form.JSON, out);
        watch.look();
        outage = "Postgres can't be reached.";
        watch.look();
        watch.look();
        outage = "";
        watch.look();

        assertThat(written().lines()).hasSize(2).allMatch(line -> line.startsWith("{") && line.endsWith("}"));
        assertThat(err.toString(StandardCharsets.UTF_8))
                .isEqualToNormalizingNewlines(AT + " Postgres can't be reached.\n");
    }

    @Test
    void on_a_terminal_the_table_stays_in_its_place_through_an_outage_too() {
        StatusWatch watch = watch(Form.SCREEN, out);
        rows = List.of(row("a", "n1"));
        watch.look();
        String first = written();
        assertThat(first).startsWith("\033[H\033[JKEY ").contains("running").endsWith("\n\n" + AT + "\n");

        outage = "Postgres can't be reached.";
        watch.look();
        assertThat(written())
                .startsWith("\033[H\033[JKEY ")
                .contains("running")
                .endsWith(AT + "  The table above is out of date: Postgres can't be reached.\n");
    }

    /** Such as {@code highlander status --watch | head}. */
    @Test
    void the_watch_ends_when_nobody_reads_it() throws Exception {
        StatusWatch watch = watch(Form.JSON, new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                throw new IOException("Broken pipe");
            }
        });
        watch.run(Duration.ofMillis(1));
    }
}
