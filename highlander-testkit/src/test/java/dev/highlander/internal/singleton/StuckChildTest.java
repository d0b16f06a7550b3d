package dev.highlander.internal.singleton;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.singleton.StuckReport.Fate;
import dev.highlander.internal.supervisor.TreeListener;
import dev.highlander.internal.supervisor.TreeScope;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.StopReason;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.testkit.ManualTime;
import dev.highlander.time.Agenda;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The steps towards a halt, without a node, a runner or a machine. */
class StuckChildTest {
    private static final Key KEY = Key.of("relay");
    private static final ChildSpec SPEC = ChildSpec.task("relay", () -> {});

    private final ManualTime time = ManualTime.create();
    private final Agenda decisions = time.agenda("decisions");
    private final SingletonView view =
            new SingletonView(KEY, SPEC, FakeLocks.withLease(time, Lease.DEFAULT), any -> Optional.empty());
    private final LeaseDisturbances calm = new LeaseDisturbances();
    private final List<String> steps = new ArrayList<>();
    private long lastCallAt = time.nanos() + ofSeconds(2).toNanos();
    private final StuckChild stuck = new StuckChild(view, decisions, new Recorder(), new Recorder(), now -> lastCallAt);

    @BeforeEach
    void giveItAChild() {
        HeldTerm term = new HeldTerm(new LostHold(KEY, 1, 0, 0), "node", time, IllegalStateException::new);
        TreeScope.Owner owner = new TreeScope.Owner(TreeListener.NONE, view.stuckChildren, any -> {});
        view.child = new ChildUnderTerm(SPEC, term, time, decisions, Runnable::run, (child, event) -> {}, owner);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "JVM_HALTS")
    void a_child_that_causes_no_halt_is_only_reported(Fate fate) {
        stuck.report(fate, calm);
        time.advance(ofSeconds(10));

        assertThat(steps).containsExactly(fate.name());
    }

    @Test
    void commands_are_killed_and_threads_are_dumped_once_and_only_shortly_before_the_halt() {
        stuck.watchCommands();
        stuck.report(Fate.JVM_HALTS, calm);
        stuck.watchCommands();
        time.advance(ofSeconds(1));
        assertThat(steps).containsExactly("JVM_HALTS", "collect");

        time.advance(ofSeconds(1));
        stuck.halt(null, calm);

        assertThat(steps).containsExactly("JVM_HALTS", "collect", "kill commands", "log the kill", "dump", "halt");
    }

    @Test
    void the_stacks_are_collected_once_and_as_soon_as_the_child_has_survived_its_kill() {
        stuck.afterKill();
        stuck.report(Fate.JVM_HALTS, calm);
        time.advance(ofSeconds(2));

        assertThat(steps).containsExactly("collect", "JVM_HALTS", "dump");
    }

    @Test
    void a_child_that_ends_at_the_last_moment_spares_the_commands_and_the_jvm() {
        stuck.watchCommands();
        view.child.ended(Exit.stopped());
        stuck.afterKill();

        time.advance(ofSeconds(2));
        stuck.halt(null, calm);

        assertThat(steps).isEmpty();
    }

    @Test
    void after_a_freeze_the_halt_waits_for_the_reprieve() {
        beginReprieve();
        assertThat(steps).isEmpty();

        time.advance(ofSeconds(1));

        assertThat(steps).containsExactly("JVM_HALTS", "collect", "dump", "halt");
    }

    @Test
    void a_child_that_ends_in_its_reprieve_is_not_even_reported() {
        beginReprieve();
        view.child.ended(Exit.stopped());

        time.advance(ofSeconds(1));

        assertThat(steps).isEmpty();
    }

    @Test
    void the_reprieve_begins_when_an_aborted_call_has_returned() {
        CompletableFuture<Boolean> call = beginReprieveInAbortedCall();

        call.complete(true);
        time.advance(ofMillis(60));

        assertThat(steps).endsWith("halt");
    }

    @Test
    void a_call_that_survives_its_abort_delays_the_halt_no_longer_than_a_blocked_kill_does() {
        var _ = beginReprieveInAbortedCall();

        time.advance(ofMillis(500));

        assertThat(steps).endsWith("halt");
    }

    private CompletableFuture<Boolean> beginReprieveInAbortedCall() {
        CompletableFuture<Boolean> call = new CompletableFuture<>();
        view.child.term().abortsCall(call);
        view.child.kill(StopReason.SHUTDOWN);
        lastCallAt = Long.MAX_VALUE;
        stuck.halt(new HaltReprieve(time.nanos(), time.nanos(), ofSeconds(1).toNanos()), calm);
        time.advance(ofMillis(500));
        assertThat(steps).isEmpty();
        return call;
    }

    private void beginReprieve() {
        lastCallAt = Long.MAX_VALUE;
        stuck.halt(new HaltReprieve(time.nanos(), time.nanos(), HaltReprieve.OBEYS_NANOS), calm);
        time.advance(ofMillis(10));
    }

    private record LostHold(Key key, long token, long startNotBefore, long deadBy) implements Hold {
        @Override
        public void release() {
            throw new AssertionError("The key of a stuck child must not be released.");
        }
    }

    private final class Recorder implements JvmHalt, StuckReport.Listener {
        @Override
        public void stuck(StuckReport report) {
            steps.add(report.fate().name());
        }

        @Override
        public String describeHalt(StuckReport report) {
            return "dump";
        }

        @Override
        public void killingCommands() {
            steps.add("log the kill");
        }

        @Override
        public Consumer<String> prepare(Predicate<Thread> isStuck) {
            steps.add("collect");
            return why -> steps.add(why);
        }

        @Override
        public boolean hasCommands() {
            return true;
        }

        @Override
        public void killCommands() {
            steps.add("kill commands");
        }

        @Override
        public void now() {
            steps.add("halt");
        }
    }
}
