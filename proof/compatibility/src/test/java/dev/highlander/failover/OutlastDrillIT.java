package dev.highlander.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.embedded.LocalServer;
import dev.highlander.upgrade.Version;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** No fault on either side of a reservation's limit makes two runs or components overlap, or repeats a tick. All lanes run side by side. */
@Tag("drills")
@Timeout(value = 1, unit = TimeUnit.HOURS)
class OutlastDrillIT {
    private final long seed = Long.getLong("drills.seed", System.nanoTime() & 0xffff);

    private record Plan(OutlastDrill.Strike strike, OutlastDrill.Aim aim) {}

    @Test
    void runs_outlast_and_successors_wait_without_an_overlap() throws Exception {
        Version old = Version.released("0.4.0");
        System.out.println("Seed " + seed);
        Drills.sideBySide(Service.wanted(), service -> {
            try (LocalServer server = service.start()) {
                Drills.sideBySide(
                        Drills.chosen("drills.lane", Lane.Kind.values()), kind -> drill(service, server, kind, old));
            }
        });
    }

    private void drill(Service service, LocalServer server, Lane.Kind kind, Version old) throws Exception {
        Random random =
                new Random(seed + service.name().hashCode() + kind.name().hashCode());
        try (Lane lane = new Lane("outlast", service, server, kind)) {
            lane.start(kind == Lane.Kind.BESIDE_OLD ? old : Version.present());
            lane.start(Version.present());
            long begun = lane.awaitRun().last();
            lane.await("a run of one lease", () -> lane.awaitRun().last() > begun + Lane.LEASE.nanos());
            OutlastDrill drill = new OutlastDrill(lane, random);
            Map<OutlastDrill.Result, Integer> results = new EnumMap<>(OutlastDrill.Result.class);
            for (Plan plan : plans(random)) {
                results.merge(drill.strike(plan.strike, plan.aim), 1, Integer::sum);
            }
            System.out.println(lane + " in all: " + results + ", "
                    + lane.journal().runs().size() + " runs, " + lane.longStops() + " long stops of components");
            if (kind == Lane.Kind.PLAIN || kind == Lane.Kind.LISTEN) {
                assertThat(lane.longStops()).as("%s", lane).isPositive();
            }
            if (kind == Lane.Kind.BESIDE_OLD) {
                assertThat(results).as("%s", lane).doesNotContainKey(OutlastDrill.Result.OUTLASTED);
            } else {
                assertThat(results)
                        .as("%s", lane)
                        .containsKeys(OutlastDrill.Result.OUTLASTED, OutlastDrill.Result.SUCCESSOR_WAITED);
            }
        }
    }

    private static List<Plan> plans(Random random) {
        List<Plan> plans = new ArrayList<>();
        for (OutlastDrill.Strike strike : OutlastDrill.Strike.values()) {
            for (OutlastDrill.Aim aim : OutlastDrill.Aim.values()) {
                plans.add(new Plan(strike, aim));
            }
        }
        Collections.shuffle(plans, random);
        // The plain kill comes first. Later, the holder may be without its lock, and then no standby watches for its
        // death.
        Collections.swap(plans, 0, plans.indexOf(new Plan(OutlastDrill.Strike.KILL, OutlastDrill.Aim.AT_THE_LEASE)));
        return plans;
    }
}
