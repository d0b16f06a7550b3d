package dev.highlander.internal.singleton;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

/** The steps after the machine's decision, which {@link SingletonMachineWalkTest} checks. */
class CutOffTest {
    private static final long HALT_AT = 100;

    private final List<String> steps = new ArrayList<>();
    private final Clock clock = new Clock();
    private final CutOff cutOff = new CutOff(clock);

    @Test
    void no_handler_is_woken_before_its_acknowledgements_are_prevented() {
        cutOff.addSteps(() -> steps.add("fence " + cutOff.hasBegun()), () -> steps.add("cut"), () -> true);

        cutOff.begin(HALT_AT);

        assertThat(steps).containsExactly("fence true", "cut");
    }

    @Test
    void no_handler_is_woken_if_the_process_was_frozen_until_its_halt() {
        cutOff.addSteps(() -> clock.now = HALT_AT, () -> steps.add("cut"), () -> true);

        cutOff.begin(HALT_AT);

        assertThat(steps).isEmpty();
    }

    @Test
    void all_children_of_a_tree_are_cut_off() {
        cutOff.addSteps(() -> steps.add("fence a"), () -> steps.add("cut a"), () -> true);
        cutOff.addSteps(() -> steps.add("fence b"), () -> steps.add("cut b"), () -> true);

        cutOff.begin(HALT_AT);

        assertThat(steps).containsExactly("fence a", "fence b", "cut a", "cut b");
    }

    @Test
    void a_handler_without_its_key_waits_for_the_fence_despite_a_kill_and_keeps_its_interrupt() {
        Queue<Runnable> events = new ArrayDeque<>();
        clock.forks = events::add;
        events.addAll(List.of(() -> cutOff.begin(HALT_AT), cutOff::expectNone, Thread.currentThread()::interrupt));
        cutOff.addSteps(() -> steps.add("fence"), () -> {}, () -> {
            events.remove().run();
            return true;
        });

        cutOff.awaitIfLost(() -> false);

        assertThat(Thread.interrupted()).isTrue();
        assertThat(steps).containsExactly("fence");
    }

    @Test
    void nothing_waits_for_a_cut_off_that_does_not_come_or_would_not_protect_it() {
        assertTimeoutPreemptively(Duration.ofMinutes(1), () -> {
            cutOff.addSteps(() -> {}, () -> {}, () -> false);
            cutOff.awaitIfLost(() -> false);

            cutOff.addSteps(() -> {}, () -> {}, () -> true);
            cutOff.awaitIfLost(() -> true);

            cutOff.expectNone();
            cutOff.awaitIfLost(() -> false);
        });
    }

    private static final class Clock implements Time {
        long now;
        Executor forks = Runnable::run;

        @Override
        public long nanos() {
            return now;
        }

        @Override
        public long leap() {
            return 0;
        }

        @Override
        public Instant instant() {
            return Instant.EPOCH;
        }

        @Override
        public Agenda agenda(String name) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Fork fork(String name, Runnable work) {
            forks.execute(work);
            return () -> {};
        }
    }
}
