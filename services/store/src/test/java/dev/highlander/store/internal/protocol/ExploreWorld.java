package dev.highlander.store.internal.protocol;

import static dev.highlander.store.internal.protocol.ExploreNode.KEY;

import dev.highlander.explore.NodeTable;
import dev.highlander.explore.Numbers;
import dev.highlander.explore.Search;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Namespace;
import dev.highlander.store.internal.protocol.ExploreNode.Event;
import dev.highlander.store.internal.protocol.ExploreNode.Facts;
import dev.highlander.store.internal.protocol.ExploreNode.Plain;
import dev.highlander.store.spi.Content;
import dev.highlander.store.spi.Item;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** A free key, a node that starts at once and another one that starts a tick later: every order of their writes, their views and a few faults. */
@SuppressWarnings("EnumOrdinal") // states and moves are numbers
final class ExploreWorld implements Search.World<int[]> {
    private static final int TICKS_TO_RECOVER = 5;

    /** One fault, which may strike between these ticks, both included. */
    record Strike(Move kind, int from, int until) {}

    enum Move {
        TIME_PASSES,
        WRITES,
        READS_A_LIFE,
        SEES,
        TIMES_OUT,
        LATE_WRITE_ARRIVES,
        RECOVERS,
        ENDS_ITS_CHILD_AND_LEAVES,
        GETS_A_CERTIFICATE,
        // The faults.
        WRITE_IS_LATE,
        REPLY_IS_LOST,
        IS_CUT_OFF,
        FREEZES,
        CHILD_ENDS,
        CLOSES,
        IS_KILLED,
        WITHDRAWS_ITS_TASK,
        DELETION,
        ALL_IS_LOST,
        EDIT;

        static Set<Move> faults() {
            Set<Move> faults = EnumSet.range(WRITE_IS_LATE, EDIT);
            faults.remove(WITHDRAWS_ITS_TASK); // matters only before a kill
            return faults;
        }
    }

    // A state is an array. The first four places exist for each node.
    private static final int NODE = 0;
    /** The ordinal of the fault that the node is in, or zero. */
    private static final int TROUBLE = 2;
    /** The view that a frozen node reads first. */
    private static final int OLD_VIEW = 4;
    /** The number of the node's late write plus 1, or zero. */
    private static final int LATE = 6;

    private static final int RECORDS = 8;
    private static final int TICK = 9;
    private static final int FAULTS = 10;
    private static final int HIGHEST_TOKEN = 11;
    /** 1 if a fault has ended too late for a child to run by the last tick. */
    private static final int IS_EXCUSED = 12;
    /** For each node that polls: the number of the records that it has read since its last view plus 1, or zero. */
    private static final int READ = 13;

    /** The kinds of moves that were made. */
    final Set<Move> made = EnumSet.noneOf(Move.class);

    /** The faults, in their order. */
    private final List<Strike> plan;

    private final int lastFault;
    private final boolean polls;
    private final Set<Mutant> mistakes;
    private final NodeTable<ExploreNode, Event, Long, Facts> nodes;
    private final Numbers<SimRecords> records = new Numbers<>();
    private final Numbers<Action.Write> lateWrites = new Numbers<>();
    private String violation;

    ExploreWorld(List<Strike> plan, Set<Mutant> mistakes, boolean polls) {
        this.polls = polls;
        this.plan = plan;
        this.lastFault = plan.get(plan.size() - 1).until;
        this.mistakes = mistakes;
        this.nodes = ExploreNode.table(plan.stream().anyMatch(strike -> strike.kind == Move.IS_KILLED), mistakes);
    }

    @Override
    public int[] first() {
        StoreRules rules = new StoreRules(Lease.DEFAULT);
        Item unsealed = new Item(KEY, "first", "first", new Content("", 0, 0, 0, Map.of()));
        Content free = new WriteFactory(rules, new Identity("earlier", Namespace.DEFAULT, false))
                .release(rules.read(unsealed, 0), 0, ExploreNode.moment(-1))
                .content();
        int[] state = new int[READ + 2];
        state[NODE + 1] = 1;
        state[RECORDS] = records.of(SimRecords.NONE.with(new Item(KEY, "first", "first", free)));
        return state;
    }

    @Override
    public long print(int[] state) {
        return Search.print(state);
    }

    @Override
    public void next(int[] from, Search.Next<int[]> next) {
        Strike strike = from[FAULTS] < plan.size() ? plan.get(from[FAULTS]) : null;
        Move kind = strike != null && from[TICK] >= strike.from && from[TICK] <= strike.until ? strike.kind : null;
        boolean isBusy = fails(from, 0, next) || fails(from, 1, next) || beats(from, 0, next) || beats(from, 1, next);
        if (!isBusy) {
            isBusy = ordinaryMoves(from, 0, next);
            isBusy |= ordinaryMoves(from, 1, next);
        }
        for (int n = 0; n < 2; n++) {
            endsOfFaults(from, n, isBusy, next);
            faultsOfNode(from, n, kind, next);
        }
        tamper(from, kind, next);
        if (!isBusy && !isMissed(from, strike)) {
            passTime(from, next);
        }
    }

    /** The requests of a node that is cut off change nothing for others, so one order of their failures is enough. */
    private boolean fails(int[] from, int n, Search.Next<int[]> next) {
        Facts node = facts(from, n);
        if (!isIn(from, n, Move.IS_CUT_OFF) || (node.writes().isEmpty() && !(node.follows() && node.shown() == null))) {
            return false;
        }
        offer(
                Move.TIMES_OUT,
                n,
                0,
                on(from.clone(), n, node.writes().isEmpty() ? Plain.VIEW_ENDS : new ExploreNode.Failed(0)),
                next);
        return true;
    }

    /** Heartbeats come first unless they are late. That leaves the least time from a heartbeat to a fence, and saves many actions. */
    private boolean beats(int[] from, int n, Search.Next<int[]> next) {
        List<Action.Write> writes = facts(from, n).writes();
        for (int i = 0; i < writes.size() && isAwake(from, n); i++) {
            if (writes.get(i) instanceof Action.Replace replace
                    && RecordNames.isLife(replace.name())
                    && replace.content().fact(ParsedRecord.OVER).isEmpty()) {
                write(from, n, i, next);
                return true;
            }
        }
        return false;
    }

    private void write(int[] from, int n, int i, Search.Next<int[]> next) {
        int[] to = from.clone();
        Event answer = new ExploreNode.Replied(
                i, execute(to, n, facts(from, n).writes().get(i)).reply());
        offer(Move.WRITES, n, i, on(to, n, answer), next);
    }

    /** Returns whether the node has something to do before time passes. */
    private boolean ordinaryMoves(int[] from, int n, Search.Next<int[]> next) {
        Facts node = facts(from, n);
        if (!isAwake(from, n) || isIn(from, n, Move.IS_CUT_OFF)) {
            return false;
        }
        for (int i = 0; i < node.writes().size(); i++) {
            write(from, n, i, next);
        }
        SimRecords present = records.get(from[RECORDS]);
        boolean looks = node.follows() && !present.equals(node.shown());
        if (polls && node.shown() != null) {
            looks = poll(from, n, next);
        } else if (looks) {
            offer(Move.SEES, n, 0, on(from.clone(), n, new ExploreNode.Sees(present)), next);
        }
        return looks || !node.writes().isEmpty();
    }

    /** Reads the lives one by one, and then the key. A life that is left out was read before it changed. Returns whether any is new. */
    private boolean poll(int[] from, int n, Search.Next<int[]> next) {
        SimRecords present = records.get(from[RECORDS]);
        SimRecords shown = facts(from, n).shown();
        SimRecords read = from[READ + n] == 0 ? shown : records.get(from[READ + n] - 1);
        Set<String> names = new TreeSet<>(present.items().keySet());
        names.addAll(read.items().keySet());
        int lives = 0;
        for (String name : names) {
            if (RecordNames.isLife(name) && !Objects.equals(read.get(name), present.get(name))) {
                int[] to = from.clone();
                to[READ + n] = records.of(read.updated(name, present)) + 1;
                offer(Move.READS_A_LIFE, n, lives++, to, next);
            }
        }
        SimRecords view = read.updated(KEY, present);
        if (!view.equals(shown)) {
            offer(Move.SEES, n, 0, on(from.clone(), n, new ExploreNode.Sees(view)), next);
        }
        return lives > 0 || !view.equals(shown);
    }

    /** A late write and a certificate may arrive at any moment. Other faults end while the nodes are idle, or never. */
    private void endsOfFaults(int[] from, int n, boolean isBusy, Search.Next<int[]> next) {
        if (from[LATE + n] != 0) {
            int[] to = ending(from);
            to[LATE + n] = 0;
            execute(to, n, lateWrites.get(from[LATE + n] - 1));
            if (to[RECORDS] != from[RECORDS]) {
                offer(Move.LATE_WRITE_ARRIVES, n, 0, to, next);
            }
        }
        if (isIn(from, n, Move.IS_KILLED)) {
            if (isAwake(from, 1 - n)) {
                Event death = new ExploreNode.Certified(n == 0 ? "a" : "b");
                offer(Move.GETS_A_CERTIFICATE, 1 - n, 0, on(from.clone(), 1 - n, death), next);
            }
            return;
        }
        if (isBusy || from[TROUBLE + n] == 0) {
            return;
        }
        int[] to = ending(from);
        if (isIn(from, n, Move.CLOSES)) {
            if (facts(from, n).token() != 0) {
                offer(Move.ENDS_ITS_CHILD_AND_LEAVES, n, 0, on(to, n, Plain.CHILD_ENDS), next);
            }
            return;
        }
        to[TROUBLE + n] = 0;
        to[OLD_VIEW + n] = 0;
        if (isIn(from, n, Move.FREEZES)) {
            on(to, n, new ExploreNode.Wakes(from[TICK], records.get(from[OLD_VIEW + n])));
        }
        offer(Move.RECOVERS, n, 0, to, next);
    }

    private int[] ending(int[] from) {
        int[] to = from.clone();
        to[IS_EXCUSED] |= from[TICK] > lastFault ? 1 : 0;
        return to;
    }

    private void faultsOfNode(int[] from, int n, Move kind, Search.Next<int[]> next) {
        Facts node = facts(from, n);
        if (from[TROUBLE + n] != 0) {
            return;
        }
        for (int i = 0; i < node.writes().size(); i++) {
            if (kind == Move.WRITE_IS_LATE && from[LATE + n] == 0) {
                int[] to = struck(from);
                to[LATE + n] = lateWrites.of(node.writes().get(i)) + 1;
                offer(Move.WRITE_IS_LATE, n, i, on(to, n, new ExploreNode.Failed(i)), next);
            }
            if (kind == Move.REPLY_IS_LOST) {
                int[] to = struck(from);
                execute(to, n, node.writes().get(i));
                offer(Move.REPLY_IS_LOST, n, i, on(to, n, new ExploreNode.Failed(i)), next);
            }
        }
        if (kind == Move.CHILD_ENDS && node.token() != 0) {
            offer(Move.CHILD_ENDS, n, 0, on(struck(from), n, Plain.CHILD_ENDS), next);
        }
        if (kind == Move.WITHDRAWS_ITS_TASK) {
            offer(kind, n, 0, on(struck(from), n, Plain.WITHDRAWS_ITS_TASK), next);
        }
        if (kind == Move.IS_CUT_OFF || kind == Move.FREEZES || kind == Move.CLOSES || kind == Move.IS_KILLED) {
            int[] to = struck(from);
            to[TROUBLE + n] = kind.ordinal();
            to[OLD_VIEW + n] = kind == Move.FREEZES ? from[RECORDS] : 0;
            offer(kind, n, 0, kind == Move.CLOSES ? on(to, n, Plain.CLOSES) : to, next);
        }
    }

    /** An edit makes a key look free, and gives a run a tiny lease. */
    private void tamper(int[] from, Move kind, Search.Next<int[]> next) {
        SimRecords present = records.get(from[RECORDS]);
        if (kind == Move.ALL_IS_LOST) {
            int[] to = struck(from);
            to[RECORDS] = records.of(SimRecords.NONE);
            offer(kind, 0, 0, to, next);
        }
        int i = 0;
        for (Item item : present.items().values()) {
            if (kind == Move.DELETION) {
                int[] to = struck(from);
                to[RECORDS] = records.of(present.without(item.name()));
                offer(Move.DELETION, 0, i, to, next);
            }
            if (kind == Move.EDIT) {
                Content edited = SimRecords.edited(
                        SimRecords.edited(item.content(), ParsedRecord.LIFE, ""), ParsedRecord.LEASE, "1");
                int[] to = struck(from);
                to[RECORDS] =
                        records.of(present.with(new Item(item.name(), item.birth(), item.version() + "e", edited)));
                offer(Move.EDIT, 0, i, to, next);
            }
            i++;
        }
    }

    private static int[] struck(int[] from) {
        int[] to = from.clone();
        to[FAULTS]++;
        return to;
    }

    /** A way that leaves a fault out belongs to another plan. */
    private static boolean isMissed(int[] from, Strike strike) {
        return strike != null && from[TICK] >= strike.until;
    }

    private void passTime(int[] from, Search.Next<int[]> next) {
        int[] to = from.clone();
        if (from[TICK] < lastFault + TICKS_TO_RECOVER) {
            to[TICK]++;
            for (int n = 0; n < 2; n++) {
                if (isAwake(from, n)) {
                    on(to, n, new ExploreNode.Wakes(to[TICK], null));
                }
            }
        } else if (from[IS_EXCUSED] == 0 && copies(from) == 0 && (from[TROUBLE] == 0 || from[TROUBLE + 1] == 0)) {
            violation = "nobody runs";
        }
        offer(Move.TIME_PASSES, 0, 0, to, next);
    }

    /** The version names the content, so that different actions lead to the same state. */
    private SimRecords.Outcome execute(int[] to, int n, Action.Write write) {
        Content content = write instanceof Action.Create create
                ? create.content()
                : write instanceof Action.Replace replace ? replace.content() : null;
        String version = content == null ? "" : n + ":" + content.written() + ":" + content.hashCode();
        SimRecords.Outcome outcome = records.get(to[RECORDS]).after(write, version, mistakes);
        to[RECORDS] = records.of(outcome.records());
        return outcome;
    }

    private int[] on(int[] to, int n, Event event) {
        NodeTable.Step<Long> step = nodes.step(to[NODE + n], event);
        SimRecords shown = facts(to, n).shown();
        to[NODE + n] = step.next();
        to[READ + n] = polls && Objects.equals(shown, facts(to, n).shown()) ? to[READ + n] : 0;
        if (step.output() != 0) {
            violation = step.output() <= to[HIGHEST_TOKEN] ? "a token falls" : violation;
            to[HIGHEST_TOKEN] = Math.toIntExact(step.output());
        }
        return to;
    }

    private void offer(Move move, int n, int index, int[] to, Search.Next<int[]> next) {
        made.add(move);
        String broken = copies(to) > 1 ? "two copies" : violation;
        violation = null;
        next.is(move.ordinal() * 100 + n * 10 + index, to, broken);
    }

    private int copies(int[] state) {
        int copies = 0;
        for (int n = 0; n < 2; n++) {
            boolean outlives = isIn(state, n, Move.IS_KILLED)
                    && ExploreNode.moment(state[TICK]).at() < facts(state, n).treeEnds();
            copies += outlives || (isAwake(state, n) && facts(state, n).token() != 0) ? 1 : 0;
        }
        return copies;
    }

    private Facts facts(int[] state, int n) {
        return nodes.view(state[NODE + n]);
    }

    private boolean isAwake(int[] state, int n) {
        return !isIn(state, n, Move.FREEZES)
                && !isIn(state, n, Move.IS_KILLED)
                && !facts(state, n).isFinished();
    }

    private static boolean isIn(int[] state, int n, Move fault) {
        return state[TROUBLE + n] == fault.ordinal();
    }

    /** Describes a result, and the shortest way to its broken promise. */
    String account(Search.Result found) {
        List<String> lines = new ArrayList<>();
        lines.add("%s: %s after %d states and %d ways between them, %d states of a node, %.1f s"
                .formatted(
                        plan,
                        found.violation() == null ? "holds" : found.violation(),
                        found.states(),
                        found.ways(),
                        nodes.size(),
                        found.seconds()));
        Search.follow(this, found.moves(), (from, move, to) -> {
            Move kind = Move.values()[move / 100];
            int n = move / 10 % 10;
            lines.add(
                    switch (kind) {
                        case TIME_PASSES, ALL_IS_LOST -> kind.toString();
                        case DELETION, EDIT ->
                            kind + " of "
                                    + List.copyOf(records.get(from[RECORDS])
                                                    .items()
                                                    .keySet())
                                            .get(move % 10);
                        case WRITES, WRITE_IS_LATE, REPLY_IS_LOST ->
                            "ab".charAt(n) + " " + kind + ": "
                                    + SimWorld.brief(facts(from, n).writes().get(move % 10));
                        default -> "ab".charAt(n) + " " + kind;
                    });
        });
        return String.join("\n", lines);
    }
}
