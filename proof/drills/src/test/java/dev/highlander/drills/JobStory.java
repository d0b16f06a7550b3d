package dev.highlander.drills;

import dev.highlander.drills.judge.Marker;
import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.job.RunRecord;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** All that happened in a {@link JobDrill}. Ticks are milliseconds of the wall clock, and all other times are its nanoseconds. */
final class JobStory {
    /** A full history keeps up to five older entries, such as the latest failure, and drops others that came after them. */
    private static final int WITHOUT_GAPS = JobRecord.MAX_ENTRIES - 5;

    final List<Marker> markers = new ArrayList<>();
    final List<State> states = new ArrayList<>();

    final Map<String, Held> terms = new HashMap<>();
    private final Map<String, State> latest = new HashMap<>();
    private final Map<String, List<Work>> runs = new HashMap<>();
    private final Map<String, Work> open = new HashMap<>();
    private final Map<String, List<RunRecord>> entries = new HashMap<>();

    /** A process says whether it is connected, and which keys it holds. */
    record State(long at, String process, boolean ready, List<String> keys) {}

    /** The first and the last time at which a process found a term held. */
    record Held(String process, String key, long from, long until) {}

    /** One run, as its task tells it. */
    static final class Work {
        final String process;
        final long tick;
        final int attempt;
        final long token;
        final long begin;
        /** The times after which the task found its key held. */
        final List<Long> steps = new ArrayList<>();
        /** {@code DONE}, {@code THREW} or {@code CUT}; empty until the task ends. */
        String ending = "";
        /** The time of its latest line. */
        long end;

        Work(String process, long tick, int attempt, long token, long begin) {
            this.process = process;
            this.tick = tick;
            this.attempt = attempt;
            this.token = token;
            this.begin = begin;
        }

        @Override
        public String toString() {
            return "try " + attempt + " of " + Instant.ofEpochMilli(tick) + " on " + process + " under " + token;
        }
    }

    static long now() {
        return ChronoUnit.NANOS.between(Instant.EPOCH, Instant.now());
    }

    /** Adds a line of {@link JobDrillNode}. */
    void add(String process, String line) {
        List<String> words = List.of(line.split(" ", -1));
        long at = Long.parseLong(words.get(0));
        String what = words.get(1);
        if (what.equals("STATE")) {
            State state = new State(at, process, Boolean.parseBoolean(words.get(2)), words.subList(3, words.size()));
            states.add(state);
            latest.put(process, state);
            return;
        }
        String id = process + words.subList(2, words.size());
        if (what.equals("HELD")) {
            terms.compute(id, (same, old) -> new Held(process, words.get(2), old == null ? at : old.from, at));
            return;
        }
        Work work = open.get(id);
        if (work == null || what.equals("BEGIN")) {
            work = new Work(
                    process,
                    Long.parseLong(words.get(3)),
                    Integer.parseInt(words.get(4)),
                    Long.parseLong(words.get(5)),
                    at);
            open.put(id, work);
            runs.computeIfAbsent(words.get(2), job -> new ArrayList<>()).add(work);
        } else if (what.equals("STEP")) {
            work.steps.add(at);
        } else {
            work.ending = what;
        }
        work.end = at;
    }

    /** Adds a stored history. It replaces all that was collected for its ticks, and older entries stay. */
    void add(String job, List<RunRecord> history) {
        List<RunRecord> all = entries.computeIfAbsent(job, name -> new ArrayList<>());
        history.stream()
                .limit(WITHOUT_GAPS)
                .min(Comparator.comparing(RunRecord::tick))
                .ifPresent(oldest -> all.removeIf(old ->
                        old.tick().isAfter(oldest.tick()) || history.stream().anyMatch(each -> replaces(each, old))));
        all.addAll(history);
    }

    private static boolean replaces(RunRecord entry, RunRecord old) {
        return entry.tick().equals(old.tick()) && (entry.attempt() == old.attempt() || old.isOpen());
    }

    State state(String process) {
        return latest.getOrDefault(process, new State(0, process, false, List.of()));
    }

    /** The runs of a job, in the order of their beginnings. */
    List<Work> runs(DrilledJob job) {
        return runs.getOrDefault(job.name(), List.of()).stream()
                .sorted(Comparator.comparingLong(work -> work.begin))
                .toList();
    }

    List<RunRecord> entries(DrilledJob job) {
        return entries.getOrDefault(job.name(), List.of());
    }
}
