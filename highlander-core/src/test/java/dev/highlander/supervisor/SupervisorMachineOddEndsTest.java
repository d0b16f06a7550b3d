package dev.highlander.supervisor;

import static dev.highlander.supervisor.Strategy.ONE_FOR_ALL;
import static dev.highlander.supervisor.Strategy.ONE_FOR_ONE;
import static dev.highlander.supervisor.SupervisorBench.child;
import static dev.highlander.supervisor.SupervisorBench.policy;
import static dev.highlander.supervisor.SupervisorBench.waits;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.supervisor.SupervisorMachine.Action;
import dev.highlander.supervisor.SupervisorMachine.Event;
import org.junit.jupiter.api.Test;

/** Children a, b and c that can't be looked after, end before they are up, or end beside a call. */
class SupervisorMachineOddEndsTest {
    private static final String STUCK = "KillIgnoredException: The child ";

    private static SupervisorBench three(Strategy strategy) {
        return new SupervisorBench(policy(strategy), child("a"), child("b"), child("c"));
    }

    @Test
    void one_that_can_not_be_looked_after_is_killed_and_started_again_when_it_has_ended() {
        SupervisorBench bench = three(ONE_FOR_ONE).up();
        assertThat(bench.broken("b")).isEqualTo("broken b, kill b, stuck b");
        assertThat(bench.broken("b")).as("once").isEmpty();
        assertThat(bench.children()).isEqualTo("a b c");
        assertThat(bench.stopped("b")).isEqualTo("b FAILED, start b");
    }

    @Test
    void one_that_has_ended_can_not_break() {
        SupervisorBench bench = new SupervisorBench(policy(ONE_FOR_ONE), child("a", Restart.ON_FAILURE)).up();
        bench.completes("a");
        assertThat(bench.broken("a")).isEmpty();
    }

    @Test
    void at_the_first_start_it_is_the_end_of_the_whole() {
        SupervisorBench bench = three(ONE_FOR_ONE);
        bench.begin();
        bench.started("a");
        assertThat(bench.broken("b")).isEqualTo("broken b, kill b, stuck b, stop a by 5.0");
        assertThat(bench.stopped("a")).isEqualTo("only stuck left [b]");
        assertThat(bench.stopped("b")).isEqualTo("over NOT_STARTED");
    }

    @Test
    void who_has_called_for_its_start_is_told() {
        SupervisorBench bench = three(ONE_FOR_ONE).up();
        assertThat(bench.add(child("d"))).isEqualTo("start d");
        assertThat(bench.broken("d")).startsWith("broken d, kill d, stuck d, " + STUCK + "d");
        assertThat(bench.children()).as("it may run").isEqualTo("a b c d");
        assertThat(bench.stopped("d")).isEqualTo("forget d");
        assertThat(bench.children()).isEqualTo("a b c");
    }

    @Test
    void one_that_can_not_be_asked_to_end_is_killed() {
        SupervisorBench bench = three(ONE_FOR_ONE).up();
        assertThat(bench.notAsked("c")).as("nobody asks it").isEmpty();
        bench.stop();
        assertThat(bench.notAsked("c")).isEqualTo("not asked c, kill c");
        assertThat(bench.notAsked("c")).as("killed it is").isEqualTo("not asked c");
        assertThat(bench.stopped("c")).isEqualTo("stop b by 5.0");
        assertThat(bench.notAsked("c")).as("it has ended").isEmpty();
    }

    @Test
    void one_that_ends_before_it_was_seen_to_run_had_started() {
        SupervisorBench bench = new SupervisorBench(policy(ONE_FOR_ONE), child("a", Restart.ON_FAILURE), child("b"));
        bench.begin();
        assertThat(bench.completes("a")).isEqualTo("start b");
        assertThat(bench.started("b")).isEqualTo("up");
        assertThat(bench.children()).isEqualTo("-a b");
    }

    @Test
    void who_adds_one_that_ends_at_once_is_told_that_it_had_started() {
        SupervisorBench bench = three(ONE_FOR_ONE).up();
        bench.add(child("d", Restart.ON_FAILURE));
        assertThat(bench.completes("d")).isEqualTo("done");
        assertThat(bench.children()).isEqualTo("a b c -d");
    }

    @Test
    void one_that_ends_by_its_interrupt_ends_without_an_error() {
        SupervisorBench bench = three(ONE_FOR_ONE).up();
        bench.stop();
        assertThat(bench.ended("c", Exit.failed(new InterruptedException()))).isEqualTo("stop b by 5.0");
    }

    @Test
    void a_kill_from_above_is_a_stop_of_the_whole() {
        SupervisorBench bench = three(ONE_FOR_ONE).up();
        assertThat(bench.kill()).isEqualTo("kill c, kill b, kill a");
        assertThat(bench.fails("b")).isEqualTo("b stopped with an error");
        assertThat(bench.stopped("a")).isEmpty();
        assertThat(bench.stopped("c")).isEqualTo("over STOPPED");
    }

    @Test
    void the_failure_that_was_one_too_many_is_the_cause_of_the_end() {
        SupervisorBench bench = new SupervisorBench(policy(ONE_FOR_ONE, 0), child("a")).up();
        IllegalStateException broken = new IllegalStateException("broken");
        assertThat(bench.machine.on(new Event.Ended(0, Exit.failed(broken)), 0))
                .last()
                .isInstanceOfSatisfying(
                        Action.Over.class,
                        over -> assertThat(over.exit().cause())
                                .get()
                                .isInstanceOfSatisfying(
                                        TooManyRestartsException.class,
                                        thrown -> assertThat(thrown).hasCause(broken)));
    }

    @Test
    void who_terminates_one_that_gets_stuck_is_answered_once() {
        SupervisorBench bench = three(ONE_FOR_ONE).up();
        bench.terminate("b");
        bench.at(5).tick();
        assertThat(bench.at(6).tick()).startsWith("stuck b, " + STUCK + "b");
        assertThat(bench.stopped("b")).isEmpty();
        assertThat(bench.children()).isEqualTo("a -b c");
    }

    @Test
    void a_supervisor_is_not_up_while_children_wait_for_their_first_start() {
        SupervisorBench bench = new SupervisorBench(waits(ONE_FOR_ALL), child("a"), child("b"));
        bench.begin();
        bench.started("a");
        assertThat(bench.fails("a")).isEqualTo("a FAILED, stop b by 5.0");
        assertThat(bench.stopped("b")).isEmpty();
        assertThat(bench.at(1).tick()).isEqualTo("start a");
        assertThat(bench.started("a")).isEqualTo("start b");
        assertThat(bench.started("b")).isEqualTo("up");
    }

    @Test
    void who_restarts_one_that_waits_is_told_that_it_failed_again_and_it_waits_on() {
        SupervisorBench bench = new SupervisorBench(waits(ONE_FOR_ONE), child("a"), child("b")).up();
        bench.fails("a");
        bench.fails("b");
        assertThat(bench.restart("a")).as("b waits on").isEqualTo("start a");
        assertThat(bench.failsToStart("a")).startsWith("StartFailedException").endsWith(", a NOT_STARTED");
        assertThat(bench.at(1).tick()).isEqualTo("start b");
        bench.started("b");
        assertThat(bench.at(2).tick()).isEqualTo("start a");
    }

    @Test
    void under_one_for_all_those_that_wait_with_it_are_started_by_a_call_as_well() {
        SupervisorBench bench = new SupervisorBench(waits(ONE_FOR_ALL), child("a"), child("b")).up();
        bench.fails("b");
        bench.stopped("a");
        assertThat(bench.restart("b")).isEqualTo("start a");
        assertThat(bench.started("a")).isEqualTo("start b");
        assertThat(bench.started("b")).isEqualTo("done");
    }

    @Test
    void one_on_trial_that_is_stopped_with_the_others_is_tried_again_and_its_failure_counts_for_nothing() {
        for (Restart restart : new Restart[] {Restart.ALWAYS, Restart.NEVER}) {
            SupervisorBench bench = new SupervisorBench(policy(ONE_FOR_ALL, 1), child("a")).up();
            bench.add(child("d", restart));
            assertThat(bench.fails("a")).isEqualTo("a FAILED, stop d by 5.0");
            assertThat(bench.stopped("d")).isEqualTo("start a");
            assertThat(bench.started("a")).isEqualTo("start d");
            assertThat(bench.failsToStart("d"))
                    .startsWith("StartFailedException")
                    .endsWith("forget d");
            assertThat(bench.children()).isEqualTo("a");
        }
    }

    @Test
    void one_that_waits_longer_is_not_started_sooner_with_the_others() {
        SupervisorBench bench = new SupervisorBench(waits(ONE_FOR_ALL), child("a"), child("b")).up();
        bench.fails("a");
        bench.stopped("b");
        bench.at(1).tick();
        bench.failsToStart("a");
        assertThat(bench.wakeAt()).isEqualTo(3);
        assertThat(bench.at(2.9).tick()).isEmpty();
        assertThat(bench.at(3).tick()).isEqualTo("start a");
        assertThat(bench.started("a")).isEqualTo("start b");
    }
}
