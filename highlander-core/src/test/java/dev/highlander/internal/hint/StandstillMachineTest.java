package dev.highlander.internal.hint;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Compliance;
import dev.highlander.Standstill;
import dev.highlander.Standstill.Kind;
import dev.highlander.internal.hint.MoveMessage.Begin;
import dev.highlander.internal.hint.MoveMessage.End;
import dev.highlander.internal.hint.MoveMessage.Obeys;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class StandstillMachineTest {
    private static final long ANSWER = 5_000_000_000L;
    private static final long PATIENCE = 60_000_000_000L;
    private static final Begin DRAIN = new Begin(new Standstill(Kind.NODE, "web-1", "anna", Instant.EPOCH, true));

    private long now = 7;

    private StandstillMachine machine(MoveMessage request) {
        return new StandstillMachine(request, true, now, now + ANSWER, now + PATIENCE);
    }

    private static Obeys says(String id, boolean busy) {
        return new Obeys(id, MoveMessage.idOf(Kind.NODE, "web-1"), busy, "node-" + id);
    }

    @Test
    void the_request_is_repeated_since_it_may_get_lost() {
        StandstillMachine machine = machine(DRAIN);
        assertThat(machine.on(List.of(), now)).containsExactly(DRAIN);
        assertThat(machine.on(List.of(), now)).isEmpty();

        now = machine.wakeAt();
        assertThat(machine.on(List.of(), now)).containsExactly(DRAIN);
    }

    @Test
    void it_is_over_when_nobody_has_anything_left_to_stop() {
        StandstillMachine machine = machine(DRAIN);
        machine.on(List.of(says("a", true), says("b", false)), now);

        now += ANSWER;
        machine.on(List.of(), now);
        assertThat(machine.result()).isEmpty();

        machine.on(List.of(says("a", false)), now);
        assertThat(machine.result()).contains(new Compliance(List.of("node-a", "node-b"), List.of(), true));
    }

    @Test
    void others_are_heard_although_the_first_has_stopped_everything() {
        StandstillMachine machine = machine(DRAIN);
        machine.on(List.of(says("a", false)), now);
        now += ANSWER - 1;
        machine.on(List.of(says("b", false)), now);
        assertThat(machine.result()).isEmpty();

        now++;
        machine.on(List.of(), now);
        assertThat(machine.result().map(Compliance::nodes)).contains(List.of("node-a", "node-b"));
    }

    @Test
    void a_node_that_does_not_stop_in_time_is_named() {
        StandstillMachine machine = machine(DRAIN);
        machine.on(List.of(says("a", true), says("b", false)), now);

        now += PATIENCE;
        machine.on(List.of(), now);
        assertThat(machine.result()).contains(new Compliance(List.of("node-b", "node-a"), List.of("node-a"), true));
    }

    @Test
    void answers_to_other_requests_do_not_count() {
        StandstillMachine machine = machine(new End(Kind.NODE, "web-2", Instant.EPOCH, "anna"));
        machine.on(List.of(says("a", true)), now);

        now += ANSWER;
        machine.on(List.of(), now);
        assertThat(machine.result()).contains(new Compliance(List.of(), List.of(), true));
    }
}
