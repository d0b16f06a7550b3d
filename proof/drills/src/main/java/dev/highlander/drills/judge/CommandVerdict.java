package dev.highlander.drills.judge;

import static dev.highlander.drills.judge.MachineClock.millis;

import dev.highlander.drills.fault.Fault;
import dev.highlander.drills.judge.Marker.What;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The judgement on a {@code CommandDrill}: overlaps, takeovers, and old commands that went on after a fault. */
public final class CommandVerdict {
    private static final long LIMIT_AFTER_THAW = millis(10);
    /** For so long the sides of a cluster may not know that they can talk again, and each may start a command. */
    private static final long UNTIL_MET = millis(5_000);

    private final Verdict verdict;
    private final List<Span> afterThaw;
    private final List<Span> afterHeal;
    private final MachineLoad load;

    private CommandVerdict(Verdict verdict, List<Span> afterThaw, List<Span> afterHeal, MachineLoad load) {
        this.verdict = verdict;
        this.afterThaw = afterThaw;
        this.afterHeal = afterHeal;
        this.load = load;
    }

    /** {@code runsOnBothSides} says whether two commands may run while a node is cut off. */
    public static CommandVerdict of(
            Collection<NodeLog> logs, List<Marker> markers, boolean runsOnBothSides, MachineLoad load) {
        List<Span> afterThaw = new ArrayList<>();
        List<NodeLog> rest = logs.stream()
                .map(log -> new NodeLog(log.process(), withoutThaws(log, logs, markers, afterThaw)))
                .toList();
        Verdict verdict = Judge.judge(rest, markers);
        List<Span> afterHeal = new ArrayList<>();
        if (runsOnBothSides) {
            List<Span> cuts = cuts(markers);
            List<Overlap> overlaps = new ArrayList<>();
            for (Overlap overlap : verdict.overlaps()) {
                cuts.stream()
                        .filter(cut -> overlap.from() >= cut.from() && overlap.from() < cut.to() + UNTIL_MET)
                        .findFirst()
                        .ifPresentOrElse(
                                cut -> afterHeal.add(new Span(cut.to(), overlap.from() + overlap.nanos())),
                                () -> overlaps.add(overlap));
            }
            // Tokens do not fence there.
            verdict = new Verdict(
                    verdict.bodies(),
                    overlaps,
                    verdict.strays(),
                    List.of(),
                    List.of(),
                    verdict.takeovers(),
                    verdict.thaws());
        }
        return new CommandVerdict(verdict, afterThaw, afterHeal, load);
    }

    /** Takes out the lines that a command wrote after a freeze in which another one had started. */
    private static List<Line> withoutThaws(
            NodeLog log, Collection<NodeLog> logs, List<Marker> markers, List<Span> afterThaw) {
        List<Line> lines = log.lines();
        for (Span freeze : spans(markers, log.process(), What.FROZEN, What.RESUMED)) {
            boolean replaced = logs.stream()
                    .filter(other -> !other.process().equals(log.process()))
                    .anyMatch(other -> !startedWithin(other, freeze).isEmpty());
            if (replaced) {
                Set<Long> old = startedWithin(log, new Span(Long.MIN_VALUE, freeze.from()));
                List<Line> kept = new ArrayList<>();
                long last = freeze.to();
                for (Line line : lines) {
                    if (line.at() < freeze.to() || !old.contains(line.token())) {
                        kept.add(line);
                    } else {
                        last = line.at();
                    }
                }
                lines = kept;
                afterThaw.add(new Span(freeze.to(), last));
            }
        }
        return lines;
    }

    /** The tokens of the terms that began then. */
    private static Set<Long> startedWithin(NodeLog log, Span span) {
        return log.lines().stream()
                .filter(line -> line.kind() == Line.Kind.START && line.at() >= span.from() && line.at() < span.to())
                .map(Line::token)
                .collect(Collectors.toSet());
    }

    private static List<Span> cuts(List<Marker> markers) {
        return markers.stream()
                .filter(marker -> marker.what() == What.FAULT && marker.fault() == Fault.SILENCE)
                .flatMap(marker -> spans(markers, marker.process(), What.FAULT, What.HEALED).stream())
                .distinct()
                .toList();
    }

    /** From each marker of one kind to the next of the other. */
    private static List<Span> spans(List<Marker> markers, String process, What begin, What end) {
        List<Span> spans = new ArrayList<>();
        long from = Long.MAX_VALUE;
        for (Marker marker : markers) {
            if (marker.process().equals(process) && marker.what() == begin) {
                from = marker.at();
            } else if (marker.process().equals(process) && marker.what() == end) {
                spans.add(new Span(from, marker.at()));
            }
        }
        return spans;
    }

    /** Without the overlaps after a thaw, and without those of a cluster that was split. */
    public Verdict verdict() {
        return verdict;
    }

    /** For how many nanoseconds each old command wrote after it had resumed beside its successor. */
    List<Long> afterThaw() {
        return afterThaw.stream().map(Span::nanos).toList();
    }

    /** For how many nanoseconds two commands went on after the two sides of a cluster had met again. */
    List<Long> afterHeal() {
        return afterHeal.stream().map(Span::nanos).toList();
    }

    /** The table, and what it leaves out. */
    public String report(String title, BoundsKept bounds) {
        StringBuilder text = new StringBuilder(Report.of(title, verdict)).append(bounds);
        verdict.takeovers().stream()
                .filter(bounds::isLate)
                .forEach(late -> text.append("Above its bound: ")
                        .append(late.fault())
                        .append(", ")
                        .append(Figures.millis(late.took().orElseThrow()))
                        .append(" ms, while ")
                        .append(load.between(late.at(), late.at() + late.took().orElseThrow()))
                        .append('\n'));
        tell(text, "After a thaw, the old command wrote for", afterThaw);
        afterThaw.stream()
                .filter(span -> span.nanos() > LIMIT_AFTER_THAW)
                .forEach(span -> text.append("  ")
                        .append(Figures.millis(span.nanos()))
                        .append(" ms, while ")
                        .append(load.between(span.from(), span.to()))
                        .append('\n'));
        tell(text, "After a heal, two commands ran for", afterHeal);
        return text.toString();
    }

    private static void tell(StringBuilder text, String what, List<Span> spans) {
        if (spans.isEmpty()) {
            return;
        }
        Figures figures = Figures.of(spans.stream().map(Span::nanos).toList());
        text.append(what)
                .append(" (median, 95th percentile, longest of ")
                .append(figures.count())
                .append(") ")
                .append(figures.cells())
                .append(" ms\n");
    }
}
