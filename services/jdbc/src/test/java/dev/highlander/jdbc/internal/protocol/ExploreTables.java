package dev.highlander.jdbc.internal.protocol;

import dev.highlander.explore.Numbers;
import dev.highlander.explore.SimJudge;
import dev.highlander.jdbc.internal.protocol.Reply.NodeRow;
import dev.highlander.jdbc.internal.protocol.SimTables.KeyRow;
import dev.highlander.jdbc.internal.protocol.SimTables.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The tables of {@link SimTables}, with numbers for rows, requests and replies. Each statement is executed once, however many
 * states of the world it occurs in.
 */
final class ExploreTables {
    /** The rows after a request, its reply, and whether it has inserted a life that was deleted. */
    record Done(int rows, int reply, boolean enteredAgain) {}

    private record Statement(int rows, int server, int request, int begun, int beat) {}

    /** Numbers for objects, and the names that each of them mentions. */
    static final class Named<T> {
        private final Numbers<T> numbers = new Numbers<>();
        private final List<Set<String>> names = new ArrayList<>();

        int of(T one) {
            int number = numbers.of(one);
            if (number == names.size()) {
                names.add(ExploreImage.namesIn(one));
            }
            return number;
        }

        T get(int number) {
            return numbers.get(number);
        }

        boolean mentions(int number, String name) {
            return names.get(number).contains(name);
        }
    }

    final Named<Request> requests = new Named<>();
    final Named<Reply> replies = new Named<>();
    final Named<State> rows = new Named<>();
    /** The table of nodes, as a take sees it that waits for a lock. */
    final Named<Set<String>> lives = new Named<>();

    private final Map<Statement, Done> statements = new HashMap<>();
    private final Mistakes mistakes;
    private final boolean returns;
    private final boolean listens;

    ExploreTables(Mistakes mistakes, boolean returns, boolean listens) {
        this.mistakes = mistakes;
        this.returns = returns;
        this.listens = listens;
    }

    /** The rows before the first node comes. */
    int first(boolean isNew) {
        return rows.of(new State(
                0,
                Map.of(),
                Map.of(ExploreNode.KEY, new KeyRow(SimTables.NOBODY, 0)),
                isNew ? SimTables.NOBODY : tables(new SimJudge()).incarnation(),
                Set.of()));
    }

    /** The highest token that the rows have. */
    long token(int state) {
        return rows.get(state).keys().get(ExploreNode.KEY).token();
    }

    /**
     * Executes a request.
     *
     * @param server how often a server has started
     * @param begun the lives that a take sees and 1, or 0 if it sees the present ones
     * @param beat the next beat. Beats are only compared for being equal, so one that nobody remembers will do
     */
    Done execute(int state, int server, int request, int begun, int beat) {
        return statements.computeIfAbsent(new Statement(state, server, request, begun, beat), this::execute);
    }

    private Done execute(Statement statement) {
        SimJudge judge = new SimJudge();
        SimTables tables = tables(judge);
        tables.become(rows.get(statement.rows), statement.server);
        Request request = requests.get(statement.request);
        Set<String> seen = statement.begun == 0 ? Set.copyOf(tables.lives()) : lives.get(statement.begun - 1);
        Reply reply = tables.execute(request, seen, 0);
        if (reply instanceof Reply.Keys keys && !listens) {
            reply = new Reply.Keys(keys.tokens()); // the holders decide about no key, and would multiply the states
        }
        State after = tables.state();
        if (request instanceof Request.Beat beat && reply.equals(new Reply.Rows(1))) {
            Map<String, NodeRow> nodes = new HashMap<>(after.nodes());
            NodeRow row = nodes.get(beat.life());
            nodes.put(beat.life(), new NodeRow(row.life(), statement.beat, row.freed(), row.lease()));
            after = new State(0, nodes, after.keys(), after.settled(), after.deleted(), after.terms());
        }
        return new Done(rows.of(after), replies.of(reply), judge.violation().isPresent());
    }

    private SimTables tables(SimJudge judge) {
        return new SimTables(mistakes, returns, ExploreNode.LEASE.nanos(), judge);
    }

    /** The same rows, which only remember those deleted lives. */
    int remember(int state, Predicate<String> deleted) {
        State all = rows.get(state);
        if (all.deleted().stream().allMatch(deleted)) {
            return state;
        }
        Set<String> known = Set.copyOf(all.deleted().stream().filter(deleted).toList());
        return rows.of(new State(0, all.nodes(), all.keys(), all.settled(), known, all.terms()));
    }

    boolean hasRow(int state, String life) {
        return rows.get(state).nodes().containsKey(life);
    }

    /** Whether nobody can see a request, even if it is executed much later. */
    static boolean onlyReads(Request request) {
        return request instanceof Request.ReadServer
                || request instanceof Request.Poll
                || request instanceof Request.CreateAndFindFree // the one key has its row from the start
                || request instanceof Request.Count
                || request instanceof Request.ReadTerms
                || request instanceof Request.ReadOwn;
    }

    /** The life whose row a request depends on, or null if it may do something without one. */
    static String dependsOn(Request request) {
        return request instanceof Request.Beat beat
                ? beat.life()
                : request instanceof Request.Fence fence
                        ? fence.life()
                        : request instanceof Request.Leave leave
                                ? leave.life()
                                : request instanceof Request.Release release ? release.life() : null;
    }
}
