package dev.highlander.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class BootClockTest {
    private static final long SECOND = 1_000_000_000L;

    private long monotonic = 5 * SECOND;
    private long slept = 100 * SECOND;
    private long frozenAfterRead;
    private boolean readable = true;
    private final BootClock clock = new BootClock(() -> monotonic, this::read);

    private OptionalLong read() {
        long uptime = monotonic + slept;
        monotonic += frozenAfterRead;
        return readable ? OptionalLong.of(uptime) : OptionalLong.empty();
    }

    @Test
    void only_the_part_of_a_leap_that_the_boot_clock_does_not_show_is_a_step() {
        monotonic += 30 * SECOND;
        slept += 60 * SECOND;
        assertThat(clock.steps(60 * SECOND)).isZero();

        slept += 10 * SECOND;
        assertThat(clock.steps(90 * SECOND)).isBetween(19 * SECOND, 20 * SECOND);
        assertThat(clock.steps(90 * SECOND)).as("counted once").isBetween(19 * SECOND, 20 * SECOND);
    }

    @Test
    void a_freeze_during_the_reading_does_not_turn_a_suspend_into_a_step() {
        frozenAfterRead = 20 * SECOND;
        slept += 60 * SECOND;
        assertThat(clock.steps(60 * SECOND)).isZero();
    }

    @Test
    void without_a_boot_clock_every_leap_may_be_a_suspend() {
        readable = false;
        assertThat(clock.steps(60 * SECOND)).isZero();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void linux_has_a_boot_clock() throws Exception {
        Assumptions.assumeTrue(
                Files.getFileStore(Path.of("/proc/uptime")).type().equals("proc"));
        assertThat(BootClock.ofThisMachine(System::nanoTime).steps(3600 * SECOND))
                .isBetween(3500 * SECOND, 3600 * SECOND);
    }
}
