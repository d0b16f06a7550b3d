package dev.highlander.drills;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.drills.fault.Fault;
import dev.highlander.drills.judge.Takeover;
import dev.highlander.drills.judge.Verdict;
import dev.highlander.lock.Lease;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** What the drills have in common: short unless {@code -Pdrills} makes them long. */
final class Drills {
    static final boolean LONG = "long".equals(System.getProperty("highlander.drills"));

    static final Lease LEASE = Lease.of(Duration.ofSeconds(1));

    private Drills() {}

    /** Each of {@code kinds} that many times, shuffled. */
    static List<Fault> each(int times, long seed, Fault... kinds) {
        return Fault.each(times, seed, Arrays.asList(kinds));
    }

    /** What {@code -Ddrills.seed} says, or a new one; it is printed, and gives the same order of faults again. */
    static long seed() {
        return Long.getLong("drills.seed", System.nanoTime() & 0xffff);
    }

    /** Where the logs of a drill stay until the next build. */
    static Path logs(String drill) {
        try {
            return Files.createTempDirectory(Files.createDirectories(Path.of("target", "drills")), drill + "-")
                    .toAbsolutePath();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static void assertNeverTwo(Verdict verdict, List<Fault> faults) {
        assertThat(verdict.overlaps()).as("overlaps").isEmpty();
        assertThat(verdict.stale()).as("stale lines").isEmpty();
        assertThat(verdict.outOfOrder()).as("tokens out of order").isEmpty();
        assertHit(verdict, faults);
        assertThat(verdict.takeovers())
                .filteredOn(takeover -> !takeover.fault().mayBeSurvived())
                .as("a takeover follows each fault that a child can't survive")
                .allMatch(takeover -> takeover.took().isPresent());
    }

    static void assertHit(Verdict verdict, List<Fault> faults) {
        Map<Fault, Long> wanted = new EnumMap<>(Fault.class);
        faults.forEach(fault -> wanted.merge(fault, 1L, Long::sum));
        Map<Fault, Long> hit = new EnumMap<>(Fault.class);
        verdict.takeovers().stream()
                .filter(Takeover::hit)
                .forEach(takeover -> hit.merge(takeover.fault(), 1L, Long::sum));
        assertThat(hit).isEqualTo(wanted);
    }
}
