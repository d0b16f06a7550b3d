package dev.highlander.postgres.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.postgres.internal.protocol.ExploreConfig.Fault;
import dev.highlander.postgres.internal.protocol.ExploreConfig.Promise;
import dev.highlander.postgres.internal.protocol.ExploreConfig.Way;
import dev.highlander.postgres.internal.protocol.ExploreNode.Seen;
import java.util.EnumSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Every interleaving of the real core and the real protocol on a few nodes with a few faults: see {@code proof/spec}.
 *
 * <p>{@code -Dexplore=nodes,steps,faults,terms} explores that instead, and names of {@link Way} may follow; with
 * {@code -Dexplore.show=true} {@link ExploreMutantsTest} prints the shortest way to two children for each mistake.
 */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Tag("slow")
class ExplorationTest {
    private static final String OTHER = System.getProperty("explore");
    /** {@code -Pdrills} explores the larger bounds. */
    private static final boolean LONG = "long".equals(System.getProperty("highlander.drills"));

    private static Exploration.Outcome explore(ExploreConfig config) {
        Exploration.Outcome outcome = Exploration.of(config);
        System.out.println("Exploration of " + outcome.account());
        assertThat(outcome.violation()).as(outcome.account()).isNull();
        return outcome;
    }

    private static void assertReached(Exploration.Outcome outcome, Seen... what) {
        for (Seen one : what) {
            assertThat(outcome.seen().get(one)).as("%s", one).isPositive();
        }
    }

    @Test
    @Tag("thorough")
    void two_nodes_with_two_faults() {
        assumeTrue(OTHER == null, "another exploration is asked for");
        Exploration.Outcome outcome = explore(ExploreConfig.of(2, 2, 2, 2, Way.AFTER_A_CLEAN_RELEASE));

        assertThat(outcome.takeoversByEvidence()).isPositive();
        assertThat(outcome.takeoversBySettle()).isPositive();
        for (Fault fault : EnumSet.complementOf(
                EnumSet.of(Fault.PROMOTION, Fault.NO_ROOM_TO_ANNOUNCE, Fault.ANNOUNCEMENT_FAILS))) {
            assertThat(outcome.faults().get(fault)).as("%s", fault).isPositive();
        }
        assertReached(
                outcome,
                Seen.STARTED_AGAIN_IN_PLACE,
                Seen.LOST_WHILE_SETTLING,
                Seen.LOST_WHILE_RUNNING,
                Seen.LOST_WHILE_STOPPING,
                Seen.LEASE_ENDED_WHILE_SETTLING,
                Seen.LEASE_ENDED_WHILE_RUNNING,
                Seen.STUCK,
                Seen.HALTED,
                Seen.DISTRUSTED,
                Seen.RELEASED,
                Seen.STEPPED_DOWN,
                Seen.CLOSED);
    }

    @Test
    @Tag("thorough")
    void three_nodes_with_one_fault() {
        assumeTrue(OTHER == null, "another exploration is asked for");
        Exploration.Outcome outcome = explore(ExploreConfig.of(3, 2, 1, LONG ? 3 : 2, Way.AFTER_A_CLEAN_RELEASE));

        assertThat(outcome.takeoversByEvidence()).isPositive();
        assertThat(outcome.takeoversBySettle()).isPositive();
    }

    /** More with {@code -Dexplore=2,2,2,3,CERTIFICATES}. */
    @Test
    @Tag("thorough")
    void two_nodes_with_certificates() {
        assumeTrue(OTHER == null, "another exploration is asked for");
        Exploration.Outcome outcome =
                explore(ExploreConfig.of(2, 2, 1, 2, Way.AFTER_A_CLEAN_RELEASE, Way.CERTIFICATES));

        assertThat(outcome.takeoversBySettle()).isPositive();
        assertReached(outcome, Seen.STARTED_WITH_CERTIFICATE, Seen.SETTLE_CUT_SHORT, Seen.STARTED_WITH_EVIDENCE);
    }

    @Test
    @Tag("thorough")
    void two_nodes_that_announce_their_checks() {
        assumeTrue(OTHER == null, "another exploration is asked for");
        Exploration.Outcome outcome =
                explore(ExploreConfig.of(2, 2, 1, 2, Way.AFTER_A_CLEAN_RELEASE, Way.ANNOUNCED_CHECKS));

        assertReached(outcome, Seen.SETTLE_COUNTED_FROM_AN_ANNOUNCEMENT);
        assertThat(outcome.faults().get(Fault.NO_ROOM_TO_ANNOUNCE)).isPositive();
        assertThat(outcome.faults().get(Fault.ANNOUNCEMENT_FAILS)).isPositive();
    }

    @ParameterizedTest
    @Tag("thorough")
    @EnumSource(names = {"AFTER_A_CLEAN_RELEASE", "LEDGER"})
    void a_holder_that_takes_its_key_back(Way way) {
        exploreTakeBack(way, LONG ? 2 : 1);
    }

    @ParameterizedTest
    @Tag("drills")
    @EnumSource(names = {"ANNOUNCED_CHECKS", "CERTIFICATES"})
    void a_holder_that_takes_its_key_back_with_faster_takeovers(Way way) {
        exploreTakeBack(way, 1);
    }

    private void exploreTakeBack(Way way, int faults) {
        assumeTrue(OTHER == null, "another exploration is asked for");
        Exploration.Outcome outcome = explore(ExploreConfig.of(2, 2, faults, 2, Way.AFTER_A_CLEAN_RELEASE, way)
                .kinds(Fault.SERVER_ENDS_A_SESSION, Fault.NODE_LOSES_ITS_SESSION, Fault.PROMOTION)
                .options(SimOptions.real().takingBack()));

        assertReached(outcome, Seen.TAKEN_BACK, Seen.MADE_WAY, Seen.LEASE_ENDED_WHILE_RUNNING);
    }

    @Test
    @Tag("drills")
    void a_session_that_ends_after_its_announcements_did() {
        assumeTrue(OTHER == null, "another exploration is asked for");

        explore(ExploreConfig.of(2, 2, 2, 2, Way.AFTER_A_CLEAN_RELEASE, Way.ANNOUNCED_CHECKS)
                .kinds(Fault.SERVER_ENDS_A_SESSION, Fault.NO_ROOM_TO_ANNOUNCE, Fault.ANNOUNCEMENT_FAILS));
    }

    @Test
    @Tag("thorough")
    void threads_that_are_slow() {
        assumeTrue(OTHER == null, "another exploration is asked for");
        Exploration.Outcome outcome = explore(ExploreConfig.of(2, 2, 1, 2, Way.SLOW_THREADS));

        assertThat(outcome.takeoversBySettle()).isPositive();
        assertReached(outcome, Seen.LOST_WHILE_STARTING);
    }

    @Test
    @Tag("thorough")
    void time_in_smaller_steps() {
        assumeTrue(OTHER == null, "another exploration is asked for");
        Exploration.Outcome outcome = explore(ExploreConfig.of(2, 4, 1, 2));

        assertThat(outcome.takeoversBySettle()).isPositive();
        assertReached(outcome, Seen.START_REFUSED_FOR_LACK_OF_TIME);
    }

    @Test
    @Tag("thorough")
    void a_ledger_over_a_promotion() {
        assumeTrue(OTHER == null, "another exploration is asked for");
        Exploration.Outcome outcome = explore(ExploreConfig.of(2, 2, 1, 3, Way.LEDGER, Way.AFTER_A_CLEAN_RELEASE));

        assertThat(outcome.takeoversByEvidence()).isPositive();
        assertThat(outcome.takeoversBySettle()).isPositive();
        assertThat(outcome.faults().get(Fault.PROMOTION)).isPositive();
    }

    @Test
    void a_ledger_that_is_made_where_there_was_none() {
        assumeTrue(OTHER == null, "another exploration is asked for");
        Exploration.Outcome outcome = explore(ExploreConfig.of(2, 2, LONG ? 2 : 1, 2, Way.LEDGER, Way.STRANGERS));

        assertThat(outcome.takeoversByEvidence()).isPositive();
        assertThat(outcome.takeoversBySettle()).isPositive();
    }

    @Test
    @Timeout(value = 4, unit = TimeUnit.HOURS)
    @Tag("on-request")
    void what_is_asked_for() {
        assumeTrue(OTHER != null, "with -Dexplore=nodes,steps,faults,terms");
        String[] words = OTHER.split(",");
        explore(ExploreConfig.of(
                Integer.parseInt(words[0]),
                Integer.parseInt(words[1]),
                Integer.parseInt(words[2]),
                Integer.parseInt(words[3]),
                Stream.of(words).skip(4).map(Way::valueOf).toArray(Way[]::new)));
    }

    /** Else it would look at nothing. */
    @ParameterizedTest
    @CsvSource({
        "ONE_CHILD, starts without a settle",
        "TOKENS_INCREASE, starts without a look at the lease",
        "RELEASE_AFTER_STOP, releases when the stop begins",
        "NO_START_TOO_LATE_TO_STOP, starts without a look at the lease",
        "EARLIER_CHILDREN_DOWN_AT_RUN, starts without a settle"
    })
    @Tag("thorough")
    void each_promise_is_broken_by_a_mistake(Promise promise, String mistake) {
        SimOptions options = SimMutants.all().get(mistake).options();

        assertThat(Exploration.of(ExploreConfig.of(2, 2, 1, 2).options(options).only(promise))
                        .violation())
                .isNotNull();
    }

    @Test
    void a_node_is_told_from_another_by_all_that_it_is() {
        ExploreConfig config = ExploreConfig.of(2, 2, 1, 2);
        ExploreNode one = new ExploreNode(config, false);
        ExploreNode other = new ExploreNode(config, false);
        assertThat(ExploreImage.of(one, config)).isEqualTo(ExploreImage.of(other, config));

        other.timePasses(false);
        assertThat(ExploreImage.of(one, config))
                .as("time alone makes no difference to a node that waits for nothing")
                .isEqualTo(ExploreImage.of(other, config));

        other.connected(1);
        assertThat(ExploreImage.of(one, config)).isNotEqualTo(ExploreImage.of(other, config));
    }
}
