package dev.highlander.internal.lifeline;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The texts that a node watches, each of which announces one or more processes. A text is dead once all its processes are. It has
 * no threads, no I/O and no clock.
 */
final class Watchlist {
    /** The processes of each text that may still live. A text whose death has been reported has none. */
    private final Map<String, List<Announcement>> living = new HashMap<>();

    /** Replaces the texts. Returns the new ones whose processes are all {@code certified} already. */
    List<String> replace(Set<String> texts, Predicate<RunId> certified) {
        living.keySet().retainAll(texts);
        List<String> dead = new ArrayList<>();
        for (String text : texts) {
            if (!living.containsKey(text)) {
                List<Announcement> processes = new ArrayList<>(AnnouncementFormat.parseAll(text));
                living.put(text, processes);
                if (strike(processes, certified)) {
                    dead.add(text);
                }
            }
        }
        return dead;
    }

    /** Returns the texts of which {@code run} was the last process. */
    List<String> certified(RunId run) {
        List<String> dead = new ArrayList<>();
        for (Map.Entry<String, List<Announcement>> text : living.entrySet()) {
            if (strike(text.getValue(), run::equals)) {
                dead.add(text.getKey());
            }
        }
        return dead;
    }

    private static boolean strike(List<Announcement> processes, Predicate<RunId> dead) {
        return processes.removeIf(process -> dead.test(process.run())) && processes.isEmpty();
    }

    /** The processes that may still live. */
    Set<Announcement> processes() {
        Set<Announcement> all = new LinkedHashSet<>();
        living.values().forEach(all::addAll);
        return all;
    }

    /** The number of texts whose death would be known, because all their living processes are {@code answering}. */
    int covered(Set<RunId> answering) {
        int count = 0;
        for (List<Announcement> processes : living.values()) {
            Set<RunId> runs = new HashSet<>();
            processes.forEach(process -> runs.add(process.run()));
            count += !runs.isEmpty() && answering.containsAll(runs) ? 1 : 0;
        }
        return count;
    }
}
