package dev.highlander.cluster.internal.protocol;

import dev.highlander.lock.Loss;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Watches all nodes, and reports violations. */
final class SimJudge {
    private final SimWorld world;
    private final Map<ClusterKey, Long> tokens = new HashMap<>();
    private final Map<ClusterKey, Long> freeSince = new HashMap<>();
    private final Map<Loss, Integer> losses = new EnumMap<>(Loss.class);
    private @Nullable String violation;
    private long longestFree;
    private int starts;
    private int predecessors;
    private int overlaps;
    private int receipts;
    private int alarms;

    SimJudge(SimWorld world) {
        this.world = world;
    }

    void started(SimNode node, SimChild child) {
        starts++;
        Long before = tokens.put(child.key, child.token);
        Long free = freeSince.remove(child.key);
        longestFree = Math.max(longestFree, free == null ? 0 : world.now - free);
        if (world.options.quorum() && !world.options.onlyAfterTheFact() && before != null && before >= child.token) {
            violate("the token of " + child.key + " went from " + before + " to " + child.token);
        }
        look(node);
    }

    /** A previous token above that of the latest child belongs to a grant under which no child started. */
    void follows(SimChild child, OptionalLong previous) {
        Long latest = tokens.get(child.key);
        if (latest != null && previous.isPresent()) {
            predecessors += previous.getAsLong() == latest ? 1 : 0;
            if (neverTwo() && previous.getAsLong() < latest) {
                violate(child.token + " claims to follow " + previous.getAsLong() + ", but " + latest
                        + " came between");
            }
        }
    }

    /** The number of terms that knew the token of the child before them. */
    int predecessors() {
        return predecessors;
    }

    void ended(SimChild child) {
        freeSince.put(child.key, world.now);
    }

    /** The longest time for which a key was free between two terms. */
    long longestFree() {
        return longestFree;
    }

    /** Finds two children of one key. That is a violation with a quorum, or if the network is whole. */
    void look(SimNode node) {
        for (SimChild child : node.children.values()) {
            for (SimNode other : world.alive()) {
                if (other == node || other.frozen) {
                    continue;
                }
                for (SimChild another : other.children.values()) {
                    if (another.key.equals(child.key)) {
                        overlaps++;
                        if (neverTwo()) {
                            violate("two run " + child.key + ": " + node + " under " + child.token + " and " + other
                                    + " under " + another.token);
                        }
                    }
                }
            }
        }
    }

    private boolean neverTwo() {
        return !world.options.onlyAfterTheFact() && (world.options.quorum() || !world.options.stormy());
    }

    /** With a quorum, both of two holders have to stop. */
    void sent(ClusterMessage message) {
        if (world.options.quorum()
                && message instanceof ClusterMessage.Revokes revokes
                && revokes.terms().stream()
                        .anyMatch(term -> term.token() > 0 && term.winner().isPresent())) {
            violate("one of two holders was let go on although there is a quorum");
        }
    }

    void lost(Loss why) {
        losses.merge(why, 1, Integer::sum);
    }

    void receipt() {
        receipts++;
    }

    void alarm(String what) {
        alarms++;
        if (neverTwo()) {
            violate(what);
        }
    }

    /** Expects one copy of each singleton, after a long time without faults. */
    void expectOneOfEach() {
        for (ClusterKey key : world.keys) {
            List<SimNode> running = world.alive().stream()
                    .filter(node -> node.children.values().stream().anyMatch(child -> child.key.equals(key)))
                    .toList();
            boolean wanted = world.alive().stream().anyMatch(node -> node.claims.containsValue(key));
            if (running.size() > 1 || (running.isEmpty() && wanted && !world.options.onlyAfterTheFact())) {
                violate(key + " runs on " + running + " long after all was well");
            }
        }
    }

    private void violate(String what) {
        if (violation == null) {
            world.log("VIOLATION " + what);
            violation = what;
        }
    }

    @Nullable
    String violation() {
        return violation;
    }

    int starts() {
        return starts;
    }

    int overlaps() {
        return overlaps;
    }

    int receipts() {
        return receipts;
    }

    int conflicts() {
        return losses.getOrDefault(Loss.CONFLICT, 0);
    }

    int expiries() {
        return losses.getOrDefault(Loss.EXPIRED, 0);
    }

    int alarms() {
        return alarms;
    }
}
