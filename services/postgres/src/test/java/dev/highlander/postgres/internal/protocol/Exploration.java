package dev.highlander.postgres.internal.protocol;

import dev.highlander.explore.Search;
import dev.highlander.postgres.internal.protocol.ExploreConfig.Fault;
import dev.highlander.postgres.internal.protocol.ExploreNode.Seen;
import dev.highlander.postgres.internal.protocol.ExploreWorld.Move;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Searches an {@link ExploreWorld}, and counts what happens in it so that a test can tell whether it looked at anything. */
@SuppressWarnings({"EnumOrdinal", "OperatorPrecedence"}) // a move is packed into bits
final class Exploration implements Search.World<long[]> {
    /**
     * The result of an exploration.
     *
     * @param config its limits
     * @param found the number of states, and the first broken promise
     * @param nodeStates the number of different states of a single node
     * @param takeoversByEvidence how many ways start a child after an earlier one was heard to be down
     * @param takeoversBySettle how many ways start a child after a wait for an earlier one
     * @param seen how many ways show each behaviour of a node
     * @param faults how many ways have each fault
     * @param timeline the shortest way to the broken promise
     */
    record Outcome(
            ExploreConfig config,
            Search.Result found,
            int nodeStates,
            long takeoversByEvidence,
            long takeoversBySettle,
            Map<Seen, Long> seen,
            Map<Fault, Long> faults,
            List<String> timeline) {

        /** The first broken promise, or null. */
        String violation() {
            return found.violation();
        }

        String account() {
            String details = violation() == null
                    ? "\n  reached: takeovers by evidence " + takeoversByEvidence + ", by settle " + takeoversBySettle
                            + ", " + seen + "\n  faults: " + faults
                    : "\n" + violation() + "\n" + String.join("\n", timeline);
            return String.format(
                    Locale.ROOT,
                    "%s: %s; %d states, %d transitions, depth %d; of a node %d states; %.1f s%s",
                    config.account(),
                    violation() == null ? "holds" : "VIOLATED",
                    found.states(),
                    found.ways(),
                    found.depth(),
                    nodeStates,
                    found.seconds(),
                    details);
        }
    }

    private final ExploreConfig config;
    private final ExploreWorld world;
    private final long[] seen = new long[Seen.values().length];
    private final long[] faults = new long[Fault.values().length];
    private long takeoversByEvidence;
    private long takeoversBySettle;

    private Exploration(ExploreConfig config) {
        this.config = config;
        this.world = new ExploreWorld(config);
    }

    static Outcome of(ExploreConfig config) {
        return new Exploration(config).run();
    }

    private Outcome run() {
        Search.Result found = Search.in(this);
        return new Outcome(
                config,
                found,
                world.table().states(),
                takeoversByEvidence,
                takeoversBySettle,
                counted(Seen.class, seen),
                counted(Fault.class, faults),
                timeline(found.moves())); // last, because it repeats moves and would count them again
    }

    @Override
    public long[] first() {
        return world.first();
    }

    @Override
    public void next(long[] from, Search.Next<long[]> next) {
        world.next(from, (move, who, state, violation) -> {
            count(move);
            next.is(move.ordinal() << 8 | who, state, violation);
        });
    }

    /** All nodes are alike, so a state has the same print whichever node is counted first. */
    @Override
    public long print(long[] state) {
        long print = Search.print(state);
        for (int first = 1; first < config.nodes(); first++) {
            print = Math.min(print, Search.print(world.turned(state, first)));
        }
        return print;
    }

    private void count(Move move) {
        if (move.fault() != null) {
            faults[move.fault().ordinal()]++;
        }
        for (int left = world.seen(); left != 0; left &= left - 1) {
            seen[Integer.numberOfTrailingZeros(left)]++;
        }
        if (world.isTakeover()) {
            boolean evidence = (world.seen() & 1 << Seen.STARTED_WITH_EVIDENCE.ordinal()) != 0;
            takeoversByEvidence += evidence ? 1 : 0;
            takeoversBySettle += evidence ? 0 : 1;
        }
    }

    private static <K extends Enum<K>> Map<K, Long> counted(Class<K> kinds, long[] counts) {
        Map<K, Long> byKind = new EnumMap<>(kinds);
        for (K kind : kinds.getEnumConstants()) {
            byKind.put(kind, counts[kind.ordinal()]);
        }
        return byKind;
    }

    private List<String> timeline(List<Integer> way) {
        List<String> lines = new ArrayList<>();
        int[] ticks = {0};
        Search.follow(this, way, (from, step, to) -> {
            Move move = Move.values()[step >> 8];
            ticks[0] += move == Move.TICK ? 1 : 0;
            String time = String.format(Locale.ROOT, "%6.2f leases  ", (double) ticks[0] / config.stepsPerLease());
            world.describe(from, move, step & 0xFF).forEach(line -> lines.add(time + line));
        });
        return lines;
    }
}
