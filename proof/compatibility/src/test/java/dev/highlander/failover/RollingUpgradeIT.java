package dev.highlander.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.drills.judge.MachineClock;
import dev.highlander.embedded.LocalServer;
import dev.highlander.upgrade.Version;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** This version beside the previous release. A run is open at each step. */
@Tag("drills")
@Timeout(value = 1, unit = TimeUnit.HOURS)
class RollingUpgradeIT {
    @Test
    void an_upgrade_and_its_rollback_repeat_no_tick_and_block_no_key() throws Exception {
        Version old = Version.previous();
        Drills.sideBySide(Service.wanted(), service -> {
            List<Lane.Kind> kinds = service == Service.POSTGRES
                    ? List.of(Lane.Kind.PLAIN, Lane.Kind.SAME_MACHINE)
                    : List.of(Lane.Kind.PLAIN);
            try (LocalServer server = service.start()) {
                Drills.sideBySide(kinds, kind -> {
                    try (Lane lane = new Lane("upgrade", service, server, kind)) {
                        deploy(lane, old);
                    }
                });
            }
        });
    }

    @Test
    void old_and_new_nodes_obey_each_others_reservations() throws Exception {
        List<Version> both = List.of(Version.previous(), Version.present());
        Drills.sideBySide(Service.wanted(), service -> {
            for (int first = 0; first < 2; first++) {
                try (LocalServer server = service.start();
                        Lane lane = new Lane("obey", service, server, Lane.Kind.PLAIN)) {
                    outlastAndDie(lane, both.get(first), both.get(1 - first));
                }
            }
        });
    }

    /** The successor waits while the holder renews without its lock, and then for the whole reservation of the dead run. */
    private static void outlastAndDie(Lane lane, Version ofHolder, Version ofSuccessor) throws Exception {
        lane.start(ofHolder);
        Journal.Entry run = lane.awaitRun();
        Lane.Member holder = lane.holderOf(run);
        lane.start(ofSuccessor);

        long cut = MachineClock.nanos();
        OutlastDrill.reset(holder.wire());
        MachineClock.until(cut + Lane.LEASE.nanos());
        holder.wire().heal();
        MachineClock.until(cut + 3 * Lane.OUTLAST.toNanos());
        assertThat(lane.awaitRun().id()).as("the run in %s", lane).isEqualTo(run.id());

        long killed = MachineClock.nanos();
        lane.end(holder, "KILL");
        assertThat(lane.awaitRun().first() - killed)
                .as("the wait in %s", lane)
                .isGreaterThan(Lane.OUTLAST.toNanos() - Lane.LEASE.heartbeat());
    }

    private static void deploy(Lane lane, Version old) throws Exception {
        lane.start(old);
        lane.start(old);
        lane.awaitRun();
        roll(lane, Version.present());
        roll(lane, old);
        roll(lane, Version.present());
        awaitOutlasting(lane);

        // The rollback after a crash finds the reservation of a dead run.
        for (Lane.Member member : lane.members()) {
            lane.end(member, "KILL");
        }
        lane.start(old);
        lane.awaitRun();
        roll(lane, Version.present());
        System.out.println(lane + " in all: " + lane.journal().runs().size() + " runs");
    }

    private static void roll(Lane lane, Version version) throws Exception {
        for (Lane.Member member : lane.members()) {
            lane.start(version);
            lane.end(member, "TERM");
            long ended = MachineClock.nanos();
            Journal.Entry run = lane.awaitRun();
            System.out.printf(
                    Locale.ROOT,
                    "%s: %s runs %.1f s after the end of %s%n",
                    lane,
                    run.node(),
                    Math.max(0, run.first() - ended) / 1e9,
                    member.process().name());
        }
    }

    /** Shows that the old nodes have left nothing behind that prevents reservations. */
    private static void awaitOutlasting(Lane lane) throws Exception {
        OutlastDrill drill = new OutlastDrill(lane, new Random(1));
        lane.await(
                "a run that outlasts a cut",
                () -> drill.strike(OutlastDrill.Strike.RESET, OutlastDrill.Aim.WITHIN_THE_LIMIT)
                        == OutlastDrill.Result.OUTLASTED);
    }
}
