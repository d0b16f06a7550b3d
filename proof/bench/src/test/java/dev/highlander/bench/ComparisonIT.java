package dev.highlander.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.drills.fault.Fault;
import dev.highlander.drills.judge.Takeover;
import dev.highlander.drills.judge.Verdict;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** That the comparison can be made, which takes minutes; what it finds is for people to read. */
@Tag("drills")
class ComparisonIT {
    @TempDir
    Path logs;

    @Test
    void every_rival_is_killed_and_taken_over() throws InterruptedException {
        List<Rival> rivals = Rival.named(List.of());

        Map<Rival, Verdict> verdicts =
                new Comparison(List.of(Fault.SIGKILL), rival -> Duration.ofSeconds(2)).run(rivals, 1, 1, 1, logs);

        assertThat(verdicts).hasSize(rivals.size());
        verdicts.forEach((rival, verdict) -> assertThat(verdict.takeovers())
                .as(rival.title)
                .hasSize(1)
                .allMatch(Takeover::hit)
                .allMatch(takeover -> takeover.took().isPresent()));
        assertThat(Arrays.stream(Table.of(verdicts).split("\n")))
                .hasSize(2 + verdicts.size())
                .allMatch(row -> row.chars().filter(c -> c == '|').count() == 10);
    }
}
