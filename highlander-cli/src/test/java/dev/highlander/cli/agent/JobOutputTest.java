package dev.highlander.cli.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.log.LogFormat;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class JobOutputTest {
    private final ByteArrayOutputStream written = new ByteArrayOutputStream();
    private final OutputLog log = new OutputLog(new PrintStream(written, true, StandardCharsets.UTF_8), LogFormat.TEXT);
    private final List<String> news = new ArrayList<>();
    private int limit = OutputKeeper.KEPT_BYTES;
    private final OutputEnd end =
            new OutputEnd(new OutputEnd.Start("a", 1, Instant.EPOCH, () -> true), () -> limit, changed -> {});
    private long now = -5;
    private final JobOutput output = new JobOutput("job", log, news::add, end, () -> now);

    private void write(String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        output.write(bytes, 0, bytes.length);
    }

    private List<String> logged() {
        output.close();
        log.flushed().join();
        return written.toString(StandardCharsets.UTF_8).lines().toList();
    }

    @Test
    void lines_are_joined_across_writes_and_give_no_orders_to_a_terminal() throws IOException {
        write("one\r\ntw");
        write("o\tcolumns\n\033[2Jno end");

        assertThat(logged()).containsExactly("job: one", "job: two\tcolumns", "job: \\x1b[2Jno end");
    }

    @Test
    void a_long_line_is_cut_between_characters() throws IOException {
        String line = "\u20ac".repeat(10_000);
        write(line);

        assertThat(logged()).hasSize(4);
        assertThat(String.join("", logged()).replace("job: ", "")).isEqualTo(line);
    }

    @Test
    void a_long_listing_reaches_the_log_whole() throws IOException {
        write("copied /srv/files/000001.jpg\n".repeat(10_000));

        assertThat(logged()).hasSize(10_000);
        assertThat(news).isEmpty();
    }

    @Test
    void lines_that_nobody_reads_are_counted_and_do_not_block_the_job() throws IOException {
        synchronized (written) { // blocks the thread of the log
            write("x\n".repeat(20_000));
        }

        assertThat(logged().size() + log.dropped()).isEqualTo(20_000);
        assertThat(news).singleElement().asString().startsWith(log.dropped() + " lines");
    }

    @Test
    void a_flood_leaves_room_for_the_lines_of_another_job() throws IOException {
        synchronized (written) {
            write("x\n".repeat(20_000));
            log.offer("quiet", "the disk is full, so nothing was copied");
            log.offer("quiet", "giving up");
        }

        assertThat(logged())
                .filteredOn(line -> line.startsWith("quiet"))
                .containsExactly("quiet: the disk is full, so nothing was copied", "quiet: giving up");
    }

    @Test
    void exactly_the_end_is_kept_whatever_the_sizes_of_the_writes() throws IOException {
        Random random = new Random(1);
        StringBuilder all = new StringBuilder();
        for (int i = 0; i < 200; i++) {
            String next = (i + " ").repeat(random.nextInt(i % 50 == 49 ? 40_000 : 1_000));
            limit = i < 120 ? OutputKeeper.KEPT_BYTES : 5_000;
            write(next);
            all.append(next);

            assertThat(new String(end.copy().bytes(), StandardCharsets.UTF_8))
                    .isEqualTo(all.substring(Math.max(0, all.length() - limit)));
        }
    }
}
