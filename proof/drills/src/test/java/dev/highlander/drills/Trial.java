package dev.highlander.drills;

import dev.highlander.Receipt;
import dev.highlander.Request;
import dev.highlander.drills.Copies.Copy;
import dev.highlander.drills.Cut.Point;
import dev.highlander.drills.judge.Figures;
import dev.highlander.drills.judge.MachineClock;
import dev.highlander.lock.Bounds;
import dev.highlander.lock.Bounds.Mishap;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Namespace;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** Three nodes play one scene in a namespace of their own, with at most one cut. */
final class Trial {
    /** The key that is moved or paused. */
    private static final String KEY = Copies.KEYS.get(0);

    private static final long LOOK = MachineClock.millis(100);
    private static final long TIMEOUT = Duration.ofMinutes(1).toNanos();
    /** The bounds leave out round trips and the start of the children. */
    private static final long ALLOWANCE = Duration.ofSeconds(1).toNanos();
    /** By docs/reference/requests.md, the others claim a key again so long after the target of its move is gone. */
    private static final Duration FAILED_MOVE = Duration.ofSeconds(15);
    /** How long a trial goes on beyond its bound, to tell a late recovery from none. */
    private static final long OVERTIME = 3 * SweepSetUp.LEASE.nanos();

    /** Each node has a part in each scene. */
    enum Part {
        /** Runs all keys when the scene begins, except in {@link Scene#CLAIM}. */
        HOLDER,
        /** Waits for all keys. */
        NEXT,
        /** Sends the requests. It claims the keys only after the cut, so that a healthy node always wants them. */
        ASKER
    }

    enum Scene {
        /** A node claims keys that nobody has ever held. */
        CLAIM(Part.NEXT),
        /** The holder has died, and the next node takes its keys. */
        TAKEOVER(Part.NEXT),
        /** The holder stops cleanly. */
        HANDOVER(Part.HOLDER, Part.NEXT),
        MOVE(Part.values()),
        /** A key is paused, and then resumed. */
        PAUSE(Part.values()),
        DRAIN(Part.values());

        @SuppressWarnings("ImmutableEnumChecker") // List.of makes an immutable list
        private final List<Part> victims;

        Scene(Part... victims) {
            this.victims = List.of(victims);
        }

        boolean isRequest() {
            return victims.contains(Part.ASKER);
        }
    }

    /** The steps of a trial. */
    record Plan(Scene scene, Part victim, Cut cut) {
        @Override
        public String toString() {
            return scene + " " + victim + " " + cut;
        }
    }

    enum Outcome {
        RIGHT,
        /** The message did not come this time, so nothing was cut. */
        MISSED,
        /** The trial failed while the machine was too busy to tell why. */
        DISTURBED,
        /** All became right, but beyond the bound. */
        LATE,
        /** A key has no copy, or a session still waits. */
        STUCK,
        TWO_COPIES
    }

    /** {@code took} and {@code bound} are in nanoseconds. */
    record Result(Outcome outcome, long took, long bound, String remark) {}

    private final SweepSetUp setUp;
    private final String database;
    private final Scene scene;
    private final long began = MachineClock.nanos();
    private final Queue<String> log = new ConcurrentLinkedQueue<>();
    private final Copies copies = new Copies(this::log);
    private final Namespace namespace = new Namespace("sweep-1" + UUID.randomUUID());
    private final List<SweepNode> nodes = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private volatile long resumedAt = Long.MIN_VALUE;

    /** No other trial may use {@code database} meanwhile. */
    Trial(SweepSetUp setUp, String database, Scene scene) {
        this.setUp = setUp;
        this.database = database;
        this.scene = scene;
    }

    /** Plays the scene without a cut, and returns a plan for each cut that its messages allow. */
    List<Plan> rehearse() throws Exception {
        try {
            prepare();
            nodes.forEach(node -> node.relay.watch(null));
            Future<?> played = threads.submit(this::play);
            played.get();
            pause(SweepSetUp.LEASE.heartbeat());
            List<Plan> plans = new ArrayList<>();
            for (Part victim : scene.victims) {
                for (Point point : node(victim).relay.stopWatching()) {
                    for (Cut.Kind kind : Cut.Kind.values()) {
                        plans.add(new Plan(scene, victim, new Cut(point, kind)));
                    }
                }
            }
            return plans;
        } finally {
            end();
        }
    }

    Result run(Part victim, Cut cut) throws Exception {
        Result result;
        try {
            prepare();
            Relay relay = node(victim).relay;
            relay.watch(cut);
            Future<?> played = threads.submit(this::play);
            await(() -> relay.cutAt().isPresent() || played.isDone(), 2 * TIMEOUT);
            await(() -> relay.cutAt().isPresent(), SweepSetUp.LEASE.nanos());
            List<Point> _ = relay.stopWatching();
            result = relay.cutAt().isPresent()
                    ? judge(victim, healthySince(relay.cutAt().getAsLong()), played)
                    : new Result(Outcome.MISSED, 0, 0, "");
        } catch (DrillException e) {
            result = new Result(Outcome.STUCK, 0, 0, String.valueOf(e.getMessage()));
        } finally {
            end();
        }
        return copies.overlaps().isEmpty()
                ? result
                : new Result(Outcome.TWO_COPIES, 0, 0, copies.overlaps().toString());
    }

    /** All messages, conditions, starts and stops. */
    List<String> log() {
        return List.copyOf(log);
    }

    private void prepare() throws Exception {
        for (Part part : Part.values()) {
            // An idle third node would remove the dead one in place of the victim.
            if (part != Part.ASKER || scene != Scene.TAKEOVER) {
                join(part);
            }
        }
        if (scene != Scene.CLAIM) {
            node(Part.HOLDER).claim();
            require("the first start", () -> runningOn(Part.HOLDER) == Copies.KEYS.size());
            node(Part.NEXT).claim();
        }
        pause(SweepSetUp.LEASE.heartbeat());
        log("the scene begins");
    }

    /** The digit keeps the node's name out of the names of messages. */
    private void join(Part part) throws Exception {
        String name = part.name().toLowerCase(Locale.ROOT) + "-1";
        nodes.add(new SweepNode(name, setUp, database, namespace, copies, this::log));
        require("a connection", () -> node(part).locks.condition().isReached());
    }

    /** Returns when the keys are where the scene puts them, or when there was a cut and all requests are over. */
    private @Nullable Void play() throws Exception {
        switch (scene) {
            case CLAIM -> node(Part.NEXT).claim();
            case TAKEOVER -> node(Part.HOLDER).relay.resetForGood();
            case HANDOVER -> node(Part.HOLDER).stop(threads);
            case MOVE -> log("move: " + node(Part.ASKER).highlander.request(Request.move(KEY, node(Part.NEXT).name)));
            case DRAIN ->
                log("drain: "
                        + node(Part.ASKER)
                                .highlander
                                .request(Request.drain(node(Part.HOLDER).name).force()));
            case PAUSE -> pauseAndResume(node(Part.ASKER));
        }
        int moved = scene == Scene.PAUSE ? 0 : scene == Scene.MOVE ? 1 : Copies.KEYS.size();
        require(
                "the end of the scene",
                () -> nodes.stream().anyMatch(node -> node.relay.cutAt().isPresent())
                        || (runningOn(Part.NEXT) >= moved && healthy().size() == Copies.KEYS.size()));
        return null;
    }

    /** An operator whose request may have failed goes to another node, and repeats it there until it is accepted. */
    private void pauseAndResume(SweepNode asker) throws Exception {
        isAccepted("pause", () -> asker.highlander.request(Request.pause(KEY).force()));
        if (asker.relay.isPartitioned() || !resume(asker) || asker.relay.cutAt().isPresent()) {
            SweepNode other = asker.relay.cutAt().isPresent() ? node(Part.NEXT) : asker;
            require("a resumption", () -> resume(other));
        }
    }

    private boolean resume(SweepNode asker) throws Exception {
        resumedAt = MachineClock.nanos();
        return isAccepted(
                "resume", () -> asker.highlander.request(Request.resume(KEY).force()));
    }

    private boolean isAccepted(String name, Callable<Receipt> request) throws Exception {
        try {
            log(name + ": " + request.call());
            return true;
        } catch (LocksUnavailableException e) {
            log(name + ": " + e);
            return false;
        }
    }

    /** No bound can begin before a healthy node is there. */
    private long healthySince(long cutAt) throws Exception {
        if (scene != Scene.TAKEOVER) {
            return cutAt;
        }
        join(Part.ASKER);
        return MachineClock.nanos();
    }

    private Result judge(Part victim, long cutAt, Future<?> played) throws Exception {
        SweepNode third = node(Part.ASKER);
        third.claim();
        long bound = bound(victim, third.locks.guarantee().bounds());
        // A request may still stop a copy, and so may the end of a lease that was renewed before the cut.
        await(played::isDone, scene == Scene.PAUSE ? TIMEOUT : cutAt + bound - MachineClock.nanos());
        MachineClock.until(cutAt + SweepSetUp.LEASE.settle());
        long due = Math.max(cutAt, resumedAt) + bound + ALLOWANCE;
        await(() -> healthy().size() >= Copies.KEYS.size(), due + OVERTIME - MachineClock.nanos());
        List<Copy> healthy = healthy();
        List<String> waiting = await(() -> waiting().isEmpty(), due - MachineClock.nanos()) ? List.of() : waiting();
        boolean isClear = waiting.isEmpty() || await(() -> waiting().isEmpty(), OVERTIME);
        long took = healthy.stream()
                .mapToLong(copy -> copy.since() - (copy.key().equals(KEY) ? Math.max(cutAt, resumedAt) : cutAt))
                .max()
                .orElse(0);
        String remark = healthy.size() + " of " + Copies.KEYS.size() + " keys run, the last since "
                + Figures.millis(took) + " ms after the cut; " + waiting.size() + " sessions wait "
                + waiting.stream().distinct().toList();
        if (healthy.size() < Copies.KEYS.size() || !isClear) {
            return new Result(Outcome.STUCK, took, bound, remark);
        }
        boolean isLate = took > bound + ALLOWANCE || !waiting.isEmpty();
        return new Result(isLate ? Outcome.LATE : Outcome.RIGHT, took, bound, remark);
    }

    private long bound(Part victim, Bounds bounds) {
        Duration bound = scene == Scene.MOVE && victim == Part.NEXT
                ? FAILED_MOVE.plus(bounds.takeoverAfter(Mishap.CRASH).orElseThrow())
                : bounds.takeoverAfter(Mishap.PARTITION).orElseThrow();
        return bound.toNanos() + (scene == Scene.MOVE && victim == Part.ASKER ? setUp.readerTimeout() : 0);
    }

    private List<String> waiting() throws SQLException {
        return setUp.waiting(database);
    }

    /** The copies on nodes that can reach the server. */
    private List<Copy> healthy() {
        List<String> cutOff = nodes.stream()
                .filter(node -> node.relay.isPartitioned())
                .map(node -> node.name)
                .toList();
        return copies.running().stream()
                .filter(copy -> !cutOff.contains(copy.node()))
                .toList();
    }

    private long runningOn(Part part) {
        return copies.running().stream()
                .filter(copy -> copy.node().equals(node(part).name))
                .count();
    }

    private SweepNode node(Part part) {
        return nodes.get(List.of(Part.values()).indexOf(part));
    }

    /** The nodes leave in order, so the next trial finds no dead node in this database. */
    private void end() throws IOException {
        log("the trial ends");
        nodes.forEach(node -> node.relay.heal());
        nodes.forEach(SweepNode::withdraw);
        for (SweepNode node : nodes) {
            node.close();
        }
        threads.shutdownNow();
        log("all nodes have left");
    }

    private void require(String what, Callable<Boolean> condition) throws Exception {
        if (!await(condition, TIMEOUT)) {
            throw new DrillException(scene + " has waited in vain for " + what + ".");
        }
    }

    private static boolean await(Callable<Boolean> condition, long nanos) throws Exception {
        long deadline = MachineClock.nanos() + nanos;
        while (!condition.call()) {
            if (MachineClock.nanos() >= deadline) {
                return false;
            }
            pause(LOOK);
        }
        return true;
    }

    private static void pause(long nanos) throws InterruptedException {
        MachineClock.until(MachineClock.nanos() + nanos);
    }

    private void log(String line) {
        log.add((MachineClock.nanos() - began) / 1_000_000 + " ms " + line);
    }
}
