package dev.highlander.failover;

import dev.highlander.drills.fault.SilentProxy;
import dev.highlander.drills.judge.MachineClock;
import dev.highlander.upgrade.Version;
import java.util.List;
import java.util.Locale;
import java.util.Random;

/** Strikes the holder of a {@link Lane} during a run, and tells what became of that run. */
final class OutlastDrill {
    private static final long LEASE = Lane.LEASE.nanos();

    /** The latest deadline of a reserved run, counted from the fault. Its stop begins 0.4 to 0.6 leases earlier. */
    private static final long LIMIT = LEASE + Lane.OUTLAST.toNanos();

    /** The earliest start of a successor that has no proof, counted from the holder's last check. */
    private static final long WAIT = Lane.LEASE.settle() + Lane.OUTLAST.toNanos() * 5 / 4;

    enum Strike {
        /** The holder's connections go silent, and deliver everything late. */
        SILENCE,
        /** The holder's connections are closed and refused, so Postgres frees its lock at once. */
        RESET,
        /** The same happens to all new nodes, and the holder comes back last. */
        OUTAGE,
        FREEZE,
        /** The holder is reset or frozen, and the other new node is restarted beside it, in the same network namespace. */
        NEIGHBOUR_RESTARTS,
        /**
         * The holder is cut off for the length of the fault, and then killed and restarted in the same network namespace. The shortest of
         * these faults is a plain kill.
         */
        KILL
    }

    /** The ranges for the length of a fault. */
    enum Aim {
        AT_THE_LEASE(0, LEASE),
        WITHIN_THE_LIMIT(LEASE, LIMIT - LEASE),
        AT_THE_LIMIT(LIMIT - LEASE, LIMIT),
        PAST_THE_LIMIT(LIMIT, WAIT + LEASE),
        PAST_THE_TAKEOVER(WAIT + LEASE, WAIT + 2 * LEASE);

        private final long min;
        private final long max;

        Aim(long min, long max) {
            this.min = min;
            this.max = max;
        }
    }

    enum Result {
        /** The run has finished after a fault that was longer than the lease. */
        OUTLASTED,
        /** The run has finished during its fault, or after a short one. */
        FINISHED,
        /** The run was stopped, and a node that was connected all the time began only after the whole wait. */
        SUCCESSOR_WAITED,
        /** The run was stopped, and the next began sooner, on the same node, or after an outage. */
        STOPPED
    }

    private final Lane lane;
    private final Random random;

    OutlastDrill(Lane lane, Random random) {
        this.lane = lane;
        this.random = random;
    }

    Result strike(Strike strike, Aim aim) throws Exception {
        Journal.Entry run = awaitRunOfNewNode();
        Lane.Member holder = lane.holderOf(run);
        // An old node that returns while the holder is cut off may run a second copy, as the guarantees say. So it
        // stays connected.
        List<Lane.Member> others = lane.members().stream()
                .filter(each -> !each.equals(holder) && !each.isOld())
                .toList();
        long length = strike == Strike.KILL && aim == Aim.AT_THE_LEASE ? 0 : random.nextLong(aim.min, aim.max);
        MachineClock.until(MachineClock.nanos() + random.nextLong(Lane.LEASE.heartbeat()));

        long from = MachineClock.nanos();
        switch (strike) {
            case SILENCE, KILL -> holder.wire().silence(true, true);
            case RESET -> reset(holder.wire());
            case OUTAGE -> {
                others.forEach(other -> reset(other.wire()));
                reset(holder.wire());
            }
            case FREEZE -> holder.process().signal("STOP");
            case NEIGHBOUR_RESTARTS -> restartBeside(holder, others);
        }
        MachineClock.until(from + (long) (length * random.nextDouble(0.5, 1)));
        if (strike == Strike.OUTAGE) {
            others.forEach(other -> other.wire().heal());
        }
        if (aim != Aim.WITHIN_THE_LIMIT && random.nextInt(8) == 0) {
            lane.finish(run); // its outcome can't be stored yet
        }
        MachineClock.until(from + length);
        switch (strike) {
            case SILENCE, RESET, OUTAGE -> holder.wire().heal();
            case FREEZE -> holder.process().signal("CONT");
            case NEIGHBOUR_RESTARTS -> {
                holder.wire().heal();
                holder.process().signal("CONT");
            }
            case KILL -> {
                lane.end(holder, "KILL");
                lane.start(Version.present());
            }
        }

        // The run goes on until a successor that ignores its renewals would have begun.
        lane.await(
                "the end of the wait",
                () -> lane.runAfter(run).isPresent() || MachineClock.nanos() > from + WAIT + Lane.LEASE.settle());
        lane.finish(run);
        lane.awaitRun();
        return judge(strike, from, length, lane.journal().latestStateOf(run));
    }

    private void restartBeside(Lane.Member holder, List<Lane.Member> others) throws Exception {
        if (random.nextBoolean()) {
            reset(holder.wire());
        } else {
            holder.process().signal("STOP");
        }
        for (Lane.Member other : others) {
            lane.end(other, "KILL");
            lane.start(Version.present());
        }
    }

    private Result judge(Strike strike, long from, long length, Journal.Entry run) {
        Journal.Entry next = lane.runAfter(run).orElseThrow();
        boolean hasOutlasted = length > LEASE && run.last() > from + length;
        boolean hasWaited = strike != Strike.OUTAGE
                && !next.node().equals(run.node())
                && next.first() >= from + WAIT - Lane.LEASE.heartbeat();
        Result result = run.isDone()
                ? (hasOutlasted ? Result.OUTLASTED : Result.FINISHED)
                : (hasWaited ? Result.SUCCESSOR_WAITED : Result.STOPPED);
        System.out.printf(
                Locale.ROOT,
                "%tT %s: %s of %.1f s, %s; %s ran until %.1f s, and %s began at %.1f s%n",
                System.currentTimeMillis(),
                lane,
                strike,
                length / 1e9,
                result,
                run.node(),
                (run.last() - from) / 1e9,
                next.node(),
                (next.first() - from) / 1e9);
        return result;
    }

    private Journal.Entry awaitRunOfNewNode() throws Exception {
        for (int tries = 0; tries < 20; tries++) {
            Journal.Entry run = lane.awaitRun();
            if (!lane.holderOf(run).isOld()) {
                return run;
            }
            lane.holderOf(run).process().order("");
            lane.finish(run);
        }
        throw new AssertionError("The new node of " + lane + " does not take over when the old one steps down.");
    }

    static void reset(SilentProxy wire) {
        wire.refuse();
        wire.reset(true);
    }
}
