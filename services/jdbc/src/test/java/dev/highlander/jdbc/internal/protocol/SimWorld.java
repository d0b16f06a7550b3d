package dev.highlander.jdbc.internal.protocol;

import dev.highlander.explore.SimClock;
import dev.highlander.explore.SimJudge;
import dev.highlander.jdbc.internal.protocol.SimTables.State;
import dev.highlander.lock.Lease;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Nodes, network and server in one thread and virtual time. One seed decides everything. */
final class SimWorld {
    private static final boolean TRACE = Boolean.getBoolean("sim.trace");
    private static final long MILLI = 1_000_000L;
    private static final Lease LEASE = Lease.DEFAULT;
    private static final long L = LEASE.nanos();

    /** The terms, as key and token, whose children might still run if they had reserved their keys. */
    final Set<String> unended = new HashSet<>();

    private final Random random;
    private final Mistakes mistakes;
    private final Function<Lease, TableRules> rules;
    private final SimJudge judge = new SimJudge();
    private final SimTables tables;
    private final SimRowLocks locks = new SimRowLocks();
    private final SimClock clock = new SimClock(100 * L);
    private final List<SimNode> nodes = new ArrayList<>();
    private final List<String> keys;
    private final boolean returns;
    private final boolean failsOver;
    /** How much goes wrong in this run: some runs are calm, so that nodes get somewhere. */
    private final double trouble;
    /** Whether most nodes listen. Such a world has more deaths, and children that outlive their process. */
    private final boolean listens;

    private final boolean hasRaisedTokens;
    private final SimProcesses processes = new SimProcesses(this);

    private boolean calm;
    private boolean outlasts;
    private boolean deletes;
    private int lastRun;
    private long lastFailover;
    private Slow slow = Slow.BOTH;
    private long slowFrom;
    private long cutFrom;
    private long cutUntil;
    /** Whose network is cut; null for all. */
    private @Nullable SimNode cut;

    private double lossOfRequests;
    /** The server refuses all connections until then. */
    private long downUntil;

    private boolean forbidsStops;
    private final List<String> needlessStops = new ArrayList<>();

    private double portableShare;
    /** The present connection of each portable node. */
    private final Map<SimNode, Link> links = new HashMap<>();

    /** A connection of a portable node (rule 15). */
    private final class Link {
        final String literal = "connection-" + (mistakes.eachConnectionHasItsOwnLiteral() ? nextLife() : 0);
        /** The start of the server that the first request has reached, or 0 before that. */
        private int start;

        boolean reachesServer() {
            start = start == 0 ? tables.starts() : start;
            return start == tables.starts();
        }
    }

    private enum Slow {
        REQUESTS,
        REPLIES,
        BOTH
    }

    SimWorld(long seed, Mistakes mistakes, Function<Lease, TableRules> rules, boolean listens) {
        this.random = new Random(seed * 0x9E3779B97F4A7C15L);
        this.mistakes = mistakes;
        this.rules = rules;
        this.returns = chance(0.2);
        this.failsOver = returns || chance(0.5);
        this.trouble = random.nextDouble();
        this.listens = listens;
        this.keys = chance(listens ? 0.5 : 0.8) ? List.of("a") : List.of("a", "b");
        this.tables = new SimTables(mistakes, returns, L, judge);
        this.hasRaisedTokens = listens && chance(0.3);
        if (hasRaisedTokens) {
            tables.raiseTokens();
        }
    }

    /** Makes nodes release some holds several leases late, like those of runs that have reserved their keys. */
    SimWorld outlasting() {
        outlasts = true;
        return this;
    }

    /** Replaces all faults by deletions of rows. */
    SimWorld deleting() {
        deletes = true;
        return this;
    }

    /** Makes each new node portable with a probability of {@code share}. */
    SimWorld portable(double share) {
        portableShare = share;
        return this;
    }

    /** Gives a portable node a new connection. Requests on the old one may still be executed. */
    void reconnect(SimNode node) {
        links.computeIfPresent(node, (same, old) -> new Link());
    }

    /** Raised tokens may repeat after a failover, so they name no term. */
    boolean checksProofs() {
        return outlasts && tokensRise();
    }

    long releaseDelay() {
        return outlasts && !calm && chance(0.5) ? (long) (random.nextDouble() * 4 * L) : delay();
    }

    /** Lets so many leases pass, or fewer if a rule of all rules is broken. */
    SimJudge run(int leases) {
        int count = 2 + random.nextInt(2);
        for (int i = 0; i < count; i++) {
            nodes.add(null);
            begin(i);
        }
        if (deletes) {
            return deleteRows(leases);
        }
        fault();
        passUntil(now() + leases * L);
        calm = true;
        cutUntil = now();
        passUntil(now() + 8 * L);
        List<String> expected = keys;
        if (keys.size() > 1 && chance(0.5)) {
            trace(() -> "somebody locks the row of the first key for good");
            locks.lock(Set.of(keys.get(0)), Long.MAX_VALUE);
            expected = keys.subList(1, keys.size());
            replaceAllNodes();
        } else if (chance(0.3)) {
            restoreADump();
        } else if (chance(0.5)) {
            haveShortOutages();
        }
        long since = now();
        passUntil(now() + 3 * L);
        expected.forEach(key -> judge.expectRunSince(key, since));
        return judge;
    }

    /** No node starts meanwhile, and each has seen the keys held: see rule 16. */
    private SimJudge deleteRows(int leases) {
        calm = true;
        passUntil(now() + 4 * L);
        tables.stopRaisingTokens();
        for (int round = 0; round < leases / 12; round++) {
            passUntil(now() + (long) (random.nextDouble() * L));
            if (chance(0.3)) {
                nodes.get(random.nextInt(nodes.size())).freeze((long) (random.nextDouble() * L / 2), false);
            }
            State all = tables.state();
            String settled = chance(0.3) ? SimTables.NOBODY : all.settled();
            tables.restore(
                    new State(now(), someOf(all.nodes()), someOf(all.keys()), settled, all.deleted(), all.terms()));
            trace(() -> "a person leaves only " + tables.state());
            if (nodes.size() == 2 && chance(0.5)) {
                deleteEachNewTerm();
            }
            passUntil(now() + 7 * L);
            long since = now();
            passUntil(now() + 4 * L);
            keys.forEach(key -> judge.expectRunSince(key, since));
        }
        return judge;
    }

    /** An impatient person is quicker than a poll. With a third node, the one that does not make the row anew might miss that. */
    private void deleteEachNewTerm() {
        for (long end = now() + 10 * L; now() < end && judge.violation().isEmpty(); passUntil(now() + L / 20)) {
            State all = tables.state();
            if (all.keys().values().stream().anyMatch(row -> row.token() != 0)) {
                tables.restore(new State(now(), all.nodes(), Map.of(), all.settled(), all.deleted(), all.terms()));
            }
        }
    }

    private <T> Map<String, T> someOf(Map<String, T> rows) {
        double share = random.nextInt(3) / 2.0;
        Map<String, T> left = new TreeMap<>(rows);
        left.keySet().removeIf(any -> chance(share));
        return left;
    }

    /** Two outages in a row that keep all rows. Each lasts for up to 0.3 leases by the fastest clock. */
    private void haveShortOutages() {
        forbidsStops = true;
        for (int i = 0; i < 2; i++) {
            downUntil = now() + (long) (random.nextDouble() * 0.3 / 1.1 * L);
            if (chance(0.8) && (i == 0 || !returns)) {
                passUntil(downUntil);
                tables.failOver(now(), 0);
            }
            passUntil(downUntil + L / 3);
        }
        passUntil(now() + L);
    }

    /** A node has lost a hold, or has confirmed it only after the stop of a real child would have begun. */
    void mustStop(String node) {
        if (forbidsStops) {
            needlessStops.add(node);
        }
    }

    /** The nodes whose children a short outage has stopped. No mutant counts as caught for that. */
    List<String> needlessStops() {
        return needlessStops;
    }

    /** Strikes a node in the middle of its move, or the server for a second time. */
    private void disturbMove(SimNode node) {
        if (chance(0.3)) {
            kill(node);
        } else if (chance(0.5)) {
            node.freeze((long) (random.nextDouble() * 2 * L), false);
        } else if (failsOver && !returns) {
            failOver();
        }
    }

    private void replaceAllNodes() {
        for (int place = 0; place < nodes.size(); place++) {
            nodes.get(place).die();
            begin(place);
        }
        passUntil(now() + 6 * L);
    }

    /** The server keeps its name. Each node has sent a heartbeat since the dump, and no new node starts: see rule 10. */
    private void restoreADump() {
        State dump = tables.state();
        boolean isOlderThanAllRuns = chance(0.3);
        passUntil(now() + (long) ((0.3 + 3 * random.nextDouble()) * L));
        trace(() -> "a dump is restored");
        nodes.stream().filter(node -> links.containsKey(node) && chance(0.5)).forEach(this::reconnect);
        tables.restore(isOlderThanAllRuns ? new State(0, Map.of(), dump.keys(), dump.settled(), Set.of()) : dump);
        passUntil(now() + 4 * L);
    }

    private void passUntil(long end) {
        clock.passUntil(end, () -> judge.violation().isPresent());
    }

    private void begin(int place) {
        double rate = chance(0.7) ? (place == 0 ? 0.9 : 1.1) : 0.9 + random.nextDouble() * 0.2;
        long wallOffset = (long) ((random.nextDouble() - 0.5) * L / 2);
        List<SimNode.Kind> kinds = List.of(SimNode.Kind.values());
        SimNode.Kind kind = listens ? kinds.get(random.nextInt(kinds.size())) : SimNode.Kind.DOES_NOT_LISTEN;
        SimNode node = new SimNode(this, "n" + place, rate, wallOffset, rules.apply(LEASE), keys, kind);
        nodes.set(place, node);
        if (portableShare > 0 && chance(portableShare)) {
            links.put(node, new Link());
        }
        at(now() + random.nextInt(2000) * MILLI, node::start);
    }

    private void fault() {
        if (calm) {
            return;
        }
        at(now() + (long) ((0.2 + 3 * random.nextDouble()) * L / (0.2 + trouble)), this::fault);
        int place = random.nextInt(nodes.size());
        SimNode node = nodes.get(place);
        double which = random.nextDouble();
        long length = (long) (random.nextDouble() * 3 * L);
        if (listens && chance(0.4)) {
            kill(node);
        } else if (which < 0.25) {
            node.freeze(length, chance(0.3));
        } else if (which < 0.3) {
            node.die();
            begin(place);
        } else if (which < 0.4) {
            node.close();
            begin(place);
        } else if (which < 0.45) {
            List<String> rows = Stream.concat(
                            keys.stream(), tables.lives().stream().sorted())
                    .toList();
            String row = rows.get(random.nextInt(rows.size()));
            locks.lock(Set.of(row), now() + length);
            trace(() -> "somebody locks the row " + row + " for " + length / MILLI + " ms");
        } else if (which < 0.72) {
            slow = Slow.values()[random.nextInt(3)];
            slowFrom = now();
            cutFrom = now() + (long) (random.nextDouble() * L / 2);
            cutUntil = cutFrom + length;
            cut = chance(0.7) ? node : null;
            lossOfRequests = chance(0.7) ? 1 : 0.7;
            trace(() -> "the network is slow for " + (cutFrom - now()) / MILLI + " ms, then cut for " + length / MILLI
                    + " ms");
        } else if (failsOver && now() - lastFailover > (returns ? 2 * L : 0)) {
            failOver();
        } else {
            goDown();
        }
    }

    private void goDown() {
        downUntil = now() + (long) (random.nextDouble() * 0.8 * L);
        trace(() -> "connections are reset and refused for " + (downUntil - now()) / MILLI + " ms");
    }

    private void failOver() {
        if (chance(0.3)) {
            goDown();
        }
        lastFailover = now();
        long lost = chance(0.3) ? 0 : (long) (random.nextDouble() * L);
        tables.failOver(now(), lost);
        trace(() -> "failover to " + tables.incarnation() + ", without the last " + lost / MILLI + " ms");
        if (listens && chance(0.7)) { // a certificate then comes during the first wait
            SimNode node = nodes.get(random.nextInt(nodes.size()));
            at(now() + (long) ((0.2 + 0.3 * random.nextDouble()) * L), () -> kill(node));
        }
    }

    /** Kills a node or its guard. A failover may follow, which loses the takeover. */
    private void kill(SimNode node) {
        int place = nodes.indexOf(node);
        if (calm || place < 0 || (chance(0.3) && node.killGuard())) {
            return;
        }
        node.die();
        begin(place);
        if (failsOver && !returns && chance(0.3)) {
            at(now() + (long) (random.nextDouble() * L / 2), () -> {
                if (!calm) {
                    failOver();
                }
            });
        }
    }

    /** Deaths are most dangerous while a term begins, so they are frequent then. */
    private void mayKillSoon(SimNode node) {
        if (chance(0.4 * trouble)) {
            at(now() + (chance(0.5) ? delay() : (long) (random.nextDouble() * L / 2)), () -> kill(node));
        }
    }

    void at(long time, Runnable what) {
        clock.at(time, what);
    }

    /** Has a request executed, now or much later, and brings its reply, if none of both is lost. */
    void send(SimNode node, Request request, Consumer<Reply> reply) {
        if (listens && request instanceof Request.Take) {
            mayKillSoon(node);
        } else if (request instanceof Request.Announce && !calm && chance(0.1)) {
            at(now(), node::killGuard);
        } else if (request instanceof Request.ReadOwn && node.isInterrupted() && !calm && chance(0.2)) {
            at(now() + 3 * delay(), () -> disturbMove(node));
        }
        boolean isCut = isCut(node);
        if (isCut && chance(lossOfRequests)) {
            return;
        }
        Link link = links.get(node);
        Consumer<Reply> answer = result -> {
            if (link != null
                    && link == links.get(node)
                    && (result instanceof Reply.None || (!calm && chance(0.01 * trouble)))) {
                reconnect(node);
            }
            trace(() -> tables.incarnation() + ": " + request + " -> " + result);
            if (!isCut) {
                at(now() + trip(Slow.REPLIES), () -> reply.accept(result));
            }
        };
        at(now() + trip(Slow.REQUESTS), () -> {
            Set<String> runs = tables.lives();
            boolean isSlow = !calm && chance(0.1 * trouble);
            at(
                    now() + (isSlow ? (long) (random.nextDouble() * 2 * L) : 0),
                    () -> execute(node, link, request, runs, now(), answer));
        });
    }

    private boolean isCut(SimNode node) {
        return now() >= cutFrom && now() < cutUntil && (cut == null || cut == node);
    }

    /** {@code runs} are those that the statement saw at its begin. It has waited for row locks since {@code since}. */
    private void execute(
            SimNode node, @Nullable Link link, Request request, Set<String> runs, long since, Consumer<Reply> answer) {
        if (now() < downUntil || (link != null && !link.reachesServer())) {
            answer.accept(new Reply.None());
        } else if (request instanceof Request.ReadOwn own && node.isInterrupted() && !calm && chance(0.1)) {
            answer.accept(tables.readOnFormerServer(own));
        } else if (request instanceof Request.Release && node.isInterrupted() && !calm && chance(0.3)) {
            answer.accept(new Reply.Rows(0)); // from the former server
        } else if (locks.blocks(request, now())) {
            if (now() - since > L) {
                judge.violated("a request that was given up still waits on the server: " + request);
            } else if (now() > since && mistakes.serverEndsAWaitForALock()) {
                answer.accept(new Reply.Refused());
            } else {
                at(now() + L / 10, () -> execute(node, link, request, runs, since, answer));
            }
        } else if (mistakes.statementCommitsByItself()
                || !(request instanceof Request.Take || request instanceof Request.Release)) {
            Reply reply = tables.execute(request, runs, now(), link == null ? null : link.literal);
            if (request instanceof Request.Beat beat && beat.lowestBeat() == 0 && reply.equals(new Reply.Rows(1))) {
                arrived(beat.life());
            }
            answer.accept(reply);
        } else {
            Set<String> rows = SimRowLocks.rowsOf(request);
            locks.lock(rows, Long.MAX_VALUE);
            at(now() + 2 * delay(), () -> {
                if (!isCut(node)) { // or the commit never comes
                    locks.unlock(rows);
                    answer.accept(tables.execute(request, runs, now()));
                }
            });
        }
    }

    /** After the first heartbeat of a life on a server, other nodes trust the tokens of its keys. */
    private void arrived(String life) {
        if (!listens) { // tokens may fall in the other worlds
            tables.keysOf(life).forEach(judge::showsAsLatest);
        }
    }

    /** One way through the network: quick, slow but still in time, or much too late. */
    private long trip(Slow direction) {
        if (now() >= slowFrom && now() < cutFrom && (slow == direction || slow == Slow.BOTH)) {
            return (long) (random.nextDouble() * 0.3 * L);
        }
        return !calm && chance(0.05 * trouble) ? (long) (random.nextDouble() * 3 * L) : delay();
    }

    /** Says what happens, where {@code -Dsim.trace=true} asks for it. */
    void trace(Supplier<String> what) {
        if (TRACE) {
            System.out.printf("%9.3f %s%n", (now() - 100 * L) / 1e9, what.get());
        }
    }

    boolean chance(double of) {
        return random.nextDouble() < of;
    }

    /** A moment: a trip over the network, or until a thread runs. */
    long delay() {
        return (1 + random.nextInt(20)) * MILLI;
    }

    /** How long a node takes from the grant to the start of the child. */
    long startDelay() {
        return chance(0.1) ? (long) (random.nextDouble() * 1.5 * L) : delay();
    }

    /** How long a child runs if nobody stops it. */
    long term() {
        return (long) (random.nextDouble() * (chance(0.5) ? L : 20 * L));
    }

    int nextLife() {
        return ++lastRun;
    }

    long now() {
        return clock.now();
    }

    long lease() {
        return L;
    }

    /** Raised tokens may fall after a failover, as the guarantee says. */
    boolean tokensRise() {
        return !hasRaisedTokens;
    }

    int certified() {
        return tables.certified();
    }

    List<SimNode> nodes() {
        return nodes;
    }

    SimProcesses processes() {
        return processes;
    }

    SimJudge judge() {
        return judge;
    }

    Mistakes mistakes() {
        return mistakes;
    }
}
