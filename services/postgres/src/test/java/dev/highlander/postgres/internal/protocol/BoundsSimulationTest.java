package dev.highlander.postgres.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Key;
import dev.highlander.postgres.PostgresBounds;
import dev.highlander.postgres.internal.protocol.SimFault.Moment;
import dev.highlander.postgres.internal.protocol.SimPacket.Mishap;
import java.time.Duration;
import java.util.List;
import java.util.Set;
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

    private static void assertLongest(ToLongFunction<Run> takeover, Duration bound) {
        assertLongest(SimOptions.real(), takeover, bound);
    }

    private static void assertLongest(SimOptions options, ToLongFunction<Run> takeover, Duration bound) {
        long longest = 0;
        for (long seed = 0; seed < RUNS; seed++) {
            longest = Math.max(longest, takeover.applyAsLong(new Run(seed, options)));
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
                SimOptions.real().announcing(),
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
                run -> {
                    for (SimNode node : run.nodes) {
                        node.network().forEach(link -> link.lose(true, true));
                    }
                    long back = run.world.now();
                    return run.untilNext() - back;
                },
                BOUNDS.takeoverAfterOutage(1));
    }

    /** Two nodes in good weather, one of which has run its child for a while. */
    private static final class Run {
        private final SimWorld world;
        private final List<SimNode> nodes;
        private final SimNode holder;
        private boolean started;
        private Runnable atCheck;

        Run(long seed, SimOptions all) {
            world = new SimWorld(seed, false);
            SimOptions options = all.only(Set.of("node-1", "node-2"));
            SimWeather weather = new SimWeather(world.chances("weather", 0), Simulation.LEASE, options);
            weather.clearUp();
            SimServer server = new SimServer(world, weather, Simulation.LEASE, options);
            server.watchedBy(new Checks());
            SimKeeping keeping = SimKeeping.of(options, world.chances("ledger", 0), Simulation.LEASE, 2);
            SimJudge judge = new SimJudge(world);
            nodes = List.of("node-1", "node-2").stream()
                    .map(name ->
                            new SimNode(world, weather, server, judge, options, keeping, name, List.of(Key.number(1))))
                    .toList();
            for (SimNode node : nodes) {
                node.onMoment((moment, who) -> started |= moment == Moment.STARTING);
                node.start();
            }
            untilNext();
            long when = world.now() + world.chances("fault", 0).upTo(2 * Simulation.LEASE.nanos());
            while (!world.stepUntil(when, () -> {})) {
                // all is well
            }
            holder = nodes.stream().filter(SimNode::hasChild).findFirst().orElseThrow();
        }

        /** Does that when the server has executed the holder's next check, and gives when the one before was sent. */
        long atNextCheck(Runnable what) {
            atCheck = what;
            while (atCheck != null) {
                world.stepUntil(Long.MAX_VALUE, () -> {});
            }
            return holder.singletons().get(0).latestHold().trueDeadBy() - Simulation.LEASE.nanos();
        }

        /** Lets time pass until a child starts, and gives that time. */
        long untilNext() {
            started = false;
            long patience = world.now() + 10 * Simulation.LEASE.nanos();
            while (!started) {
                assertThat(world.stepUntil(patience, () -> {})).as("time is up").isFalse();
            }
            return world.now();
        }

        private final class Checks implements SimServer.Watcher {
            @Override
            public Mishap executed(SimServer.Backend session, Request request) {
                if (atCheck != null
                        && request instanceof Request.Beat
                        && session.node().equals(holder.name())) {
                    atCheck.run();
                    atCheck = null;
                }
                return Mishap.NONE;
            }

            @Override
            public void announced(SimServer.Backend session, LockId lock) {}

            @Override
            public void givenBack(SimServer.Backend session, LockId lock) {}

            @Override
            public void takenTwice(SimServer.Backend session, LockId lock) {}
        }
    }
}
