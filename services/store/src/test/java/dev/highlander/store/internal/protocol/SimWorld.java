package dev.highlander.store.internal.protocol;

import dev.highlander.explore.SimClock;
import dev.highlander.explore.SimJudge;
import dev.highlander.lock.Lease;
import dev.highlander.store.spi.Content;
import dev.highlander.store.spi.Item;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Nodes and a store in one thread and virtual time, and the faults that strike them. One seed decides everything. */
final class SimWorld {
    static final long L = Lease.DEFAULT.nanos();
    static final long MAX_DELAY = 20_000_000L;

    static final String NEIGHBOUR = "neighbour";

    private static final boolean TRACE = Boolean.getBoolean("sim.trace");
    private static final long START = 100_000 * L;
    private static final Lease LONG_LEASE = Lease.of(Duration.ofNanos(2 * L));

    final Set<Mutant> mistakes;
    final SimJudge judge = new SimJudge();
    final List<String> keys;
    final SimStore store;
    final Set<String> deadProcesses = new HashSet<>();
    /** The terms, as key and token, whose children might still run if they had reserved their keys. */
    final Set<String> unended = new HashSet<>();

    /** How many records {@link Fault#FORGET} has deleted. */
    int forgotten;

    private final SimClock clock = new SimClock(START);
    private final Random random;
    private final Set<Fault> faults;
    private final List<SimNode> nodes = new ArrayList<>();
    private final List<SimNode> closed = new ArrayList<>();
    /** How much goes wrong in this world: some are calm, so that nodes get somewhere. */
    private final double trouble;

    private final boolean hasFlakyConnections;
    private long longestLease = L;
    private long troubleUntil;
    private boolean isCalm;
    private SimElector elector;
    private SimRecords backup = SimRecords.NONE;

    /** The seed chooses the faults, if none are given. */
    SimWorld(long seed, Set<Fault> faults, Set<Mutant> mistakes) {
        this.random = new Random(seed * 0x9E3779B97F4A7C15L);
        this.faults = faults.isEmpty() ? Fault.some(random) : EnumSet.copyOf(faults);
        this.mistakes = mistakes;
        this.trouble = random.nextDouble();
        this.hasFlakyConnections = chance(0.3);
        int count = has(Fault.FOREIGN_ELECTOR) || chance(0.8) ? 1 : chance(0.8) ? 2 : StoreRules.MAX_WRITES + 2;
        this.keys = IntStream.range(0, has(Fault.BATCHES) ? Math.max(count, batchSize() + 1) : count)
                .mapToObj(n -> (has(Fault.NUMERIC_KEYS) ? "#" : "key-") + n)
                .toList();
        this.store = has(Fault.FAILOVER)
                ? new SimRedis(this)
                : has(Fault.POLLING) ? new SimPolling(this) : new SimStore(this);
        trace(() -> "faults: " + this.faults);
    }

    /** Strikes for 25 leases, or until a promise is broken. Returns when the last fault is over. */
    SimWorld storm() {
        for (int place = 0, count = chance(0.5) ? 2 : 3; place < count; place++) {
            nodes.add(newNode(place));
        }
        if (has(Fault.FOREIGN_ELECTOR)) {
            elector = new SimElector(this, store, keys.get(0));
            longestLease = elector.lease;
            elector.poll();
        }
        if (has(Fault.NEIGHBOUR)) {
            new SimNode(this, store, NEIGHBOUR, Lease.of(Duration.ofNanos(20 * L)), 1).say();
        }
        strikeNowAndThen();
        pass(25 * L);
        isCalm = true;
        while (now() < troubleUntil && judge.violation().isEmpty()) {
            pass(troubleUntil - now());
        }
        trace(() -> "the faults are over");
        return this;
    }

    void pass(long time) {
        passUntil(now() + time, () -> false);
    }

    void passUntil(long end, BooleanSupplier isDone) {
        at(end, () -> {});
        clock.passUntil(end, () -> judge.violation().isPresent() || isDone.getAsBoolean());
    }

    private SimNode newNode(int place) {
        double rate = chance(0.7) ? (place == 0 ? 0.9 : 1.1) : 0.9 + random.nextDouble() * 0.2;
        Lease lease = has(Fault.DIFFERENT_LEASES) && chance(0.5) ? LONG_LEASE : Lease.DEFAULT;
        longestLease = Math.max(longestLease, lease.nanos());
        SimNode node = new SimNode(this, store, "n" + place, lease, rate);
        at(troubleFor(upTo(L / 5)), node::claimAll);
        return node;
    }

    private void strikeNowAndThen() {
        if (!isCalm) {
            strike(oneOf(nodes));
            at(now() + upTo((long) (1.5 * L / (0.3 + trouble))), this::strikeNowAndThen);
        }
    }

    /** The moment between a write to a key and the view that shows it is short, so chance alone would seldom hit it. */
    void strikeAfterAWrite(SimNode writer) {
        if (!isCalm && chance(0.3 / keys.size()) && nodes.contains(writer)) {
            backup = chance(0.7) ? store.records() : backup;
            strike(writer);
        }
    }

    void strike(SimNode node) {
        Fault fault = oneOf(List.copyOf(faults));
        long length = upTo(chance(0.7) ? 2 * L : 5 * L);
        trace(() -> fault + " strikes " + node.name + ", " + length / 1_000_000 + " ms");
        switch (fault) {
            case VIEW_GOES_BACK -> {
                if (store instanceof SimPolling polling) {
                    polling.turnBack(node);
                }
            }
            case SILENT_WATCH -> store.breakWatches(node, 0.7);
            case CUT -> node.cut(length, chance(0.7));
            case ROVING_CUT -> {
                node.cut(L / 2, true);
                at(troubleFor(L / 2 + upTo(L / 5)), () -> oneOf(nodes).cut(length, false));
            }
            case FREEZE, SUSPEND -> node.freeze(length, fault == Fault.SUSPEND);
            case KILL -> replace(node).die();
            case KILL_GUARD -> node.killGuard();
            case CLOSE -> replace(node).close(L / 3);
            case WITHDRAW -> node.withdrawFor(length / 4);
            case TEXTS -> node.say();
            case WALL_JUMP -> node.setWallClock(wallOffset());
            case DELETE_KEY, DELETE_RUN -> store.tamper(fault == Fault.DELETE_RUN, true);
            case DELETE_ALL -> deleteAll();
            case DELETE_AROUND_A_CUT -> {
                deleteAll();
                at(troubleFor(MAX_DELAY / 2), () -> node.cut(length, true));
                at(troubleFor(length), () -> {
                    oneOf(nodes).cut(L, true);
                    deleteAll();
                });
            }
            case FORGET -> keys.forEach(this::forget);
            case OUTAGE -> outage();
            case EDIT_KEY, EDIT_RUN -> store.tamper(fault == Fault.EDIT_RUN, false);
            case RESTORE, FAILOVER -> loseWrites();
            case FOREIGN_ELECTOR -> elector.look();
            case LATE_WRITES,
                    OLD_VIEWS,
                    DIFFERENT_LEASES,
                    REPLICA_RETURNS,
                    CERTIFICATES,
                    STOP_ON_OUTAGE,
                    NUMERIC_KEYS,
                    NEIGHBOUR,
                    OUTLAST,
                    POLLING,
                    BATCHES,
                    DELETE_BEFORE_CREATION -> {} // they last
        }
    }

    /** A node can only wait for a longer lease that it has seen. That is a stated condition. */
    private void deleteAll() {
        if (!has(Fault.DIFFERENT_LEASES) || nodes.stream().allMatch(node -> node.hasSeenLivesOf(store.records()))) {
            store.set(store.serverOf(null), SimRecords.NONE);
        }
    }

    /** The asker's clock is ahead only while a living node has a right one. That is a stated condition. */
    private void forget(String name) {
        StoreRules rules = new StoreRules(Lease.DEFAULT);
        Map<String, ParsedRecord> all = new TreeMap<>();
        store.records().items().forEach((each, item) -> all.put(each, rules.read(item, 0)));
        boolean showsRightClock = all.values().stream()
                .anyMatch(life -> RecordNames.isLife(life.name())
                        && life.isSealed()
                        && !life.isOver()
                        && life.content().written() < (now() + L) / 1000);
        boolean isAhead = mistakes.contains(Mutant.FORGET_IGNORES_OWN_CLOCK) || (showsRightClock && chance(0.5));
        if (mistakes.contains(Mutant.FORGET_IGNORES_OTHER_CLOCKS)) {
            all.values().removeIf(life -> RecordNames.isLife(life.name()) && !life.isOver());
        }
        ParsedRecord key = all.get(name);
        if (key != null && ForgetRule.mayDelete(key, all, isAhead ? Long.MAX_VALUE : now() / 1_000_000)) {
            at(trip(Fault.FORGET, 0.5), () -> {
                Item present = store.records().get(name);
                if (present != null && (present.equals(key.item()) || mistakes.contains(Mutant.FORGET_UNCONDITIONAL))) {
                    forgotten++;
                    store.execute(store.serverOf(null), new Action.Delete(present));
                }
            });
        }
    }

    private void outage() {
        long length = upTo(7 * L / 10);
        store.refuse(length);
        if (has(Fault.DELETE_ALL) && chance(0.7)) {
            deleteAll();
        }
        if (chance(0.4)) {
            at(troubleFor(length + upTo(L / 20)), this::outage);
        }
    }

    private void loseWrites() {
        if (chance(0.3)) {
            backup = store.records();
        } else if (!(store instanceof SimRedis redis)) {
            store.restore(backup);
        } else if (chance(0.2)) {
            redis.restartFrom(backup);
        } else {
            redis.failOver();
        }
    }

    private SimNode replace(SimNode node) {
        int place = nodes.indexOf(node);
        nodes.set(place, newNode(place));
        closed.add(node);
        return node;
    }

    void dies(String process) {
        trace(() -> "the process " + process + " is dead");
        deadProcesses.add(process);
        nodes.forEach(SimNode::seekCertificates);
    }

    /** Wall clocks may differ by hours if no key loses its token. */
    boolean hasWildClocks() {
        return has(Fault.WALL_JUMP)
                && Collections.disjoint(
                        faults,
                        Set.of(Fault.DELETE_KEY, Fault.DELETE_ALL, Fault.EDIT_KEY, Fault.RESTORE, Fault.FAILOVER));
    }

    long wallOffset() {
        if (has(Fault.FORGET) && hasWildClocks()) {
            return chance(0.3) ? 100 * L + upTo(10_000 * L) : upTo(L) - L / 2;
        }
        return hasWildClocks() && chance(0.3) ? upTo(20_000 * L) - 10_000 * L : upTo(L) - L / 2;
    }

    /** When something that is sent now arrives: soon, slowly but in time, or much too late. */
    long trip(Fault fault, double odds) {
        return happens(fault, odds) ? troubleFor(upTo(oneOf(List.of(L / 3, L, 5 * L)))) : now() + delay();
    }

    /** When a child starts that is granted now. */
    long startTime() {
        return !isCalm && chance(0.1) ? troubleFor(upTo(3 * L)) : now() + delay();
    }

    /** Notes that a fault lasts so long, and returns its end. */
    long troubleFor(long length) {
        troubleUntil = Math.max(troubleUntil, now() + length);
        return now() + length;
    }

    boolean happens(Fault fault, double odds) {
        return !isCalm && has(fault) && chance(odds * trouble);
    }

    boolean has(Fault fault) {
        return faults.contains(fault);
    }

    int batchSize() {
        return has(Fault.BATCHES) ? 3 : 1;
    }

    boolean hasFlakyConnections() {
        return hasFlakyConnections;
    }

    boolean isCalm() {
        return isCalm;
    }

    boolean chance(double of) {
        return random.nextDouble() < of;
    }

    long upTo(long max) {
        return (long) (random.nextDouble() * max);
    }

    <T> T oneOf(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    /** A trip over the network, or the time until a thread runs. */
    long delay() {
        return 1 + upTo(MAX_DELAY);
    }

    long now() {
        return clock.now();
    }

    void at(long time, Runnable what) {
        clock.at(time, what);
    }

    List<SimNode> nodes() {
        return nodes;
    }

    /** The nodes that were closed or killed. */
    List<SimNode> closed() {
        return closed;
    }

    long longestLease() {
        return longestLease;
    }

    /** Says what happens, if {@code -Dsim.trace=true} asks for it. */
    void trace(Supplier<String> what) {
        if (TRACE) {
            System.out.printf("%9.3f %s%n", (now() - START) / 1e9, what.get());
        }
    }

    static String brief(Action action) {
        if (action instanceof Action.Batch batch) {
            return batch.writes().stream().map(SimWorld::brief).toList().toString();
        }
        if (action instanceof Action.Create create) {
            return "create " + create.name();
        }
        if (action instanceof Action.Replace replace) {
            Content content = replace.content();
            var facts = new TreeMap<>(content.facts());
            facts.keySet()
                    .retainAll(Set.of(
                            ParsedRecord.LIFE,
                            ParsedRecord.TOKEN,
                            ParsedRecord.OVER,
                            ParsedRecord.LEASE,
                            ParsedRecord.ANNOUNCEMENT));
            return "replace " + replace.name() + " at " + replace.old().version() + " by '" + content.holder() + "' "
                    + facts;
        }
        return action instanceof Action.Delete delete ? "delete " + delete.name() : action.toString();
    }
}
