package dev.highlander.cluster.internal.protocol;

import dev.highlander.cluster.internal.protocol.ExploreNode.Input;
import dev.highlander.explore.NodeTable;
import dev.highlander.explore.Numbers;
import dev.highlander.explore.Search;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Explores every order of events for a few nodes with one key. Any node may make a view of any others, and each installs it
 * at any time or never. Nodes freeze and die, messages are delayed, and children end. All other messages arrive at once, in
 * one order. The search is breadth-first, so it finds the shortest way to a violation.
 */
@SuppressWarnings({"EnumOrdinal", "OperatorPrecedence", "ArrayRecordComponent"}) // States are packed into bits.
final class Exploration implements Search.World<Exploration.State> {
    /**
     * The size of an exploration.
     *
     * @param nodes how many nodes are in the first view
     * @param spares how many more nodes may come
     * @param quorum the quorum of the cluster
     * @param steps the length, in halves of a lease
     * @param views how many further views are made
     * @param faults how often a node freezes or dies, or messages are delayed
     * @param ends how often a child ends before its lease does
     * @param underWay the most delayed messages between two nodes. With more, time stands still.
     * @param leaves how many nodes are closed
     */
    record Config(
            int nodes, int spares, int quorum, int steps, int views, int faults, int ends, int underWay, int leaves) {
        @Override
        public String toString() {
            return nodes + " nodes" + (spares == 0 ? "" : " and " + spares + " that come later") + ", a quorum of "
                    + quorum + ", " + views + " more views, " + faults + " faults, " + ends + " ends of a child, "
                    + leaves + " goodbyes, "
                    + steps / 2.0 + " leases";
        }
    }

    /** The kinds of events. Tests check that each of them occurs. */
    enum Move {
        INSTALLS,
        MAKES_A_VIEW,
        FREEZES,
        THAWS,
        DIES,
        HOLDS_UP,
        LETS_GO,
        TIME_PASSES,
        CHILD_ENDS,
        LEAVES
    }

    /** The result of an exploration. */
    record Outcome(
            Config config,
            @Nullable String violation,
            int states,
            int locals,
            int takeovers,
            Map<Move, Integer> moves,
            List<String> timeline,
            double seconds) {
        String account() {
            return String.format(
                    Locale.ROOT,
                    "%s: %,d states of the whole, %,d of a node, %,d starts of a child elsewhere, moves %s, %.1f s%s",
                    config,
                    states,
                    locals,
                    takeovers,
                    moves,
                    seconds,
                    violation == null ? "" : ": " + violation + "\n" + String.join("\n", timeline));
        }
    }

    private static final int ALIVE = 1;
    private static final int FROZEN = 2;
    private static final int DEAD = 4;

    /** The state of all nodes, as small numbers in one array. So it is cheap to copy, to compare and to keep. */
    record State(int[] s) {
        State copy() {
            return new State(Arrays.copyOf(s, s.length));
        }
    }

    /** The facts about a node that others need to know. */
    private record Shown(boolean child, boolean alarmed) {}

    private record Nodes(ClusterSettings settings, List<Peer> peers, Rules rules)
            implements NodeTable.Model<ExploreNode, Input, List<Action.Send>, Shown> {
        @Override
        public ExploreNode create(int first) {
            return new ExploreNode(peers.get(first), settings, rules);
        }

        @Override
        public List<Action.Send> on(ExploreNode node, Input event) {
            node.on(event);
            return node.takeSends();
        }

        @Override
        public Shown view(ExploreNode node) {
            return new Shown(node.hasChild(), node.isAlarmed());
        }

        @Override
        public byte[] image(ExploreNode node) {
            return ExploreImage.of(node);
        }
    }

    private final Config config;
    private final int all;
    private final List<Peer> peers = new ArrayList<>();
    private final NodeTable<ExploreNode, Input, List<Action.Send>, Shown> table;
    private final Numbers<ClusterView> views = new Numbers<>();
    private final Numbers<ClusterMessage> messages = new Numbers<>();
    private final Map<Move, Integer> moves = new EnumMap<>(Move.class);
    private int takeovers;
    private Search.@Nullable Next<State> next;

    // The layout of the array.
    private static final int TIME = 0;
    private static final int VIEWS = 1;
    private static final int FAULTS = 2;
    private static final int STARTED = 3; // the last node that started a child, plus one
    private static final int HELD = 4; // the links that delay messages
    private static final int ENDS = 5;
    private static final int LEFT = 6;
    private static final int NODES = 7; // for each node: its state, its flags, and the number of its view
    private final int pending; // for each node: up to two views that it may install
    private final int links; // for each pair of nodes: the number of delayed messages, and the messages

    private Exploration(Config config, Rules rules) {
        this.config = config;
        this.all = config.nodes + config.spares;
        for (int i = 0; i < all; i++) {
            peers.add(new Peer(1, i + 1));
        }
        ClusterSettings settings = new ClusterSettings(ExploreNode.LEASE, config.quorum, 1);
        this.table = new NodeTable<>(new Nodes(settings, peers, rules), all);
        this.pending = NODES + 3 * all;
        this.links = pending + 2 * all;
        for (Move move : Move.values()) {
            moves.put(move, 0);
        }
    }

    static Outcome of(Config config, Rules rules) {
        return new Exploration(config, rules).run();
    }

    private Outcome run() {
        Search.Result found = Search.in(this);
        return new Outcome(
                config,
                found.violation(),
                found.states(),
                table.size(),
                takeovers,
                moves,
                found.moves().stream().map(this::shown).toList(),
                found.seconds());
    }

    @Override
    public State first() {
        State first = new State(new int[links + all * all * (config.underWay + 1)]);
        List<Peer> members = peers.subList(0, config.nodes);
        ClusterView view = new ClusterView(new ViewId(1, peers.get(0)), members);
        views.of(view);
        for (int i = 0; i < all; i++) {
            first.s[local(i)] = i;
            if (i < config.nodes) {
                first.s[flags(i)] = ALIVE;
                happens(first, i, new Input.Wants(0));
                first.s[installed(i)] = 1;
                happens(first, i, new Input.Installs(0, view));
            }
        }
        drain(first);
        return first;
    }

    @Override
    public void next(State from, Search.Next<State> to) {
        next = to;
        expand(from);
    }

    @Override
    public long print(State state) {
        return Search.print(state.s);
    }

    private static int local(int node) {
        return NODES + 3 * node;
    }

    private static int flags(int node) {
        return NODES + 3 * node + 1;
    }

    private static int installed(int node) {
        return NODES + 3 * node + 2;
    }

    private int pending(int node, int which) {
        return pending + 2 * node + which;
    }

    private int link(int from, int to) {
        return links + (from * all + to) * (config.underWay + 1);
    }

    private boolean canAct(State state, int node) {
        return state.s[flags(node)] == ALIVE;
    }

    private void expand(State state) {
        for (int node = 0; node < all; node++) {
            int self = node;
            if (canAct(state, node)) {
                for (int which = 0; which < 2; which++) {
                    install(state, node, which);
                }
                if (state.s[ENDS] < config.ends && table.view(state.s[local(node)]).child) {
                    moved(Move.CHILD_ENDS, state, node, 0, next -> {
                        next.s[ENDS]++;
                        happens(next, self, new Input.ChildEnds(next.s[TIME]));
                    });
                }
            }
            if (state.s[LEFT] < config.leaves && canAct(state, node)) {
                moved(Move.LEAVES, state, node, 0, next -> {
                    next.s[LEFT]++;
                    happens(next, self, new Input.Leaves(next.s[TIME]));
                    die(next, self);
                });
            }
            if (state.s[VIEWS] < config.views && (canAct(state, node) || state.s[flags(node)] == 0)) {
                makeViews(state, node);
            }
            if (state.s[FAULTS] < config.faults && canAct(state, node)) {
                moved(Move.FREEZES, state, node, 0, next -> {
                    next.s[FAULTS]++;
                    next.s[flags(self)] |= FROZEN;
                });
                moved(Move.DIES, state, node, 0, next -> {
                    next.s[FAULTS]++;
                    die(next, self);
                });
            }
            if ((state.s[flags(node)] & FROZEN) != 0) {
                moved(Move.THAWS, state, node, 0, next -> {
                    next.s[flags(self)] &= ~FROZEN;
                    happens(next, self, new Input.Looks(next.s[TIME]));
                });
            }
        }
        holdUp(state);
        if (state.s[TIME] < config.steps && !isFull(state)) {
            moved(Move.TIME_PASSES, state, 0, 0, next -> {
                next.s[TIME]++;
                for (int node = 0; node < all; node++) {
                    if (canAct(next, node)) {
                        happens(next, node, new Input.Looks(next.s[TIME]));
                    }
                }
            });
        }
    }

    private void holdUp(State state) {
        for (int from = 0; from < all; from++) {
            for (int to = 0; to < all; to++) {
                int bit = 1 << (from * all + to);
                if (isHeldUp(state, from, to)) {
                    moved(Move.LETS_GO, state, from, to, next -> next.s[HELD] &= ~bit);
                } else if (from != to
                        && state.s[FAULTS] < config.faults
                        && state.s[flags(from)] == ALIVE
                        && state.s[flags(to)] == ALIVE) {
                    moved(Move.HOLDS_UP, state, from, to, next -> {
                        next.s[FAULTS]++;
                        next.s[HELD] |= bit;
                    });
                }
            }
        }
    }

    private void die(State next, int node) {
        next.s[flags(node)] = DEAD;
        next.s[local(node)] = node;
        next.s[installed(node)] = 0;
        next.s[pending(node, 0)] = 0;
        next.s[pending(node, 1)] = 0;
        for (int from = 0; from < all; from++) {
            Arrays.fill(next.s, link(from, node), link(from, node) + config.underWay + 1, 0);
        }
    }

    private boolean isFull(State state) {
        for (int from = 0; from < all; from++) {
            for (int to = 0; to < all; to++) {
                if (state.s[link(from, to)] >= config.underWay && state.s[flags(to)] == ALIVE) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Delivers all messages that are not delayed, and the answers to them. */
    private void drain(State next) {
        boolean quiet = false;
        while (!quiet) {
            quiet = true;
            for (int from = 0; from < all; from++) {
                for (int to = 0; to < all; to++) {
                    if (next.s[link(from, to)] != 0 && canAct(next, to) && !isHeldUp(next, from, to)) {
                        quiet = false;
                        deliver(next, from, to);
                    }
                }
            }
        }
    }

    private void deliver(State next, int from, int to) {
        int link = link(from, to);
        ClusterMessage message = messages.get(next.s[link + 1]);
        System.arraycopy(next.s, link + 2, next.s, link + 1, config.underWay - 1);
        next.s[link + config.underWay] = 0;
        next.s[link]--;
        happens(next, to, new Input.Hears(next.s[TIME], peers.get(from), message));
    }

    private boolean isHeldUp(State state, int from, int to) {
        return (state.s[HELD] & 1 << (from * all + to)) != 0;
    }

    private void install(State state, int node, int which) {
        int waiting = state.s[pending(node, which)];
        if (waiting == 0) {
            return;
        }
        ClusterView view = views.get(waiting - 1);
        moved(Move.INSTALLS, state, node, waiting - 1, next -> install(next, node, view));
    }

    private void install(State next, int node, ClusterView view) {
        next.s[installed(node)] = (int) view.id().number();
        for (int which = 0; which < 2; which++) {
            int waiting = next.s[pending(node, which)];
            if (waiting != 0
                    && views.get(waiting - 1).id().number() <= view.id().number()) {
                next.s[pending(node, which)] = 0;
            }
        }
        happens(next, node, new Input.Installs(next.s[TIME], view));
    }

    /** Makes each view that the node may believe in, with running nodes and with new ones. */
    private void makeViews(State state, int maker) {
        for (int set = 0; set < 1 << all; set++) {
            if ((set & 1 << maker) == 0) {
                continue;
            }
            List<Integer> members = new ArrayList<>(List.of(maker));
            boolean comes = state.s[flags(maker)] == 0;
            for (int node = 0; node < all; node++) {
                if (node != maker && (set & 1 << node) != 0) {
                    members.add(node);
                    comes |= state.s[flags(node)] == 0;
                }
            }
            if (members.stream().anyMatch(node -> state.s[flags(node)] == DEAD)
                    || (comes && alive(state) + count(state, members) > 2 * config.quorum - 1)) {
                continue;
            }
            moved(Move.MAKES_A_VIEW, state, maker, set, next -> makeView(next, members));
        }
    }

    private int count(State state, List<Integer> members) {
        return (int) members.stream().filter(node -> state.s[flags(node)] == 0).count();
    }

    private int alive(State state) {
        int alive = 0;
        for (int node = 0; node < all; node++) {
            alive += state.s[flags(node)] & ALIVE;
        }
        return alive;
    }

    private void makeView(State next, List<Integer> members) {
        next.s[VIEWS]++;
        int number = 0;
        for (int node : members) {
            if (next.s[flags(node)] == 0) {
                next.s[flags(node)] = ALIVE;
                happens(next, node, new Input.Wants(next.s[TIME]));
            }
            number = Math.max(number, next.s[installed(node)]);
            for (int which = 0; which < 2; which++) {
                int waiting = next.s[pending(node, which)];
                number = Math.max(
                        number,
                        waiting == 0 ? 0 : (int) views.get(waiting - 1).id().number());
            }
        }
        int maker = members.get(0);
        int view = views.of(new ClusterView(
                new ViewId(number + 1, peers.get(maker)),
                members.stream().map(peers::get).toList()));
        for (int node : members) {
            if (node != maker) {
                next.s[pending(node, next.s[pending(node, 0)] == 0 ? 0 : 1)] = view + 1;
            }
        }
        install(next, maker, views.get(view));
    }

    private void moved(Move move, State from, int who, int what, Consumer<State> how) {
        State to = from.copy();
        how.accept(to);
        drain(to);
        moves.merge(move, 1, Integer::sum);
        next.is(move.ordinal() << 24 | who << 16 | what, to, violation(to));
    }

    private void happens(State next, int node, Input what) {
        boolean ran = table.view(next.s[local(node)]).child;
        NodeTable.Step<List<Action.Send>> step = table.step(next.s[local(node)], what);
        next.s[local(node)] = step.next();
        if (!ran && table.view(step.next()).child) {
            if (next.s[STARTED] != 0 && next.s[STARTED] != node + 1) {
                takeovers++;
            }
            next.s[STARTED] = node + 1;
        }
        for (Action.Send send : step.output()) {
            send(next, node, peers.indexOf(send.to()), send.message());
        }
    }

    /** Drops the oldest message if there are too many, like a broken connection. */
    private void send(State next, int from, int to, ClusterMessage message) {
        if ((next.s[flags(to)] & ALIVE) == 0) {
            return;
        }
        int number = messages.of(message);
        int link = link(from, to);
        if (next.s[link] == config.underWay) {
            System.arraycopy(next.s, link + 2, next.s, link + 1, config.underWay - 1);
            next.s[link]--;
        }
        next.s[link + 1 + next.s[link]] = number;
        next.s[link]++;
    }

    private @Nullable String violation(State state) {
        int running = -1;
        for (int node = 0; node < all; node++) {
            if (state.s[flags(node)] == ALIVE) {
                Shown shown = table.view(state.s[local(node)]);
                if (shown.child && running >= 0) {
                    return "two run: " + running + " and " + node;
                }
                running = shown.child ? node : running;
                if (shown.alarmed) {
                    return node + " says that two ran";
                }
            }
        }
        return null;
    }

    private String shown(int way) {
        Move move = Move.values()[way >> 24];
        int who = way >> 16 & 0xFF;
        int what = way & 0xFFFF;
        return switch (move) {
            case TIME_PASSES -> "half a lease passes";
            case MAKES_A_VIEW -> who + " makes a view of the set " + Integer.toBinaryString(what);
            case INSTALLS -> {
                ClusterView view = views.get(what);
                yield who + " installs view " + view.id().number() + " of "
                        + view.members().stream().map(peer -> peer.low() - 1).toList();
            }
            case HOLDS_UP, LETS_GO -> move + " what goes from " + who + " to " + what;
            default -> who + " " + move;
        };
    }
}
