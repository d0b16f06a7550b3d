package dev.highlander.internal.lifeline;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Remembers for {@link Certificates} which runs have answered at each address, and which are dead. */
final class KnownProcesses {
    /** The limit on remembered addresses, on runs of one address, and on dead runs. The oldest are forgotten first. */
    private static final int MEMORY = 4096;

    /** The runs that have answered at an address. */
    private static final class Address {
        private @Nullable ProcessInstanceId latest;
        private final Set<ProcessInstanceId> earlier = new LinkedHashSet<>();
        private boolean ambiguous;
    }

    private final Map<ListenAddress, Address> addresses = new LinkedHashMap<>();
    private final Set<ProcessInstanceId> dead = new LinkedHashSet<>();

    /** Returns false if there is no room. An address that is watched, or belongs to several machines, is never forgotten. */
    boolean add(ListenAddress at, Set<Announcement> watched) {
        if (addresses.size() >= MEMORY && !addresses.containsKey(at)) {
            Set<ListenAddress> needed = watched.stream().map(Announcement::at).collect(Collectors.toSet());
            addresses.entrySet().stream()
                    .filter(known -> !known.getValue().ambiguous && !needed.contains(known.getKey()))
                    .map(Map.Entry::getKey)
                    .findFirst()
                    .ifPresent(addresses::remove);
        }
        if (addresses.size() < MEMORY) {
            addresses.putIfAbsent(at, new Address());
        }
        return addresses.containsKey(at);
    }

    void answered(Announcement by) {
        Address address = addresses.get(by.at());
        if (address != null && !by.process().equals(address.latest)) {
            address.ambiguous |= address.earlier.contains(by.process());
            if (address.latest != null) {
                remember(address.earlier, address.latest);
            }
            address.latest = by.process();
        }
    }

    /** Whether the run was the last to answer at its address, and no runs have taken turns there. */
    boolean isAloneAt(Announcement one) {
        Address address = addresses.get(one.at());
        return address != null && !address.ambiguous && one.process().equals(address.latest);
    }

    void died(ProcessInstanceId process) {
        remember(dead, process);
    }

    boolean isDead(ProcessInstanceId process) {
        return dead.contains(process);
    }

    private static void remember(Set<ProcessInstanceId> runs, ProcessInstanceId process) {
        runs.add(process);
        if (runs.size() > MEMORY) {
            runs.remove(runs.iterator().next());
        }
    }
}
