package dev.highlander.page.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.page.internal.ReadingFreshness.Roles;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReadingFreshnessTest {
    private final ReadingFreshness freshness = new ReadingFreshness(Duration.ofSeconds(15));

    @Test
    void the_nodes_are_asked_now_and_then_although_nothing_stored_changes() {
        assertThat(secondsOfReadings(0, 40, "a", "idle")).containsExactly(0, 15, 30);
    }

    @Test
    void a_run_gets_one_reading_and_a_new_node_gets_several() {
        secondsOfReadings(0, 5, "a", "idle");

        assertThat(secondsOfReadings(5, 10, "a", "running")).containsExactly(5);
        assertThat(secondsOfReadings(10, 20, "b", "running")).containsExactly(10, 11, 12);
    }

    @Test
    void frequent_runs_share_a_reading() {
        assertThat(IntStream.range(0, 12).boxed())
                .flatMap(second -> secondsOfReadings(second, second + 1, "a", "run " + second))
                .containsExactly(0, 5, 10);
    }

    @Test
    void an_incomplete_reading_is_repeated_but_not_for_ever() {
        secondsOfReadings(0, 1, "a", "idle");
        freshness.read(false);
        assertThat(secondsOfReadings(1, 5, "a", "idle")).containsExactly(1, 2, 3);
        freshness.read(false);
        assertThat(secondsOfReadings(5, 10, "a", "idle")).isEmpty();
    }

    private List<Integer> secondsOfReadings(int from, int until, String node, String job) {
        Roles roles = new Roles(Set.of(), List.of(node), Optional.empty());
        return IntStream.range(from, until)
                .filter(second -> !freshness.lasts(roles, Map.of("job", job), second * 1_000_000_000L))
                .boxed()
                .toList();
    }
}
