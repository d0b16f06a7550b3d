package dev.highlander.drills;

import dev.highlander.drills.RequestNode.State;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The pauses and drains that must stand after the requests of a {@link RequestDrill}. A name is that of a key or of a node.
 *
 * <p>A request that succeeded must have its effect. A request that failed, or whose asker was killed, leaves its name <em>open</em>:
 * it may stand or not, but all nodes and the status must agree.
 */
final class Expectations {
    private final boolean isStored;
    private final Set<String> standing = new TreeSet<>();
    private final Set<String> open = new HashSet<>();
    /** Without a store, an unfinished request may wait in a frozen node or a cut wire, and come after a later one. */
    private final Set<Request> underWay = new HashSet<>();

    private record Request(String name, boolean stands) {}

    Expectations(boolean isStored) {
        this.isStored = isStored;
    }

    boolean stands(String name) {
        return standing.contains(name);
    }

    void succeeded(String name, boolean stands) {
        if (stands) {
            standing.add(name);
        } else {
            standing.remove(name);
        }
        if (underWay.contains(new Request(name, !stands))) {
            open.add(name);
        } else {
            open.remove(name);
        }
    }

    void unfinished(String name, boolean stands) {
        if (stands != stands(name)) {
            open.add(name);
        }
        if (!isStored) {
            underWay.add(new Request(name, stands));
        }
    }

    /** Without a store, a drain ends with the process. */
    void restarted(String node) {
        if (!isStored) {
            succeeded(node, false);
        }
    }

    /** Returns what is wrong with the names that the status shows, and with the state of each key on each node. */
    List<String> complaints(Set<String> status, Map<String, List<State>> nodes) {
        List<String> complaints = new ArrayList<>();
        Set<String> names = new TreeSet<>(standing);
        names.addAll(status);
        for (String name : names) {
            if (!open.contains(name) && stands(name) != status.contains(name)) {
                complaints.add("the status " + (stands(name) ? "lacks " : "still shows ") + name);
            }
        }
        for (int i = 0; i < RequestNode.KEYS.size(); i++) {
            String key = RequestNode.KEYS.get(i);
            List<State> states = new ArrayList<>();
            for (Map.Entry<String, List<State>> node : nodes.entrySet()) {
                State state = node.getValue().get(i);
                boolean mustObey = status.contains(key) || status.contains(node.getKey());
                if (state == State.STOPS || mustObey != (state == State.OBEYS)) {
                    complaints.add(node.getKey() + " " + state + " for " + key + ", but the status shows " + status);
                }
                states.add(state);
            }
            if (states.contains(State.WAITS) && !states.contains(State.RUNS)) {
                complaints.add("no node runs " + key);
            }
        }
        return complaints;
    }

    /** Takes the open names from a status that all nodes obey. Returns how many of them had changed. */
    int agreed(Set<String> status) {
        int changed = (int) open.stream()
                .filter(name -> stands(name) != status.contains(name))
                .count();
        standing.clear();
        standing.addAll(status);
        open.clear();
        underWay.clear();
        return changed;
    }
}
