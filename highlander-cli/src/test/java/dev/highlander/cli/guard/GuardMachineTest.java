package dev.highlander.cli.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.guard.GuardMachine.Action;
import dev.highlander.cli.guard.GuardMachine.KillTarget;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** What a guard decides, order by order; times are hundredths of a second. */
class GuardMachineTest {
    private static final OptionalLong NONE = OptionalLong.empty();
    private static final KillTarget BARE = new KillTarget("word", NONE, null, "", false, NONE);

    private final GuardMachine machine = new GuardMachine();

    private void orders(long now, String... lines) {
        for (String line : lines) {
            assertThat(machine.order(line, now)).as(line).isEmpty();
        }
    }

    private static KillTarget running(long pid) {
        return new KillTarget("word", NONE, null, "", false, OptionalLong.of(pid));
    }

    @Test
    void without_a_term_an_orphan_ends() {
        assertThat(machine.orphaned(1)).containsExactly(new Action.End());
    }

    @Test
    void an_orphan_kills_what_it_guards_gives_back_the_group_and_only_then_ends() {
        orders(1, "word", "group 17 /sys/fs/cgroup/a/b c", "namespace yes", "starting", "started 42");

        KillTarget whole =
                new KillTarget("word", OptionalLong.of(17), "/sys/fs/cgroup/a/b c", "", true, OptionalLong.of(42));
        KillTarget later = new KillTarget("word", OptionalLong.of(17), "/sys/fs/cgroup/a/b c", "", true, NONE);
        List<Action> actions = machine.orphaned(2);
        assertThat(actions).hasSize(3);
        assertThat(actions.get(0)).isEqualTo(new Action.Kill(whole));
        assertThat(actions.get(1)).isIn(new Action.Tidy(whole), new Action.Tidy(later));
        assertThat(actions.get(2)).isEqualTo(new Action.End());
    }

    @Test
    void an_orphaned_start_is_looked_for_again_for_two_seconds() {
        orders(1, "word", "starting");

        assertThat(machine.orphaned(10)).containsExactly(new Action.Kill(BARE));
        long now = 10;
        int looks = 0;
        List<Action> actions = List.of();
        while (!actions.contains(new Action.End())) {
            assertThat(machine.wakeAtCentis()).isGreaterThan(now);
            now = machine.wakeAtCentis();
            actions = machine.at(now);
            assertThat(actions).contains(new Action.Kill(BARE));
            looks++;
        }
        assertThat(now).isEqualTo(10 + GuardMachine.LATE_START_CENTIS);
        assertThat(looks).isEqualTo(100);
        assertThat(actions).containsExactly(new Action.Kill(BARE), new Action.Tidy(BARE), new Action.End());
    }

    @Test
    void at_its_deadline_it_says_so_once_and_kills() {
        orders(1, "word", "until 100", "starting", "started 42");

        assertThat(machine.wakeAtCentis()).isEqualTo(100);
        assertThat(machine.at(99)).isEmpty();
        assertThat(machine.at(100)).containsExactly(new Action.Expired(), new Action.Kill(running(42)));
        assertThat(machine.at(101)).isEmpty();
        assertThat(machine.wakeAtCentis()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void a_later_deadline_that_comes_in_time_counts_and_an_earlier_one_too() {
        orders(1, "word", "until 100", "until 200", "started 42");
        assertThat(machine.at(150)).isEmpty();
        orders(150, "until 160");
        assertThat(machine.at(160)).hasSize(2);
    }

    @Test
    void a_deadline_that_is_past_when_it_comes_is_kept() {
        orders(1, "word", "started 42");
        assertThat(machine.order("until 5", 9)).containsExactly(new Action.Expired(), new Action.Kill(running(42)));
    }

    @Test
    void a_deadline_that_comes_after_the_old_one_has_passed_comes_too_late() {
        orders(1, "word", "until 100", "started 42");
        assertThat(machine.order("until 300", 101)).containsExactly(new Action.Expired(), new Action.Kill(running(42)));
        assertThat(machine.order("until 400", 102)).as("again").containsExactly(new Action.Kill(BARE));
        assertThat(machine.wakeAtCentis()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void what_is_started_after_the_deadline_is_killed_too() {
        orders(1, "word", "until 100");
        assertThat(machine.at(100)).containsExactly(new Action.Expired(), new Action.Kill(BARE));
        assertThat(machine.order("starting", 101)).containsExactly(new Action.Kill(BARE));
        assertThat(machine.order("started 42", 102)).containsExactly(new Action.Kill(running(42)));
    }

    @Test
    void a_process_id_is_forgotten_once_its_process_has_ended_since_it_may_be_anothers() {
        orders(1, "word", "starting", "started 42", "ended");
        assertThat(machine.orphaned(2)).startsWith(new Action.Kill(BARE));
    }

    @Test
    void done_gives_back_the_group_and_another_term_may_follow_with_a_deadline_of_its_own() {
        orders(1, "word", "until 100", "starting", "started 42");
        assertThat(machine.order("done", 50)).containsExactly(new Action.Tidy(running(42)));
        assertThat(machine.wakeAtCentis()).isEqualTo(Long.MAX_VALUE);
        assertThat(machine.at(200)).isEmpty();

        orders(200, "other", "until 300");
        assertThat(machine.at(300))
                .containsExactly(
                        new Action.Expired(), new Action.Kill(new KillTarget("other", NONE, null, "", false, NONE)));
        assertThat(machine.order("done", 301)).hasSize(1);
        assertThat(machine.orphaned(302)).containsExactly(new Action.End());
    }

    @Test
    void an_order_that_it_does_not_know_or_understand_changes_nothing() {
        orders(1, "word", "until 100", "until soon", "dance 7", "group", "", "until 99999999999999999999");
        assertThat(machine.wakeAtCentis()).isEqualTo(100);
    }

    @Test
    void a_mark_that_is_cut_off_is_not_looked_for_since_others_may_begin_with_it() {
        OptionalLong wrapper = OptionalLong.of(17);
        orders(1, "word", "mark 17 1234");
        assertThat(machine.orphaned(2))
                .startsWith(new Action.Kill(new KillTarget("word", wrapper, null, "", false, NONE)));

        orders(3, "mark 17 123456789123");
        assertThat(machine.orphaned(4))
                .startsWith(new Action.Kill(new KillTarget("word", wrapper, null, "123456789123", false, NONE)));
    }

    @Test
    void only_a_command_in_a_namespace_has_a_process_outside_of_it() {
        orders(1, "word", "started 42");
        assertThat(machine.outsideOfNamespace()).isEmpty();
        orders(1, "namespace yes");
        assertThat(machine.outsideOfNamespace()).hasValue(42);
    }
}
