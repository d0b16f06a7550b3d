package dev.highlander.supervisor;

import static dev.highlander.supervisor.Restart.ALWAYS;
import static dev.highlander.supervisor.Restart.NEVER;
import static dev.highlander.supervisor.Restart.ON_FAILURE;
import static dev.highlander.supervisor.Strategy.ONE_FOR_ALL;
import static dev.highlander.supervisor.Strategy.ONE_FOR_ONE;
import static dev.highlander.supervisor.Strategy.REST_FOR_ONE;
import static dev.highlander.supervisor.SupervisorBench.child;
import static dev.highlander.supervisor.SupervisorBench.policy;
import static dev.highlander.supervisor.SupervisorBench.shutsDown;
import static dev.highlander.supervisor.SupervisorBench.significant;
import static dev.highlander.supervisor.SupervisorBench.withGrace;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.supervisor.ChildState.Traits;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** Three children a, b and c with a grace of 5 s, and 3 restarts in 5 s, unless said. */
class SupervisorMachineTest {
    private static final double FOR_EVER = Double.POSITIVE_INFINITY;

    private static SupervisorBench three(Strategy strategy) {
        return new SupervisorBench(policy(strategy), child("a"), child("b"), child("c"));
    }

    @Nested
    class Starting {
        @Test
        void children_start_in_order_one_after_the_other() {
            SupervisorBench bench = three(ONE_FOR_ONE);
            assertThat(bench.begin()).isEqualTo("start a");
            assertThat(bench.started("a")).isEqualTo("start b");
            assertThat(bench.started("b")).isEqualTo("start c");
            assertThat(bench.started("c")).isEqualTo("up");
            assertThat(bench.children()).isEqualTo("a b c");
        }

        @Test
        void without_children_it_is_up_at_once() {
            SupervisorBench bench = new SupervisorBench(policy(ONE_FOR_ALL));
            assertThat(bench.begin()).isEqualTo("up");
            assertThat(bench.stop()).isEqualTo("over STOPPED");
        }

        @Test
        void a_start_that_fails_stops_the_started_ones_in_reverse() {
            SupervisorBench bench = three(ONE_FOR_ONE);
            bench.begin();
            bench.started("a");
            bench.started("b");
            assertThat(bench.failsToStart("c")).isEqualTo("stop b by 5.0");
            assertThat(bench.stopped("b")).isEqualTo("stop a by 5.0");
            assertThat(bench.stopped("a")).isEqualTo("over NOT_STARTED");
        }

        @Test
        void a_stop_meanwhile_calls_the_start_off() {
            SupervisorBench bench = three(ONE_FOR_ONE);
            bench.begin();
            bench.started("a");
            assertThat(bench.stop()).isEqualTo("stop b by 5.0");
            assertThat(bench.started("b")).as("too late").isEmpty();
            assertThat(bench.stopped("b")).isEqualTo("stop a by 5.0");
            assertThat(bench.stopped("a")).isEqualTo("over STOPPED");
        }

        @Test
        void a_child_that_ends_before_the_others_are_up_is_restarted_first() {
            SupervisorBench bench = three(ONE_FOR_ONE);
            bench.begin();
            bench.started("a");
            bench.fails("a");
            assertThat(bench.started("b")).isEqualTo("start a");
            assertThat(bench.started("a")).isEqualTo("start c");
            assertThat(bench.started("c")).isEqualTo("up");
        }

        @Test
        void a_temporary_child_that_is_still_to_come_is_not_lost_by_a_restart_of_all() {
            SupervisorBench bench = new SupervisorBench(policy(ONE_FOR_ALL), child("a"), child("b", NEVER));
            bench.begin();
            bench.started("a");
            assertThat(bench.fails("a")).isEqualTo("a FAILED, stop b by 5.0");
            assertThat(bench.stopped("b")).isEqualTo("start a");
            assertThat(bench.started("a")).isEqualTo("start b");
            assertThat(bench.started("b")).isEqualTo("up");
        }
    }

    @Nested
    class Stopping {
        @Test
        void children_are_stopped_in_reverse_one_after_the_other() {
            SupervisorBench bench = three(ONE_FOR_ONE).up();
            assertThat(bench.stop()).isEqualTo("stop c by 5.0");
            assertThat(bench.stopped("c")).isEqualTo("stop b by 5.0");
            assertThat(bench.stopped("b")).isEqualTo("stop a by 5.0");
            assertThat(bench.stopped("a")).isEqualTo("over STOPPED");
        }

        @Test
        void a_second_stop_changes_nothing() {
            SupervisorBench bench = three(ONE_FOR_ONE).up();
            bench.stop();
            assertThat(bench.stop()).isEmpty();
        }

        @Test
        void a_child_that_ends_before_its_turn_is_no_failure() {
            SupervisorBench bench = three(ONE_FOR_ONE).up();
            bench.stop();
            assertThat(bench.fails("a")).isEqualTo("a stopped with an error");
            assertThat(bench.stopped("c")).isEqualTo("stop b by 5.0");
            assertThat(bench.stopped("b")).isEqualTo("over STOPPED");
        }

        @Test
        void a_child_is_killed_after_its_grace_and_at_once_without_one() {
            SupervisorBench bench = new SupervisorBench(policy(ONE_FOR_ONE), withGrace("a", 0), withGrace("b", 2)).up();
            assertThat(bench.stop()).isEqualTo("stop b by 2.0");
            assertThat(bench.wakeAt()).isEqualTo(2);
            assertThat(bench.at(1.9).tick()).isEmpty();
            assertThat(bench.at(2).tick()).isEqualTo("kill b");
            assertThat(bench.stopped("b")).isEqualTo("kill a");
            assertThat(bench.stopped("a")).isEqualTo("over STOPPED");
        }

        @Test
        void a_child_with_grace_for_ever_is_never_killed() {
            SupervisorBench bench = new SupervisorBench(policy(ONE_FOR_ONE), withGrace("a", FOR_EVER)).up();
            assertThat(bench.stop()).isEqualTo("stop a");
            assertThat(bench.wakeAt()).isEqualTo(FOR_EVER);
        }

        @Test
        void a_child_that_ignores_its_kill_holds_up_nobody_else() {
            SupervisorBench bench = three(ONE_FOR_ONE).up();
            bench.stop();
            assertThat(bench.at(5).tick()).isEqualTo("kill c");
            assertThat(bench.at(6).tick()).isEqualTo("stuck c, stop b by 11.0");
            assertThat(bench.stopped("b")).isEqualTo("stop a by 11.0");
            assertThat(bench.stopped("a")).isEqualTo("only stuck left [c]");
            assertThat(bench.children()).isEqualTo("-a -b c");
            assertThat(bench.stopped("c")).isEqualTo("over STOPPED");
        }

        @Test
        void a_tree_that_has_found_itself_stuck_is_not_waited_for_for_ever() {
            SupervisorBench bench =
                    new SupervisorBench(policy(ONE_FOR_ONE), child("a"), withGrace("tree", FOR_EVER)).up();
            assertThat(bench.stop()).isEqualTo("stop tree");
            assertThat(bench.foundStuck("tree")).isEqualTo("stuck tree, stop a by 5.0");
            assertThat(bench.stopped("a")).isEqualTo("only stuck left [tree]");
        }

        @Test
        void a_tree_that_had_found_itself_stuck_before_its_stop_is_not_waited_for_either() {
            SupervisorBench bench =
                    new SupervisorBench(policy(ONE_FOR_ONE), child("a"), withGrace("tree", FOR_EVER)).up();
            assertThat(bench.foundStuck("tree")).as("it gives up").isEmpty();
            assertThat(bench.stop()).isEqualTo("stop tree, stuck tree, stop a by 5.0");
            assertThat(bench.stopped("a")).isEqualTo("only stuck left [tree]");
        }

        @Test
        void on_loss_the_time_is_shared_by_the_children_and_what_one_leaves_goes_to_the_rest() {
            SupervisorBench bench = new SupervisorBench(
                            policy(ONE_FOR_ONE), withGrace("a", FOR_EVER), child("b"), withGrace("c", FOR_EVER))
                    .up();
            assertThat(bench.stopBy(3)).as("a third, less its last fifth").isEqualTo("stop c by 0.8");
            assertThat(bench.at(0.8).tick()).isEqualTo("kill c");
            assertThat(bench.at(1).tick()).isEqualTo("stuck c, stop b by 1.8");
            assertThat(bench.at(1.1).stopped("b")).isEqualTo("stop a by 2.62");
        }

        @Test
        void a_stop_that_is_under_way_is_hurried_by_a_loss() {
            SupervisorBench bench = three(ONE_FOR_ONE).up();
            bench.stop();
            assertThat(bench.at(1).stopBy(4)).isEqualTo("stop c by 1.8");
            assertThat(bench.stopBy(100)).as("there is no way back").isEmpty();
        }

        @Test
        void a_loss_while_a_kill_is_waited_for_takes_the_time_it_needs_for_the_others() {
            SupervisorBench bench = three(ONE_FOR_ONE).up();
            bench.stop();
            bench.at(5).tick();
            assertThat(bench.stopBy(5.3)).isEmpty();
            assertThat(bench.wakeAt()).isEqualTo(5.1);
            assertThat(bench.at(5.1).tick()).isEqualTo("stuck c, stop b by 5.18");
        }

        @Test
        void a_kill_from_above_kills_all_at_once() {
            SupervisorBench bench = three(ONE_FOR_ONE).up();
            bench.stop();
            assertThat(bench.kill()).isEqualTo("kill c, kill b, kill a");
            assertThat(bench.kill()).isEmpty();
            bench.stopped("b");
            assertThat(bench.at(1).tick()).isEqualTo("stuck a, stuck c, only stuck left [a, c]");
            bench.stopped("a");
            assertThat(bench.stopped("c")).isEqualTo("over STOPPED");
        }

        @Test
        void a_stop_is_not_held_up_by_a_restart_that_goes_on() {
            SupervisorBench bench = three(ONE_FOR_ALL).up();
            assertThat(bench.fails("b")).isEqualTo("b FAILED, stop c by 5.0");
            assertThat(bench.stop()).isEmpty();
            assertThat(bench.stopped("c")).isEqualTo("stop a by 5.0");
            assertThat(bench.stopped("a")).isEqualTo("over STOPPED");
        }
    }

    @Nested
    class Restarting {
        @Test
        void one_for_one_restarts_the_one_that_ended() {
            SupervisorBench bench = three(ONE_FOR_ONE).up();
            assertThat(bench.fails("b")).isEqualTo("b FAILED, start b");
            assertThat(bench.started("b")).isEmpty();
        }

        @Test
        void one_for_all_stops_the_others_in_reverse_and_starts_all_in_order() {
            SupervisorBench bench = three(ONE_FOR_ALL).up();
            assertThat(bench.fails("b")).isEqualTo("b FAILED, stop c by 5.0");
            assertThat(bench.stopped("c")).isEqualTo("stop a by 5.0");
            assertThat(bench.stopped("a")).isEqualTo("start a");
            assertThat(bench.started("a")).isEqualTo("start b");
            assertThat(bench.started("b")).isEqualTo("start c");
            assertThat(bench.started("c")).isEmpty();
        }

        @Test
        void rest_for_one_stops_the_later_ones_and_starts_from_the_one_that_ended() {
            SupervisorBench bench = three(REST_FOR_ONE).up();
            assertThat(bench.fails("b")).isEqualTo("b FAILED, stop c by 5.0");
            assertThat(bench.stopped("c")).isEqualTo("start b");
            assertThat(bench.started("b")).isEqualTo("start c");
            assertThat(bench.started("c")).isEmpty();
        }

        @Test
        void children_that_are_restarted_together_count_once() {
            SupervisorBench bench = new SupervisorBench(policy(ONE_FOR_ALL, 1), child("a"), child("b")).up();
            bench.fails("a");
            assertThat(bench.fails("b"))
                    .as("it was to be stopped anyway")
                    .isEqualTo("b stopped with an error, start a");
        }

        @Test
        void a_start_that_fails_in_a_restart_is_tried_again_and_counts() {
            SupervisorBench bench = three(REST_FOR_ONE).up();
            bench.fails("a");
            bench.stopped("c");
            bench.stopped("b");
            assertThat(bench.started("a")).isEqualTo("start b");
            assertThat(bench.failsToStart("b")).isEqualTo("b NOT_STARTED, start b");
            assertThat(bench.failsToStart("b")).isEqualTo("b NOT_STARTED, start b");
            assertThat(bench.failsToStart("b")).isEqualTo("b NOT_STARTED, stop a by 5.0");
            assertThat(bench.stopped("a")).isEqualTo("over FAILED");
        }

        @Test
        void a_stop_comes_between_one_attempt_and_the_next() {
            SupervisorBench bench = three(ONE_FOR_ONE).up();
            bench.fails("b");
            bench.failsToStart("b");
            assertThat(bench.stop()).isEqualTo("stop c by 5.0");
        }

        @Test
        void one_restart_too_many_in_the_window_is_a_failure_of_the_whole() {
            SupervisorBench bench = new SupervisorBench(policy(ONE_FOR_ONE), child("a"), child("b")).up();
            for (double second : new double[] {0, 2, 5}) {
                assertThat(bench.at(second).fails("b")).isEqualTo("b FAILED, start b");
                bench.started("b");
            }
            assertThat(bench.at(5).fails("b")).isEqualTo("b FAILED, stop a by 10.0");
            assertThat(bench.stopped("a")).isEqualTo("over FAILED");
        }

        @Test
        void what_is_older_than_the_window_is_forgotten() {
            SupervisorBench bench = new SupervisorBench(policy(ONE_FOR_ONE), child("a")).up();
            for (int second = 0; second < 100; second += 2) {
                assertThat(bench.at(second).fails("a")).isEqualTo("a FAILED, start a");
                bench.started("a");
            }
        }

        @Test
        void with_no_restarts_allowed_the_first_end_is_one_too_many() {
            SupervisorBench bench =
                    new SupervisorBench(policy(ONE_FOR_ONE, 0), child("a"), child("b", ON_FAILURE)).up();
            assertThat(bench.completes("b")).as("it needs no restart").isEmpty();
            assertThat(bench.completes("a")).isEqualTo("over FAILED");
        }

        @Test
        void a_stuck_child_is_not_started_again_before_it_has_ended() {
            SupervisorBench bench = three(ONE_FOR_ALL).up();
            bench.fails("a");
            bench.at(5).tick();
            assertThat(bench.at(6).tick()).isEqualTo("stuck c, stop b by 11.0");
            assertThat(bench.stopped("b")).as("none beats two").isEmpty();
            assertThat(bench.stopped("c")).isEqualTo("start a");
        }

        @Test
        void temporary_children_are_stopped_with_the_others_and_forgotten() {
            SupervisorBench bench =
                    new SupervisorBench(policy(ONE_FOR_ALL), child("a"), child("b", NEVER), child("c")).up();
            bench.fails("a");
            bench.stopped("c");
            assertThat(bench.stopped("b")).isEqualTo("forget b, start a");
            assertThat(bench.started("a")).isEqualTo("start c");
        }

        @Test
        void a_child_that_had_completed_is_started_again_with_all_others() {
            SupervisorBench bench = new SupervisorBench(policy(ONE_FOR_ALL), child("a"), child("b", ON_FAILURE)).up();
            assertThat(bench.completes("b")).isEmpty();
            assertThat(bench.children()).isEqualTo("a -b");
            bench.fails("a");
            assertThat(bench.started("a")).isEqualTo("start b");
        }
    }

    @Nested
    class Calls {
        @Test
        void added_children_come_last() {
            SupervisorBench bench = three(REST_FOR_ONE).up();
            assertThat(bench.add(child("d"))).isEqualTo("start d");
            assertThat(bench.children()).as("not before it is up").isEqualTo("a b c");
            assertThat(bench.started("d")).isEqualTo("done");
            assertThat(bench.children()).isEqualTo("a b c d");
            assertThat(bench.stop()).isEqualTo("stop d by 5.0");
        }

        @Test
        void an_added_child_that_cannot_be_started_is_none() {
            SupervisorBench bench = three(ONE_FOR_ALL).up();
            bench.add(child("d"));
            assertThat(bench.failsToStart("d"))
                    .isEqualTo("StartFailedException: Child d of supervisor app could not be started., forget d");
            assertThat(bench.children()).isEqualTo("a b c");
        }

        @Test
        void a_duplicate_is_refused() {
            SupervisorBench bench = three(ONE_FOR_ONE).up();
            assertThat(bench.add(child("a")))
                    .isEqualTo("IllegalArgumentException: Supervisor app has a child a already., forget a");
            bench = three(ONE_FOR_ONE).up();
            bench.terminate("b");
            bench.stopped("b");
            assertThat(bench.add(child("b")))
                    .startsWith("IllegalArgumentException: Supervisor app has a child b already, which does not run");
        }

        @Test
        void a_terminated_child_stays_listed_and_can_be_restarted_or_deleted() {
            SupervisorBench bench = three(ONE_FOR_ALL).up();
            assertThat(bench.terminate("b")).isEqualTo("stop b by 5.0");
            assertThat(bench.stopped("b")).as("the others go on").isEqualTo("done");
            assertThat(bench.children()).isEqualTo("a -b c");
            assertThat(bench.terminate("b")).isEqualTo("done");
            assertThat(bench.restart("b")).isEqualTo("start b");
            assertThat(bench.started("b")).isEqualTo("done");
            bench.terminate("b");
            bench.stopped("b");
            assertThat(bench.delete("b")).isEqualTo("forget b, done");
            assertThat(bench.children()).isEqualTo("a c");
        }

        @Test
        void a_temporary_child_is_forgotten_when_it_is_terminated() {
            SupervisorBench bench = new SupervisorBench(policy(ONE_FOR_ONE), child("a", NEVER)).up();
            bench.terminate("a");
            assertThat(bench.stopped("a")).isEqualTo("done, forget a");
        }

        @Test
        void what_runs_can_be_neither_restarted_nor_deleted() {
            SupervisorBench bench = three(ONE_FOR_ONE).up();
            assertThat(bench.restart("a"))
                    .isEqualTo("IllegalStateException: Child a of supervisor app runs, so it can't be restarted."
                            + " Terminate it first.");
            assertThat(bench.delete("a")).contains("runs, so it can't be deleted");
        }

        @Test
        void what_is_unknown_is_refused_with_the_ids_there_are() {
            SupervisorBench bench = three(ONE_FOR_ONE).up();
            String refusal = "IllegalArgumentException: Supervisor app has no child x. It has [a, b, c].";
            assertThat(bench.terminate("x")).isEqualTo(refusal);
            assertThat(bench.restart("x")).isEqualTo(refusal);
            assertThat(bench.delete("x")).isEqualTo(refusal);
        }

        @Test
        void a_restart_that_fails_by_a_call_does_not_count() {
            SupervisorBench bench = new SupervisorBench(policy(ONE_FOR_ONE, 0), child("a"), child("b")).up();
            bench.terminate("b");
            bench.stopped("b");
            bench.restart("b");
            assertThat(bench.failsToStart("b")).startsWith("StartFailedException");
            assertThat(bench.children()).isEqualTo("a -b");
        }

        @Test
        void a_start_that_hangs_can_be_terminated() {
            SupervisorBench bench = three(ONE_FOR_ONE).up();
            bench.add(child("d"));
            assertThat(bench.terminate("d"))
                    .isEqualTo(
                            "StartFailedException: The start of child d was cancelled, because the child was terminated.,"
                                    + " stop d by 5.0");
            assertThat(bench.failsToStart("d")).isEqualTo("d stopped with an error, done, forget d");
        }

        @Test
        void a_child_between_two_attempts_can_be_terminated() {
            SupervisorBench bench = three(ONE_FOR_ALL).up();
            bench.fails("b");
            assertThat(bench.terminate("b")).isEqualTo("done");
            bench.stopped("c");
            assertThat(bench.stopped("a")).isEqualTo("start a");
            assertThat(bench.started("a")).isEqualTo("start c");
            assertThat(bench.children()).isEqualTo("a -b c");
        }

        @Test
        void who_terminates_a_stuck_child_is_told() {
            SupervisorBench bench = three(ONE_FOR_ONE).up();
            bench.terminate("b");
            bench.at(5).tick();
            String told = "KillIgnoredException: The child b of supervisor app ignored the kill and may still run. Make"
                    + " children end when they are interrupted.";
            assertThat(bench.at(6).tick()).isEqualTo("stuck b, " + told);
            assertThat(bench.terminate("b")).isEqualTo(told);
            assertThat(bench.restart("b")).contains("is stuck, so it can't be restarted");
            assertThat(bench.fails("c")).as("the others are looked after").isEqualTo("c FAILED, start c");
        }

        @Test
        void once_it_ends_every_call_is_refused_and_every_caller_answered() {
            SupervisorBench bench = three(ONE_FOR_ONE).up();
            bench.add(child("d"));
            String ending = "IllegalStateException: Supervisor app is ending or has ended. Start another one.";
            assertThat(bench.stop()).isEqualTo(ending + ", stop d by 5.0");
            assertThat(bench.add(child("e"))).isEqualTo(ending + ", forget e");
            assertThat(bench.kill()).isEqualTo("kill d, kill c, kill b, kill a");
            bench.stopped("a");
            bench.stopped("b");
            bench.stopped("c");
            assertThat(bench.restart("a")).isEqualTo(ending);
            bench.stopped("d");
            assertThat(bench.terminate("a")).isEqualTo(ending);
            assertThat(bench.delete("a")).isEqualTo(ending);
        }
    }

    @Nested
    class AutomaticShutdowns {
        private final Traits temporary = significant("a", NEVER);
        private final Traits onFailure = significant("b", ON_FAILURE);

        @Test
        void any_significant_childs_end_is_the_end_of_all() {
            SupervisorBench bench =
                    new SupervisorBench(shutsDown(AutomaticShutdown.ANY), temporary, onFailure, child("c", NEVER)).up();
            assertThat(bench.fails("c")).isEqualTo("c FAILED, forget c");
            assertThat(bench.fails("b")).as("it is restarted").isEqualTo("b FAILED, start b");
            bench.started("b");
            assertThat(bench.completes("b")).isEqualTo("stop a by 5.0");
            assertThat(bench.stopped("a")).isEqualTo("forget a, over COMPLETED");
        }

        @Test
        void all_significant_childrens_end_is_the_end_of_all() {
            SupervisorBench bench =
                    new SupervisorBench(shutsDown(AutomaticShutdown.ALL), temporary, onFailure, child("c")).up();
            assertThat(bench.fails("a")).isEqualTo("a FAILED, forget a");
            assertThat(bench.completes("b")).isEqualTo("stop c by 5.0");
            assertThat(bench.stopped("c")).isEqualTo("over COMPLETED");
        }

        @Test
        void a_child_that_a_call_terminates_shuts_nothing_down() {
            SupervisorBench bench = new SupervisorBench(shutsDown(AutomaticShutdown.ANY), onFailure, child("c")).up();
            bench.terminate("b");
            assertThat(bench.stopped("b")).isEqualTo("done");
        }
    }

    @Test
    void a_child_that_is_always_restarted_is_however_it_ends() {
        for (Exit exit : new Exit[] {Exit.completed(), Exit.stopped(), Exit.failed(new Exception())}) {
            assertThat(new SupervisorBench(policy(ONE_FOR_ONE), child("a", ALWAYS))
                            .up()
                            .ended("a", exit))
                    .endsWith("start a");
        }
    }
}
