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
        return hasQuorum()
                ? ". It stops if its node sees fewer nodes than the quorum"
                : ". During a network split, each side runs one";
    }

    @Override
    public String afterOverlap() {
        return hasQuorum() ? "" : ", until a split heals. Set --quorum to prevent that";
    }

    @Override
    public List<Case> cases() {
        return List.of(
                cleanStop("The node is shut down, or asked to give up the key", "as soon as the old copy has ended"),
                crash(takeover(Mishap.CRASH)),
                hang(takeover(Mishap.HANG) + " after its last sign of life"),
                new Case(
                        "partition",
                        "The node is cut off from the others",
                        hasQuorum() ? "stopped before the next copy starts" : "keeps running until the split heals",
                        takeover(Mishap.PARTITION) + " after its last sign of life, "
                                + (hasQuorum()
                                        ? "if the other nodes still form a quorum"
                                        : "on the other side of the split"),
                        Mishap.PARTITION));
    }

    @Override
    public List<String> costs() {
        return List.of("Each pair of nodes has one connection, which carries a few small messages a second.");
    }

    @Override
    public List<String> assumptions() {
        return hasQuorum()
                ? List.of(
                        "The quorum must always be more than half of all nodes, also during a deployment.",
                        "The clocks of all nodes must run at the same speed, within 10 %.",
                        "The clocks must differ by less than a lease, or a fencing token may go down.",
                        "If a virtual machine is paused, its clock must count the paused time.",
                        COMMAND_DIES)
                : List.of(
                        "All nodes must reach each other. Otherwise each side of the split runs a copy.",
                        "No node may be silent for longer than --detection allows, or the others treat it as dead.",
                        COMMAND_DIES);
    }

    @Override
    public Optional<String> tooSlowFor(Duration limit) {
        Duration worst = guarantee().bounds().takeoverAfter(Mishap.HANG).orElseThrow();
        return worst.compareTo(limit) <= 0
                ? Optional.empty()
                : Optional.of("A takeover can take " + atMost(worst) + ", but you allow " + atMost(limit)
                        + ". Allow more time, or set a quicker --detection"
                        + (hasQuorum() ? " or a shorter --lease." : "."));
    }
}
