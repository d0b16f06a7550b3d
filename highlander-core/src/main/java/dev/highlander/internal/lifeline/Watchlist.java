package dev.highlander.internal.lifeline;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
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
    List<String> replace(Set<String> texts, Predicate<ProcessInstanceId> certified) {
        living.keySet().retainAll(texts);
        List<String> dead = new ArrayList<>();
        for (String text : texts) {
            if (!living.containsKey(text)) {
                List<Announcement> processes = new ArrayList<>(AnnouncementFormat.parseAll(text));
                living.put(text, processes);
                if (processes.removeIf(process -> certified.test(process.process())) && processes.isEmpty()) {
                    dead.add(text);
                }
            }
        }
        return dead;
    }

    /** Returns the texts of which {@code process} was the last process. */
    List<String> certified(ProcessInstanceId process) {
        List<String> dead = new ArrayList<>();
        for (Map.Entry<String, List<Announcement>> text : living.entrySet()) {
            if (strike(text.getValue(), process)) {
                dead.add(text.getKey());
            }
        }
        return dead;
    }

    /** Has no lambda, because linking one would delay the first takeover by about 0.5 ms. */
    private static boolean strike(List<Announcement> processes, ProcessInstanceId dead) {
        boolean anyLived = !processes.isEmpty();
        for (Iterator<Announcement> each = processes.iterator(); each.hasNext(); ) {
            if (each.next().process().equals(dead)) {
                each.remove();
            }
        }
        return anyLived && processes.isEmpty();
    }

    /** The processes that may still live. */
    Set<Announcement> processes() {
        Set<Announcement> all = new LinkedHashSet<>();
        living.values().forEach(all::addAll);
        return all;
    }

    /** The number of texts whose death would be known, because all their living processes are {@code answering}. */
    int covered(Set<ProcessInstanceId> answering) {
        int count = 0;
        for (List<Announcement> processes : living.values()) {
            Set<ProcessInstanceId> runs = new HashSet<>();
            processes.forEach(process -> runs.add(process.process()));
            count += !runs.isEmpty() && answering.containsAll(runs) ? 1 : 0;
        }
        return count;
    }
}
