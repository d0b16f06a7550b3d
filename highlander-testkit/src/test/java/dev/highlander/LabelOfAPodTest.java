package dev.highlander;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Key;
import dev.highlander.lock.Loss;
import dev.highlander.spi.PodLabel;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.Restart;
import dev.highlander.testkit.FakeLocks.FakeHold;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** When a singleton sets and removes the label of its pod. The tests of highlander-kubernetes cover the requests. */
class LabelOfAPodTest {
    private static final Problem FORBIDDEN = new Problem("FORBIDDEN", "It may not.", "Allow it.");

    private final Stage stage = Stage.threaded();
    private final Stage.Puppets puppets = stage.puppets();
    private final Label label = new Label();

    LabelOfAPodTest() {
        stage.highlander = stage.highlander.labelledBy(label);
    }

    @AfterEach
    void endThreads() {
        label.calls.forEach(call -> call.answer.complete(Optional.empty()));
    }

    @Test
    void a_standby_removes_the_label_of_an_earlier_container_until_that_succeeds() {
        Singleton singleton = stage.start(puppets.spec());

        next("remove").fail(singleton);
        stage.time.advance(ofMillis(100));
        next("remove").succeed();

        stage.time.runUntil(() -> singleton.labelProblem().isEmpty());
    }

    @Test
    void the_label_waits_for_a_removal_that_is_under_way() {
        Singleton singleton = stage.start(puppets.spec());
        Call removal = next("remove");

        stage.grantAndRun(singleton);
        removal.succeed();

        assertThat(next("set").runsHere.getAsBoolean()).isTrue();
        assertThat(label.calls).hasSize(2);
    }

    @Test
    void the_child_is_stopped_at_once_and_the_key_is_released_after_the_removal() {
        Singleton singleton = running();
        next("set").succeed();
        FakeHold hold = stage.hold();

        CompletableFuture<Void> closing = stage.closing(singleton);
        Call removal = next("remove");
        stage.time.runUntil(() -> !puppets.last().asked.isEmpty());
        Term term = singleton.term().orElseThrow();
        puppets.last().end(Exit.stopped());
        stage.time.advance(ofMillis(999));

        assertThat(term.isHeld()).isFalse();
        assertThat(hold.isReleased()).isFalse();
        assertThat(closing).as("the caller closes the locks next").isNotDone();
        removal.succeed();
        stage.time.runUntil(closing::isDone);
        assertThat(hold.isReleased()).isTrue();
    }

    @Test
    void a_child_that_ends_by_itself_keeps_the_key_until_the_label_is_removed() {
        Singleton singleton = stage.start(puppets.spec().restart(Restart.NEVER));
        next("remove").succeed();
        FakeHold hold = stage.grantAndRun(singleton);
        next("set").succeed();

        puppets.last().end(Exit.completed());
        Call removal = next("remove");

        assertThat(hold.isReleased()).isFalse();
        removal.succeed();
        stage.until(singleton, State.CLOSED);
        assertThat(hold.isReleased()).isTrue();
    }

    @Test
    void the_key_is_released_after_a_tenth_of_the_lease_and_the_removal_goes_on() {
        Singleton singleton = running();
        next("set").succeed();
        FakeHold hold = stage.hold();

        singleton.stepDown(Duration.ofMinutes(1));
        Call removal = next("remove");
        puppets.last().end(Exit.stopped());
        stage.time.advance(ofSeconds(1));

        assertThat(hold.isReleased()).isTrue();
        assertThat(singleton.state()).isEqualTo(State.STANDBY);
        assertThat(singleton.labelProblem().orElseThrow().code()).isEqualTo("LABEL_NOT_REMOVED");
        removal.fail(singleton);
        stage.time.advance(ofMillis(100));
        next("remove").succeed();
        stage.time.runUntil(() -> singleton.labelProblem().isEmpty());
    }

    @Test
    void a_child_that_has_ended_is_not_stuck_while_the_removal_hangs() {
        Singleton singleton = running();
        next("set").succeed();

        stage.hold().lose(Loss.DISCONNECTED);
        next("remove");
        stage.time.advance(ofMillis(2_900));
        puppets.last().end(Exit.stopped());
        stage.time.advance(ofSeconds(20));

        assertThat(singleton.state()).isEqualTo(State.STANDBY);
        assertThat(stage.steps()).noneMatch(step -> step.contains("STUCK"));
        assertThat(stage.halts.prepared).isEmpty();
    }

    @Test
    void a_close_during_the_wait_ends_the_singleton_after_the_release() {
        Singleton singleton = running();
        next("set").succeed();
        FakeHold hold = stage.hold();
        puppets.last().end(Stage.failed("on purpose"));
        Call removal = next("remove");

        CompletableFuture<Void> closing = stage.closing(singleton);
        stage.time.advance(ofMillis(500));
        assertThat(hold.isReleased()).isFalse();
        removal.succeed();
        stage.time.runUntil(closing::isDone);

        assertThat(hold.isReleased()).isTrue();
        assertThat(stage.locks.waiting(Stage.KEY)).isZero();
    }

    @Test
    void a_request_that_hangs_neither_delays_the_removal_nor_may_write_afterwards() {
        Singleton singleton = running();
        Call hanging = next("set");

        singleton.stepDown(Duration.ofMinutes(1));
        next("remove");

        assertThat(singleton.term().orElseThrow().isHeld()).isTrue();
        assertThat(hanging.runsHere.getAsBoolean()).isFalse();
    }

    @Test
    void a_holder_that_was_frozen_may_not_write() {
        running();
        Call call = next("set");

        stage.hold().deadBy(stage.time.nanos());

        assertThat(call.runsHere.getAsBoolean()).isFalse();
    }

    @Test
    void a_failure_shows_and_is_retried_while_the_child_runs() {
        Singleton singleton = running();

        next("set").fail(singleton);
        stage.time.advance(ofMillis(100));
        next("set").answer.completeExceptionally(new IllegalStateException("a bug"));
        stage.time.runUntil(() -> !singleton.labelProblem().equals(Optional.of(FORBIDDEN)));
        assertThat(singleton.labelProblem().orElseThrow().what()).contains("a bug");
        stage.time.advance(ofMillis(200));
        next("set").succeed();

        stage.time.runUntil(() -> singleton.labelProblem().isEmpty());
        assertThat(singleton.state()).isEqualTo(State.RUNNING);
    }

    @Test
    void the_holder_checks_the_labels_every_ten_seconds() {
        Singleton singleton = running();
        next("set").fail(singleton);
        stage.time.advance(ofMillis(100));
        next("set").succeed();
        stage.time.runUntil(() -> singleton.labelProblem().isEmpty());
        stage.hold().deadBy(Long.MAX_VALUE);

        stage.time.advance(ofSeconds(10));

        next("set");
    }

    @Test
    void two_keys_may_not_share_the_name_of_a_label() {
        stage.start(puppets.spec());

        assertThatThrownBy(() -> stage.highlander.start(Key.of("other"), puppets.spec()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("child and other", "runs");
    }

    @Test
    void a_label_without_its_jar_is_refused() {
        assertThatThrownBy(() -> stage.highlander.podLabel("runs=yes").close())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("dev.highlander:highlander-kubernetes");
    }

    private Singleton running() {
        Singleton singleton = stage.start(puppets.spec());
        next("remove").succeed();
        stage.grantAndRun(singleton);
        return singleton;
    }

    private Call next(String kind) {
        stage.time.runUntil(() -> label.calls.size() > label.seen);
        Call call = label.calls.get(label.seen++);
        assertThat(call.kind).isEqualTo(kind);
        return call;
    }

    /** A call that blocks until the test answers it. */
    private final class Call {
        final String kind;
        final BooleanSupplier runsHere;
        final CompletableFuture<Optional<Problem>> answer = new CompletableFuture<>();

        Call(String kind, BooleanSupplier runsHere) {
            this.kind = kind;
            this.runsHere = runsHere;
        }

        void succeed() {
            answer.complete(Optional.empty());
        }

        void fail(Singleton singleton) {
            answer.complete(Optional.of(FORBIDDEN));
            stage.time.runUntil(() -> singleton.labelProblem().equals(Optional.of(FORBIDDEN)));
        }
    }

    private final class Label implements PodLabel {
        final List<Call> calls = new CopyOnWriteArrayList<>();
        int seen;

        @Override
        public String name() {
            return "runs";
        }

        @Override
        public Optional<Problem> set(Key key, BooleanSupplier runsHere) {
            return await(new Call("set", runsHere));
        }

        @Override
        public Optional<Problem> remove(Key key) {
            return await(new Call("remove", () -> false));
        }

        private Optional<Problem> await(Call call) {
            calls.add(call);
            return call.answer.join();
        }
    }
}
