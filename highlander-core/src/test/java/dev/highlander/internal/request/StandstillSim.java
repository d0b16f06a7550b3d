package dev.highlander.internal.request;

import static dev.highlander.internal.request.SimulatedNodes.ANSWER_NANOS;
import static dev.highlander.internal.request.SimulatedNodes.LATENCY;
import static dev.highlander.internal.request.SimulatedNodes.MILLI;
import static dev.highlander.internal.request.SimulatedNodes.SECOND;

import dev.highlander.Standstill;
import dev.highlander.Standstill.Kind;
import dev.highlander.internal.request.SimulatedNodes.Node;
import dev.highlander.internal.request.SimulatedNodes.Store;
import dev.highlander.internal.request.StandstillMessage.Begin;
import dev.highlander.internal.request.StandstillMessage.Change;
import dev.highlander.internal.request.StandstillMessage.End;
import dev.highlander.internal.request.StandstillMessage.Here;
import dev.highlander.internal.request.StandstillMessage.Roll;
import dev.highlander.internal.request.StandstillMessage.Subject;
import dev.highlander.internal.shared.Gossip;
import dev.highlander.internal.shared.NotesInMemory;
import dev.highlander.internal.shared.SharedRecord;
import dev.highlander.internal.shared.Stamp;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/**
 * One run of requests and faults, decided by a seed. It throws an {@link AssertionError} for the first promise that is broken.
 * The judge never looks at stamps: it knows only what each asker and node could have known.
 */
final class StandstillSim implements SimulatedNodes.Watcher {
    /**
     * The time from the last fault until all nodes obey the same. A request may wait for a read that hangs. Then its node sends a
     * digest, and a node without records asks a round later. The second covers the delays of nodes and texts.
     */
    static final long BOUND = StandstillMachine.MAX_READ_NANOS + 2 * Gossip.ROUND_NANOS + SECOND;

    private static final long CALM_AT = 30 * SECOND;
    private static final int QUIET_ROUNDS = 4;
    private static final List<Subject> SUBJECTS =
            List.of(new Subject(Kind.KEY, "relay"), new Subject(Kind.KEY, "mail"), new Subject(Kind.NODE, "web-0"));
    private static final Standstill PAUSE = new Standstill(Kind.KEY, "report", "anna", Instant.EPOCH, false);
    private static final String PAUSE_ID = Subject.of(PAUSE).id();

    /** The lock service and the askers. */
    enum Mode {
        STORE(Store.THERE),
        STORE_UNUSED_BY_SOME(Store.THERE),
        /** Some notes are written by hand without a stamp, or deleted. No text tells of that. */
        STORE_EDITED_BY_HAND(Store.THERE),
        NO_STORE(Store.NONE),
        NO_TABLE(Store.TABLE_MISSING),
        /** A text has the highest version that there is. */
        FORGED_VERSION(Store.NONE),
        /** A hundred nodes connect at once. */
        CROWD(Store.NONE);

        private final Store store;

        Mode(Store store) {
            this.store = store;
        }
    }

    /** The shipped classes, unless a mutant replaces one. */
    interface Parts {
        default Gossip gossip(String id) {
            return new Gossip(id, StandstillRecords::isSpent);
        }

        default StandstillMachine machine(String id, List<String> names, boolean hasNotes, long answerNanos) {
            return new StandstillMachine(new StandstillRecords(names, gossip(id)), hasNotes, answerNanos);
        }

        default NotesInMemory notes() {
            return new NotesInMemory();
        }
    }

    private final Mode mode;
    private final long seed;
    private final SimulatedNodes world;
    private final Random random;
    private final List<SimulatedAsker> askers = new ArrayList<>();
    private final Map<Here, Set<Change>> knowledge = new HashMap<>();
    /** Nodes that have just started. They must know {@link #PAUSE} as soon as they may start a child. */
    private final Set<Node> starting = new HashSet<>();

    private long changedAt;
    private int maxTexts = Integer.MAX_VALUE;

    StandstillSim(Mode mode, long seed, Parts parts) {
        this.mode = mode;
        this.seed = seed;
        this.world = new SimulatedNodes(seed, parts, mode.store, this);
        this.random = world.random;
    }

    /** Returns the time from the last fault until the last change on a node. */
    long run() {
        switch (mode) {
            case FORGED_VERSION -> afterAForgedText();
            case CROWD -> inACrowd();
            default -> {
                return underFaults();
            }
        }
        return 0;
    }

    private long underFaults() {
        startNodes(random.nextInt(2, 6));
        world.calmAt = CALM_AT;
        world.loss = random.nextInt(4) * 0.15;
        for (int i = random.nextInt(9); i > 0; i--) {
            world.at(random.nextLong(CALM_AT), this::request);
        }
        for (int i = random.nextInt(9); i > 0; i--) {
            world.at(random.nextLong(CALM_AT), this::fault);
        }
        world.runUntil(CALM_AT + BOUND);
        SUBJECTS.forEach(this::judge);
        checkQuiet();
        check(changedAt <= CALM_AT + BOUND, "nothing changes after the bound");
        long time = Math.max(0, changedAt - CALM_AT);
        if (mode.store != Store.THERE) {
            startBesideAPause();
        } else if (mode != Mode.STORE_UNUSED_BY_SOME) {
            world.nodes.forEach(node -> node.readsFailUntil = Long.MAX_VALUE); // an outage must revive nothing
            world.runUntil(world.now + StandstillMachine.READ_NANOS + SECOND);
            SUBJECTS.forEach(this::judge);
        }
        return time;
    }

    private void startNodes(int count) {
        for (int i = 0; i < count; i++) {
            world.start("web-" + i);
        }
    }

    private void request() {
        Subject subject = SUBJECTS.get(Math.max(0, random.nextInt(-1, SUBJECTS.size())));
        SimulatedAsker asker = asker(subject);
        if (random.nextInt(3) == 0) {
            asker.diesAt = world.faultEnd(2 * ANSWER_NANOS);
            asker.diesAfterItsWrite = random.nextBoolean();
        }
        asker.ask(() -> {
            SimulatedAsker rival = asker(subject);
            if (!rival.editsByHand && rival.stores && random.nextInt(3) == 0) {
                rival.tell(0);
            }
        });
    }

    private SimulatedAsker asker(Subject subject) {
        boolean stores = mode.store == Store.THERE && (mode != Mode.STORE_UNUSED_BY_SOME || random.nextBoolean());
        boolean editsByHand = mode == Mode.STORE_EDITED_BY_HAND && random.nextBoolean();
        SimulatedAsker asker = new SimulatedAsker(world, knowledge, subject, random.nextBoolean(), stores, editsByHand);
        asker.diesAt = CALM_AT;
        askers.add(asker);
        return asker;
    }

    private void fault() {
        if (world.nodes.isEmpty()) {
            return;
        }
        Node node = world.nodes.get(random.nextInt(world.nodes.size()));
        long end = world.faultEnd(25 * SECOND);
        switch (random.nextInt(7)) {
            case 0 -> node.frozenUntil = end;
            case 1 -> node.cutOff(end);
            case 2 -> node.deafUntil = end;
            case 3 -> node.readsFailUntil = end;
            case 4 -> node.readsHangUntil = end;
            case 5 -> node.readsCrawlUntil = end;
            default -> {
                node.kill();
                world.at(world.faultEnd(10 * SECOND), () -> world.start(node.name));
            }
        }
    }

    @Override
    public void afterStep(Node node) {
        check(world.texts <= maxTexts, "the channel is not flooded");
        Map<String, Standstill> obeys = node.machine.standstills().byId();
        if (!obeys.equals(node.obeys)) {
            node.obeys = obeys;
            changedAt = world.now;
        }
        if (node.isInformed() && starting.remove(node)) {
            check(obeys.containsKey(PAUSE_ID), "a starting node knows the pause before it starts a child");
        }
        Map<Subject, Change> read = new HashMap<>();
        for (Change each : world.writes.subList(0, node.readWrites)) {
            Change earlier = read.put(each.subject(), each);
            check(
                    mode == Mode.STORE_EDITED_BY_HAND || earlier == null || !isObeyed(earlier, node),
                    "nothing revives a stored request whose end the node has read");
        }
        for (Change each : read.values()) {
            check(each instanceof End || isObeyed(each, node), "a stored standstill holds until a read shows its end");
        }
        for (Standstill what : obeys.values()) {
            if (what.kind() == Kind.NODE && !what.lasting()) {
                check(
                        node.heard.stream()
                                .anyMatch(each -> each instanceof Begin begin
                                        && begin.what().kind() == Kind.NODE),
                        "a drain that is not stored binds only a process that heard an asker");
            }
        }
    }

    @Override
    public void beforeAnswer(Node node, Roll roll, Here answer) {
        knowledge.putIfAbsent(answer, node.knewAt.getOrDefault(roll.call(), Set.of()));
        check(
                !answer.trouble().isEmpty() || node.readWrites >= node.writesAt.getOrDefault(roll.call(), 0),
                "a node reads before it answers");
        if (mode == Mode.STORE_EDITED_BY_HAND && answer.trouble().isEmpty()) {
            check(node.obeys.values().stream().allMatch(Standstill::lasting), "a node that can read believes no claim");
        }
        if (mode == Mode.STORE && !world.writes.isEmpty()) {
            Change last = world.writes.get(world.writes.size() - 1);
            if (last instanceof Begin && askerOf(last).lastCall.equals(roll.call()) && concerns(last.subject(), node)) {
                check(node.obeys.containsKey(last.subject().id()), "a node that answers obeys, even if it can't read");
            }
        }
    }

    private void judge(Subject subject) {
        Optional<Change> stored = world.writes.stream()
                .filter(each -> each.subject().equals(subject))
                .reduce((first, second) -> second);
        List<SimulatedAsker> all = askers.stream()
                .filter(each -> each.change.subject().equals(subject))
                .toList();
        for (Node node : world.nodes) {
            Standstill obeyed = node.obeys.get(subject.id());
            if (stored.orElse(null) instanceof Begin begin) {
                check(begin.what().equals(obeyed), "all nodes obey the latest stored request");
            } else if (obeyed != null) {
                SimulatedAsker asker = all.stream()
                        .filter(each -> isObeyed(each.change, node))
                        .findFirst()
                        .orElseThrow();
                check(!asker.stores, "no node obeys a stored request that has ended");
                check(
                        all.stream().noneMatch(each -> survives(each) && overrules(each, asker)),
                        "no node obeys a request that a later one has replaced");
            } else if (concerns(subject, node)) {
                all.forEach(each -> checkEnded(each, all, node));
            }
            check(
                    subject.kind() == Kind.NODE
                            || Optional.ofNullable(obeyed)
                                    .equals(Optional.ofNullable(
                                            world.nodes.get(0).obeys.get(subject.id()))),
                    "all nodes agree");
        }
    }

    /** The node does not obey {@code asker}. That needs a request which may be later: an end, or a drain that it has missed. */
    private void checkEnded(SimulatedAsker asker, List<SimulatedAsker> all, Node node) {
        boolean isDrain = asker.change.subject().kind() == Kind.NODE;
        if (asker.change instanceof Begin
                && !asker.stores
                && (isDrain ? node.heard.contains(asker.change) : survives(asker))) {
            check(
                    all.stream()
                            .filter(each ->
                                    each.change instanceof End || (isDrain && !node.heard.contains(each.change)))
                            .anyMatch(each -> !overrules(asker, each)),
                    "no node ignores a request that stands");
        }
    }

    private static boolean overrules(SimulatedAsker later, SimulatedAsker earlier) {
        return later.follows.contains(earlier.change);
    }

    private boolean survives(SimulatedAsker asker) {
        return world.writes.contains(asker.change)
                || world.nodes.stream().anyMatch(node -> node.heard.contains(asker.change));
    }

    private SimulatedAsker askerOf(Change change) {
        return askers.stream()
                .filter(each -> each.change.equals(change))
                .findFirst()
                .orElseThrow();
    }

    private static boolean isObeyed(Change change, Node node) {
        Standstill obeyed = node.obeys.get(change.subject().id());
        return obeyed != null
                && change instanceof Begin begin
                && begin.what().asker().equals(obeyed.asker());
    }

    private static boolean concerns(Subject subject, Node node) {
        return subject.kind() == Kind.KEY || subject.name().equals(node.name);
    }

    private void checkQuiet() {
        boolean haveRecords = world.nodes.stream().anyMatch(node -> node.machine.remembers());
        int inFirstRound = Math.min(5, world.nodes.size()); // nodes find out in this round which of them speaks
        int before = world.texts;
        world.runUntil(world.now + QUIET_ROUNDS * Gossip.ROUND_NANOS);
        check(world.texts - before <= (haveRecords ? QUIET_ROUNDS + inFirstRound : 0), "nodes that agree are quiet");
    }

    /** Only one node has heard of the pause, or no node hears the first questions. */
    private void startBesideAPause() {
        if (random.nextBoolean()) {
            world.nodes.get(0).receive(stamped(new Begin(PAUSE), 1));
        } else {
            for (Node node : world.nodes) {
                node.receive(stamped(new Begin(PAUSE), 1));
                node.deafUntil = world.now + 340 * MILLI;
            }
        }
        world.runUntil(world.now + 3 * LATENCY);
        startInformed(2);
    }

    private void startInformed(int count) {
        for (int i = 0; i < count; i++) {
            Node node = world.start("web-0");
            starting.add(node);
            afterStep(node);
        }
        world.runUntil(world.now + ANSWER_NANOS + 3 * LATENCY);
        check(starting.isEmpty(), "a starting node waits no longer than the answer time");
    }

    private void afterAForgedText() {
        startNodes(3);
        world.send(stamped(new Begin(PAUSE), Long.MAX_VALUE / 2));
        world.runUntil(2 * SECOND);
        for (boolean begins : List.of(false, true, false)) {
            new SimulatedAsker(world, knowledge, Subject.of(PAUSE), begins, false, false).ask(() -> {});
            world.runUntil(world.now + 3 * SECOND);
            check(
                    world.nodes.stream().allMatch(node -> node.obeys.containsKey(PAUSE_ID) == begins),
                    "a forged version blocks no request");
        }
    }

    /** First all nodes connect without an answer. Then more join them, and want their records. */
    private void inACrowd() {
        maxTexts = 2 * 100;
        startNodes(100);
        world.runUntil(2 * ANSWER_NANOS);
        checkQuiet();
        world.send(stamped(new Begin(PAUSE), 1));
        world.runUntil(world.now + 2 * Gossip.ROUND_NANOS);
        checkQuiet();
        maxTexts = world.texts + 2 * 30;
        startInformed(30);
    }

    private static String stamped(Change change, long version) {
        return new SharedRecord(change.subject().id(), new Stamp(0, version, "z"), StandstillMessage.write(change))
                .text();
    }

    private void check(boolean holds, String promise) {
        if (!holds) {
            throw new AssertionError(mode + ", seed " + seed + ", at " + world.now / MILLI + " ms, after " + world.texts
                    + " texts. Broken: " + promise + ".");
        }
    }
}
