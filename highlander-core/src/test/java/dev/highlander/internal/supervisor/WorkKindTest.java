package dev.highlander.internal.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Lease;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Shutdown;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WorkKindTest {
    @Test
    void the_table_in_guarantees_has_the_same_times() throws IOException {
        List<String> page = Files.readAllLines(Path.of("../docs/guarantees.md"));

        assertThat(row(page, "Time to finish")).isEqualTo(cells(kind -> Duration.ofNanos(kind.grace.nanos())));
        assertThat(row(page, "Grace in a step-down")).isEqualTo(cells(kind -> kind.handoverGrace));
        assertThat(row(page, "after a lost key"))
                .isEqualTo(cells(kind -> kind.outageGrace.plusNanos(Lease.DEFAULT.stopBudget())));
    }

    @Test
    void a_grace_that_is_set_holds_in_a_handover_even_if_it_equals_the_default() {
        ChildSpec service = ChildSpec.service("any", () -> () -> {});
        ChildSpec withGrace = service.shutdown(Shutdown.grace(Duration.ofNanos(Shutdown.DEFAULT.nanos())));

        assertThat(WorkKind.SERVICE.handoverGraceNanos(service)).hasValue(25_000_000_000L);
        assertThat(WorkKind.SERVICE.handoverGraceNanos(withGrace)).isEmpty();
    }

    private static List<String> row(List<String> page, String title) {
        String line = page.stream()
                .filter(each -> each.startsWith("|") && each.contains(title))
                .findFirst()
                .orElseThrow();
        return Stream.of(line.split("\\|")).skip(2).map(String::strip).toList();
    }

    private static List<String> cells(Function<WorkKind, Duration> time) {
        return Stream.of(WorkKind.values())
                .map(kind -> time.apply(kind).toSeconds() + " s")
                .toList();
    }
}
