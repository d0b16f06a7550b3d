package dev.highlander.cluster.internal;

import dev.highlander.lock.Bounds.Mishap;
import dev.highlander.lock.Guarantee;
import dev.highlander.spi.Explanation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The guarantee of a peer cluster, in words. */
final class ClusterExplanation extends Explanation {
    ClusterExplanation(Guarantee guarantee, Stop stop) {
        super(guarantee, stop);
    }

    private boolean hasQuorum() {
        return guarantee().neverTwo();
    }

    @Override
    public String afterOneCopy() {
        return hasQuorum() ? ", none where too few nodes see each other" : ", one on each side of a split";
    }

    @Override
    public String afterOverlap() {
        return hasQuorum() ? "" : ": until a split heals. --quorum excludes it";
    }

    @Override
    public List<Case> cases() {
        return List.of(
                cleanStop("It is stopped, or is told to leave", "at once when its command has ended"),
                crash(takeover(Mishap.CRASH)),
                hang(takeover(Mishap.HANG) + " after its last sign of life"),
                new Case(
                        "partition",
                        "It is cut off from the others",
                        hasQuorum() ? "dead before the next one starts" : "goes on, until the split heals",
                        takeover(Mishap.PARTITION) + " after its last sign of life, "
                                + (hasQuorum()
                                        ? "where as many nodes as the quorum see each other"
                                        : "on the other side"),
                        Mishap.PARTITION));
    }

    @Override
    public List<String> costs() {
        return List.of("A connection between any two nodes, and on each a few small messages a second.");
    }

    @Override
    public List<String> assumptions() {
        return hasQuorum()
                ? List.of(
                        "Never as many as two nodes for each one of the quorum at once.",
                        "Clock rates within 10 % of each other; wall clocks within a lease, for tokens that never go back.",
                        "No pause that the machine's own clocks do not see.",
                        COMMAND_DIES)
                : List.of(
                        "The nodes reach each other: each side of a split runs one, and after it one is stopped.",
                        "A node that is merely slow is not taken for dead; --detection says how long one may be silent.",
                        COMMAND_DIES);
    }

    @Override
    public Optional<String> tooSlowFor(Duration limit) {
        Duration worst = guarantee().bounds().takeoverAfter(Mishap.HANG).orElseThrow();
        return worst.compareTo(limit) <= 0
                ? Optional.empty()
                : Optional.of(atMost(worst) + " until a silent node is given up"
                        + (hasQuorum() ? " and 1.25 leases have passed" : "") + " ≤ " + atMost(limit)
                        + " does not hold. Allow more time, or give a quicker --detection"
                        + (hasQuorum() ? " or a shorter --lease." : "."));
    }
}
