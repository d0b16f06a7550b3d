package dev.highlander.cli.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.StopReason;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class TimedChildTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final StubCommand command = new StubCommand();

    private TimedChild limited(Duration limit, Duration grace) {
        return new TimedChild(command, "job", limit, grace, news -> {});
    }

    @Test
    void a_command_that_ignores_its_stop_is_killed_after_the_grace() {
        TimedChild child = limited(Duration.ofMillis(1), Duration.ofMillis(1));

        Exit exit = assertThat(child.ended()).succeedsWithin(TIMEOUT).actual();

        assertThat(command.asked).containsExactly("stop", "kill");
        assertThat(exit.isFailure()).isTrue();
        assertThat(exit.status()).hasValue(124);
    }

    @Test
    void the_key_is_kept_until_the_command_has_ended_and_its_own_end_counts() {
        TimedChild child = limited(Duration.ofMillis(1), Duration.ofDays(1));
        await().atMost(TIMEOUT).until(() -> command.asked.contains("stop"));
        assertThat(child.ended()).isNotDone();

        command.end.complete(Exit.completed());

        assertThat(child.ended()).isCompletedWithValue(Exit.completed());
    }

    @Test
    void a_stop_before_the_limit_is_no_timeout() {
        TimedChild child = limited(Duration.ofDays(1), Duration.ofDays(1));

        child.kill(StopReason.LOST);

        assertThat(child.ended()).isCompletedWithValue(Exit.stopped().withStatus(137));
    }
}
