package dev.highlander.postgres.internal.protocol;

import dev.highlander.internal.lifeline.Announcement;
import dev.highlander.internal.lifeline.Certificates;
import dev.highlander.internal.lifeline.LifelineProof;
import dev.highlander.internal.lifeline.LifelineVisitor;
import dev.highlander.internal.lifeline.ListenAddress;
import dev.highlander.internal.lifeline.ProcessInstanceId;
import dev.highlander.lock.Lease;
import dev.highlander.time.Time;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;

/**
 * The network between nodes, as far as one asks another whether it lives: listeners at addresses, which are the processes',
 * and connections to them. What the kernel does, it does for a frozen process too: it accepts, and refuses where nobody
 * listens. A machine that is gone says nothing, nor does one that is cut off.
 */
final class SimLifelines {
    /** What is wrong with the listeners. */
    enum Flaw {
        NONE,
        /** Closed when the session is lost, while the child may still run. */
        CLOSED_BEFORE_THE_CHILD,
        /** The caller's end of a connection is no part of the proof. */
        PROOF_OF_ONE_END,
        /** A silent connection is closed after exactly one lease, while a caller with a slower clock still counts the answer as recent. */
        IDLE_FOR_ONE_LEASE
    }

    /** Makes what decides about certificates: the real one, or one with a mistake. */
    @FunctionalInterface
    interface Makers {
        Certificates make(long lease, Supplier<byte[]> nonces);
    }

    /** Nodes that listen. */
    record Listening(SimOptions.Protocols protocol, Makers certificates, Flaw flaw) implements SimOptions.Protocols {
        @Override
        public PostgresProtocol make(Lease lease, LockId leaseLock, DoubleSupplier random) {
            return protocol.make(lease, leaseLock, random);
        }

        @Override
        public Listening listening() {
            return this;
        }
    }

    /** What there is at an address. */
    private static final class Station {
        private final SimNode node;
        private final ListenAddress address;
        private SimProcess process;
        private ProcessInstanceId instanceId;
        private boolean listens;
        private boolean machineIsGone;
        private boolean moves;
        private boolean silent;
        private boolean elsewhere;
        private boolean forging;
        private boolean proxiesAreDown;
        /** The listener has room for only one connection of each caller, and closes further ones. */
        private boolean full;

        Station(SimNode node, ListenAddress address) {
            this.node = node;
            this.address = address;
        }
    }

    /** A connection that somebody makes. */
    static final class Line {
        private final SimNode from;
        private final SimProcess caller;
        private final Station to;
        private final Caller tells;
        /** The caller's end as it sees it, and as the listener does. */
        private final InetSocketAddress end;

        private final InetSocketAddress seen;
        private final boolean proxied;
        private SimProcess answers;
        private long challenges;
        private boolean unread;
        private boolean over;

        private Line(
                SimNode from,
                SimProcess caller,
                Station to,
                Caller tells,
                InetSocketAddress end,
                InetSocketAddress seen,
                boolean proxied) {
            this.from = from;
            this.caller = caller;
            this.to = to;
            this.tells = tells;
            this.end = end;
            this.seen = seen;
            this.proxied = proxied;
        }
    }

    /** Who is told what becomes of a connection. */
    interface Caller {
        void connected(InetSocketAddress from);

        void answered(byte[] answer);

        void ended(boolean orderly);

        void refused();

        void failed();
    }

    private final SimWorld world;
    private final SimWeather weather;
    private final SimChance chance;
    private final SimOptions options;
    private final Listening how;
    private final long lease;
    private final Map<ListenAddress, Station> stations = new LinkedHashMap<>();
    private final List<Station> all = new ArrayList<>();
    private final Set<Line> lines = new LinkedHashSet<>();
    private final Set<String> walls = new LinkedHashSet<>();
    private final Set<String> proxies = new LinkedHashSet<>();
    private final Map<String, String> struck = new LinkedHashMap<>();
    private boolean resetting;
    private boolean over;
    private long runs;
    private int dials;
    private long certificates;

    SimLifelines(SimWorld world, SimWeather weather, SimOptions options, Lease lease, List<SimNode> nodes) {
        this.world = world;
        this.weather = weather;
        this.options = options;
        this.how = options.protocol().listening();
        this.lease = lease.nanos();
        this.chance = world.chances("lifelines", 0);
        int number = 0;
        for (SimNode node : nodes) {
            Station station = new Station(node, ListenAddress.parse("10.0.0." + ++number + ":7000"));
            stations.put(station.address, station);
            all.add(station);
            node.listensBy(this);
        }
    }

    // What goes wrong.

    /**
     * Each at a time of its own before {@code end}. Two things are trusted, and either is to be enough: in half of the runs
     * refusals are forged for the living, and listeners hang up on nobody but whom they have not heard lately; in the others
     * nobody forges any, and they hang up as they like.
     */
    void plan(long end) {
        SimChance plan = world.chances("lifeline faults", 0);
        boolean forging = plan.chance(0.5);
        for (Station to : all) {
            String full = "full-" + to.node.name();
            if (plan.chance(0.2) && options.has(full)) {
                to.full = true;
                struck.put(full, "the listener of " + to.node.name() + " is full");
            }
            for (Station from : all) {
                boolean wall = forging && plan.chance(0.1);
                String name = "wall-" + from.node.name() + "-" + to.node.name();
                if (wall && from != to && options.has(name)) {
                    walls.add(name);
                    struck.put(
                            name, "a firewall refuses for " + to.node.name() + " what comes from " + from.node.name());
                }
                boolean proxy = plan.chance(0.1);
                String between = "proxy-" + from.node.name() + "-" + to.node.name();
                if (proxy && from != to && options.has(between)) {
                    proxies.add(between);
                    struck.put(between, "a proxy is between " + from.node.name() + " and " + to.node.name());
                }
            }
        }
        int count = plan.below(10);
        for (int i = 1; i <= count; i++) {
            String name = "l" + i;
            long when = plan.upTo(end);
            int kind = plan.below(forging ? 5 : 3);
            Station station = plan.oneOf(all);
            long lasts = plan.upTo(2 * lease);
            if (options.has(name)) {
                world.at(when, () -> strike(name, kind, forging, station, lasts));
            }
        }
    }

    private void strike(String name, int kind, boolean forging, Station station, long lasts) {
        if (over) {
            return;
        }
        switch (kind) {
            case 0 -> {
                fault(name, "resets all lines to " + station.node.name());
                reset(station);
            }
            case 1 -> {
                fault(name, "resets all lines to " + station.node.name() + ", and new ones for a while");
                resetting = true;
                world.at(world.now() + lasts / 4, () -> resetting = false);
                reset(station);
            }
            case 2 -> {
                fault(name, "the proxies before " + station.node.name() + " are down for a while");
                station.proxiesAreDown = true;
                world.at(world.now() + lasts, () -> station.proxiesAreDown = false);
                for (Line line : List.copyOf(lines)) {
                    boolean hangsUp = !forging && !station.machineIsGone && line.answers == station.process;
                    if (line.to == station && (line.proxied || hangsUp)) {
                        end(line, true);
                    }
                }
            }
            case 3 -> {
                fault(
                        name,
                        "a firewall resets all lines to " + station.node.name() + " and refuses for it for a while");
                station.forging = true;
                world.at(world.now() + lasts, () -> station.forging = false);
                reset(station);
            }
            default -> {
                if (station.moves) {
                    return;
                }
                station.moves = true;
                fault(name, "the address of " + station.node.name() + " falls silent, and is another machine's later");
                station.silent = true;
                long later = world.now() + chance.upTo(lease * 125 / 100);
                world.at(later, () -> {
                    station.elsewhere = true;
                    reset(station);
                });
                world.at(later + lasts, () -> {
                    station.silent = false;
                    station.elsewhere = false;
                    station.moves = false;
                });
            }
        }
    }

    private void fault(String name, String what) {
        struck.put(name, what);
        if (world.isTracing()) {
            world.fault(name, what);
        }
    }

    private void reset(Station station) {
        for (Line line : List.copyOf(lines)) {
            if (line.to == station) {
                end(line, false);
            }
        }
    }

    /** All that can be put right is put right. */
    void end() {
        over = true;
        resetting = false;
        walls.clear();
        proxies.clear();
    }

    Map<String, String> struck() {
        return struck;
    }

    /** How many runs were certified dead. */
    long certificates() {
        return certificates;
    }

    // What processes do.

    /** A process listens from its start on. */
    Announcement listen(SimNode node, SimProcess process) {
        Station station =
                all.stream().filter(one -> one.node == node).findFirst().orElseThrow();
        station.process = process;
        station.listens = true;
        station.machineIsGone = false;
        station.instanceId =
                ProcessInstanceId.parse(String.format("%016x%016x", chance.upTo(Long.MAX_VALUE - 1), ++runs));
        return new Announcement(station.instanceId, station.address);
    }

    void died(SimProcess process, boolean machineToo) {
        for (Station station : all) {
            if (station.process == process) {
                station.machineIsGone = machineToo;
                close(station);
            }
        }
        lines.removeIf(line -> line.caller == process);
    }

    private void close(Station station) {
        station.listens = false;
        for (Line line : List.copyOf(lines)) {
            if (line.to == station && line.answers != null && !station.machineIsGone) {
                end(line, !line.unread);
            }
        }
    }

    void lostItsSession(SimProcess process) {
        if (how.flaw == Flaw.CLOSED_BEFORE_THE_CHILD) {
            all.stream().filter(one -> one.process == process).forEach(this::close);
        }
    }

    Certificates certificates(SimProcess process) {
        return how.certificates.make(lease, () -> {
            byte[] nonce = new byte[LifelineProof.NONCE];
            for (int i = 0; i < nonce.length; i++) {
                nonce[i] = (byte) process.chance().below(256);
            }
            return nonce;
        });
    }

    void certified(SimProcess by, ProcessInstanceId instanceId) {
        certificates++;
        if (world.isTracing()) {
            world.say(by.name(), "CERTIFIED dead: " + instanceId);
        }
    }

    // Connections.

    Line dial(SimNode from, SimProcess caller, ListenAddress to, Caller tells) {
        Station there = stations.get(to);
        boolean proxied = proxies.contains("proxy-" + from.name() + "-" + there.node.name());
        InetSocketAddress end = new InetSocketAddress("10.0.1.1", 1 + ++dials % 65_000);
        InetSocketAddress seen =
                proxied && how.flaw != Flaw.PROOF_OF_ONE_END ? new InetSocketAddress("10.0.2.2", end.getPort()) : end;
        Line line = new Line(from, caller, there, tells, end, seen, proxied);
        lines.add(line);
        passes(line, true, () -> arrives(line));
        return line;
    }

    void hangUp(Line line) {
        line.over = true;
        lines.remove(line);
    }

    private void arrives(Line line) {
        Station to = line.to;
        if (resetting && chance.chance(0.5)) {
            tell(line, line.tells::failed);
        } else if (to.elsewhere
                || to.forging
                || (line.proxied && to.proxiesAreDown)
                || walls.contains("wall-" + line.from.name() + "-" + to.node.name())
                || !to.listens) {
            tell(line, line.tells::refused);
        } else {
            boolean isSecond = lines.stream().anyMatch(one -> one.caller == line.caller && one.answers == to.process);
            line.answers = to.process;
            tell(line, () -> line.tells.connected(line.end));
            if (to.full && isSecond) {
                end(line, true);
            }
        }
    }

    void challenge(Line line, byte[] challenge) {
        passes(line, true, () -> {
            Station to = line.to;
            SimProcess listener = line.answers;
            if (listener != null && !listener.isDead()) {
                line.unread = true;
                ProcessInstanceId instanceId = to.instanceId;
                world.at(world.now(), listener, () -> {
                    line.unread = false;
                    byte[] answer =
                            LifelineProof.answer(instanceId, LifelineProof.socket(to.address), line.seen, challenge);
                    tell(line, () -> line.tells.answered(answer));
                    hangUpOnceIdle(line, listener, ++line.challenges);
                });
            }
        });
    }

    /** Closes a silent connection as the real listener does. The simulated lease stands for the longest, which is the worst case. */
    private void hangUpOnceIdle(Line line, SimProcess listener, long challenges) {
        long limit = how.flaw == Flaw.IDLE_FOR_ONE_LEASE ? lease : LifelineVisitor.idleLimit(lease);
        world.byTheClock(Time.plus(listener.local(), limit), 0, listener, () -> {
            if (lines.contains(line) && line.challenges == challenges) {
                end(line, true);
            }
        });
    }

    private void end(Line line, boolean orderly) {
        lines.remove(line);
        line.answers = null;
        tell(line, () -> line.tells.ended(orderly));
    }

    private void tell(Line line, Runnable what) {
        passes(
                line,
                false,
                () -> world.at(world.now() + line.caller.threadDelay(), line.caller, () -> {
                    if (!line.over) {
                        what.run();
                    }
                }));
    }

    /** Arrives after a while, if nothing is cut then. */
    private void passes(Line line, boolean there, Runnable arrival) {
        world.at(world.now() + weather.delay(chance), () -> {
            SimNode to = line.to.node;
            boolean cut = there ? line.from.isCut(true) || to.isCut(false) : to.isCut(true) || line.from.isCut(false);
            boolean gone = line.to.machineIsGone || (line.to.silent && !line.to.elsewhere);
            if (!line.over && !cut && !(gone && there)) {
                arrival.run();
            }
        });
    }
}
