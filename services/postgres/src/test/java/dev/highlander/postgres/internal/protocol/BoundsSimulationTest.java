package dev.highlander.postgres.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.postgres.PostgresBounds;
import java.time.Duration;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The longest takeovers that the real protocol comes to in the simulation, beside the bounds that are printed. A bound must
 * hold, and nothing in its sum may be left out without that being seen.
 */
@Tag("thorough")
final class BoundsSimulationTest {
    private static final long RUNS = 1000;
    private static final PostgresBounds BOUNDS = new PostgresBounds(Simulation.LEASE);

    /** Round trips, which the bounds leave out. */
    private static final Duration MESSAGES = Duration.ofMillis(30);

    private static void assertLongest(ToLongFunction<SimCalm> takeover, Duration bound) {
        assertLongest(SimOptions.real().takingBack(), takeover, bound);
    }

    private static void assertLongest(SimOptions options, ToLongFunction<SimCalm> takeover, Duration bound) {
        long longest = 0;
        for (long seed = 0; seed < RUNS; seed++) {
            longest = Math.max(longest, takeover.applyAsLong(new SimCalm(seed, options, 2)));
        }
        assertThat(Duration.ofNanos(longest)).isBetween(bound.multipliedBy(97).dividedBy(100), bound.plus(MESSAGES));
    }

    /** The worst moment: the server has the next check, and its reply is lost. */
    @Test
    void a_holder_that_is_cut_off_is_replaced_within_the_bound_of_a_silence() {
        assertLongest(
                run -> {
                    long lastCheck = run.atNextCheck(() -> run.holder.cut(true, true));
                    return run.untilNext() - lastCheck;
                },
                BOUNDS.takeoverAfterSilence());
    }

    @Test
    void a_holder_that_announces_its_checks_is_replaced_within_the_shorter_bound() {
        assertLongest(
                SimOptions.real().announcing().takingBack(),
                run -> {
                    long lastCheck = run.atNextCheck(() -> run.holder.cut(true, true));
                    return run.untilNext() - lastCheck;
                },
                BOUNDS.takeoverAfterAnnouncedSilence());
    }

    @Test
    void a_frozen_holder_is_replaced_within_the_bound_of_a_silence() {
        assertLongest(
                run -> {
                    long lastCheck = run.atNextCheck(run.holder::freeze);
                    return run.untilNext() - lastCheck;
                },
                BOUNDS.takeoverAfterSilence());
    }

    @Test
    void a_killed_holder_is_replaced_within_the_bound_of_a_crash() {
        assertLongest(
                run -> {
                    long killed = run.world.now();
                    run.holder.die(false, "killed");
                    return run.untilNext() - killed;
                },
                BOUNDS.takeoverAfterCrash());
    }

    /** As after a restart of a firewall: what was connected before is never heard of again. */
    @Test
    void one_runs_again_within_the_bound_of_an_outage() {
        assertLongest(
                SimOptions.real(),
                run -> {
                    for (SimNode node : run.nodes) {
                        node.network().forEach(link -> link.lose(true, true));
                    }
                    long back = run.world.now();
                    return run.untilNext() - back;
                },
                BOUNDS.takeoverAfterOutage(1));
    }
}
