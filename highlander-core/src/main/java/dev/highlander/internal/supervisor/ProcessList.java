package dev.highlander.internal.supervisor;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** All processes of this computer, listed once. {@link ProcessHandle#descendants} lists them anew for each call. */
final class ProcessList {
    private final Map<ProcessHandle, List<ProcessHandle>> children = new HashMap<>();

    ProcessList() {
        for (ProcessHandle process : ProcessHandle.allProcesses().toList()) {
            process.parent()
                    .ifPresent(parent -> children.computeIfAbsent(parent, none -> new ArrayList<>())
                            .add(process));
        }
    }

    /** Returns {@code roots} and then their descendants, parents first. */
    List<ProcessHandle> withDescendants(Collection<ProcessHandle> roots) {
        List<ProcessHandle> found = new ArrayList<>(roots);
        Set<ProcessHandle> seen = new HashSet<>(found);
        for (int i = 0; i < found.size(); i++) {
            for (ProcessHandle child : children.getOrDefault(found.get(i), List.of())) {
                if (seen.add(child)) {
                    found.add(child);
                }
            }
        }
        return found;
    }
}
