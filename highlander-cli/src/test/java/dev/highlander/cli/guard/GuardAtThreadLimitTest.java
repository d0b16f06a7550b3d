package dev.highlander.cli.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.Term;
import dev.highlander.cli.run.ChildOptions;
import dev.highlander.cli.run.Launch;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Subscription;
import dev.highlander.supervisor.StopReason;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * The machine has no thread left to watch a command whose process has started. A failed start releases the key, so that process must
 * be dead first, or it would run beside its successor.
 */
@EnabledOnOs(OS.LINUX)
class GuardAtThreadLimitTest {
    private final List<Process> started = new ArrayList<>();

    /** As Java does where the limit of processes is reached by the very one that it starts. */
    private final Enclosures exhausted = cookie -> new Enclosure() {
        @Override
        public Process start(ProcessBuilder command) throws IOException {
            started.add(command.start());
            throw new OutOfMemoryError("unable to create native thread");
        }
    };

    @AfterEach
    void killAll() {
        started.forEach(Process::destroyForcibly);
    }

    @Test
    void a_command_that_nobody_can_look_after_is_dead_before_its_start_has_failed() throws Exception {
        Key key = Key.of("job");
        Guards guards = new Guards(key, GuardChoice.AUTO, System.getenv());
        guards.start(exhausted);
        Launch launch = new ChildOptions().launch(List.of("sleep", "1000"), System.getenv());
        GuardedCommand command = new GuardedCommand(
                new GuardedCommand.Task(key, "test", false, Lease.DEFAULT, Duration.ofSeconds(1), launch),
                new StopMethod(OnLoss.TERM, TermTo.ALL),
                guards,
                news -> {});

        assertThatThrownBy(() -> command.start(new ForEver())).isInstanceOf(OutOfMemoryError.class);

        assertThat(started).hasSize(1).noneMatch(one -> MarkedProcesses.lives(one.toHandle()));
    }

    /** Java reports the end of a process on a thread of its pool. The key must not be held for ever if there is no such thread. */
    @Test
    void the_end_of_a_command_is_noticed() throws Exception {
        Guard guard = Guard.NOBODY;
        GuardedChild child = new GuardedChild(
                new ProcessTree("job", new Untold(), "nobody-has-this-word", Enclosure.NONE),
                guard,
                new Deadline(new ForEver()::remaining, Duration.ZERO, guard),
                Duration.ofSeconds(1),
                new StopMethod(OnLoss.TERM, TermTo.ALL),
                (what, stopping) -> {},
                news -> {},
                null);

        assertThat(child.ended().toCompletableFuture().get(1, TimeUnit.MINUTES).status())
                .hasValue(3);
    }

    /** A process that has ended with status 3, and nobody was told. */
    private static final class Untold extends EndedProcess {
        Untold() {
            super(3);
        }

        @Override
        public CompletableFuture<Process> onExit() {
            return new CompletableFuture<>();
        }

        @Override
        public long pid() {
            return Long.MAX_VALUE;
        }
    }

    /** As with lock files. */
    private static final class ForEver implements Term {
        @Override
        public Key key() {
            return Key.of("job");
        }

        @Override
        public String node() {
            return "node-a";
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
        public Duration remaining() {
            return Duration.ofNanos(Long.MAX_VALUE);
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
}
