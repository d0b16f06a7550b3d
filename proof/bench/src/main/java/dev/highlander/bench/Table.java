package dev.highlander.bench;

import dev.highlander.drills.fault.Fault;
import dev.highlander.drills.judge.Figures;
import dev.highlander.drills.judge.Takeover;
import dev.highlander.drills.judge.Verdict;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Function;

/** What a comparison found, as a table: a row for each rival, the medians of times and the longest overlaps. */
final class Table {
    private Table() {}

    static String of(Map<Rival, Verdict> verdicts) {
        StringBuilder text = new StringBuilder();
        text.append("| | stopped: nobody runs for | killed: next after | frozen: next after | and two for"
                + " | cut off: next after | and two for | database restarted: nobody runs for | and two for |\n");
        text.append("|---|---|---|---|---|---|---|---|---|\n");
        verdicts.forEach((rival, verdict) -> text.append("| ")
                .append(rival.title)
                .append(" | ")
                .append(cell(verdict, Fault.SIGTERM, Takeover::idle))
                .append(" | ")
                .append(cell(verdict, Fault.SIGKILL, Takeover::took))
                .append(" | ")
                .append(cell(verdict, Fault.FREEZE_NODE, Takeover::took))
                .append(" | ")
                .append(overlap(verdict, Fault.FREEZE_NODE))
                .append(" | ")
                .append(cell(verdict, Fault.SILENCE, Takeover::took))
                .append(" | ")
                .append(overlap(verdict, Fault.SILENCE))
                .append(" | ")
                .append(cell(verdict, Fault.RESTART_IMMEDIATE, Table::idleOrZero))
                .append(" | ")
                .append(overlap(verdict, Fault.RESTART_IMMEDIATE))
                .append(" |\n"));
        return text.toString();
    }

    /** A copy that goes on through the fault leaves no gap. */
    private static OptionalLong idleOrZero(Takeover takeover) {
        return OptionalLong.of(takeover.idle().orElse(0));
    }

    private static String cell(Verdict verdict, Fault fault, Function<Takeover, OptionalLong> which) {
        Figures figures = figures(verdict, fault, which);
        if (figures.count() == 0) {
            return "–";
        }
        return figures.max() > 0 && figures.isScattered()
                ? time(figures.min()) + " to " + time(figures.max())
                : time(figures.median());
    }

    private static Figures figures(Verdict verdict, Fault fault, Function<Takeover, OptionalLong> which) {
        List<Takeover> takeovers = verdict.takeovers().stream()
                .filter(takeover -> takeover.fault() == fault && takeover.hit())
                .toList();
        return Figures.of(takeovers, which);
    }

    /** The longest; what lasted as long as it was watched had no end but ours. */
    private static String overlap(Verdict verdict, Fault fault) {
        if (verdict.takeovers().stream().noneMatch(takeover -> takeover.fault() == fault)) {
            return "–";
        }
        List<Long> overlaps = verdict.overlapsAfter(fault);
        long longest = overlaps.stream().mapToLong(Long::longValue).max().orElse(0);
        if (longest == 0) {
            return "**0**";
        }
        return longest >= Comparison.LOOK * 9 / 10 ? "beyond the fault" : time(longest);
    }

    private static String time(long nanos) {
        return nanos < 1_000_000_000L
                ? Figures.millis(nanos) + " ms"
                : String.format(Locale.ROOT, "%.1f s", nanos / 1e9);
    }
}
