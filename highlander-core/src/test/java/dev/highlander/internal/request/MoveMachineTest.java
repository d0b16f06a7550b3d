package dev.highlander.internal.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.request.MoveMachine.Outcome;
import dev.highlander.internal.request.MoveMachine.Result;
import dev.highlander.internal.request.MoveMessage.Contenders;
import dev.highlander.internal.request.MoveMessage.Contends;
import dev.highlander.internal.request.MoveMessage.Leave;
import dev.highlander.internal.request.MoveMessage.Share;
import dev.highlander.lock.Key;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Each test is the side of whoever asks. Nodes a, b and c answer as the test says. */
class MoveMachineTest {
    private static final Key KEY = Key.of("relay");
    private static final long TIMEOUT = 100 * MoveMachine.ROUND_NANOS;

    private long now = 7;

    private static Contends says(String node, Share share) {
        return new Contends("id-" + node, KEY, share, node);
    }

    private static Leave leave(String node, long nanos) {
        return new Leave("id-" + node, KEY, nanos, "anna", nanos == MoveMachine.MAKE_WAY_NANOS ? "c" : "");
    }

    private MoveMachine stepDown() {
        return MoveMachine.stepDown(KEY, "anna", now, now + TIMEOUT);
    }

    private MoveMachine moveTo(String node) {
        return MoveMachine.move(KEY, node, "anna", now, now + TIMEOUT);
    }

    private List<MoveMessage> hear(MoveMachine machine, MoveMessage... heard) {
        return machine.on(List.of(heard), now);
    }

    private List<MoveMessage> nextRound(MoveMachine machine, MoveMessage... heard) {
        now += MoveMachine.ROUND_NANOS;
        return hear(machine, heard);
    }

    private static Outcome outcome(MoveMachine machine) {
        return machine.result().map(Result::outcome).orElse(null);
    }

    @Test
    void the_holder_alone_is_asked_to_step_down() {
        MoveMachine machine = stepDown();
        assertThat(hear(machine)).containsExactly(new Contenders(KEY));
        assertThat(hear(machine, says("b", Share.WAITS))).isEmpty();

        assertThat(hear(machine, says("a", Share.HAS))).containsExactly(leave("a", MoveMachine.STEP_DOWN_NANOS));
        assertThat(machine.result()).isEmpty();

        assertThat(hear(machine, says("a", Share.LEAVES))).isEmpty();
        assertThat(machine.result()).contains(new Result(Outcome.DONE, Optional.of("a"), List.of("b", "a")));
    }

    @Test
    void a_lost_request_is_repeated_but_never_to_the_next_holder() {
        MoveMachine machine = stepDown();
        hear(machine);
        hear(machine, says("a", Share.HAS));

        assertThat(nextRound(machine)).containsExactly(new Contenders(KEY), leave("a", MoveMachine.STEP_DOWN_NANOS));
        assertThat(hear(machine, says("b", Share.HAS))).isEmpty();

        assertThat(machine.result().flatMap(Result::node)).contains("a");
    }

    @Test
    void nobody_steps_down_if_no_node_says_that_it_has_the_key() {
        MoveMachine machine = stepDown();
        hear(machine);
        hear(machine, says("b", Share.WAITS));

        now += MoveMachine.ANSWER_NANOS - 1;
        hear(machine);
        assertThat(machine.result()).isEmpty();
        now++;
        hear(machine);
        assertThat(machine.result()).contains(new Result(Outcome.NOT_HELD, Optional.empty(), List.of("b")));
    }

    @Test
    void a_holder_that_does_not_answer_its_request_makes_it_late() {
        MoveMachine machine = stepDown();
        hear(machine);
        hear(machine, says("a", Share.HAS));

        now += TIMEOUT;
        assertThat(machine.wakeAt()).isLessThanOrEqualTo(now);
        hear(machine);
        assertThat(outcome(machine)).isEqualTo(Outcome.LATE);
    }

    @Test
    void all_others_make_way_for_a_node_until_it_has_the_key() {
        MoveMachine machine = moveTo("c");
        assertThat(hear(machine)).containsExactly(new Contenders(KEY));
        assertThat(hear(machine, says("a", Share.HAS), says("b", Share.WAITS))).isEmpty();

        assertThat(hear(machine, says("c", Share.WAITS)))
                .containsExactly(leave("a", MoveMachine.MAKE_WAY_NANOS), leave("b", MoveMachine.MAKE_WAY_NANOS));
        assertThat(hear(machine, says("a", Share.LEAVES), says("b", Share.LEAVES)))
                .isEmpty();
        assertThat(nextRound(machine, says("c", Share.WAITS)))
                .containsExactly(
                        new Contenders(KEY),
                        leave("a", MoveMachine.MAKE_WAY_NANOS),
                        leave("b", MoveMachine.MAKE_WAY_NANOS));

        assertThat(hear(machine, says("c", Share.HAS))).containsExactly(leave("a", 0), leave("b", 0));
        assertThat(machine.result()).contains(new Result(Outcome.DONE, Optional.of("c"), List.of("a", "b", "c")));
    }

    @Test
    void nobody_makes_way_for_a_node_that_does_not_wait() {
        for (Share share : new Share[] {null, Share.LEAVES}) {
            MoveMachine machine = moveTo("c");
            hear(machine);
            assertThat(hear(machine, says("a", Share.HAS))).isEmpty();
            if (share != null) {
                assertThat(hear(machine, says("c", share))).isEmpty();
            }

            now += MoveMachine.ANSWER_NANOS;
            assertThat(hear(machine)).containsExactly(new Contenders(KEY));
            assertThat(outcome(machine)).as("%s", share).isEqualTo(Outcome.NOT_WAITING);
        }
    }

    @Test
    void others_claim_the_key_again_soon_after_the_node_has_died_for_which_they_made_way() {
        MoveMachine machine = moveTo("c");
        hear(machine);
        hear(machine, says("a", Share.HAS), says("c", Share.WAITS));
        long last = now;
        for (int steps = 0; machine.result().isEmpty(); steps++) {
            assertThat(steps).as("steps without coming to rest").isLessThan(10_000);
            if (nextRound(machine, says("a", Share.LEAVES)).contains(leave("a", MoveMachine.MAKE_WAY_NANOS))) {
                last = now;
            }
        }

        assertThat(outcome(machine)).isEqualTo(Outcome.NOT_WAITING);
        assertThat(last).isLessThan(7 + MoveMachine.ANSWER_NANOS);
    }

    @Test
    void a_holder_that_takes_long_to_stop_makes_a_move_late() {
        MoveMachine machine = moveTo("c");
        hear(machine);
        for (int steps = 0; machine.result().isEmpty(); steps++) {
            assertThat(steps).as("steps without coming to rest").isLessThan(10_000);
            nextRound(machine, says("a", Share.LEAVES), says("c", Share.WAITS));
        }

        assertThat(outcome(machine)).isEqualTo(Outcome.LATE);
        assertThat(now).isEqualTo(7 + TIMEOUT);
    }

    @Test
    void other_keys_are_none_of_its_business() {
        MoveMachine machine = stepDown();
        hear(machine);

        assertThat(hear(machine, new Contends("id", Key.of("other"), Share.HAS, "a")))
                .isEmpty();
    }

    @Test
    void the_name_of_a_machine_means_its_node() {
        MoveMachine machine = moveTo("web");
        hear(machine);

        assertThat(hear(machine, says("a", Share.HAS), says("web:42", Share.WAITS)))
                .containsExactly(new Leave("id-a", KEY, MoveMachine.MAKE_WAY_NANOS, "anna", "web:42"));
        hear(machine, says("web:42", Share.HAS));
        assertThat(machine.result().flatMap(Result::node)).contains("web:42");
    }
}
