package dev.highlander.cli.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Term;
import dev.highlander.lock.Key;
import dev.highlander.lock.Subscription;
import dev.highlander.supervisor.StopReason;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** A command without a guard that says a word. */
@EnabledOnOs(OS.LINUX)
class GuardedChildTest {
    private static final Guard SILENT = new Guard() {};

    /** What is left of it is asked for again and again. */
    private static final class Lasting implements Term {
        private final Duration next;
        private Duration left;

        Lasting(Duration left, Duration next) {
            this.left = left;
            this.next = next;
        }

        @Override
        public synchronized Duration remaining() {
            Duration answer = left;
            left = next;
            return answer;
        }

        @Override
        public Key key() {
            return Key.of("job");
        }

        @Override
        public String node() {
            return "node";
        }

        @Override
        public long token() {
            return 1;
        }

        @Override
        public Instant since() {
            return Instant.EPOCH;
        }

        @Override
        public boolean isHeld() {
            return true;
        }

        @Override
        public void ensureHeld(Duration atLeast) {}

        @Override
        public void progress() {}

        @Override
        public Subscription onStop(Consumer<StopReason> hook) {
            return () -> {};
        }
    }

    private static GuardedChild child(
            Process process, Term term, Duration grace, GuardedChild.Alarm alarm, Consumer<String> news) {
        return new GuardedChild(
                new ProcessTree("sleep", process, "nobody-has-this-word", Enclosure.NONE),
                SILENT,
                new Deadline(term::remaining, Duration.ofMillis(40), SILENT),
                grace,
                new StopMethod(OnLoss.TERM, TermTo.ALL),
                alarm,
                news,
                null);
    }

    /** The key was lost after the stop had begun, so the reason is still that of the stop. */
    @Test
    void a_grace_that_is_cut_short_is_not_told_to_be_over() throws Exception {
        Process process = new ProcessBuilder("sh", "-c", "trap '' TERM; echo up; exec sleep 1000").start();
        try {
            List<String> news = new CopyOnWriteArrayList<>();
            Duration hour = Duration.ofHours(1);
            GuardedChild child = child(process, new Lasting(hour, hour), hour, (what, stopping) -> {}, news::add);
            assertThat(process.inputReader().readLine()).isEqualTo("up");

            child.stop(StopReason.SHUTDOWN, hour.toNanos());
            child.stop(StopReason.SHUTDOWN, 1);
            child.kill(StopReason.SHUTDOWN);

            assertThat(news)
                    .containsExactly("sleep did not end within the time that is left when a key is lost: killing it");
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void the_node_is_told_to_stand_by_again_although_the_command_was_killed_here() throws Exception {
        Process process = new ProcessBuilder("sleep", "1000").start();
        try {
            CompletableFuture<Optional<String>> alarm = new CompletableFuture<>();
            GuardedChild child = child(
                    process,
                    new Lasting(Duration.ofMillis(100), Duration.ZERO),
                    Duration.ofSeconds(5),
                    (what, stopping) -> alarm.complete(Optional.of(what).filter(_ -> !stopping)),
                    news -> {});

            assertThat(alarm.get(2, TimeUnit.MINUTES)).contains(Guard.EXPIRED);

            child.stop(StopReason.SHUTDOWN, Long.MAX_VALUE);
            assertThat(child.ended()
                            .toCompletableFuture()
                            .get(2, TimeUnit.MINUTES)
                            .status())
                    .hasValue(137);
        } finally {
            process.destroyForcibly();
        }
    }
}
