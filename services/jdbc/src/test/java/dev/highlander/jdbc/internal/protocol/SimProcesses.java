package dev.highlander.jdbc.internal.protocol;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The listeners of all processes. A node hears of a death late or never, but only when the process has ended. It also hears of
 * deaths that happened before it began to watch, which is more than a real node can prove.
 */
final class SimProcesses {
    private final SimWorld world;
    private final Set<String> ended = new HashSet<>();

    SimProcesses(SimWorld world) {
        this.world = world;
    }

    void ends(String process) {
        world.trace(() -> "the process " + process + " ends");
        ended.add(process);
        world.nodes().forEach(this::certify);
    }

    /** Tells a node of the dead among the processes that it watches. */
    void certify(SimNode node) {
        for (String announced : node.watched().stream().sorted().toList()) {
            List<String> all = List.of(announced.split(" ", -1));
            boolean isDead = world.mistakes().needsTheCertificatesOfAllProcesses()
                    ? ended.containsAll(all)
                    : all.stream().anyMatch(ended::contains);
            if (isDead && world.chance(0.9)) {
                world.at(world.now() + world.startDelay(), () -> node.hears(new Event.Certified(announced)));
            }
        }
    }

    void nudge(String from) {
        for (SimNode node : world.nodes()) {
            if (node.watched().stream().anyMatch(announced -> announced.startsWith(from))) {
                world.at(world.now() + world.delay(), () -> node.hears(new Event.Nudged()));
            }
        }
    }
}
