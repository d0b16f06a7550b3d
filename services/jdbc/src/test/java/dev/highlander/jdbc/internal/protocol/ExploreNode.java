package dev.highlander.jdbc.internal.protocol;

import dev.highlander.lock.Lease;
import dev.highlander.spi.Moment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A process that wants one key: the real protocol, and a child that uses up all the time that it is allowed. Time passes in
 * steps of a quarter of a lease.
 */
final class ExploreNode {
    static final Lease LEASE = Lease.DEFAULT;
    static final String KEY = "a";

    /** The kinds of events. */
    enum Kind {
        BEGINS,
        TIME_PASSES,
        TIME_PASSES_WHILE_FROZEN,
        TIME_PASSES_WHILE_SUSPENDED,
        TIME_PASSES_AFTER_THE_DEATH,
        THAWS,
        HEARS_OF_A_DEATH,
        TICKS,
        REPLIED,
        CHILD_STARTS,
        CHILD_ENDS,
        CLOSES
    }

    /**
     * An event.
     *
     * @param kind its kind
     * @param clock the wall clock in milliseconds. It only exceeds all tokens that ever ran
     * @param reply the reply that comes, or null
     * @param life the number of a life, or of a process, that nothing mentions
     */
    record Input(Kind kind, int clock, Reply reply, int life) {}

    /**
     * The node's answer to an input.
     *
     * @param hungUp whether it waits no longer for the reply to its request
     * @param request what it sends, or null
     * @param started the token of the child that it starts, or 0
     */
    record Output(boolean hungUp, Request request, long started) {}

    /** A child from its grant on. */
    static final class Child {
        final long hold;
        final String life;
        final long token;
        boolean runs;
        boolean isReleased;
        boolean isTree;
        /** The start of the last lease of a lost hold, or null. */
        Moment lostWith;

        Child(long hold, String life, long token) {
            this.hold = hold;
            this.life = life;
            this.token = token;
        }
    }

    final int place;
    private final long step;
    final TableRules rules;
    private final Mistakes mistakes;
    private final TableProtocol protocol;
    private final Map<String, Moment> trust = new HashMap<>();
    private final List<Child> children = new ArrayList<>();
    private long at = 1000 * LEASE.nanos();
    private long leap;
    private long flight;
    private boolean closes;
    private final boolean listens;
    /** The process that a listening node announces. */
    private String process = "";
    /** The process that this node watches and has heard no certificate for, or null. */
    private String watched;

    // Of the present event.
    private int clock;
    private int nextLife;
    private boolean hungUp;
    private Request request;
    private long started;

    /** Its clocks run at so many percent of true time. A node that listens runs a task and a tree in turns. */
    ExploreNode(int place, int percent, boolean listens, TableRules rules, Mistakes mistakes) {
        this.place = place;
        this.step = LEASE.nanos() / 4 * percent / 100;
        this.rules = rules;
        this.mistakes = mistakes;
        this.protocol = new TableProtocol(rules, () -> runId(place, nextLife), listens ? () -> process : null);
        this.listens = listens;
    }

    /** It begins like a run id, so that the image collects it. */
    static String processId(int place, int number) {
        return runId(place, number) + "-process";
    }

    static String runId(int place, int number) {
        return "run-" + place + "-" + number;
    }

    /** How far its clocks go on in a step. */
    long step() {
        return step;
    }

    Output on(Input input) {
        clock = input.clock;
        nextLife = input.life;
        hungUp = false;
        request = null;
        started = 0;
        switch (input.kind) {
            case BEGINS -> begin(input.life);
            case HEARS_OF_A_DEATH -> {
                String dead = watched;
                watched = null;
                handle(new Event.Certified(dead));
            }
            case TIME_PASSES_AFTER_THE_DEATH -> {
                at += step();
                children.removeIf(child -> at >= deadBy(child));
            }
            case TIME_PASSES -> {
                at += step();
                watch();
                if (isDue()) {
                    handle(new Event.Wake());
                }
            }
            case TIME_PASSES_WHILE_FROZEN -> at += step();
            case TIME_PASSES_WHILE_SUSPENDED -> leap += step();
            case THAWS -> watch();
            case TICKS -> handle(new Event.Wake());
            case REPLIED -> handle(new Event.Replied(flight, input.reply));
            case CHILD_STARTS -> start(children.get(children.size() - 1));
            case CHILD_ENDS -> stop(children.get(0));
            case CLOSES -> {
                closes = true;
                handle(new Event.Close());
            }
        }
        return new Output(hungUp, request, started);
    }

    private void begin(int number) {
        process = listens ? processId(place, number) : "";
        for (long claim = 1; claim <= (listens ? 2 : 1); claim++) {
            boolean isCovered = listens && (!isTree(claim) || !mistakes.announcesOnlyChildrenThatDie());
            handle(new Event.Claim(claim, KEY, KEY, isCovered));
        }
    }

    /** One node begins with its task, and the other one with its tree. */
    private boolean isTree(long claim) {
        return listens && claim == 2 - place;
    }

    /** Beats are only compared for being equal here, and no dump is restored. */
    private static Request withoutLowestBeat(Request request) {
        if (request instanceof Request.Beat beat) {
            return new Request.Beat(beat.life(), beat.incarnation(), 0, Long.MAX_VALUE, beat.freed());
        }
        return request instanceof Request.Take take
                ? new Request.Take(take.life(), take.incarnation(), 0, take.keys())
                : request;
    }

    private void handle(Event event) {
        for (Action action : protocol.on(event, new Moment(at, leap, clock * 1000L))) {
            if (action instanceof Action.Send send) {
                flight = send.number();
                request = withoutLowestBeat(send.request());
                if (request instanceof Request.Take take && !mistakes.startsAfterTheReply()) {
                    Child early =
                            new Child(-1, take.life(), take.keys().get(KEY).next());
                    children.add(early);
                    start(early);
                }
            } else if (action instanceof Action.Disconnect) {
                hungUp = true;
            } else if (action instanceof Action.Trust trusted) {
                trust.put(trusted.life(), trusted.from());
            } else if (action instanceof Action.Grant grant) {
                Child child = new Child(grant.hold(), grant.life(), grant.token());
                child.runs = children.removeIf(early -> early.hold < 0 && early.token == child.token);
                child.isTree = isTree(grant.claim());
                children.add(child);
            } else if (action instanceof Action.Lose lose && mistakes.lostHoldKeepsItsDeadline()) {
                children.stream()
                        .filter(child -> child.hold == lose.hold())
                        .forEach(child -> child.lostWith = trust.get(child.life));
            } else if (action instanceof Action.Watch watch) {
                watched = watch.processes().stream().findFirst().orElse(null);
            }
        }
    }

    /** The end of the lease of a child. */
    long deadBy(Child child) {
        Moment from = child.lostWith == null ? trust.get(child.life) : child.lostWith;
        return from == null ? 0 : from.deadBy(LEASE.nanos(), mistakes.countsWhatTheMachineSlept() ? leap : from.leap());
    }

    private void start(Child child) {
        if (at >= deadBy(child) && mistakes.startsOnlyWhileTheLeaseLasts()) {
            stop(child);
            return;
        }
        child.runs = true;
        started = child.isReleased ? 0 : child.token;
    }

    /** Children are down when their lease ends, and not a moment sooner. */
    private void watch() {
        for (Child child : List.copyOf(children)) {
            if (child.runs && (at >= deadBy(child) || child.isReleased)) {
                stop(child);
            }
        }
    }

    private void stop(Child child) {
        if (child.isReleased) {
            children.remove(child);
            return;
        }
        child.isReleased = true;
        if (mistakes.releasesAfterTheChildIsDown()) {
            child.runs = false;
            if (mistakes.runsNoTokenAgain()) {
                children.remove(child);
            }
        }
        handle(new Event.Release(child.hold));
    }

    // Others see the following of this node.

    long now() {
        return at;
    }

    long leap() {
        return leap;
    }

    boolean hasChild() {
        return children.stream().anyMatch(child -> child.runs);
    }

    /** Whether a child runs that outlives this process until its lease ends. */
    boolean hasTree() {
        return children.stream().anyMatch(child -> child.runs && child.isTree);
    }

    String process() {
        return process;
    }

    String watched() {
        return watched;
    }

    /** Whether a child may start. */
    boolean isAboutToStart() {
        return !children.isEmpty() && !children.get(children.size() - 1).runs;
    }

    boolean isDue() {
        return protocol.wakeAt() <= at;
    }

    boolean closes() {
        return closes;
    }

    boolean isFinished() {
        return protocol.isFinished();
    }
}
