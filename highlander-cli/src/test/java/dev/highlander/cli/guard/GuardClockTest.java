package dev.highlander.cli.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Containers of older versions of LXC have an uptime with one decimal. A guard that expects two would have a clock that is ten times
 * too slow, so a frozen highlander's command would run on beside its successor.
 */
@EnabledOnOs(OS.LINUX)
class GuardClockTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"1234.56 1.00, 123456", "1234.5 1.0, 123450", "1234 1, 123400", "0.07 0.00, 7"})
    void an_uptime_is_read_in_hundredths_of_a_second(String text, long centis) {
        assertThat(Deadline.centis(text + "\n")).isEqualTo(centis);
    }

    private Map<String, String> mounted(String mount) throws IOException, InterruptedException {
        Machine.assumeRoot();
        Machine.assumeWorks("unshare", "-m", "sh", "-c", mount);
        return StartedBy.script(directory, "set -- unshare -m sh -c '" + mount + " && exec \"$@\"' sh \"$@\"");
    }

    @Test
    void a_guard_kills_in_time_by_a_clock_with_one_decimal() throws Exception {
        Path uptime = Files.writeString(directory.resolve("uptime"), "1000.0 1.0\n");
        ShellGuard guard = ShellGuard.start(mounted("mount --bind " + uptime + " /proc/uptime"));
        try {
            guard.order("test-" + UUID.randomUUID());
            guard.order("until 100050");

            try (FileChannel file = FileChannel.open(uptime, StandardOpenOption.WRITE)) {
                int _ = file.write(ByteBuffer.wrap("1001.0 1.0\n".getBytes(StandardCharsets.US_ASCII)));
            }

            assertThat(guard.failed().toCompletableFuture().get(2, TimeUnit.MINUTES))
                    .isEqualTo(Guard.EXPIRED);
        } finally {
            guard.done();
        }
    }

    /** {@code ProcSubset=pid} of a systemd unit hides the uptime. A node that can't start the command must not take the key. */
    @Test
    void without_an_uptime_there_is_no_guard_and_that_is_known_before_the_key_is_claimed() throws Exception {
        Map<String, String> environment = mounted("mount -t proc -o subset=pid proc /proc");

        assertThatThrownBy(() -> ShellGuard.start(environment))
                .isInstanceOf(IOException.class)
                .hasMessage("/proc/uptime can't be read");
    }
}
