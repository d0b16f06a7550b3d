package dev.highlander.jdbc.internal.protocol;

import dev.highlander.explore.Search;
import dev.highlander.jdbc.internal.protocol.ExploreWorld.Config;
import dev.highlander.jdbc.internal.protocol.ExploreWorld.Move;
import dev.highlander.lock.Lease;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/**
 * Explores every order of events for two nodes with one key.
 *
 * @param found the number of states, and the first broken promise
 * @param nodeStates how many different states a node has
 * @param takeovers how many of the ways start a child on another node than the last one
 * @param moves how many of the ways are of each kind
 * @param timeline the shortest way to the broken promise
 */
record Exploration(
        Config config,
        Search.Result found,
        int nodeStates,
        long takeovers,
        Map<Move, Long> moves,
        List<String> timeline) {
    static Exploration of(Config config, Function<Lease, TableRules> rules, Mistakes mistakes) {
        ExploreWorld world = new ExploreWorld(config, rules, mistakes);
        Search.Result found = Search.in(world);
        List<String> timeline = new ArrayList<>();
        Search.follow(world, found.moves(), (from, move, to) -> timeline.add(world.describe(from, move, to)));
        return new Exploration(config, found, world.nodeStates(), world.takeovers(), world.moves(), timeline);
    }

    /** In a line. */
    String account() {
        return String.format(
                Locale.ROOT,
                "%s: %s after %,d states and %,d ways between them, depth %d, %,d states of a node, %,d takeovers, %.1f s",
                config,
                found.violation() == null ? "holds" : found.violation(),
                found.states(),
                found.ways(),
                found.depth(),
                nodeStates,
                takeovers,
                found.seconds());
    }
}
