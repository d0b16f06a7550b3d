package dev.highlander.jdbc.internal.protocol;

import dev.highlander.explore.NodeTable;
import dev.highlander.explore.Search;
import dev.highlander.jdbc.internal.protocol.ExploreNode.Input;
import dev.highlander.jdbc.internal.protocol.ExploreNode.Kind;
import dev.highlander.jdbc.internal.protocol.ExploreNode.Output;
import dev.highlander.jdbc.internal.protocol.SimTables.State;
import dev.highlander.lock.Lease;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Two nodes with one key, the tables, and all that can happen next. Time passes when no node has anything left to do.
 *
 * <p>A request is executed at any time, and its reply comes at once, unless one of the two is late. Some requests are executed
 * at once, see {@link #urgent}. Whatever is late may come at any later time or never.
 */
@SuppressWarnings("EnumOrdinal") // A way consists of numbers.
final class ExploreWorld implements Search.World<int[]> {
    /** All that can happen. Tests check that each of them does. */
    enum Move {
        TIME_PASSES,
        EXECUTES,
        EXECUTES_LATE,
        EXECUTES_FOR_NOBODY,
        REPLIES_LATE,
        TICKS,
        CHILD_STARTS,
        CHILD_ENDS,
        THAWS,
        BEGINS,
        IS_CONNECTED_AGAIN,
        FAILS_OVER,
        HEARS_OF_A_DEATH,
        // Faults, and what is asked of a node.
        REQUEST_IS_LATE,
        REPLY_IS_LATE,
        UNDOES,
        /** The present request and all later ones are lost. */
        IS_CUT_OFF,
        /** The present request is executed. Its reply and all later requests are lost. */
        IS_CUT_OFF_FROM_THE_REPLY,
        FREEZES,
        IS_SUSPENDED,
        DIES,
        CHILD_IS_DONE,
        CLOSES,
        RESTARTS,
        /** From now on the standby receives nothing. It may take over at any time. */
        STANDBY_FALLS_BEHIND;

        static final Set<Move> FAULTS = EnumSet.range(REQUEST_IS_LATE, STANDBY_FALLS_BEHIND);
    }

    /** How it begins, and what may differ. */
    enum Way {
        /** The first node's clocks are 10 % slow, and the second one's 10 % fast. */
        CLOCKS_DRIFT,
        /** Nobody has waited in this database yet. */
        NEW_DATABASE,
        /** Two servers take turns, so that their names come back. */
        NAMES_COME_BACK,
        /** The nodes use certificates of death, which come at any time after a death, or never. */
        NODES_LISTEN,
        /** If nothing is wrong for two and a half leases, some child must run. */
        SOMEBODY_MUST_RUN
    }

    /**
     * The limits of an exploration.
     *
     * @param faults how many things may go wrong, or be asked of a node, together
     * @param kinds which of them
     * @param terms the highest token. A take with a higher one is not executed
     * @param ways how it begins, and what may differ
     */
    record Config(int faults, Set<Move> kinds, int terms, Set<Way> ways) {
        @Override
        public String toString() {
            return faults + (faults == 1 ? " fault of " : " faults of ")
                    + (kinds.equals(Move.FAULTS) ? "every kind" : kinds) + ", " + terms + " terms"
                    + (ways.isEmpty() ? "" : ", " + ways);
        }
    }

    private record View(
            boolean child,
            boolean tree,
            boolean aboutToStart,
            boolean due,
            boolean closes,
            boolean finished,
            String process,
            String watched,
            Set<String> names) {}

    /**
     * How long a way goes on while nothing of note happens: two and a half leases. That is longer than each wait of the
     * protocol.
     */
    private static final int MAX_QUIET = 10;

    private static final int COUNT = 2;

    // The state of the world.
    private static final int ROWS = 0;
    private static final int STANDBY = 1; // its rows, and 1
    private static final int SERVER = 2; // how often one has started
    private static final int FAULTS = 3;
    private static final int TOKEN = 4; // the highest that ever ran
    private static final int RAN = 5; // the node that ran it, and 1
    private static final int QUIET = 6; // for how long nothing of note has happened
    private static final int NODES = 7;
    // For each node.
    private static final int LOCAL = 0;
    private static final int MODE = 1;
    private static final int PHASE = 2; // of its request
    private static final int REQUEST = 3;
    private static final int WITH = 4; // the reply on its way, or the runs that a late take sees, and 1
    private static final int WORDS = 5;
    /** For each fault a request that nobody waits for, and 1, and what it sees. */
    private static final int GHOSTS = NODES + COUNT * WORDS;

    private static final int DOWN = 0;
    private static final int UP = 1;
    private static final int FROZEN = 2;
    private static final int SUSPENDED = 3;
    private static final int CUT_OFF = 4;
    private static final int ORPHANED = 5; // the process is dead, and its tree runs on

    private static final int SENT = 1;
    private static final int LATE = 2;
    private static final int ANSWERED = 3;
    private static final int LOST = 4;

    private final Config config;
    private final ExploreTables tables;
    private final boolean somebodyMustRun;
    private final boolean listens;
    private final NodeTable<ExploreNode, Input, Output, View> table;
    private final Map<Move, Long> moves = new EnumMap<>(Move.class);
    private long takeovers;
    private int[] s;
    private String violation;

    ExploreWorld(Config config, Function<Lease, TableRules> rules, Mistakes mistakes) {
        this.config = config;
        this.somebodyMustRun = config.ways.contains(Way.SOMEBODY_MUST_RUN);
        this.listens = config.ways.contains(Way.NODES_LISTEN);
        this.tables = new ExploreTables(mistakes, config.ways.contains(Way.NAMES_COME_BACK), listens);
        this.table =
                new NodeTable<>(new Nodes(config.ways.contains(Way.CLOCKS_DRIFT), listens, rules, mistakes), COUNT);
        for (Move move : Move.values()) {
            moves.put(move, 0L);
        }
    }

    private record Nodes(boolean drift, boolean listens, Function<Lease, TableRules> rules, Mistakes mistakes)
            implements NodeTable.Model<ExploreNode, Input, Output, View> {
        @Override
        public ExploreNode create(int first) {
            int percent = !drift ? 100 : first == 0 ? 90 : 110;
            return new ExploreNode(first, percent, listens, rules.apply(ExploreNode.LEASE), mistakes);
        }

        @Override
        public Output on(ExploreNode node, Input event) {
            return node.on(event);
        }

        @Override
        public View view(ExploreNode node) {
            return new View(
                    node.hasChild(),
                    node.hasTree(),
                    node.isAboutToStart(),
                    node.isDue(),
                    node.closes(),
                    node.isFinished(),
                    node.process(),
                    node.watched(),
                    ExploreImage.namesIn(node));
        }

        @Override
        public byte[] image(ExploreNode node) {
            return ExploreImage.of(node);
        }
    }

    int nodeStates() {
        return table.size();
    }

    /** How many of the ways start a child on another node than the last one. */
    long takeovers() {
        return takeovers;
    }

    /** How many of the ways are of each kind. */
    Map<Move, Long> moves() {
        return moves;
    }

    @Override
    public long print(int[] state) {
        return Search.print(state);
    }

    @Override
    public int[] first() {
        s = new int[GHOSTS + 2 * config.faults];
        s[SERVER] = 1;
        s[FAULTS] = config.faults;
        s[ROWS] = tables.first(config.ways.contains(Way.NEW_DATABASE));
        for (int node = 0; node < COUNT; node++) {
            begin(node);
        }
        return s;
    }

    private static int at(int node, int word) {
        return NODES + WORDS * node + word;
    }

    private View view(int node) {
        return table.view(s[at(node, LOCAL)]);
    }

    private Request request(int node) {
        return s[at(node, PHASE)] == 0 ? null : tables.requests.get(s[at(node, REQUEST)]);
    }

    private boolean isAwake(int node) {
        return s[at(node, MODE)] == UP || s[at(node, MODE)] == CUT_OFF;
    }

    private boolean lives(int node, String process) {
        return s[at(node, MODE)] != ORPHANED && view(node).process.equals(process);
    }

    private boolean runsChild(int node) {
        return (isAwake(node) || s[at(node, MODE)] == ORPHANED) && view(node).child;
    }

    /** Whether a child runs there, or may start soon. */
    private boolean isBusy(int node) {
        return view(node).child || view(node).aboutToStart || request(node) instanceof Request.Take;
    }

    // The following methods make each move.

    @Override
    public void next(int[] from, Search.Next<int[]> next) {
        s = from;
        if (isOver()) {
            return;
        }
        int urgent = urgent();
        if (urgent >= 0) {
            boolean _ = goOn(urgent, from, next);
            return;
        }
        boolean isQuiet = true;
        for (int node = 0; node < COUNT; node++) {
            if (from[at(node, PHASE)] == LATE) {
                go(Move.EXECUTES_LATE, node, from, next);
            }
            switch (from[at(node, MODE)]) {
                case DOWN -> go(Move.BEGINS, node, from, next);
                case FROZEN, SUSPENDED -> go(Move.THAWS, node, from, next);
                case ORPHANED -> {}
                default -> isQuiet &= goOn(node, from, next);
            }
        }
        for (int ghost = GHOSTS; ghost < from.length && from[ghost] != 0; ghost += 2) {
            go(Move.EXECUTES_FOR_NOBODY, ghost, from, next);
        }
        go(Move.RESTARTS, 0, from, next);
        go(from[STANDBY] == 0 ? Move.STANDBY_FALLS_BEHIND : Move.FAILS_OVER, 0, from, next);
        if (isQuiet && from[QUIET] < MAX_QUIET) {
            go(Move.TIME_PASSES, 0, from, next);
        }
    }

    /** Whether the child of the last term was started, there is no other one, and none can start. */
    private boolean isOver() {
        return s[TOKEN] >= config.terms && !(isBusy(0) && isBusy(1));
    }

    /**
     * The node whose turn it is, or -1 if every order has to be tried. Children start at once, and heartbeats come before polls,
     * since that leaves the least time from a beat to the fence. For the other requests here, a delay changes nothing that
     * a late request does not.
     */
    private int urgent() {
        int polls = -1;
        for (int node = 0; node < COUNT; node++) {
            if (!isAwake(node)) {
                continue;
            }
            Request request = s[at(node, PHASE)] == SENT ? request(node) : null;
            if (view(node).aboutToStart
                    || request instanceof Request.Beat
                    || request instanceof Request.ReadServer
                    || request instanceof Request.Enter
                    || request instanceof Request.Count
                    || request instanceof Request.ReadTerms
                    || request instanceof Request.ReadOwn) {
                return node;
            }
            polls = polls < 0 && request instanceof Request.Poll ? node : polls;
        }
        return polls;
    }

    /** Returns whether the node has nothing left to do. */
    private boolean goOn(int node, int[] from, Search.Next<int[]> next) {
        s = from;
        View view = view(node);
        boolean isBusy = isBusy(node);
        boolean watchesTheDead = view.watched != null && !lives(0, view.watched) && !lives(1, view.watched);
        int phase = from[at(node, PHASE)];
        if (watchesTheDead) {
            go(Move.HEARS_OF_A_DEATH, node, from, next);
        }
        if (phase == SENT) {
            go(Move.EXECUTES, node, from, next);
            go(Move.REQUEST_IS_LATE, node, from, next);
            go(Move.REPLY_IS_LATE, node, from, next);
            go(Move.UNDOES, node, from, next);
            go(Move.IS_CUT_OFF, node, from, next);
            go(Move.IS_CUT_OFF_FROM_THE_REPLY, node, from, next);
        } else if (phase == ANSWERED) {
            go(Move.REPLIES_LATE, node, from, next);
        }
        if (from[at(node, MODE)] == CUT_OFF) {
            go(Move.IS_CONNECTED_AGAIN, node, from, next);
        }
        if (view.aboutToStart) {
            go(Move.CHILD_STARTS, node, from, next);
        }
        if (view.due) {
            go(Move.TICKS, node, from, next);
        }
        if (view.child) {
            go(view.closes ? Move.CHILD_ENDS : Move.CHILD_IS_DONE, node, from, next);
        }
        if (isBusy) {
            go(Move.FREEZES, node, from, next);
            go(Move.IS_SUSPENDED, node, from, next);
            go(Move.DIES, node, from, next);
        }
        if (!view.closes) {
            go(Move.CLOSES, node, from, next);
        }
        return phase != SENT && !view.aboutToStart && !view.due;
    }

    private void go(Move move, int who, int[] from, Search.Next<int[]> next) {
        boolean isFault = Move.FAULTS.contains(move);
        if (isFault && (from[FAULTS] == 0 || !config.kinds.contains(move))) {
            return;
        }
        s = Arrays.copyOf(from, from.length);
        violation = null;
        s[FAULTS] -= isFault ? 1 : 0;
        if (isBeyondTheEnd(move, who)) {
            return;
        }
        make(move, who);
        if (move != Move.EXECUTES && move != Move.TICKS && move != Move.TIME_PASSES) {
            s[QUIET] = 0;
        }
        forget();
        judge();
        moves.merge(move, 1L, Long::sum);
        next.is((move.ordinal() << 8) | who, s, violation);
    }

    /** Whether a take is to be executed that has a higher token than the last. */
    private boolean isBeyondTheEnd(Move move, int who) {
        Request request = switch (move) {
            case EXECUTES, EXECUTES_LATE, REPLY_IS_LATE, IS_CUT_OFF_FROM_THE_REPLY -> request(who);
            case EXECUTES_FOR_NOBODY -> tables.requests.get(s[who] - 1);
            default -> null;
        };
        return request instanceof Request.Take take
                && take.keys().get(ExploreNode.KEY).next() > config.terms;
    }

    private void make(Move move, int who) {
        switch (move) {
            case TIME_PASSES -> {
                s[QUIET]++;
                for (int node = 0; node < COUNT; node++) {
                    switch (s[at(node, MODE)]) {
                        case UP, CUT_OFF -> happens(node, Kind.TIME_PASSES);
                        case FROZEN -> happens(node, Kind.TIME_PASSES_WHILE_FROZEN);
                        case SUSPENDED -> happens(node, Kind.TIME_PASSES_WHILE_SUSPENDED);
                        case ORPHANED -> {
                            happens(node, Kind.TIME_PASSES_AFTER_THE_DEATH);
                            if (!view(node).child) {
                                end(node);
                            }
                        }
                        default -> {}
                    }
                }
            }
            case EXECUTES -> replied(who, execute(s[at(who, REQUEST)], 0));
            case EXECUTES_LATE, REPLY_IS_LATE -> {
                s[at(who, WITH)] = execute(s[at(who, REQUEST)], s[at(who, WITH)]);
                s[at(who, PHASE)] = ANSWERED;
            }
            case EXECUTES_FOR_NOBODY -> {
                int _ = execute(s[who] - 1, s[who + 1]);
                System.arraycopy(s, who + 2, s, who, s.length - who - 2);
                Arrays.fill(s, s.length - 2, s.length, 0);
            }
            case REPLIES_LATE -> replied(who, s[at(who, WITH)]);
            case UNDOES -> replied(who, tables.replies.of(new Reply.Undone()));
            case REQUEST_IS_LATE -> late(who);
            case IS_CUT_OFF, IS_CUT_OFF_FROM_THE_REPLY -> {
                if (move == Move.IS_CUT_OFF_FROM_THE_REPLY) {
                    int _ = execute(s[at(who, REQUEST)], 0);
                }
                s[at(who, PHASE)] = LOST;
                s[at(who, MODE)] = CUT_OFF;
            }
            case IS_CONNECTED_AGAIN -> s[at(who, MODE)] = UP;
            case TICKS -> happens(who, Kind.TICKS);
            case CHILD_STARTS -> happens(who, Kind.CHILD_STARTS);
            case CHILD_ENDS, CHILD_IS_DONE -> happens(who, Kind.CHILD_ENDS);
            case CLOSES -> happens(who, Kind.CLOSES);
            case FREEZES, IS_SUSPENDED -> {
                late(who);
                s[at(who, MODE)] = move == Move.FREEZES ? FROZEN : SUSPENDED;
            }
            case THAWS -> {
                s[at(who, MODE)] = UP;
                happens(who, Kind.THAWS);
            }
            case DIES -> {
                late(who);
                if (view(who).tree) {
                    hangUp(who);
                    s[at(who, MODE)] = ORPHANED;
                } else {
                    end(who);
                }
            }
            case HEARS_OF_A_DEATH -> happens(who, Kind.HEARS_OF_A_DEATH);
            case BEGINS -> begin(who);
            case RESTARTS -> s[SERVER]++;
            case STANDBY_FALLS_BEHIND -> s[STANDBY] = s[ROWS] + 1;
            case FAILS_OVER -> {
                s[SERVER]++;
                s[ROWS] = s[STANDBY] - 1;
                s[STANDBY] = 0;
            }
        }
    }

    // Nodes.

    private void begin(int node) {
        s[at(node, MODE)] = UP;
        s[at(node, LOCAL)] = node;
        int process = 0;
        while (listens && isMentioned(ExploreNode.processId(node, process), true)) {
            process++;
        }
        happens(node, new Input(Kind.BEGINS, clock(), null, process));
    }

    private void end(int node) {
        hangUp(node);
        s[at(node, MODE)] = DOWN;
        s[at(node, LOCAL)] = node;
    }

    private void replied(int node, int reply) {
        int life = 0;
        if (request(node) instanceof Request.ReadServer) {
            while (isMentioned(ExploreNode.runId(node, life), true)) {
                life++;
            }
            forget();
        }
        answered(node);
        happens(node, new Input(Kind.REPLIED, clock(), tables.replies.get(reply), life));
    }

    private void happens(int node, Kind kind) {
        happens(node, new Input(kind, clock(), null, 0));
    }

    /** It exceeds all tokens that ever ran, which matters where the rows have forgotten some. */
    private int clock() {
        return tables.token(s[ROWS]) < s[TOKEN] ? s[TOKEN] + 1 : 0;
    }

    private void happens(int node, Input input) {
        NodeTable.Step<Output> step = table.step(s[at(node, LOCAL)], input);
        s[at(node, LOCAL)] = step.next();
        Output did = step.output();
        if (did.hungUp()) {
            hangUp(node);
        }
        if (did.request() != null) {
            s[at(node, PHASE)] = s[at(node, MODE)] == CUT_OFF ? LOST : SENT;
            s[at(node, REQUEST)] = tables.requests.of(did.request());
        }
        if (did.started() != 0) {
            if (did.started() <= s[TOKEN]) {
                violated("the token fell from " + s[TOKEN] + " to " + did.started());
            }
            takeovers += s[RAN] != 0 && s[RAN] != node + 1 ? 1 : 0;
            s[TOKEN] = (int) did.started();
            s[RAN] = node + 1;
        }
        if (view(node).finished) {
            end(node);
        }
    }

    // Requests.

    private void late(int node) {
        if (s[at(node, PHASE)] == SENT) {
            s[at(node, PHASE)] = LATE;
            if (request(node) instanceof Request.Take) {
                State present = tables.rows.get(s[ROWS]);
                s[at(node, WITH)] = tables.lives.of(Set.copyOf(present.nodes().keySet())) + 1;
            }
        }
    }

    private void answered(int node) {
        s[at(node, PHASE)] = 0;
        s[at(node, REQUEST)] = 0;
        s[at(node, WITH)] = 0;
    }

    /** Nobody waits for the reply any more, but the request may still be executed. */
    private void hangUp(int node) {
        if (s[at(node, PHASE)] == LATE && !ExploreTables.onlyReads(request(node))) {
            int ghost = GHOSTS;
            while (s[ghost] != 0) {
                ghost += 2;
            }
            s[ghost] = s[at(node, REQUEST)] + 1;
            s[ghost + 1] = s[at(node, WITH)];
        }
        answered(node);
    }

    /** Returns the reply. */
    private int execute(int request, int begun) {
        int beat = 0;
        if (tables.requests.get(request) instanceof Request.Beat one) {
            while (isMentioned(ExploreImage.beat(one.life(), beat), false)) {
                beat++;
            }
        }
        ExploreTables.Done done = tables.execute(s[ROWS], s[SERVER], request, begun, beat);
        s[ROWS] = done.rows();
        if (done.enteredAgain()) {
            violated("a run that was deleted has its row again");
        }
        return done.reply();
    }

    /** Whether somebody or something knows that name; the present rows only if {@code inRows}. */
    private boolean isMentioned(String name, boolean inRows) {
        boolean is = (inRows && tables.rows.mentions(s[ROWS], name))
                || (s[STANDBY] != 0 && tables.rows.mentions(s[STANDBY] - 1, name));
        for (int node = 0; node < COUNT && !is; node++) {
            int with = s[at(node, WITH)];
            is = switch (s[at(node, PHASE)]) {
                case LATE -> with != 0 && tables.lives.mentions(with - 1, name);
                case ANSWERED -> tables.replies.mentions(with, name);
                default -> false;
            };
            is |= view(node).names.contains(name);
        }
        for (int ghost = GHOSTS; ghost < s.length && s[ghost] != 0 && !is; ghost += 2) {
            int begun = s[ghost + 1];
            is = tables.requests.mentions(s[ghost] - 1, name) || (begun != 0 && tables.lives.mentions(begun - 1, name));
        }
        return is;
    }

    /** Drops what makes no difference any more: deleted runs that nobody knows, and late requests for runs without a row. */
    private void forget() {
        s[ROWS] = tables.remember(s[ROWS], life -> isMentioned(life, false));
        if (s[STANDBY] != 0) {
            return;
        }
        int kept = GHOSTS;
        for (int ghost = GHOSTS; ghost < s.length && s[ghost] != 0; ghost += 2) {
            String life = ExploreTables.dependsOn(tables.requests.get(s[ghost] - 1));
            if (life == null || tables.hasRow(s[ROWS], life)) {
                s[kept] = s[ghost];
                s[kept + 1] = s[ghost + 1];
                kept += 2;
            }
        }
        Arrays.fill(s, kept, s.length, 0);
    }

    // The following methods check what must hold.

    private void violated(String how) {
        violation = violation == null ? how : violation;
    }

    private void judge() {
        boolean first = runsChild(0);
        boolean second = runsChild(1);
        if (first && second) {
            violation = "two run"; // whatever the tokens say
        }
        if (somebodyMustRun && s[QUIET] == MAX_QUIET && !first && !second && isWell()) {
            violated("nobody runs");
        }
    }

    /** Whether a child must run by now: no node is frozen, cut off or about to end, and one is there. */
    private boolean isWell() {
        boolean isThere = false;
        for (int node = 0; node < COUNT; node++) {
            isThere |= s[at(node, MODE)] == UP;
            if (s[at(node, MODE)] != DOWN && (s[at(node, MODE)] != UP || view(node).closes)) {
                return false;
            }
        }
        return isThere;
    }

    // In words.

    /** A move from that state, and the rows after it. */
    String describe(int[] from, int way, int[] to) {
        Move move = Move.values()[way >> 8];
        int who = way & 0xFF;
        String what = who < GHOSTS ? "node " + who + " " + move : move.toString();
        if (who >= GHOSTS) {
            what += " " + tables.requests.get(from[who] - 1);
        } else if (move.name().matches("EXECUTES.*|REPL.*|REQUEST.*|UNDOES|IS_CUT_OFF.*")) {
            what += " " + tables.requests.get(from[at(who, REQUEST)]);
        }
        State after = tables.rows.get(to[ROWS]);
        return what + "; runs " + after.nodes().keySet() + ", " + after.keys().get(ExploreNode.KEY);
    }
}
