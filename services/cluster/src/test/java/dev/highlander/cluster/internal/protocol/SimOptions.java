package dev.highlander.cluster.internal.protocol;

import java.util.Random;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A kind of simulation.
 *
 * @param quorum whether the nodes have one
 * @param stormy whether the network splits, nodes freeze, and views are right or wrong. Otherwise nodes only come, leave and
 *     crash.
 * @param rules the rules that the nodes follow
 * @param tooMany whether there may be more nodes than the quorum permits
 * @param onlyAfterTheFact whether two copies at once are accepted if none is left when their sides have met
 * @param drift the most by which a node's clock is slow or fast
 * @param crashLoop whether one node crashes again and again, and all others stay
 * @param previousTokens gives each node its way to find previous tokens; null for a member that tells none
 */
record SimOptions(
        boolean quorum,
        boolean stormy,
        Rules rules,
        boolean tooMany,
        boolean onlyAfterTheFact,
        double drift,
        boolean crashLoop,
        Function<Random, @Nullable PreviousTokens> previousTokens) {
    private static SimOptions of(boolean quorum, boolean stormy, boolean crashLoop) {
        return new SimOptions(quorum, stormy, Rules.REAL, false, false, 0.09, crashLoop, random -> null);
    }

    static SimOptions withQuorum() {
        return of(true, true, false);
    }

    static SimOptions withoutQuorum() {
        return of(false, true, false);
    }

    static SimOptions calm() {
        return of(false, false, false);
    }

    static SimOptions withACrashLoop() {
        return of(true, false, true);
    }

    SimOptions with(Rules others) {
        return new SimOptions(quorum, stormy, others, tooMany, onlyAfterTheFact, drift, crashLoop, previousTokens);
    }

    SimOptions withPreviousTokens(Function<Random, @Nullable PreviousTokens> others) {
        return new SimOptions(quorum, stormy, rules, tooMany, onlyAfterTheFact, drift, crashLoop, others);
    }

    SimOptions beyondTheQuorum() {
        return new SimOptions(quorum, stormy, rules, true, onlyAfterTheFact, drift, crashLoop, previousTokens);
    }

    SimOptions drift(double more) {
        return new SimOptions(quorum, stormy, rules, tooMany, onlyAfterTheFact, more, crashLoop, previousTokens);
    }

    /** Shows what happens to two holders that a quorum should have excluded. */
    SimOptions afterTheFact() {
        return new SimOptions(quorum, stormy, rules, true, true, drift, crashLoop, previousTokens);
    }
}
