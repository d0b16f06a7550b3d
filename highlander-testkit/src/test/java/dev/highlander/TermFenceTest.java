package dev.highlander;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.highlander.internal.health.NodeHealth;
import dev.highlander.internal.node.OpenSingleton;
import dev.highlander.internal.request.Trouble;
import dev.highlander.internal.shared.LockScope;
import dev.highlander.internal.singleton.TermFence;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Loss;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Subscription;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Exit;
import dev.highlander.testkit.ManualTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The check and the marks of the fence, on one whole node in virtual time. */
class TermFenceTest {
    private static final LockScope SCOPE = new LockScope("postgres", Namespace.DEFAULT, "production");

    private final ReservingStage stage = new ReservingStage();
    private final ManualTime time = stage.time;
    private final Stage.Puppets puppets = stage.puppets();

    @AfterEach
    void stopAll() {
        stage.node.singletons().forEach(each -> ((OpenSingleton) each).beginToClose());
        time.runUntilIdle();
        puppets.all.forEach(each -> each.end(Exit.stopped()));
        time.advance(ofMinutes(1));
    }

    @Test
    void the_check_passes_throughout_an_outage_grace() {
        Singleton singleton = start(puppets.spec().outageGrace(ofSeconds(40)));
        TermFence fence = fenceOf(singleton);
        stage.cutOff();

        time.advance(ofSeconds(42));
        assertThat(singleton.term().orElseThrow().isHeld()).isFalse();
        assertThat(fence.excludesSuccessor()).isTrue();
        time.advance(ofSeconds(3));
        assertThat(fence.excludesSuccessor()).isFalse();
    }

    @Test
    void the_check_passes_during_a_graceful_stop_and_fails_after_the_release() {
        Singleton singleton = start(puppets.spec());
        TermFence fence = fenceOf(singleton);

        singleton.stepDown(Duration.ZERO);
        time.runUntilIdle();
        assertThat(fence.excludesSuccessor()).isTrue();
        puppets.last().end(Exit.stopped());
        assertThat(fence.excludesSuccessor()).isFalse();
    }

    @Test
    void the_check_fails_at_once_if_another_node_holds_the_key() {
        TermFence fence = fenceOf(start(puppets.spec()));

        stage.locks.lose(Stage.KEY, Loss.CONFLICT);
        time.runUntilIdle();

        assertThat(fence.excludesSuccessor()).isFalse();
    }

    @Test
    void a_child_that_is_restarted_in_place_keeps_its_fence() {
        Singleton singleton = stage.node.restartInPlace(1, ofSeconds(5)).start(puppets.spec());
        time.advance(ofSeconds(2));
        TermFence fence = fenceOf(singleton);

        puppets.last().end(Stage.failed("broken"));
        time.advance(ofSeconds(5));

        assertThat(puppets.all).hasSize(2);
        assertThat(fenceOf(singleton)).isSameAs(fence);
        assertThat(fence.excludesSuccessor()).isTrue();
    }

    @Test
    void all_runs_of_a_term_have_its_fence() {
        List<TermFence> ofRuns = new CopyOnWriteArrayList<>();
        Singleton job = stage.node.schedule(
                "job",
                Schedule.fixedRate(ofSeconds(1)),
                run -> ofRuns.add(TermFence.of(run.term()).orElseThrow()));

        time.advance(ofSeconds(5));

        assertThat(ofRuns).hasSizeGreaterThan(1).containsOnly(fenceOf(job));
    }

    @Test
    void the_next_term_shares_only_the_mark_of_the_key() {
        stage.shelf.promisesOneCopy = true;
        stage.shelf.scope = Optional.of(SCOPE);
        Singleton singleton = start(puppets.spec());
        TermFence first = fenceOf(singleton);

        singleton.stepDown(Duration.ZERO);
        time.runUntilIdle();
        puppets.last().end(Exit.stopped());
        time.advance(ofMinutes(1));

        TermFence.Marks next = fenceOf(singleton).marks(true);
        assertThat(next.ofStrictKey())
                .isEqualTo(first.marks(true).ofStrictKey())
                .hasValue(SCOPE.keyMark(Stage.KEY));
        assertThat(next.ofWork()).isEqualTo(first.marks(false).ofWork()).hasValue(SCOPE.workMark(Stage.KEY));
        assertThat(next.ofTerm()).isNotEqualTo(first.marks(true).ofTerm());
    }

    @Test
    void by_default_the_mark_of_the_work_follows_the_identity_of_the_store() {
        stage.shelf.promisesOneCopy = true;
        stage.shelf.scope = Optional.of(SCOPE);
        TermFence fence = fenceOf(start(puppets.spec()));
        assertThat(fence.marks(false).ofWork()).isPresent();

        stage.shelf.scope = Optional.of(new LockScope("postgres", Namespace.DEFAULT));

        assertThat(fence.marks(false).ofWork()).isEmpty();
        assertThat(fence.marks(true).ofWork()).isPresent();
    }

    @Test
    void the_fence_is_off_if_two_copies_may_run_or_the_scope_is_unknown() {
        stage.shelf.scope = Optional.of(SCOPE);
        TermFence fence = fenceOf(start(puppets.spec()));
        assertThat(fence.whyOff()).isPresent();
        assertThatIllegalStateException().isThrownBy(() -> fence.marks(false));

        stage.shelf.promisesOneCopy = true;
        assertThat(fence.whyOff()).isEmpty();
        stage.shelf.scope = Optional.empty();
        assertThat(fence.whyOff()).isPresent();
    }

    @Test
    void the_work_is_blocked_until_each_report_is_closed() {
        Singleton singleton = start(puppets.spec());
        Subscription first = fenceOf(singleton).reportBlocked("it waits.");
        Subscription second = fenceOf(singleton).reportBlocked("it waits.");

        first.close();
        assertThat(NodeHealth.troubleOf(singleton)).contains(new Trouble(Trouble.Kind.WORK_BLOCKED, "it waits."));
        second.close();
        assertThat(NodeHealth.troubleOf(singleton)).isEmpty();
    }

    private Singleton start(ChildSpec spec) {
        Singleton singleton = stage.node.start(spec);
        time.advance(ofSeconds(2));
        return singleton;
    }

    private static TermFence fenceOf(Singleton singleton) {
        return singleton.term().flatMap(TermFence::of).orElseThrow();
    }
}
