package dev.highlander.internal.supervisor;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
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
                    .ifPresent(parent -> children.computeIfAbsent(parent, _ -> new ArrayList<>())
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

    /**
     * Whether a process has ended, but nobody has reaped it. {@link ProcessHandle#isAlive} stays true for it, and for ever if it is an
     * orphan and this JVM is the first process of a container. False on other systems than Linux.
     */
    static boolean isZombie(ProcessHandle process) {
        try {
            String status = Files.readString(
                    Path.of("/proc", Long.toString(process.pid()), "status"), StandardCharsets.ISO_8859_1);
            // The state is only that of the main thread, and other threads may run on.
            return status.contains("\nState:\tZ") && status.contains("\nThreads:\t1\n");
        } catch (IOException _) {
            return false;
        }
    }

    /** The children of one process, as Linux shows them without a list. Empty on other systems. */
    static List<ProcessHandle> childrenOf(ProcessHandle parent) {
        List<ProcessHandle> found = new ArrayList<>();
        try (DirectoryStream<Path> threads =
                Files.newDirectoryStream(Path.of("/proc", Long.toString(parent.pid()), "task"))) {
            for (Path thread : threads) {
                for (String id : Files.readString(thread.resolve("children")).split(" ", -1)) {
                    ProcessHandle child = id.isBlank()
                            ? null
                            : ProcessHandle.of(Long.parseLong(id)).orElse(null);
                    if (child != null) {
                        found.add(child);
                    }
                }
            }
        } catch (IOException | DirectoryIteratorException _) {
            // The process or its thread has ended, or this is not Linux.
        }
        return parent.isAlive() ? found : List.of(); // another process may have the id of a dead one
    }
}
