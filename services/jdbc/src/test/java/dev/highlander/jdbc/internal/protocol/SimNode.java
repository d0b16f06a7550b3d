package dev.highlander.jdbc.internal.protocol;

import dev.highlander.lock.Loss;
import dev.highlander.spi.Moment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * One process with its own clocks: the real protocol, and children that use up all the time that they are allowed. Times
 * called true are those of the world.
 */
final class SimNode {
    private final SimWorld world;
    private final String name;
    private final double rate;
    private final long wallOffset;
    private final TableProtocol protocol;
    private final Map<String, Moment> trust = new HashMap<>();
    private final Map<Long, Child> children = new HashMap<>();
    private final List<String> keys;
    private final Set<String> terms = new HashSet<>();
    /** The terms that have started, and that would end with this process. */
    private final Set<String> mortalTerms = new HashSet<>();

    private long slept;
    private long frozenUntil;
    private boolean dead;
    private long timer;
    private long lastClaim;

    private final Kind kind;
    private final String process;
    /** The number of the present guard. */
    private int guard;

    private Set<String> watched = Set.of();

    /** The children of a node, and whether it listens. */
    enum Kind {
        DOES_NOT_LISTEN,
        TASKS,
        /** Claims each key twice: for a task, and for a tree with a command that outlives the process. */
        TASKS_AND_TREES,
        /** Runs commands, which a guard kills when the node is dead. A killed guard is replaced. */
        COMMANDS
    }

    private static final class Child {
        final long hold;
        final String key;
        final String life;
        final long token;
        boolean runs;
        boolean isOver;
        boolean isTree;
        boolean isUnguarded;
        /** The start of the last lease of a lost hold, or null. */
        Moment lostWith;

        Child(long hold, String key, String life, long token) {
            this.hold = hold;
            this.key = key;
            this.life = life;
            this.token = token;
        }

        String term() {
            return key + " " + token;
        }
    }

    SimNode(SimWorld world, String name, double rate, long wallOffset, TableRules rules, List<String> keys, Kind kind) {
        this.world = world;
        this.name = name;
        this.rate = rate;
        this.wallOffset = wallOffset;
        this.keys = keys;
        this.kind = kind;
        this.process = kind == Kind.DOES_NOT_LISTEN ? name : name + "#" + world.nextLife() + ".";
        this.protocol = new TableProtocol(
                rules, () -> name + "/" + world.nextLife(), kind == Kind.DOES_NOT_LISTEN ? null : this::processes);
    }

    void start() {
        for (String key : keys) {
            on(new Event.Claim(++lastClaim, key, key, kind != Kind.DOES_NOT_LISTEN));
        }
        if (kind == Kind.TASKS_AND_TREES) {
            for (String key : keys) {
                on(new Event.Claim(++lastClaim, key, key, !world.mistakes().announcesOnlyChildrenThatDie()));
            }
        }
    }

    private String processes() {
        return kind == Kind.COMMANDS ? process + " " + process + guard : process;
    }

    boolean isInterrupted() {
        return protocol.isInterrupted();
    }

    Set<String> watched() {
        return watched;
    }

    void hears(Event event) {
        on(event);
    }

    /** Kills the guard alone. Its commands run on until the node has noticed. Returns whether there was a guard to kill. */
    boolean killGuard() {
        if (kind != Kind.COMMANDS || dead) {
            return false;
        }
        world.processes().ends(process + guard++);
        List<Child> unguarded = List.copyOf(children.values());
        unguarded.forEach(child -> child.isUnguarded = true);
        world.at(world.now() + world.startDelay(), () -> awake(() -> unguarded.forEach(this::stop)));
        return true;
    }

    private Moment now() {
        long at = (long) ((world.now() - slept) * rate);
        return new Moment(at, slept, (world.now() + wallOffset) / 1000);
    }

    private long trueTime(long at) {
        return at == Long.MAX_VALUE ? at : (long) Math.ceil(at / rate) + slept + 1;
    }

    /** Runs {@code what} now, or when the process does anything again. */
    private void awake(Runnable what) {
        if (dead) {
            return;
        }
        if (world.now() < frozenUntil) {
            world.at(frozenUntil, () -> awake(what));
        } else {
            what.run();
        }
    }

    /** The process does nothing for a while. If the machine is suspended, its monotonic clock stands still as well. */
    void freeze(long length, boolean suspended) {
        if (dead || world.now() < frozenUntil) {
            return;
        }
        frozenUntil = world.now() + length;
        world.trace(() -> name + (suspended ? " is suspended for " : " is frozen for ") + length / 1_000_000 + " ms");
        children.values().stream()
                .filter(child -> child.runs)
                .forEach(child -> world.judge().stops(child, child.key, world.now()));
        world.at(frozenUntil, () -> {
            if (dead) {
                return;
            }
            if (suspended) {
                slept += length;
            }
            watch(); // the watchdog comes first
            children.values().stream().filter(child -> child.runs).forEach(this::runs);
        });
    }

    /** An orderly end: the node leaves once its children are down. */
    void close() {
        world.trace(() -> name + " closes");
        on(new Event.Close());
        world.at(
                world.now() + world.term() / 10,
                () -> awake(() -> List.copyOf(children.values()).forEach(this::stop)));
    }

    void die() {
        dead = true;
        world.unended.removeAll(mortalTerms);
        world.trace(() -> name + " dies");
        long guardEnds = kind == Kind.COMMANDS ? world.now() + world.startDelay() + 10 * world.delay() : 0;
        for (Child child : children.values()) {
            // A command whose guard is killed too would run for ever, with or without certificates. That is not
            // covered.
            long outlivesUntil = child.isTree ? Long.MAX_VALUE : child.isUnguarded ? 0 : guardEnds;
            long ends = child.runs ? Math.min(outlivesUntil, trueTime(deadBy(child))) : 0;
            if (ends > world.now()) {
                world.at(ends, () -> world.judge().stops(child, child.key, world.now()));
            } else if (child.runs) {
                world.judge().stops(child, child.key, world.now());
            }
        }
        if (kind != Kind.DOES_NOT_LISTEN) {
            world.processes().ends(process);
        }
        if (kind == Kind.COMMANDS) {
            world.at(guardEnds + 1, () -> world.processes().ends(process + guard));
        }
    }

    private void on(Event event) {
        awake(() -> {
            for (Action action : protocol.on(event, now())) {
                carryOut(action);
            }
            long mine = ++timer;
            long wake = protocol.wakeAt();
            if (wake != Long.MAX_VALUE) {
                world.at(Math.max(world.now() + 1, trueTime(wake)), () -> {
                    if (mine == timer) {
                        on(new Event.Wake());
                    }
                });
            }
        });
    }

    private void carryOut(Action action) {
        world.trace(() -> "    " + name + ": " + action);
        if (action instanceof Action.Send send) {
            world.send(this, send.request(), reply -> on(new Event.Replied(send.number(), reply)));
            if (send.request() instanceof Request.Take take && !world.mistakes().startsAfterTheReply()) {
                take.keys()
                        .forEach(
                                (key, tokens) -> begin(new Child(-1 - tokens.next(), key, take.life(), tokens.next())));
            }
        } else if (action instanceof Action.Trust trusted) {
            Moment before = trust.get(trusted.life());
            if (before != null && now().at() >= before.deadBy(world.lease(), slept)) {
                world.judge().violated("a lease is extended after its end");
            }
            if (children.values().stream()
                    .anyMatch(child -> child.runs && deadBy(child) - now().at() <= world.lease() * 4 / 10)) {
                world.mustStop(name);
            }
            trust.put(trusted.life(), trusted.from());
            children.values().stream().filter(child -> child.runs).forEach(this::runs);
        } else if (action instanceof Action.Grant grant) {
            String key = keys.get((int) (grant.claim() - 1) % keys.size());
            if (!terms.add(key + " " + grant.life() + " " + grant.token())) {
                world.judge().violated("two terms have the same holder and token");
            }
            grant.previous().ifPresent(previous -> world.judge().follows(key, grant.token(), previous));
            if (world.checksProofs() && world.unended.contains(key + " " + grant.ended())) {
                world.judge().violated("two copies, if the term " + grant.ended() + " has reserved " + key);
            }
            Child child = new Child(grant.hold(), key, grant.life(), grant.token());
            child.isTree = grant.claim() > keys.size();
            children.put(grant.hold(), child);
            world.at(world.now() + world.startDelay(), () -> awake(() -> begin(child)));
        } else if (action instanceof Action.Disconnect) {
            world.reconnect(this);
        } else if (action instanceof Action.Watch watch) {
            watched = watch.processes();
            world.processes().certify(this);
        } else if (action instanceof Action.Nudge && kind != Kind.DOES_NOT_LISTEN) {
            world.processes().nudge(process);
        } else if (action instanceof Action.Lose lose) {
            world.mustStop(name);
            Child child = children.get(lose.hold());
            if (child != null && world.mistakes().lostHoldKeepsItsDeadline()) {
                child.lostWith = trust.get(child.life);
            }
            if (world.chance(0.5) && child != null && lose.why() != Loss.DISCONNECTED) {
                stop(child); // sooner than it has to
            }
        }
    }

    private long deadBy(Child child) {
        Moment from = child.lostWith == null ? trust.get(child.life) : child.lostWith;
        long leap = world.mistakes().countsWhatTheMachineSlept() ? slept : from == null ? 0 : from.leap();
        return from == null ? 0 : from.deadBy(world.lease(), leap);
    }

    private void begin(Child child) {
        boolean lasts = now().at() < deadBy(child);
        if (child.isOver || child.isUnguarded || (!lasts && world.mistakes().startsOnlyWhileTheLeaseLasts())) {
            stop(child);
            return;
        }
        children.put(child.hold, child);
        child.runs = true;
        world.unended.add(child.term());
        if (!child.isTree) {
            mortalTerms.add(child.term());
        }
        world.trace(() -> name + " starts " + child.key + " with token " + child.token);
        if (world.tokensRise()) {
            world.judge().begins(child.key, child.token);
        }
        runs(child);
        world.at(world.now() + world.term(), () -> awake(() -> stop(child)));
    }

    /** From now until its lease ends, or somebody stops it. */
    private void runs(Child child) {
        world.judge().runs(child, child.key, name);
        world.at(trueTime(deadBy(child)), () -> awake(this::watch));
    }

    /** Children are down when their lease ends, and not a moment sooner. */
    private void watch() {
        long at = now().at();
        for (Child child : new ArrayList<>(children.values())) {
            if (child.runs && at >= deadBy(child)) {
                stop(child);
            }
        }
    }

    private void stop(Child child) {
        if (child.isOver) {
            return;
        }
        child.isOver = true;
        boolean isUnused = !child.runs;
        if (!world.mistakes().releasesAfterTheChildIsDown()) {
            on(new Event.Release(child.hold));
            world.at(world.now() + world.lease() / 4, () -> awake(() -> down(child)));
            return;
        }
        down(child);
        world.at(
                world.now() + world.releaseDelay(),
                () -> awake(() -> {
                    world.unended.remove(child.term());
                    on(new Event.Release(child.hold, isUnused));
                }));
        if (!world.mistakes().runsNoTokenAgain()) {
            world.at(world.now() + world.lease() / 4, () -> awake(() -> runAgain(child)));
        }
    }

    private void runAgain(Child child) {
        if (now().at() < deadBy(child)) {
            Child again = new Child(-1 - child.hold, child.key, child.life, child.token);
            children.put(again.hold, again);
            again.runs = true;
            runs(again);
        }
    }

    private void down(Child child) {
        if (child.runs) {
            child.runs = false;
            world.trace(() -> name + " has stopped " + child.key);
            world.judge().stops(child, child.key, world.now());
        }
        children.remove(child.hold);
    }
}
