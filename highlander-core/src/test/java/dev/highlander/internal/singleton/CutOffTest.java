package dev.highlander.internal.singleton;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The steps after the machine's decision, which {@link SingletonMachineWalkTest} checks. */
class CutOffTest {
    private static final long HALT_AT = 100;

    private final List<String> steps = new ArrayList<>();
    private final Clock clock = new Clock();
    private final CutOff cutOff = new CutOff(clock);

    @Test
    void no_handler_is_woken_before_its_acknowledgements_are_prevented() {
        cutOff.addSteps(() -> steps.add("fence " + cutOff.hasBegun()), () -> steps.add("cut"), () -> {});

        cutOff.begin(HALT_AT);

        assertThat(steps).containsExactly("fence true", "cut");
    }

    @Test
    void no_handler_is_woken_if_the_process_was_frozen_until_its_halt() {
        cutOff.addSteps(() -> clock.now = HALT_AT, () -> steps.add("cut"), () -> {});

        cutOff.begin(HALT_AT);

        assertThat(steps).isEmpty();
    }

    @Test
    void all_children_of_a_tree_are_cut_off() {
        cutOff.addSteps(() -> steps.add("fence a"), () -> steps.add("cut a"), () -> {});
        cutOff.addSteps(() -> steps.add("fence b"), () -> steps.add("cut b"), () -> {});

        cutOff.begin(HALT_AT);

        assertThat(steps).containsExactly("fence a", "fence b", "cut a", "cut b");
    }

    @Test
    void a_handler_keeps_its_message_without_a_cut_off_of_the_others() {
        cutOff.addSteps(() -> steps.add("fence"), () -> steps.add("cut"), () -> steps.add("keep"));

        cutOff.keepCurrentMessage();

        assertThat(steps).containsExactly("keep");
        assertThat(cutOff.hasBegun()).isFalse();
    }

    private static final class Clock implements Time {
        long now;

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
            work.run();
            return () -> {};
        }
    }
}
