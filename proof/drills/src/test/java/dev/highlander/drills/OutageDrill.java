package dev.highlander.drills;

import dev.highlander.drills.fault.Fault;
import dev.highlander.drills.fault.SilentProxy;
import dev.highlander.drills.judge.MachineClock;
import dev.highlander.drills.judge.Marker.What;
import java.util.List;
import java.util.Random;

/**
 * Causes outages of a chosen length. The event happens to the real server. If the server is back early, the wires refuse new
 * connections for the rest of the time.
 */
record OutageDrill(Cluster cluster, Random random) {
    /** A stop begins 0.6 leases after the last check, so a child that still works after this many leases has its key back. */
    private static final double DECIDED = 0.7;

    /** A further fault that strikes the holder. */
    enum Mishap {
        NONE,
        /** It is killed in the outage, or while it takes its key back. */
        KILLED,
        /** It is frozen from such a moment on, for up to two leases. */
        FROZEN,
        /** It reaches the server up to two leases later than the standbys. */
        LATE,
        /** Its connections are reset again while it takes its key back. */
        SECOND_OUTAGE
    }

    /**
     * The result of one outage.
     *
     * @param serverTook the leases until the server itself was back
     * @param wentOn whether the child never stopped
     */
    record Result(double serverTook, boolean wentOn) {}

    Result run(Fault event, double leases, Mishap mishap) throws InterruptedException {
        NodeProcess holder = cluster.awaitCalm(Cluster.START_LIMIT);
        if (event == Fault.OLD_DUMP) {
            cluster.site().fallBehind();
        }
        pause(random.nextDouble(0.2)); // any moment between two checks
        if (cluster.nowIfAtWork(holder).isEmpty()) {
            return run(event, leases, mishap);
        }
        long at = MachineClock.nanos();
        cluster.mark(at, What.FAULT, holder, event);
        List<SilentProxy> wires = cluster.nodes().stream()
                .flatMap(node -> cluster.wires(node).stream())
                .toList();
        if (leases > 0) {
            wires.forEach(SilentProxy::refuse);
        }
        switch (event) {
            case RESET, RESET_UNSEEN -> wires.forEach(wire -> wire.reset(event == Fault.RESET));
            default -> cluster.site().strike(event, holder.name(), cluster.wires(holder));
        }
        double serverTook = (MachineClock.nanos() - at) / (double) nanos(1);
        if (mishap != Mishap.NONE) { // The loss of records alone is over before a mishap can meet it.
            cluster.wires(holder).forEach(wire -> wire.reset(true));
        }
        MachineClock.until(at + nanos(leases));
        end(wires, holder, event, mishap);
        MachineClock.until(at + nanos(DECIDED));
        boolean wentOn = mishap != Mishap.KILLED && worksOn(holder, at);
        cluster.site().repair(event);
        return new Result(serverTook, wentOn);
    }

    private void end(List<SilentProxy> wires, NodeProcess holder, Fault event, Mishap mishap)
            throws InterruptedException {
        List<SilentProxy> own = cluster.wires(holder);
        wires.stream().filter(wire -> !own.contains(wire)).forEach(SilentProxy::heal);
        if (mishap == Mishap.SECOND_OUTAGE || (mishap != Mishap.LATE && random.nextBoolean())) {
            own.forEach(SilentProxy::heal);
            pause(random.nextDouble(0.04));
        }
        switch (mishap) {
            case NONE -> {}
            case KILLED -> {
                holder.signal("KILL");
                cluster.replace(holder, event);
            }
            case FROZEN -> {
                holder.signal("STOP");
                cluster.mark(What.FROZEN, holder, event);
                pause(shortOrLong());
                cluster.mark(What.RESUMED, holder, event);
                holder.signal("CONT");
            }
            case LATE -> pause(shortOrLong());
            case SECOND_OUTAGE -> own.forEach(wire -> wire.reset(random.nextBoolean()));
        }
        own.forEach(SilentProxy::heal);
    }

    private double shortOrLong() {
        return random.nextDouble(random.nextBoolean() ? 0.3 : 2);
    }

    private boolean worksOn(NodeProcess holder, long since) throws InterruptedException {
        long now = MachineClock.nanos();
        Tail tail = cluster.watch().of(holder.name());
        cluster.watch()
                .await(
                        holder.name() + " takes a step or stops",
                        Cluster.START_LIMIT,
                        () -> tail.running().isEmpty()
                                || tail.lastRun() > now
                                || cluster.watch().lastStart() > since);
        return tail.running().isPresent() && cluster.watch().lastStart() < since;
    }

    private void pause(double leases) throws InterruptedException {
        MachineClock.until(MachineClock.nanos() + nanos(leases));
    }

    private long nanos(double leases) {
        return (long) (leases * cluster.lease().nanos());
    }
}
