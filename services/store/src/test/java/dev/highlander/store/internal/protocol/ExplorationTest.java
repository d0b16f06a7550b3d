package dev.highlander.store.internal.protocol;

import static dev.highlander.store.internal.protocol.ExploreWorld.Move.DELETION;
import static dev.highlander.store.internal.protocol.ExploreWorld.Move.IS_CUT_OFF;
import static dev.highlander.store.internal.protocol.ExploreWorld.Move.WRITE_IS_LATE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.explore.Search;
import dev.highlander.store.internal.protocol.ExploreWorld.Move;
import dev.highlander.store.internal.protocol.ExploreWorld.Strike;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every order of events for the real protocol, with a few faults: see {@code proof/spec/record.md}. */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class ExplorationTest {
    /** The first holder is cut off, and a write is late when its successor takes over. */
    private static final List<Strike> LATE_TAKEOVER =
            List.of(new Strike(IS_CUT_OFF, 0, 0), new Strike(WRITE_IS_LATE, 4, 4));

    private static final List<Strike> LATE_TAKEOVER_AND_DELETION =
            List.of(LATE_TAKEOVER.get(0), LATE_TAKEOVER.get(1), new Strike(DELETION, 4, 4));

    /** A tree gets its turn between the take and the grant. */
    private static final List<Strike> KILL_AFTER_A_WITHDRAWAL =
            List.of(new Strike(Move.WITHDRAWS_ITS_TASK, 0, 0), new Strike(Move.IS_KILLED, 0, 1));

    @Test
    @Tag("thorough")
    void a_node_that_is_cut_off() {
        one_fault(IS_CUT_OFF);
    }

    @ParameterizedTest
    @MethodSource("dev.highlander.store.internal.protocol.ExploreWorld$Move#faults")
    @Tag("drills")
    void one_fault(Move kind) {
        assertHolds(List.of(new Strike(kind, 0, 1)), false);
    }

    @ParameterizedTest
    @MethodSource("dev.highlander.store.internal.protocol.ExploreWorld$Move#faults")
    @Tag("drills")
    void one_fault_with_views_by_polling(Move kind) {
        int until = kind == Move.ALL_IS_LOST ? 0 : 1; // two new lives at once make too many states
        assertHolds(List.of(new Strike(kind, 0, until)), true);
    }

    @ParameterizedTest
    @MethodSource
    @Tag("drills")
    void two_faults(List<Strike> plan) {
        assertHolds(plan, false);
    }

    static Stream<List<Strike>> two_faults() {
        return Stream.of(
                KILL_AFTER_A_WITHDRAWAL,
                List.of(new Strike(Move.ALL_IS_LOST, 0, 0), new Strike(Move.IS_KILLED, 0, 0)),
                List.of(new Strike(Move.ALL_IS_LOST, 0, 0), new Strike(Move.ALL_IS_LOST, 0, 0)),
                List.of(new Strike(Move.ALL_IS_LOST, 0, 0), new Strike(WRITE_IS_LATE, 0, 0)),
                List.of(new Strike(WRITE_IS_LATE, 0, 0), new Strike(Move.IS_KILLED, 0, 1)),
                List.of(new Strike(IS_CUT_OFF, 0, 0), new Strike(DELETION, 0, 1)),
                List.of(new Strike(Move.FREEZES, 0, 0), new Strike(DELETION, 0, 0)),
                List.of(new Strike(Move.FREEZES, 0, 0), new Strike(Move.EDIT, 0, 0)),
                List.of(new Strike(WRITE_IS_LATE, 0, 0), new Strike(DELETION, 0, 0)),
                List.of(new Strike(WRITE_IS_LATE, 0, 0), new Strike(Move.EDIT, 0, 0)));
    }

    @Test
    @Tag("thorough")
    void a_heartbeat_that_revives_a_run_is_found() {
        assertFound(Mutant.BEAT_IGNORES_OVER, LATE_TAKEOVER);
    }

    @Test
    @Tag("thorough")
    void a_heartbeat_that_creates_a_run_is_found() {
        assertFound(Mutant.BEAT_CREATES, LATE_TAKEOVER_AND_DELETION);
    }

    @Test
    @Tag("thorough")
    void a_tree_that_runs_under_the_announcement_of_a_task_is_found() {
        assertFound(Mutant.GRANT_IGNORES_ANNOUNCEMENT, KILL_AFTER_A_WITHDRAWAL);
    }

    private static void assertHolds(List<Strike> plan, boolean polls) {
        ExploreWorld world = new ExploreWorld(plan, Set.of(), polls);
        Search.Result found = Search.in(world);
        String account = world.account(found);
        System.out.println("Exploration of " + account);
        assertThat(found.violation()).as(account).isNull();
        assertThat(world.made).containsAll(plan.stream().map(Strike::kind).toList());
    }

    private static void assertFound(Mutant mutant, List<Strike> plan) {
        ExploreWorld world = new ExploreWorld(plan, mutant.mistakes(), false);
        Search.Result found = Search.in(world);
        String account = world.account(found);
        System.out.println(mutant + ", " + account);
        assertThat(found.violation()).as(account).isEqualTo("two copies");
    }
}
