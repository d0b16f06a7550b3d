package dev.highlander.internal.singleton;

import static dev.highlander.internal.singleton.MachineBench.CLOSE;
import static dev.highlander.internal.singleton.MachineBench.CONFLICT;
import static dev.highlander.internal.singleton.MachineBench.ENDED;
import static dev.highlander.internal.singleton.MachineBench.GRANTED;
import static dev.highlander.internal.singleton.MachineBench.LOST;
import static dev.highlander.internal.singleton.MachineBench.NEVER;
import static dev.highlander.internal.singleton.MachineBench.NO_RESTART;
import static dev.highlander.internal.singleton.MachineBench.SECOND;
import static dev.highlander.internal.singleton.MachineBench.STARTABLE;
import static dev.highlander.internal.singleton.MachineBench.STARTED;
import static dev.highlander.internal.singleton.MachineBench.TICK;
import static dev.highlander.internal.singleton.MachineBench.close;
import static dev.highlander.internal.singleton.MachineBench.plain;
import static dev.highlander.internal.singleton.MachineBench.policy;
import static dev.highlander.internal.singleton.MachineBench.restarting;
import static dev.highlander.internal.singleton.MachineBench.seconds;
import static dev.highlander.internal.singleton.MachineBench.stepDown;
import static dev.highlander.internal.singleton.MachineBench.withGrace;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Reason;
import dev.highlander.State;
import dev.highlander.internal.singleton.SingletonMachine.Action;
import dev.highlander.internal.singleton.SingletonMachine.Event;
import dev.highlander.internal.singleton.SingletonMachine.Next;
import dev.highlander.internal.singleton.SingletonMachine.Policy;
import dev.highlander.internal.singleton.SingletonMachine.Restarts;
import dev.highlander.lock.Loss;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.StopReason;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** Lease 10 s, stop budget 3 s, margin 1 s: a check sent at 0 s has its stop begin at 6 s. Grace is 5 s unless said. */
class SingletonMachineTest {
    private static final double FOR_EVER = Double.POSITIVE_INFINITY;
    private static final Event FAILED = new Event.Ended(Exit.failed(new IllegalStateException()));
    private static final Event NOT_STARTED = new Event.Ended(Exit.notStarted(new IllegalStateException()));

    @Nested
    class Claiming {
        @Test
        void a_new_machine_claims_at_once() {
            MachineBench bench = plain().at(3);
            assertThat(bench.machine.wakeAt(NEVER)).isLessThanOrEqualTo(bench.now);
            assertThat(bench.tick()).isEqualTo("claim");
            assertThat(bench.wakeAt()).isEqualTo(FOR_EVER);
        }

        @Test
        void one_claim_is_enough() {
            MachineBench bench = plain().claimed();
            assertThat(bench.at(100).tick()).isEmpty();
        }

        @Test
        void closed_before_its_first_tick_it_never_claims() {
            MachineBench bench = plain();
            assertThat(bench.on(CLOSE)).isEqualTo("CLOSED CLOSED, over STOPPED");
            assertThat(bench.tick()).isEmpty();
            assertThat(bench.wakeAt()).isEqualTo(FOR_EVER);
        }

        @Test
        void stepped_down_before_its_first_tick_it_claims_later() {
            MachineBench bench = plain();
            assertThat(bench.on(stepDown(20))).isEmpty();
            assertThat(bench.wakeAt()).isEqualTo(20);
            assertThat(bench.at(19.9).tick()).isEmpty();
            assertThat(bench.at(20).tick()).isEqualTo("claim");
        }

        @Test
        void during_a_standstill_it_claims_nothing_and_then_at_once() {
            MachineBench bench = plain();
            assertThat(bench.on(new Event.Standstill(true))).isEmpty();
            assertThat(bench.at(1000).tick()).isEmpty();
            assertThat(bench.on(new Event.Standstill(false))).isEqualTo("claim");

            assertThat(bench.on(new Event.Standstill(true))).isEqualTo("withdraw");
            assertThat(bench.on(stepDown(1010))).isEmpty();
            assertThat(bench.on(new Event.Standstill(false))).isEmpty();
            assertThat(bench.at(1010).tick()).isEqualTo("claim");
        }

        @Test
        void a_grant_that_races_with_a_withdrawal_is_released_unused() {
            MachineBench bench = plain().claimed();
            bench.on(stepDown(20));
            assertThat(bench.at(1).deadBy(11).on(GRANTED)).isEqualTo("release");
            assertThat(bench.state()).isEqualTo(State.STANDBY);
            assertThat(bench.on(STARTABLE)).isEmpty();
            assertThat(bench.at(20).tick()).isEqualTo("claim");
        }

        @Test
        void a_grant_that_races_with_the_close_is_released_unused() {
            MachineBench bench = plain().closed();
            assertThat(bench.deadBy(10).on(GRANTED)).isEqualTo("release");
            assertThat(bench.on(STARTABLE)).isEmpty();
        }

        @Test
        void a_second_grant_does_not_take_the_hold_from_a_running_child() {
            MachineBench bench = plain().running();
            assertThat(bench.on(GRANTED)).isEmpty();
            assertThat(bench.at(6).tick()).as("the lease is watched on").isEqualTo("STOPPING EXPIRED, stop LOST 8.4s");
        }
    }

    @Nested
    class Settling {
        @Test
        void nothing_starts_before_the_hold_is_startable() {
            MachineBench bench = plain().settling();
            assertThat(bench.at(9.9).tick()).isEmpty();
            assertThat(bench.state()).isEqualTo(State.SETTLING);
        }

        @Test
        void a_hold_that_came_to_its_end_is_given_up_and_claimed_on() {
            MachineBench bench = plain().settling();
            assertThat(bench.wakeAt()).isEqualTo(10);
            assertThat(bench.at(10).tick()).isEqualTo("release, STANDBY EXPIRED");
            assertThat(bench.deadBy(21).on(GRANTED))
                    .as("the claim is still queued")
                    .isEqualTo("SETTLING GRANTED");
        }

        @Test
        void checks_confirmed_meanwhile_keep_it() {
            MachineBench bench = plain().settling();
            bench.at(9).deadBy(19);
            assertThat(bench.wakeAt()).isEqualTo(19);
            assertThat(bench.at(12.5).on(STARTABLE)).isEqualTo("STARTING SETTLED, start");
        }

        @Test
        void a_start_is_refused_when_the_time_for_its_stop_has_come() {
            MachineBench last = plain().settling();
            last.now = seconds(6) - 1;
            assertThat(last.on(STARTABLE)).isEqualTo("STARTING SETTLED, start");

            MachineBench late = plain().settling();
            assertThat(late.at(6).on(STARTABLE)).isEqualTo("release, STANDBY EXPIRED");
            assertThat(late.deadBy(16).on(GRANTED)).isEqualTo("SETTLING GRANTED");
        }

        @Test
        void a_hold_without_a_lease_starts_at_any_time() {
            MachineBench bench = plain().settling();
            bench.deadBy = NEVER;
            assertThat(bench.wakeAt()).isEqualTo(FOR_EVER);
            bench.now = NEVER - 1;
            assertThat(bench.on(STARTABLE)).isEqualTo("STARTING SETTLED, start");
            assertThat(bench.wakeAt()).isEqualTo(FOR_EVER);
        }

        @Test
        void every_loss_is_named_and_no_failure() {
            for (Loss loss : Loss.values()) {
                MachineBench bench = plain().settling();
                assertThat(bench.on(new Event.Lost(loss))).isEqualTo("release, STANDBY " + loss);
                assertThat(bench.on(GRANTED)).isEqualTo("SETTLING GRANTED");
            }
        }

        @Test
        void stepping_down_with_no_time_to_stand_aside_joins_the_queue_again() {
            MachineBench bench = plain().settling();
            assertThat(bench.at(1).on(stepDown(1))).isEqualTo("release, STANDBY STEPPED_DOWN");
            assertThat(bench.on(GRANTED)).isEqualTo("SETTLING GRANTED");
        }
    }

    @Nested
    class TheLease {
        @Test
        void a_stop_begins_a_stop_budget_and_a_margin_before_its_end() {
            for (State state : List.of(State.STARTING, State.RUNNING)) {
                MachineBench bench = plain().in(state);
                assertThat(bench.wakeAt()).isEqualTo(6);
                bench.now = seconds(6) - 1;
                assertThat(bench.tick()).isEmpty();
                assertThat(bench.at(6).tick()).isEqualTo("STOPPING EXPIRED, stop LOST 8.4s");
            }
        }

        @Test
        void it_moves_on_with_each_confirmed_check() {
            MachineBench bench = plain().running();
            bench.at(2).deadBy(12);
            assertThat(bench.wakeAt()).isEqualTo(8);
            assertThat(bench.at(6).tick()).isEmpty();
            assertThat(bench.at(8).tick()).isEqualTo("STOPPING EXPIRED, stop LOST 10.4s");
        }

        @Test
        void after_a_suspend_the_stop_begins_with_what_is_left() {
            MachineBench bench = plain().running();
            assertThat(bench.at(2).deadBy(5.5).tick())
                    .as("4.5 s are left less a margin, the last 0.6 s for the kill")
                    .isEqualTo("STOPPING EXPIRED, stop LOST 3.9s");
        }

        @Test
        void after_a_long_suspend_the_kill_and_the_halt_come_at_once() {
            MachineBench bench = plain().running();
            assertThat(bench.at(2).deadBy(-3600).tick())
                    .isEqualTo(
                            "STOPPING EXPIRED, stop LOST -3601.6s, kill LOST, STUCK IGNORED_KILL, halt after a reprieve");
            assertThat(bench.on(ENDED)).as("if only the halt takes a while").startsWith("release, STANDBY STOPPED");
        }

        @Test
        void a_stop_that_has_begun_is_not_taken_back_by_a_later_check() {
            MachineBench bench = plain().running();
            bench.at(6).tick();
            bench.deadBy(16);
            assertThat(bench.wakeAt()).isEqualTo(8.4);
            assertThat(bench.tick()).isEmpty();
            assertThat(bench.at(8.4).tick()).isEqualTo("kill LOST");
        }

        @Test
        void a_late_tick_kills_at_once() {
            MachineBench bench = plain().running();
            assertThat(bench.at(8.6).tick()).isEqualTo("STOPPING EXPIRED, stop LOST 8.4s, kill LOST");
            assertThat(bench.wakeAt()).as("still the margin is kept").isEqualTo(9);
        }

        @Test
        void one_that_never_ends_is_never_waited_for() {
            MachineBench bench = plain().running();
            bench.deadBy = NEVER;
            assertThat(bench.wakeAt()).isEqualTo(FOR_EVER);
            bench.now = NEVER - 1;
            assertThat(bench.tick()).isEmpty();
        }
    }

    @Nested
    class Losing {
        @Test
        void a_child_has_its_grace_or_the_budget_the_last_fifth_is_for_its_kill() {
            assertThat(withGrace(5 * SECOND).running().on(LOST)).isEqualTo("STOPPING DISCONNECTED, stop LOST 2.4s");
            assertThat(withGrace(2 * SECOND).running().on(LOST)).isEqualTo("STOPPING DISCONNECTED, stop LOST 2.0s");
            assertThat(withGrace(NEVER).running().on(LOST)).isEqualTo("STOPPING DISCONNECTED, stop LOST 2.4s");
            assertThat(withGrace(0).running().on(LOST)).isEqualTo("STOPPING DISCONNECTED, stop LOST 0.0s, kill LOST");
        }

        @Test
        void a_late_news_of_a_loss_leaves_what_is_left_of_the_lease() {
            MachineBench bench = withGrace(NEVER).running();
            assertThat(bench.at(5.9).on(LOST)).isEqualTo("STOPPING DISCONNECTED, stop LOST 8.3s");
            assertThat(withGrace(NEVER).running().at(5.9).deadBy(9.95).on(LOST))
                    .isEqualTo("STOPPING DISCONNECTED, stop LOST 8.3s");
        }

        @Test
        void a_conflict_is_told_apart() {
            assertThat(plain().running().on(CONFLICT)).isEqualTo("STOPPING CONFLICT, stop CONFLICT 2.4s");
        }

        @Test
        void every_loss_is_named() {
            for (Loss loss : Loss.values()) {
                assertThat(plain().running().on(new Event.Lost(loss))).startsWith("STOPPING " + loss + ", stop ");
            }
        }

        @Test
        void once_stopped_it_is_released_and_the_claim_stays_queued() {
            MachineBench bench = plain().running();
            bench.on(LOST);
            assertThat(bench.at(1).on(ENDED)).isEqualTo("release, STANDBY STOPPED");
            assertThat(bench.deadBy(11).on(GRANTED)).isEqualTo("SETTLING GRANTED");
        }

        @Test
        void it_is_heard_once() {
            MachineBench bench = plain().running();
            bench.on(LOST);
            assertThat(bench.at(1).on(CONFLICT)).isEmpty();
        }

        @Test
        void a_child_that_ignores_its_kill_is_stuck_after_a_fifth_of_the_budget() {
            MachineBench bench = plain().running();
            bench.on(LOST);
            assertThat(bench.wakeAt()).isEqualTo(2.4);
            assertThat(bench.at(2.4).tick()).isEqualTo("kill LOST");
            assertThat(bench.wakeAt()).isEqualTo(3);
            assertThat(bench.at(2.9).tick()).isEmpty();
            assertThat(bench.at(3).tick()).isEqualTo("STUCK IGNORED_KILL, stuck lost halting");
        }

        @Test
        void the_halt_begins_a_margin_before_the_end_of_the_lease() {
            MachineBench bench = lostAndStuck(plain());
            assertThat(bench.wakeAt()).isEqualTo(9);
            bench.now = seconds(9) - 1;
            assertThat(bench.tick()).isEmpty();
            assertThat(bench.at(9).tick()).isEqualTo("halt");
            assertThat(bench.at(9.5).tick()).as("only once").isEmpty();
            assertThat(bench.wakeAt()).isEqualTo(FOR_EVER);
        }

        @Test
        void commands_are_killed_ahead_of_the_halt_unless_the_child_ends() {
            MachineBench bench = plain().running();
            bench.at(6).tick();
            assertThat(bench.machine.killCommandsAt(bench.now)).isEqualTo(MachineBench.NEVER);
            bench.at(8.4).tick();
            assertThat(bench.machine.killCommandsAt(bench.now)).isEqualTo(seconds(8.75));
            bench.on(ENDED);
            assertThat(bench.machine.killCommandsAt(bench.now)).isEqualTo(MachineBench.NEVER);
        }

        @Test
        void commands_are_spared_while_a_thawed_child_may_still_obey_its_kill() {
            MachineBench bench = plain().running();
            bench.at(8.96).tick();
            assertThat(bench.machine.killCommandsAt(bench.now)).isEqualTo(MachineBench.NEVER);
            assertThat(lostAndStuck(plain()).machine.killCommandsAt(seconds(20)))
                    .isEqualTo(MachineBench.NEVER);
        }

        @Test
        void a_stuck_child_that_ends_after_all_spares_the_jvm() {
            MachineBench bench = lostAndStuck(plain());
            assertThat(bench.at(8.9).on(ENDED)).isEqualTo("release, STANDBY STOPPED");
            assertThat(bench.at(9).tick()).isEmpty();
        }

        @Test
        void the_next_term_is_halted_for_its_own_stuck_child() {
            MachineBench bench = lostAndStuck(plain());
            assertThat(bench.at(9).tick()).isEqualTo("halt");
            bench.at(9.1).on(ENDED);
            bench.deadBy(20).on(GRANTED);
            bench.at(10).on(STARTABLE);
            assertThat(bench.on(LOST)).isEqualTo("STOPPING DISCONNECTED, stop LOST 12.4s");
            bench.at(12.4).tick();
            assertThat(bench.at(13).tick()).isEqualTo("STUCK IGNORED_KILL, stuck lost halting");
            assertThat(bench.at(19).tick()).isEqualTo("halt");
        }

        @Test
        void without_halt_it_is_only_said() {
            MachineBench bench = new MachineBench(policy(5 * SECOND, false, NO_RESTART)).running();
            bench.on(LOST);
            bench.at(2.4).tick();
            assertThat(bench.at(3.3).tick()).isEmpty();
            assertThat(bench.at(3.4).tick()).isEqualTo("STUCK IGNORED_KILL, stuck lost");
            assertThat(bench.wakeAt()).isEqualTo(FOR_EVER);
            assertThat(bench.at(100).tick()).isEmpty();
        }

        @Test
        void without_halt_nothing_is_said_of_a_child_that_died_during_a_freeze() {
            MachineBench bench = new MachineBench(policy(5 * SECOND, false, NO_RESTART)).running();
            assertThat(bench.at(100).tick()).endsWith("kill LOST").doesNotContain("stuck");
            assertThat(bench.at(100.9).on(ENDED)).isEqualTo("release, STANDBY STOPPED");
        }

        @Test
        void without_a_lease_the_halt_does_not_wait() {
            MachineBench bench = plain().running();
            bench.deadBy = NEVER;
            assertThat(bench.on(LOST)).isEqualTo("STOPPING DISCONNECTED, stop LOST 2.4s");
            bench.at(2.4).tick();
            assertThat(bench.at(3).tick()).isEqualTo("STUCK IGNORED_KILL, stuck lost halting, halt");
        }

        @Test
        void a_suspend_during_the_stop_tightens_it() {
            MachineBench bench = plain().running();
            bench.on(LOST);
            assertThat(bench.at(1).deadBy(3.5).tick()).isEqualTo("stop LOST 1.9s");
            assertThat(bench.at(1.9).tick()).isEqualTo("kill LOST");
            assertThat(bench.at(2.5).tick()).isEqualTo("STUCK IGNORED_KILL, stuck lost halting, halt");
        }

        @Test
        void a_child_that_is_killed_and_halted_in_one_step_has_a_moment_to_be_seen_dead() {
            MachineBench bench = plain().running();
            assertThat(bench.at(20).on(LOST)).endsWith("halt after a reprieve");

            MachineBench killedBefore = lostAndStuck(plain());
            killedBefore.deadBy(4.2);
            assertThat(killedBefore.at(3.2).raw(TICK)).containsExactly(new Action.Halt(null));
        }

        @Test
        void a_suspend_after_the_kill_hastens_the_halt() {
            MachineBench bench = lostAndStuck(plain());
            bench.deadBy(4.2);
            assertThat(bench.at(3.1).tick()).isEmpty();
            assertThat(bench.wakeAt()).isEqualTo(3.2);
            assertThat(bench.at(3.2).tick()).isEqualTo("halt");
        }

        @Test
        void a_child_that_comes_up_during_its_stop_is_killed_as_any_other() {
            MachineBench bench = plain().starting();
            bench.on(LOST);
            assertThat(bench.at(1).on(STARTED)).isEmpty();
            assertThat(bench.at(2.4).tick()).isEqualTo("kill LOST");
            assertThat(bench.at(2.6).on(new Event.Ended(Exit.notStarted(new InterruptedException()))))
                    .isEqualTo("release, STANDBY STOPPED");
        }

        private MachineBench lostAndStuck(MachineBench bench) {
            bench.running().on(LOST);
            bench.at(2.4).tick();
            bench.at(3).tick();
            assertThat(bench.state()).isEqualTo(State.STUCK);
            return bench;
        }
    }

    @Nested
    class OrderedStops {
        @Test
        void a_child_has_its_own_grace() {
            assertThat(withGrace(7 * SECOND).running().at(1).on(CLOSE))
                    .isEqualTo("STOPPING CLOSED, stop SHUTDOWN 8.0s");
            assertThat(withGrace(NEVER).running().at(1).on(CLOSE)).isEqualTo("STOPPING CLOSED, stop SHUTDOWN never");
            assertThat(withGrace(0).running().at(1).on(CLOSE))
                    .isEqualTo("STOPPING CLOSED, stop SHUTDOWN 1.0s, kill SHUTDOWN");
        }

        @Test
        void grace_near_the_end_of_time_means_never() {
            assertThat(withGrace(NEVER - 1).running().at(1).on(CLOSE))
                    .isEqualTo("STOPPING CLOSED, stop SHUTDOWN never");
        }

        @Test
        void a_supervisor_above_may_give_less_than_the_grace() {
            assertThat(plain().running().on(close(2 * SECOND))).isEqualTo("STOPPING CLOSED, stop SHUTDOWN 2.0s");
        }

        @Test
        void a_second_close_may_hurry_but_not_slow_down() {
            MachineBench bench = plain().stopping();
            assertThat(bench.at(1).on(close(3 * SECOND))).isEqualTo("stop SHUTDOWN 3.0s");
            assertThat(bench.on(close(4 * SECOND))).isEmpty();
            assertThat(bench.at(3).tick()).isEqualTo("kill SHUTDOWN");
        }

        @Test
        void a_kill_from_above_kills_at_once_and_waits_for_it_to_take_effect() {
            MachineBench bench = plain().at(100).running();
            assertThat(bench.at(101).on(close(0))).isEqualTo("STOPPING CLOSED, stop SHUTDOWN 0.0s, kill SHUTDOWN");
            assertThat(bench.wakeAt()).isEqualTo(102);
            assertThat(bench.at(101.5).on(ENDED)).isEqualTo("withdraw, release, CLOSED STOPPED, over COMPLETED");
        }

        @Test
        void a_kill_from_above_of_one_that_stops_kills_at_once() {
            MachineBench bench = withGrace(NEVER).at(100).stopping();
            assertThat(bench.at(101).on(close(0))).isEqualTo("stop SHUTDOWN 0.0s, kill SHUTDOWN");
            assertThat(bench.on(close(0))).as("killed already").isEmpty();
        }

        @Test
        void the_hold_is_kept_until_the_child_is_seen_dead() {
            MachineBench bench = withGrace(NEVER).stopping();
            for (int i = 1; i < 100; i++) {
                assertThat(bench.at(i).deadBy(i + 10).tick()).isEmpty();
            }
            assertThat(bench.on(ENDED)).isEqualTo("withdraw, release, CLOSED STOPPED, over COMPLETED");
        }

        @Test
        void a_child_that_ignores_its_kill_is_stuck_a_second_later_and_its_key_is_kept() {
            MachineBench bench = plain().stopping();
            assertThat(bench.wakeAt()).isEqualTo(5);
            assertThat(bench.at(5).deadBy(15).tick()).isEqualTo("kill SHUTDOWN");
            assertThat(bench.wakeAt()).isEqualTo(6);
            assertThat(bench.at(6).tick()).isEqualTo("STUCK IGNORED_KILL, stuck");
            assertThat(bench.wakeAt()).as("the lease is still watched").isEqualTo(11);
            assertThat(bench.at(10).deadBy(20).on(TICK)).isEmpty();
        }

        @Test
        void a_kill_that_came_late_is_given_its_wait_in_full() {
            MachineBench bench = plain().stopping();
            assertThat(bench.at(7).deadBy(17).tick()).isEqualTo("kill SHUTDOWN");
            assertThat(bench.wakeAt()).isEqualTo(8);
        }

        @Test
        void a_loss_tightens_the_grace_to_the_budget() {
            MachineBench bench = withGrace(NEVER).stopping();
            assertThat(bench.at(1).on(LOST)).isEqualTo("stop SHUTDOWN 3.4s");
            assertThat(bench.at(3.4).tick()).isEqualTo("kill SHUTDOWN");
            assertThat(bench.at(4).tick()).isEqualTo("STUCK IGNORED_KILL, stuck lost halting");
            assertThat(bench.at(9).tick()).isEqualTo("halt");
        }

        @Test
        void a_loss_does_not_lengthen_a_shorter_grace() {
            MachineBench bench = withGrace(SECOND).stopping();
            assertThat(bench.at(0.5).on(LOST)).isEmpty();
            assertThat(bench.at(1).tick()).isEqualTo("kill SHUTDOWN");
        }

        @Test
        void an_expiry_tightens_the_grace_to_the_budget() {
            MachineBench bench = withGrace(NEVER).stopping();
            assertThat(bench.wakeAt()).isEqualTo(6);
            assertThat(bench.at(6).tick()).isEqualTo("stop SHUTDOWN 8.4s");
            assertThat(bench.wakeAt()).isEqualTo(8.4);
        }

        @Test
        void a_loss_after_the_kill_does_not_stop_again() {
            MachineBench bench = withGrace(0).stopping();
            assertThat(bench.at(0.1).on(LOST)).isEmpty();
            assertThat(bench.wakeAt())
                    .as("a fifth of the budget after the kill")
                    .isEqualTo(0.6);
            assertThat(bench.at(0.6).tick()).isEqualTo("STUCK IGNORED_KILL, stuck lost halting");
        }

        @Test
        void a_stuck_child_whose_lease_ends_is_halted_in_time() {
            MachineBench bench = plain().stuck();
            assertThat(bench.wakeAt()).isEqualTo(11);
            assertThat(bench.at(11).tick()).isEqualTo("stuck lost halting");
            assertThat(bench.wakeAt()).isEqualTo(14);
            assertThat(bench.at(14).tick()).isEqualTo("halt");
        }

        @Test
        void closing_stays_closing_when_the_key_is_lost() {
            MachineBench bench = plain().stopping();
            bench.at(1).on(LOST);
            assertThat(bench.at(2).on(ENDED)).isEqualTo("withdraw, release, CLOSED STOPPED, over COMPLETED");
        }

        @Test
        void what_is_stopped_for_a_loss_may_still_be_closed() {
            MachineBench bench = plain().running();
            bench.on(LOST);
            assertThat(bench.at(1).on(CLOSE)).as("the budget holds").isEmpty();
            assertThat(bench.at(2).on(ENDED)).isEqualTo("withdraw, release, CLOSED STOPPED, over COMPLETED");
        }

        @Test
        void a_stuck_child_that_ends_is_closed_if_that_was_asked() {
            MachineBench bench = plain().running();
            bench.on(stepDown(60));
            bench.at(5).deadBy(15).tick();
            bench.at(6).tick();
            assertThat(bench.on(CLOSE)).isEmpty();
            assertThat(bench.on(ENDED)).isEqualTo("withdraw, release, CLOSED STOPPED, over COMPLETED");
        }

        @Test
        void the_reason_given_from_above_reaches_the_child() {
            MachineBench bench = plain().running();
            assertThat(bench.on(new Event.Close(StopReason.YIELDED, NEVER)))
                    .isEqualTo("STOPPING CLOSED, stop YIELDED 5.0s");
        }
    }

    @Nested
    class SteppingDown {
        @Test
        void the_key_is_left_alone_until_the_time_is_over() {
            MachineBench bench = plain().running();
            assertThat(bench.on(stepDown(60))).isEqualTo("STOPPING STEPPED_DOWN, stop YIELDED 5.0s");
            assertThat(bench.at(1).on(ENDED)).isEqualTo("withdraw, release, STANDBY STOPPED");
            assertThat(bench.wakeAt()).isEqualTo(60);
            bench.now = seconds(60) - 1;
            assertThat(bench.tick()).isEmpty();
            assertThat(bench.at(60).tick()).isEqualTo("claim");
        }

        @Test
        void a_stop_that_outlasts_it_joins_the_queue_without_leaving_it() {
            MachineBench bench = plain().running();
            bench.on(stepDown(1));
            assertThat(bench.at(2).on(ENDED)).isEqualTo("release, STANDBY STOPPED");
            assertThat(bench.wakeAt()).isEqualTo(FOR_EVER);
        }

        @Test
        void a_loss_meanwhile_does_not_shorten_it() {
            MachineBench bench = plain().running();
            bench.on(stepDown(60));
            bench.at(1).on(LOST);
            assertThat(bench.at(2).on(ENDED)).isEqualTo("withdraw, release, STANDBY STOPPED");
            assertThat(bench.wakeAt()).isEqualTo(60);
        }

        @Test
        void asked_during_a_stop_for_a_loss_it_counts_too() {
            MachineBench bench = plain().running();
            bench.on(LOST);
            assertThat(bench.at(1).on(stepDown(60))).isEmpty();
            assertThat(bench.at(2).on(ENDED)).isEqualTo("withdraw, release, STANDBY STOPPED");
            assertThat(bench.wakeAt()).isEqualTo(60);
        }

        @Test
        void the_longer_of_two_counts() {
            for (State state : List.of(State.STANDBY, State.SETTLING, State.RUNNING)) {
                MachineBench bench = plain().in(state);
                bench.on(stepDown(60));
                bench.on(stepDown(0));
                bench.on(ENDED);
                assertThat(bench.wakeAt()).as(state.toString()).isEqualTo(60);
                bench.on(stepDown(90));
                assertThat(bench.wakeAt()).as(state.toString()).isEqualTo(90);
            }
        }

        @Test
        void it_does_not_shorten_the_wait_before_a_restart() {
            MachineBench bench = restarting(30).running();
            bench.on(ENDED);
            assertThat(bench.on(stepDown(1))).isEmpty();
            assertThat(bench.wakeAt()).isEqualTo(30);
            bench.on(stepDown(40));
            assertThat(bench.wakeAt()).isEqualTo(40);
        }

        @Test
        void for_no_time_on_standby_it_goes_to_the_end_of_the_queue() {
            MachineBench bench = plain().claimed();
            assertThat(bench.at(1).on(stepDown(1))).isEqualTo("withdraw, claim");
        }
    }

    @Nested
    class TheChildsOwnEnd {
        @Test
        void without_restart_it_is_over_and_the_reason_is_kept() {
            IllegalStateException cause = new IllegalStateException("broken");
            MachineBench bench = plain().running();
            assertThat(bench.raw(new Event.Ended(Exit.failed(cause))))
                    .containsExactly(
                            new Action.Withdraw(),
                            new Action.Release(Reason.FAILED),
                            new Action.Changed(State.RUNNING, State.CLOSED, Reason.FAILED, cause),
                            new Action.Over(Exit.failed(cause)));
        }

        @Test
        void a_failed_start_is_named() {
            MachineBench bench = plain().starting();
            assertThat(bench.on(new Event.Ended(Exit.notStarted(new IllegalStateException()))))
                    .isEqualTo("withdraw, release, CLOSED START_FAILED, over NOT_STARTED");
        }

        @Test
        void with_a_restart_the_key_is_left_to_others_meanwhile() {
            MachineBench bench = restarting(2).running();
            assertThat(bench.at(1).on(ENDED)).isEqualTo("withdraw, release, STANDBY COMPLETED");
            assertThat(bench.wakeAt()).isEqualTo(3);
            assertThat(bench.at(2.9).tick()).isEmpty();
            assertThat(bench.at(3).tick()).isEqualTo("claim");
            assertThat(bench.deadBy(13).on(GRANTED)).isEqualTo("SETTLING GRANTED");
        }

        @Test
        void without_a_wait_the_claim_stays_queued() {
            MachineBench bench = restarting(0).running();
            assertThat(bench.at(1).on(ENDED)).isEqualTo("release, STANDBY COMPLETED");
            assertThat(bench.wakeAt()).isEqualTo(FOR_EVER);
        }

        @Test
        void a_wait_beyond_the_end_of_time_is_for_ever() {
            MachineBench bench = new MachineBench(
                            policy(5 * SECOND, true, (exit, ranFor, now) -> new Next.Later(Long.MAX_VALUE)))
                    .running();
            assertThat(bench.at(1).on(ENDED)).isEqualTo("withdraw, release, STANDBY COMPLETED");
            assertThat(bench.wakeAt()).isEqualTo(FOR_EVER);
        }

        @Test
        void closed_while_it_waits_it_is_over() {
            MachineBench bench = restarting(2).running();
            bench.on(ENDED);
            assertThat(bench.on(CLOSE)).isEqualTo("CLOSED CLOSED, over STOPPED");
            assertThat(bench.at(5).tick()).isEmpty();
        }

        @Test
        void how_long_it_ran_is_counted_from_its_start() {
            List<Long> ran = new ArrayList<>();
            MachineBench bench = new MachineBench(policy(SECOND, true, (exit, ranFor, now) -> {
                ran.add(ranFor);
                return new Next.Later(0);
            }));
            bench.settling().at(1).on(STARTABLE);
            bench.at(3).on(STARTED);
            bench.at(5.5).on(ENDED);
            bench.deadBy(20).on(GRANTED);
            bench.at(6).on(STARTABLE);
            bench.at(9).on(new Event.Ended(Exit.notStarted(new IllegalStateException())));
            assertThat(ran).containsExactly(seconds(2.5), seconds(3));
        }

        @Test
        void neither_a_loss_nor_an_ordered_stop_asks_for_a_restart() {
            MachineBench bench = new MachineBench(policy(SECOND, true, (exit, ranFor, now) -> {
                throw new AssertionError("no failure");
            }));
            bench.running().on(LOST);
            bench.on(new Event.Ended(Exit.failed(new IllegalStateException())));
            assertThat(bench.state()).isEqualTo(State.STANDBY);
        }
    }

    @Nested
    class RestartsInPlace {
        private final MachineBench bench = next(new Next.InPlace());

        private MachineBench next(Next next) {
            return new MachineBench(policy(5 * SECOND, true, (exit, ranFor, now) -> next));
        }

        @Test
        void a_child_that_ended_is_started_again_under_the_same_hold() {
            bench.running();
            assertThat(bench.at(1).on(ENDED)).isEqualTo("STARTING COMPLETED, start");
            assertThat(bench.on(STARTED)).isEqualTo("RUNNING STARTED");
            assertThat(bench.at(2).on(FAILED)).isEqualTo("STARTING FAILED, start");
            assertThat(bench.wakeAt()).as("the lease is watched on").isEqualTo(6);
            assertThat(bench.at(6).tick()).isEqualTo("STOPPING EXPIRED, stop LOST 8.4s");
        }

        @Test
        void a_child_that_could_not_be_started_is_started_again_under_the_same_hold() {
            bench.starting();
            assertThat(bench.on(NOT_STARTED)).isEqualTo("STARTING START_FAILED, start");
            assertThat(bench.on(NOT_STARTED)).isEqualTo("STARTING START_FAILED, start");
        }

        @Test
        void it_passes_the_gate_of_the_first_start() {
            MachineBench last = next(new Next.InPlace()).running();
            last.now = seconds(6) - 1;
            assertThat(last.on(FAILED)).isEqualTo("STARTING FAILED, start");

            bench.running();
            assertThat(bench.at(6).on(ENDED)).isEqualTo("release, STANDBY EXPIRED");
            assertThat(bench.deadBy(16).on(GRANTED))
                    .as("the claim is still queued")
                    .isEqualTo("SETTLING GRANTED");
        }

        @Test
        void nothing_is_started_again_once_a_stop_has_begun() {
            for (Event stop : List.of(LOST, CONFLICT, CLOSE, stepDown(60))) {
                for (Exit exit : List.of(Exit.completed(), Exit.failed(new IllegalStateException()))) {
                    MachineBench stopped = next(new Next.InPlace()).running();
                    stopped.on(stop);
                    assertThat(stopped.at(1).on(new Event.Ended(exit)))
                            .as(stop.toString())
                            .doesNotContain("start")
                            .contains("release");
                    assertThat(stopped.on(STARTABLE)).isEmpty();
                    assertThat(stopped.on(ENDED)).isEmpty();
                }
            }
        }

        @Test
        void nothing_is_started_again_after_the_release() {
            MachineBench once = new MachineBench(policy(
                    5 * SECOND,
                    true,
                    (exit, ranFor, now) -> now < SECOND ? new Next.InPlace() : new Next.Later(5 * SECOND)));
            once.running().on(FAILED);
            assertThat(once.at(1).on(FAILED)).isEqualTo("withdraw, release, STANDBY FAILED");
            assertThat(once.on(FAILED)).isEmpty();
            assertThat(once.on(STARTABLE)).isEmpty();
        }

        @Test
        void it_is_stopped_killed_and_stuck_as_the_first() {
            bench.running();
            bench.on(LOST);
            bench.at(2.4).tick();
            bench.at(2.5).on(ENDED);
            bench.deadBy(20).on(GRANTED);
            bench.at(10).on(STARTABLE);
            bench.on(FAILED);
            assertThat(bench.on(CLOSE)).isEqualTo("STOPPING CLOSED, stop SHUTDOWN 15.0s");
            assertThat(bench.at(15).deadBy(25).tick()).isEqualTo("kill SHUTDOWN");
            assertThat(bench.at(16).tick()).isEqualTo("STUCK IGNORED_KILL, stuck");
        }

        @Test
        void one_that_stands_aside_leaves_the_key_alone_for_that_long_and_then_contends_again() {
            MachineBench aside = next(new Next.Aside(60 * SECOND)).running();
            assertThat(aside.machine.asideUntil()).isEqualTo(Long.MIN_VALUE);
            assertThat(aside.at(1).on(FAILED)).isEqualTo("withdraw, release, STANDBY CRASH_LOOP");
            assertThat(aside.machine.asideUntil()).isEqualTo(seconds(61));
            assertThat(aside.at(60.9).tick()).isEmpty();
            assertThat(aside.at(61).tick()).isEqualTo("claim");
            assertThat(aside.machine.asideUntil()).isEqualTo(Long.MIN_VALUE);
        }

        @Test
        void one_that_stands_aside_can_be_closed_and_told_to_stand_aside_for_longer() {
            MachineBench aside = next(new Next.Aside(60 * SECOND)).running();
            aside.on(FAILED);
            assertThat(aside.on(stepDown(10))).isEmpty();
            assertThat(aside.machine.asideUntil()).isEqualTo(seconds(60));
            assertThat(aside.on(stepDown(90))).isEmpty();
            assertThat(aside.machine.asideUntil()).isEqualTo(seconds(90));
            assertThat(aside.on(CLOSE)).isEqualTo("CLOSED CLOSED, over STOPPED");
        }

        @Test
        void a_crash_loop_that_goes_upwards_says_so() {
            assertThat(next(new Next.Over(true)).running().on(FAILED))
                    .isEqualTo("withdraw, release, CLOSED CRASH_LOOP, over FAILED");
        }

        @Test
        void a_child_that_fails_when_its_lease_is_as_good_as_over_is_a_loss_and_asks_for_no_restart() {
            List<Long> ran = new ArrayList<>();
            MachineBench late = new MachineBench(policy(5 * SECOND, true, new Restarts() {
                @Override
                public Next after(Exit exit, long ranFor, long now) {
                    throw new AssertionError("no failure");
                }

                @Override
                public void ran(long ranFor) {
                    ran.add(ranFor);
                }
            }));
            for (Event failure : List.of(FAILED, NOT_STARTED)) {
                late.at(0).running();
                assertThat(late.at(6).on(failure)).isEqualTo("release, STANDBY EXPIRED");
                late.at(100).deadBy(110).on(GRANTED);
                late.on(STARTABLE);
                assertThat(late.at(106).on(failure)).isEqualTo("release, STANDBY EXPIRED");
                late.on(stepDown(0));
            }
            assertThat(ran).containsExactly(seconds(6), seconds(6), seconds(6), seconds(6));
        }

        @Test
        void an_end_that_was_asked_for_asks_for_no_restart_and_tells_how_long_it_ran() {
            List<Long> ran = new ArrayList<>();
            for (Event stop : List.of(LOST, CONFLICT, CLOSE, stepDown(60))) {
                MachineBench asked = new MachineBench(policy(5 * SECOND, true, new Restarts() {
                    @Override
                    public Next after(Exit exit, long ranFor, long now) {
                        throw new AssertionError("no failure");
                    }

                    @Override
                    public void ran(long ranFor) {
                        ran.add(ranFor);
                    }
                }));
                asked.running().at(1).on(stop);
                asked.at(2).on(FAILED);
            }
            assertThat(ran).containsExactly(seconds(2), seconds(2), seconds(2), seconds(2));
        }
    }

    @Nested
    class Progress {
        private final MachineBench bench = silentFor(4, new Next.InPlace());

        private MachineBench silentFor(double seconds, Next next) {
            return new MachineBench(new Policy(
                    5 * SECOND,
                    MachineBench.STOP,
                    MachineBench.MARGIN,
                    true,
                    (exit, ranFor, now) -> {
                        assertThat(exit.cause()).get().isInstanceOf(TimeoutException.class);
                        return next;
                    },
                    seconds(seconds),
                    nanos -> new TimeoutException("no progress for " + nanos / SECOND + " s"),
                    0));
        }

        /** Ticks when ticks are due, with the lease confirmed, until {@code seconds}; gives what was said. */
        private String ticks(MachineBench of, double seconds) {
            StringBuilder said = new StringBuilder();
            while (of.wakeAt() <= seconds) {
                of.at(of.wakeAt()).deadBy(of.wakeAt() + 10);
                said.append(of.tick());
            }
            of.at(seconds);
            return said.toString();
        }

        @Test
        void silence_is_counted_from_the_start() {
            bench.running();
            assertThat(ticks(bench, 3.9)).isEmpty();
            assertThat(bench.at(4).tick()).isEqualTo("STOPPING NO_PROGRESS, stop NO_PROGRESS 9.0s");
        }

        @Test
        void a_start_that_takes_too_long_is_silence_as_well() {
            bench.starting();
            assertThat(ticks(bench, 4)).isEqualTo("STOPPING NO_PROGRESS, stop NO_PROGRESS 9.0s");
        }

        @Test
        void silence_counts_anew_from_the_end_of_the_start_and_from_each_report() {
            bench.starting();
            ticks(bench, 3);
            bench.on(STARTED);
            assertThat(ticks(bench, 6.9)).isEmpty();
            assertThat(bench.on(new Event.Progressed(seconds(6.5)))).isEmpty();
            assertThat(ticks(bench, 10.4)).isEmpty();
            assertThat(ticks(bench, 10.5)).isEqualTo("STOPPING NO_PROGRESS, stop NO_PROGRESS 15.5s");
        }

        @Test
        void a_report_that_arrives_with_the_end_of_the_silence_counts() {
            bench.running();
            ticks(bench, 3.9);
            assertThat(bench.at(4).on(new Event.Progressed(seconds(3.9)))).isEmpty();
            assertThat(bench.tick()).isEmpty();
        }

        @Test
        void the_silent_child_is_seen_dead_and_started_again_in_place() {
            bench.running();
            ticks(bench, 4);
            assertThat(bench.at(6).on(new Event.Progressed(seconds(6))))
                    .as("too late")
                    .isEmpty();
            assertThat(bench.at(8).deadBy(18).on(ENDED)).isEqualTo("STARTING FAILED, start");
            assertThat(ticks(bench, 11.9)).isEmpty();
            assertThat(ticks(bench, 12)).isEqualTo("STOPPING NO_PROGRESS, stop NO_PROGRESS 17.0s");
        }

        @Test
        void one_that_ignores_its_stop_is_killed_and_stuck_as_usual_and_its_key_is_kept() {
            bench.running();
            ticks(bench, 4);
            bench.deadBy(30);
            assertThat(bench.at(9).tick()).isEqualTo("kill NO_PROGRESS");
            assertThat(bench.at(10).tick()).isEqualTo("STUCK IGNORED_KILL, stuck");
            assertThat(bench.at(25).on(ENDED)).isEqualTo("STARTING FAILED, start");
        }

        @Test
        void it_counts_as_a_failure_with_its_cause() {
            MachineBench over = silentFor(4, new Next.Over(false)).running();
            ticks(over, 4);
            List<Action> actions = over.at(5).raw(ENDED);
            assertThat(MachineBench.text(actions)).isEqualTo("withdraw, release, CLOSED FAILED, over FAILED");
            assertThat(((Action.Changed) actions.get(2)).cause()).hasMessageContaining("no progress for 4 s");
        }

        @Test
        void one_whose_key_is_lost_before_it_is_down_has_not_failed() {
            MachineBench silent = silentFor(4, new Next.Over(false)).running();
            ticks(silent, 4);
            assertThat(silent.at(4.5).on(LOST)).isEqualTo("stop NO_PROGRESS 6.9s");
            assertThat(silent.at(5).on(ENDED)).isEqualTo("release, STANDBY STOPPED");

            MachineBench late = silentFor(4, new Next.Over(false)).running();
            ticks(late, 4);
            assertThat(late.at(5).deadBy(9).on(ENDED)).isEqualTo("release, STANDBY EXPIRED");
        }

        @Test
        void one_that_is_closed_or_told_to_stand_aside_before_it_is_down_is_not_started_again() {
            bench.running();
            ticks(bench, 4);
            assertThat(bench.on(stepDown(60))).isEmpty();
            assertThat(bench.at(5).on(ENDED)).isEqualTo("withdraw, release, STANDBY STOPPED");

            MachineBench closed = silentFor(4, new Next.InPlace()).running();
            ticks(closed, 4);
            assertThat(closed.on(CLOSE)).isEmpty();
            assertThat(closed.at(5).on(FAILED)).isEqualTo("withdraw, release, CLOSED STOPPED, over FAILED");
        }

        @Test
        void that_an_earlier_child_was_silent_is_not_held_against_the_next() {
            bench.running();
            ticks(bench, 4);
            bench.at(5).on(ENDED);
            bench.on(STARTED);
            assertThat(bench.on(stepDown(5))).startsWith("STOPPING STEPPED_DOWN");
            assertThat(bench.at(6).on(ENDED)).isEqualTo("release, STANDBY STOPPED");
        }

        @Test
        void the_lease_comes_first() {
            MachineBench both = silentFor(6, new Next.InPlace()).running();
            both.at(1.5).tick();
            both.at(3).tick();
            both.at(4.5).tick();
            assertThat(both.at(6).tick()).isEqualTo("STOPPING EXPIRED, stop LOST 8.4s");
        }

        @Test
        void time_in_which_this_process_was_frozen_does_not_count() {
            bench.deadBy = NEVER;
            bench.settling();
            bench.deadBy = NEVER;
            bench.on(STARTABLE);
            bench.on(STARTED);
            bench.at(1).tick();
            assertThat(bench.at(1001).tick()).isEmpty();
            assertThat(bench.at(1002).tick()).isEmpty();
            assertThat(bench.at(1003).tick()).isEmpty();
            assertThat(bench.at(1004).tick()).isEqualTo("STOPPING NO_PROGRESS, stop NO_PROGRESS 1009.0s");
        }
    }

    @Test
    void closed_is_final() {
        MachineBench bench = plain().running();
        bench.on(CLOSE);
        bench.on(ENDED);
        assertThat(bench.state()).isEqualTo(State.CLOSED);
        for (Event event : List.of(TICK, STARTABLE, LOST, STARTED, ENDED, CLOSE, stepDown(1))) {
            assertThat(bench.at(50).on(event)).isEmpty();
        }
        assertThat(bench.state()).isEqualTo(State.CLOSED);
        assertThat(bench.wakeAt()).isEqualTo(FOR_EVER);
    }
}
