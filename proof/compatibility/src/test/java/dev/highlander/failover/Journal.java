package dev.highlander.failover;

import dev.highlander.drills.judge.MachineClock;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The runs under one key, as their own lines show them. Each line has a job, a node, a try of a tick, two times, and STEP or DONE. */
final class Journal {
    private final Map<String, Entry> runs = new LinkedHashMap<>();
    private String unfinishedLine = "";

    /** One run, from its first step to its latest. {@code tick} includes the number of the try. Times are those of {@link MachineClock}. */
    record Entry(String job, String node, String tick, long first, long last, boolean isDone) {
        String id() {
            return node + "-" + first;
        }
    }

    void append(String text) {
        String all = unfinishedLine + text;
        int end = all.lastIndexOf('\n') + 1;
        unfinishedLine = all.substring(end);
        all.substring(0, end).lines().forEach(line -> {
            String[] words = line.split(" ", -1);
            Entry run = new Entry(
                    words[0],
                    words[1],
                    words[2],
                    Long.parseLong(words[3]),
                    Long.parseLong(words[4]),
                    words[5].equals("DONE"));
            runs.put(run.id(), run);
        });
    }

    Entry latestStateOf(Entry run) {
        return runs.get(run.id());
    }

    List<Entry> runs() {
        return List.copyOf(runs.values());
    }

    /** Different jobs may run at once, but only on one node. */
    List<String> violations() {
        List<String> found = new ArrayList<>();
        List<Entry> all = runs();
        for (int i = 0; i < all.size(); i++) {
            Entry one = all.get(i);
            for (Entry other : all.subList(i + 1, all.size())) {
                boolean isSameJob = one.job.equals(other.job);
                if (isSameJob && one.tick.equals(other.tick)) {
                    found.add("tick twice: " + one + " and " + other);
                }
                if ((isSameJob || !one.node.equals(other.node)) && one.first <= other.last && other.first <= one.last) {
                    found.add("overlap: " + one + " and " + other);
                }
            }
        }
        return found;
    }
}
