package dev.highlander.drills.judge;

import static dev.highlander.drills.judge.MachineClock.millis;

import dev.highlander.drills.fault.Fault;
import dev.highlander.drills.judge.Marker.What;
import dev.highlander.job.RunRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The judgement on an {@code AgentDrill}.
 *
 * @param records the stored history of each scheduled job
 * @param ticks the ticks that were due during the drill
 * @param left the processes that have outlived their agent
 */
public record AgentVerdict(
        List<Start> starts,
        List<Strike> strikes,
        Map<String, Collection<RunRecord>> records,
        List<Instant> ticks,
        List<String> left) {
    /** On a busy machine, the last line of a command may be this much older than the fault that ended it. */
    private static final long SLACK = millis(2000);

    /**
     * One start of a command.
     *
     * @param tick empty for a daemon
     * @param lines those of all its processes, in order. A run writes STOP when it has done all its work
     */
    public record Start(String key, String node, Optional<Instant> tick, int attempt, List<Line> lines) {
        long begin() {
            return lines.get(0).at();
        }

        long end() {
            return lines.get(lines.size() - 1).at();
        }

        boolean hasFinished() {
            return lines.stream().anyMatch(line -> line.kind() == Line.Kind.STOP);
        }

        boolean isRetriedBy(Start other) {
            return key.equals(other.key) && tick.equals(other.tick) && other.attempt > attempt;
        }

        boolean hasRecord(RunRecord entry) {
            return tick.equals(Optional.of(entry.tick()))
                    && attempt == entry.attempt()
                    && node.equals(entry.node())
                    && lines.get(0).token() == entry.token();
        }

        @Override
        public String toString() {
            return key + tick.map(due -> ", try " + attempt + " of " + due).orElse("") + " on " + node + " from "
                    + begin() + " to " + end();
        }
    }

    /**
     * A fault, from its beginning until all jobs ran again.
     *
     * @param changed the keys that a reload has changed or removed, or whose run was stopped
     */
    public record Strike(Fault fault, String node, long from, long to, Set<String> changed) {
        private boolean mayPart(Start before, Start after) {
            return fault != Fault.RELOAD
                    && fault != Fault.STOP_RUN
                    && node.equals(before.node)
                    && to >= before.begin()
                    && from <= after.begin();
        }

        private boolean mayEnd(Start start) {
            boolean isDaemon = start.tick.isEmpty();
            return start.end() >= from - SLACK
                    && start.end() <= to
                    && switch (fault) {
                        case RELOAD -> isDaemon && changed.contains(start.key);
                        case DRAIN -> isDaemon && node.equals(start.node);
                        case DRAIN_AND_STOP -> node.equals(start.node) && (isDaemon || changed.contains(start.key));
                        case STOP_RUN -> changed.contains(start.key);
                        default -> node.equals(start.node);
                    };
        }
    }

    /** Each violation of a rule, as a sentence. */
    public List<String> violations() {
        List<String> wrong = new ArrayList<>();
        byKey().forEach((key, own) -> {
            Verdict verdict = judge(own);
            verdict.overlaps().forEach(overlap -> wrong.add(key + " ran twice at once: " + overlap));
            verdict.stale().stream()
                    .limit(1)
                    .forEach(line -> wrong.add(key + " wrote after a later term began: " + line));
        });
        left.forEach(process -> wrong.add("left behind: " + process));
        Set<List<?>> tries = new HashSet<>();
        for (Start start : starts) {
            if (!start.hasFinished() && strikes.stream().noneMatch(strike -> strike.mayEnd(start))) {
                wrong.add("stopped without a cause: " + start);
            }
            if (isStopped(start) && starts.stream().anyMatch(start::isRetriedBy)) {
                wrong.add("retried after a stop: " + start);
            }
            if (start.tick.isPresent() && !tries.add(List.of(start.key, start.tick, start.attempt))) {
                wrong.add("began twice: " + start);
            }
        }
        records.forEach((key, entries) -> wrong.addAll(untrueRecords(key, entries)));
        return wrong;
    }

    private boolean isStopped(Start run) {
        return strikes.stream()
                .anyMatch(strike -> strike.fault == Fault.STOP_RUN && strike.mayEnd(run) && run.end() > strike.from);
    }

    /** The violations of one {@code same-machine}: its jobs change their node only after a fault there, and after all their runs. */
    public List<String> partings(Set<String> together) {
        List<Start> runs = runsOf(together);
        List<String> wrong = new ArrayList<>();
        for (int i = 1; i < runs.size(); i++) {
            Start before = runs.get(i - 1);
            Start run = runs.get(i);
            runs.subList(0, i).stream()
                    .filter(other -> !other.node.equals(run.node) && other.end() > run.begin())
                    .forEach(other -> wrong.add("on two machines at once: " + other + " and " + run));
            if (!before.node.equals(run.node) && strikes.stream().noneMatch(strike -> strike.mayPart(before, run))) {
                wrong.add("moved without a cause: " + run);
            }
        }
        return wrong;
    }

    /** The nodes of the runs of these jobs, in order. */
    public List<String> nodesOf(Set<String> keys) {
        return runsOf(keys).stream().map(Start::node).toList();
    }

    private List<Start> runsOf(Set<String> keys) {
        return starts.stream()
                .filter(start -> keys.contains(start.key))
                .sorted(Comparator.comparingLong(Start::begin))
                .toList();
    }

    private List<String> untrueRecords(String key, Collection<RunRecord> entries) {
        List<Start> runs = byKey().getOrDefault(key, List.of());
        List<String> wrong = new ArrayList<>();
        ticks.stream()
                .filter(tick -> entries.stream().noneMatch(entry -> covers(entry, tick)))
                .forEach(tick -> wrong.add("no record of the tick " + tick + " of " + key));
        runs.stream()
                .filter(run -> entries.stream().noneMatch(run::hasRecord))
                .forEach(run -> wrong.add("no record of " + run));
        entries.stream()
                .filter(entry -> !isTrue(entry, runs))
                .forEach(entry -> wrong.add("an untrue record of " + key + ": " + entry));
        return wrong;
    }

    private static boolean covers(RunRecord entry, Instant tick) {
        return !tick.isBefore(entry.tick()) && !tick.isAfter(entry.lastTick());
    }

    /** A lost run may have done any part of its work. */
    private static boolean isTrue(RunRecord entry, List<Start> runs) {
        return switch (entry.outcome()) {
            case SUCCEEDED, FAILED -> runs.stream().anyMatch(run -> run.hasRecord(entry) && run.hasFinished());
            case LOST -> true;
            case SKIPPED, MISSED -> runs.stream().noneMatch(run -> covers(entry, run.tick.orElseThrow()));
            case UNKNOWN -> // only in the first wait of a new job
                runs.stream().allMatch(run -> run.tick.orElseThrow().isAfter(entry.lastTick()));
            case RUNNING, TIMED_OUT -> false;
        };
    }

    private Map<String, List<Start>> byKey() {
        return starts.stream().collect(Collectors.groupingBy(Start::key));
    }

    /** A command has ended with the last line of its last process, so all nodes count as dead. */
    private Verdict judge(List<Start> ofOneKey) {
        List<Marker> markers = new ArrayList<>();
        strikes.forEach(strike -> markers.add(new Marker(strike.from, What.FAULT, strike.node, strike.fault)));
        ofOneKey.forEach(start -> markers.add(new Marker(start.end(), What.DEAD, start.node, Fault.SIGKILL)));
        return Judge.judge(
                ofOneKey.stream()
                        .map(start -> new NodeLog(start.node, start.lines))
                        .toList(),
                markers);
    }

    /** The takeovers of all daemons. A fault counts once for each daemon that it has hit. */
    public Verdict daemons() {
        List<Start> all = starts.stream().filter(start -> start.tick.isEmpty()).toList();
        List<Verdict> each = all.stream().collect(Collectors.groupingBy(Start::key)).values().stream()
                .map(this::judge)
                .toList();
        return new Verdict(
                all.size(),
                each.stream().flatMap(one -> one.overlaps().stream()).toList(),
                List.of(),
                each.stream().flatMap(one -> one.stale().stream()).toList(),
                each.stream().flatMap(one -> one.outOfOrder().stream()).toList(),
                each.stream().flatMap(one -> one.takeovers().stream()).toList(),
                List.of());
    }

    /** The number of scheduled runs that such a fault has met on its node. */
    public long runsHitBy(Fault fault) {
        return strikes.stream()
                .filter(strike -> strike.fault == fault)
                .flatMap(strike -> starts.stream()
                        .filter(start -> start.tick.isPresent() && start.node.equals(strike.node))
                        .filter(run -> run.begin() < strike.from && strike.from < run.end()))
                .count();
    }

    /** The table of the daemons, and the count of ticks by their outcome. */
    public String report(String title) {
        return Report.of(title, daemons()) + strikes.size() + " faults and stops. Ticks and retries: "
                + records.values().stream()
                        .flatMap(Collection::stream)
                        .collect(Collectors.groupingBy(RunRecord::outcome, Collectors.summingLong(RunRecord::ticks)))
                + ". Drains met " + (runsHitBy(Fault.DRAIN) + runsHitBy(Fault.DRAIN_AND_STOP)) + " runs, stops "
                + runsHitBy(Fault.STOP_RUN) + ", and reloads " + runsHitBy(Fault.RELOAD) + ".\n";
    }
}
