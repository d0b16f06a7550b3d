package dev.highlander.internal.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Standstill.Kind;
import dev.highlander.internal.request.RollCall.Answers;
import dev.highlander.internal.request.StandstillMessage.Here;
import dev.highlander.internal.request.StandstillMessage.Roll;
import dev.highlander.internal.request.StandstillMessage.Stand;
import dev.highlander.internal.request.StandstillMessage.Subject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

/** Each test says what the nodes answer to a question at a given time. */
class RollCallTest {
    private static final long SECOND = 1_000_000_000L;
    private static final Subject WEB = new Subject(Kind.NODE, "web-1");
    private static final Roll ROLL = new Roll("call", Optional.of(WEB));

    private long now;
    private long echoesUntil = Long.MAX_VALUE;

    private static Here here(String node, Stand stand) {
        return new Here("call", "id-" + node, node, node, 0, stand, "", List.of(), "", false, "");
    }

    private Answers call(List<String> connected, List<String> awaited, LongFunction<List<StandstillMessage>> nodes) {
        RollCall call = new RollCall(ROLL, List.of(), Optional.of(connected), awaited, true, SECOND, now);
        List<String> heard = List.of();
        while (true) {
            List<String> said = call.on(heard, now);
            if (call.result().isPresent()) {
                return call.result().get();
            }
            heard = new ArrayList<>();
            if (said.isEmpty() || now >= echoesUntil) {
                assertThat(call.wakeAt()).isGreaterThan(now);
                now = call.wakeAt();
            } else {
                heard.addAll(said);
                heard.addAll(StandstillMessage.write(nodes.apply(now)));
            }
        }
    }

    @Test
    void a_roll_call_ends_soon_after_all_connected_nodes_have_answered() {
        Answers answers =
                call(List.of("a", "b"), List.of(), at -> List.of(here("a", Stand.STILL), here("b", Stand.APART)));

        assertThat(answers.names()).containsExactly("a", "b");
        assertThat(now).isLessThan(SECOND / 2);
    }

    @Test
    void a_second_process_of_the_same_name_is_waited_for() {
        call(List.of("a", "a"), List.of(), at -> List.of(here("a", Stand.STILL)));

        assertThat(now).isEqualTo(SECOND);
    }

    @Test
    void a_holder_gets_longer_to_answer() {
        Answers answers =
                call(List.of("a"), List.of("a"), at -> at < 4 * SECOND ? List.of() : List.of(here("a", Stand.STILL)));

        assertThat(answers.names()).containsExactly("a");
    }

    @Test
    void the_answers_to_another_call_do_not_count() {
        Here earlier = new Here("earlier", "id", "a", "a", 0, Stand.STILL, "", List.of(), "", false, "");

        assertThat(call(List.of("a"), List.of(), at -> List.of(earlier)).nodes())
                .isEmpty();
    }

    @Test
    void a_roll_call_waits_while_a_node_stops_its_child_but_for_a_minute_at_most() {
        Answers stopped =
                call(List.of("a"), List.of(), at -> List.of(here("a", at < 20 * SECOND ? Stand.BUSY : Stand.STILL)));
        assertThat(stopped.nodes()).extracting(Here::stand).containsExactly(Stand.STILL);

        long began = now;
        Answers stuck = call(List.of("a"), List.of(), at -> List.of(here("a", Stand.BUSY)));
        assertThat(stuck.nodes()).extracting(Here::stand).containsExactly(Stand.BUSY);
        assertThat(now - began).isBetween(60 * SECOND, 61 * SECOND);
    }

    @Test
    void the_last_answer_of_a_job_that_has_exited_is_not_kept() {
        Answers answers = call(List.of("a"), List.of("a"), at -> at == 0 ? List.of(here("a", Stand.BUSY)) : List.of());

        assertThat(answers.nodes()).isEmpty();
        assertThat(answers.vanished()).containsExactly("a");
        assertThat(now).isLessThan(5 * SECOND);
    }

    @Test
    void a_fault_of_the_askers_own_connection_is_not_blamed_on_a_node() {
        echoesUntil = 1;
        Answers answers = call(List.of("a", "b"), List.of("a", "b"), at -> List.of(here("a", Stand.BUSY)));

        assertThat(answers.cutOff()).isTrue();
        assertThat(answers.vanished()).isEmpty();
    }
}
