package dev.highlander.store.internal.protocol;

import static dev.highlander.store.internal.protocol.SimWorld.L;

import dev.highlander.lock.Lease;
import dev.highlander.lock.Namespace;
import dev.highlander.spi.Moment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** One process with its own clocks: the real protocol, and children that use up all the time that they are allowed. */
final class SimNode {
    /** No node needs so many steps in a tenth of a lease, with a dozen keys. */
    private static final int MAX_STEPS = 1_000;

    final String name;
    final Lease lease;
    final boolean stopsOnOutage;
    /** The requests since somebody last cleared this list. */
    final List<Action> requests = new ArrayList<>();

    private final SimWorld world;
    private final SimStore store;
    private final double rate;
    private final StoreProtocol protocol;
    private final Map<Long, String> claims = new HashMap<>();
    private final Map<Long, Child> children = new TreeMap<>();
    private final Set<Long> trees = new HashSet<>();
    private final Set<Long> lost = new HashSet<>();
    /** The children that have started, and whose holds are not released. */
    private final Set<Child> unreleased = new HashSet<>();
    /** Null unless the node listens. */
    private final String process;
    /** Null unless the node runs commands. */
    private String guard;

    private List<String> watched = List.of();
    private SimRecords seen = SimRecords.NONE;
    private long wallOffset;
    private long slept;
    private long stepped;
    private long frozenUntil;
    private long deafUntil;
    private long muteUntil;
    private long confirmedAt;
    private long lastClaim;
    private long timer;
    private long view;
    private long countsStepsFrom;
    private int steps;
    private boolean isListing;
    private boolean isStepDue;
    private boolean isClosing;
    private boolean isGone;

    private final class Child {
        final Action.Grant grant;
        final String key;
        long from;
        long sleptBefore;
        boolean runs;
        boolean isInterrupted;
        /** Whether a real child would have been asked to stop. */
        boolean isStopping;

        Child(Action.Grant grant) {
            this.grant = grant;
            this.key = claims.get(grant.claim());
            trust(grant.from());
        }

        /** A step of the wall clock ends a run at once, but leaves its children some time. So only sleep counts here. */
        void trust(Moment moment) {
            from = moment.at();
            sleptBefore = sleptAtLeap.get(moment.leap());
        }

        String term() {
            return key + " " + grant.token();
        }

        long deadBy() {
            return from + lease.nanos() - (slept - sleptBefore);
        }
    }

    private final Map<Long, Long> sleptAtLeap = new HashMap<>(Map.of(0L, 0L));

    SimNode(SimWorld world, SimStore store, String name, Lease lease, double rate) {
        this.world = world;
        this.store = store;
        this.name = name;
        this.lease = lease;
        this.rate = rate;
        this.wallOffset = world.wallOffset();
        boolean isApart = world.has(Fault.NUMERIC_KEYS) || name.equals(SimWorld.NEIGHBOUR);
        Identity identity = new Identity(name, isApart ? new Namespace(name) : Namespace.DEFAULT, false);
        Supplier<String> ids = () -> name + "-" + store.fresh();
        this.stopsOnOutage = world.has(Fault.STOP_ON_OUTAGE) && world.chance(0.5);
        this.protocol = stopsOnOutage
                ? new StoreProtocol(new StoreRules(lease, true, 1), identity, ids)
                : Mutant.protocol(world.mistakes, lease, world.batchSize(), identity, ids);
        this.process = world.has(Fault.CERTIFICATES) && world.chance(0.9) ? "process-" + store.fresh() : null;
        if (process != null && world.has(Fault.KILL_GUARD)) {
            startGuard();
        } else if (process != null) {
            protocol.announce(process);
        }
    }

    private void startGuard() {
        guard = "guard-" + store.fresh();
        protocol.announce(process + " " + guard);
    }

    private Moment now() {
        long millis = (world.now() + wallOffset) / 1_000_000;
        return new Moment((long) ((world.now() - slept) * rate), slept + stepped, millis * 1000);
    }

    private long trueTime(long at) {
        return at == Long.MAX_VALUE ? at : (long) Math.ceil(at / rate) + slept + 1;
    }

    // Events of the application.

    void claimAll() {
        on(() -> {
            for (String key : isClosing ? List.<String>of() : world.keys) {
                claim(key);
                if (process != null && world.chance(0.3)) {
                    claim(key);
                }
            }
        });
    }

    private void claim(String key) {
        claims.put(++lastClaim, key);
        if (process != null && world.chance(0.3)) {
            trees.add(lastClaim);
        }
        protocol.claim(lastClaim, key, key, world.has(Fault.FOREIGN_ELECTOR), !trees.contains(lastClaim));
    }

    void withdrawFor(long length) {
        if (process != null && world.chance(0.5)) { // another claim comes first at once
            on(() -> claims.keySet().forEach(protocol::withdraw));
            claimAll();
            return;
        }
        on(() -> claims.keySet().forEach(protocol::withdraw));
        stopAllWithin(L / 3);
        world.at(world.troubleFor(length), this::claimAll);
    }

    void say() {
        on(() -> protocol.say("a text"));
    }

    void close(long stopsWithin) {
        isClosing = true;
        on(protocol::close);
        stopAllWithin(stopsWithin);
    }

    private void stopAllWithin(long time) {
        world.at(
                world.troubleFor(world.upTo(time)),
                () -> awake(() -> List.copyOf(children.values()).forEach(this::stop)));
    }

    // Faults.

    /** The process does nothing for a while. If the machine is suspended, its monotonic clock stands still as well. */
    void freeze(long length, boolean isSuspended) {
        if (isGone || world.now() < frozenUntil) {
            return;
        }
        frozenUntil = world.troubleFor(length);
        running().forEach(child -> world.judge.stops(child, child.key, world.now()));
        world.at(frozenUntil, () -> {
            slept += isSuspended ? length : 0;
            sleptAtLeap.put(slept + stepped, slept);
            watch(); // the watchdog comes first
            running().forEach(this::runs);
        });
    }

    /** Nothing reaches this node. If {@code bothWays}, its requests are lost too. */
    void cut(long length, boolean bothWays) {
        deafUntil = Math.max(deafUntil, world.troubleFor(length));
        muteUntil = bothWays ? deafUntil : muteUntil;
    }

    void setWallClock(long offset) {
        stepped += Math.max(0, offset - wallOffset);
        sleptAtLeap.put(slept + stepped, slept);
        wallOffset = offset;
    }

    /** A tree works on until its deadline, and a command until its guard has killed it. The guard ends last. */
    void die() {
        boolean isGuarded = guard != null && !world.deadProcesses.contains(guard);
        long guardEnds = isGuarded ? world.trip(Fault.KILL_GUARD, 0.5) : world.now();
        for (Child child : running()) {
            long end = Math.min(
                    trueTime(child.deadBy()), trees.contains(child.grant.claim()) ? Long.MAX_VALUE : guardEnds);
            if (end > world.now()) {
                world.at(end, () -> world.judge.stops(child, child.key, world.now()));
            } else {
                world.judge.stops(child, child.key, world.now());
            }
        }
        unreleased.stream()
                .filter(child -> !trees.contains(child.grant.claim()))
                .forEach(child -> world.unended.remove(child.term()));
        children.clear();
        isGone = true;
        if (process != null) {
            world.dies(process);
        }
        if (isGuarded) {
            world.at(guardEnds + 1, () -> world.dies(guard));
        }
    }

    /** The node takes a while to notice. It then stops its children and starts another guard. */
    void killGuard() {
        if (guard != null && !world.deadProcesses.contains(guard)) {
            world.dies(guard);
            world.at(
                    world.troubleFor(world.upTo(world.chance(0.5) ? SimWorld.MAX_DELAY : L / 5)),
                    () -> on(() -> {
                        List.copyOf(children.values()).forEach(this::stop);
                        startGuard();
                    }));
        }
    }

    /** A real node gets fewer certificates: only for processes that have answered it. */
    void seekCertificates() {
        for (String other : watched) {
            List<String> processes = List.of(other.split(" ", -1));
            int from = world.mistakes.contains(Mutant.GUARD_ALONE_IS_ENOUGH) ? processes.size() - 1 : 0;
            int to = world.mistakes.contains(Mutant.NODE_ALONE_IS_ENOUGH) ? 1 : processes.size();
            if (process != null && world.deadProcesses.containsAll(processes.subList(from, to))) {
                world.at(world.trip(Fault.CERTIFICATES, 0.2), () -> on(() -> protocol.certified(other)));
            }
        }
    }

    // Facts for the world.

    boolean isMute() {
        return world.now() < muteUntil;
    }

    boolean isDeaf() {
        return world.now() < deafUntil;
    }

    boolean isGone() {
        return isGone;
    }

    boolean follows(long number) {
        return !isGone && number == view;
    }

    boolean works(String key) {
        return world.now() >= frozenUntil && running().stream().anyMatch(child -> child.key.equals(key));
    }

    /** The tokens of the children that are neither interrupted nor asked to stop. */
    List<Long> undisturbed() {
        return running().stream()
                .filter(child -> !child.isStopping && !child.isInterrupted)
                .map(child -> child.grant.token())
                .toList();
    }

    boolean hasSeenLivesOf(SimRecords records) {
        return records.items().keySet().stream().filter(RecordNames::isLife).allMatch(seen.items()::containsKey);
    }

    boolean listens() {
        return process != null;
    }

    boolean runsTree() {
        return running().stream().anyMatch(child -> trees.contains(child.grant.claim()));
    }

    boolean isOwnLife(String record) {
        return protocol.isOwnLife(record);
    }

    /** The true time at which the last confirmed heartbeat was sent. */
    long confirmedAt() {
        return confirmedAt;
    }

    // The session.

    /** Runs {@code what} now, or when the process does anything again. */
    private void awake(Runnable what) {
        if (world.now() < frozenUntil) {
            world.at(frozenUntil, () -> awake(what));
        } else if (!isGone) {
            what.run();
        }
    }

    /** One step may serve several events. */
    private void on(Runnable event) {
        awake(() -> {
            event.run();
            if (!isStepDue) {
                isStepDue = true;
                world.at(world.now() + (world.chance(0.1) ? world.delay() : 0), () -> awake(this::step));
            }
        });
    }

    private void step() {
        isStepDue = false;
        Moment now = now();
        protocol.step(now).forEach(this::carryOut);
        if (world.now() > countsStepsFrom + L / 10) {
            countsStepsFrom = world.now();
            steps = 0;
        }
        if (protocol.wakeAt() <= now.at() || ++steps > MAX_STEPS) {
            world.judge.violated(name + " spins");
        }
        long mine = ++timer;
        world.at(trueTime(protocol.wakeAt()), () -> {
            if (mine == timer) {
                on(() -> {});
            }
        });
        isGone = protocol.isFinished();
    }

    private void carryOut(Action action) {
        world.trace(() -> "    " + name + ": " + SimWorld.brief(action));
        if (action instanceof Action.Lose lose) {
            lost.add(lose.hold());
        } else if (action instanceof Action.Extend extend && lost.contains(extend.hold())) {
            world.judge.violated(name + " extends a lost hold");
        }
        if (action instanceof Action.Follow follow) {
            follow(follow);
        } else if (action instanceof Action.Write write) {
            send(List.of(write));
        } else if (action instanceof Action.Batch batch) {
            send(batch.writes());
        } else if (action instanceof Action.Grant grant) {
            Child child = new Child(grant);
            grant.previous().ifPresent(previous -> world.judge.follows(child.key, grant.token(), previous));
            if (world.unended.contains(child.key + " " + grant.ended())) {
                world.judge.violated("two copies, if the term " + grant.ended() + " has reserved " + child.key);
            }
            children.put(grant.hold(), child);
            world.at(world.startTime(), () -> awake(() -> begin(child)));
        } else if (action instanceof Action.Extend extend && children.containsKey(extend.hold())) {
            Child child = children.get(extend.hold());
            child.isStopping |= now().at() >= child.deadBy() - lease.stopBudget() - lease.margin();
            child.isInterrupted = false;
            child.trust(extend.from());
            watchAtDeadline(child);
        } else if (action instanceof Action.Interrupt interrupt && children.containsKey(interrupt.hold())) {
            children.get(interrupt.hold()).isInterrupted = true;
        } else if (action instanceof Action.Lose lose && children.containsKey(lose.hold())) {
            children.get(lose.hold()).isStopping = true;
            if (world.chance(0.3)) {
                stop(children.get(lose.hold())); // sooner than it has to
            }
        } else if (action instanceof Action.Watch watch) {
            watched = watch.announcements().stream().sorted().toList();
            seekCertificates();
        } else if (action instanceof Action.Confirmed confirmed) {
            confirmedAt = trueTime(confirmed.sent().at());
        }
    }

    private long replyLimit() {
        return store.refuses() ? world.now() + world.delay() : trueTime(now().at() + lease.replyLimit());
    }

    private void send(List<Action.Write> writes) {
        requests.addAll(writes);
        AtomicBoolean isAnswered = new AtomicBoolean();
        world.at(replyLimit(), () -> {
            if (!isAnswered.getAndSet(true)) {
                on(() -> writes.forEach(write -> protocol.failed(write, 0, now().at())));
            }
        });
        if (store.refuses()) {
            return;
        }
        store.write(this, writes, result -> {
            if (!isAnswered.getAndSet(true)) {
                on(() -> writes.forEach(write -> protocol.replied(write, result, now().at())));
            }
        });
    }

    private void follow(Action.Follow follow) {
        requests.add(follow);
        view = follow.view();
        isListing = true;
        world.at(replyLimit(), () -> {
            if (isListing) {
                viewEnds(follow.view());
            }
        });
        if (!store.refuses()) {
            store.follow(this, view);
        }
    }

    void sees(long number, SimRecords before, SimRecords records) {
        if (number == view) {
            isListing = false;
            on(() -> {
                seen = number == view ? records : seen;
                records.show(protocol, number, before, now().at());
            });
        }
    }

    void viewEnds(long number) {
        if (number == view) {
            view = 0;
            on(() -> protocol.viewEnded(number, now().at()));
        }
    }

    // The children.

    private List<Child> running() {
        return children.values().stream().filter(child -> child.runs).toList();
    }

    private void begin(Child child) {
        if (now().at() >= child.deadBy() || !children.containsKey(child.grant.hold())) {
            stop(child);
            return;
        }
        child.runs = true;
        unreleased.add(child);
        world.unended.add(child.term());
        world.trace(() -> name + " starts " + child.key + " with the token " + child.grant.token());
        world.judge.begins(child.key, child.grant.token());
        runs(child);
        world.at(world.now() + world.upTo(world.chance(0.5) ? L : 15 * L), () -> {
            if (!world.isCalm()) {
                awake(() -> stop(child));
            }
        });
        if (isClosing) {
            stopAllWithin(L / 3);
        }
    }

    private void runs(Child child) {
        world.judge.runs(child, child.key, name);
        watchAtDeadline(child);
    }

    private void watchAtDeadline(Child child) {
        world.at(trueTime(child.deadBy()), () -> awake(this::watch));
    }

    /** Children are down when their lease ends, and not a moment sooner. */
    private void watch() {
        running().stream().filter(child -> now().at() >= child.deadBy()).forEach(this::stop);
    }

    private void stop(Child child) {
        if (children.remove(child.grant.hold()) != null) {
            world.trace(() -> name + " has stopped " + child.key);
            world.judge.stops(child, child.key, world.now());
            long releasesAt = world.happens(Fault.OUTLAST, 1)
                    ? world.troubleFor(world.upTo(8 * L))
                    : world.trip(Fault.DELETE_AROUND_A_CUT, 1);
            world.at(
                    releasesAt,
                    () -> on(() -> {
                        if (unreleased.remove(child)) {
                            world.unended.remove(child.term());
                        }
                        protocol.release(child.grant.hold(), !child.runs, now().at());
                    }));
        }
    }
}
