package dev.highlander.drills.judge;

import dev.highlander.drills.fault.Fault;
import java.util.List;
import java.util.stream.LongStream;

/**
 * What the judge found.
 *
 * @param bodies how many bodies there were
 * @param overlaps when two ran at once
 * @param strays the single stale lines after a resume that are tolerated
 * @param stale the other lines written under a smaller token than one already begun
 * @param outOfOrder the bodies whose token was not greater than all before, each described
 * @param takeovers what each fault led to, in order
 * @param thaws when each frozen process was resumed
 */
public record Verdict(
        int bodies,
        List<Overlap> overlaps,
        List<Line> strays,
        List<Line> stale,
        List<String> outOfOrder,
        List<Takeover> takeovers,
        List<Marker> thaws) {

    public Verdict {
        overlaps = List.copyOf(overlaps);
        strays = List.copyOf(strays);
        stale = List.copyOf(stale);
        outOfOrder = List.copyOf(outOfOrder);
        takeovers = List.copyOf(takeovers);
        thaws = List.copyOf(thaws);
    }

    /** Leaves out each overlap that ends within {@link Judge#STRAY} of the thaw of its older body, and the stale lines during it. */
    public Verdict withoutThaws() {
        List<Overlap> excused = overlaps.stream().filter(this::followsThaw).toList();
        List<Overlap> others =
                overlaps.stream().filter(overlap -> !followsThaw(overlap)).toList();
        List<Line> unexcused = stale.stream()
                .filter(line -> excused.stream()
                        .noneMatch(overlap ->
                                overlap.from() <= line.at() && line.at() <= overlap.from() + overlap.nanos()))
                .toList();
        return new Verdict(bodies, others, strays, unexcused, outOfOrder, takeovers, thaws);
    }

    private boolean followsThaw(Overlap overlap) {
        return thaws.stream()
                .anyMatch(thaw -> thaw.process().equals(overlap.one())
                        && thaw.at() <= overlap.from()
                        && overlap.from() + overlap.nanos() < thaw.at() + Judge.STRAY);
    }

    /** Whether there were never two, nor anything that a fenced resource would have had to refuse. */
    public boolean good() {
        return overlaps.isEmpty() && stale.isEmpty() && outOfOrder.isEmpty();
    }

    /** For how many nanoseconds two ran at once, for each overlap that began after such a fault and before the next. */
    public List<Long> overlapsAfter(Fault fault) {
        return overlaps.stream()
                .filter(overlap -> takeovers.stream()
                        .filter(takeover -> takeover.at() <= overlap.from())
                        .reduce((_, later) -> later)
                        .filter(last -> last.fault() == fault)
                        .isPresent())
                .map(Overlap::nanos)
                .toList();
    }

    public long totalOverlap() {
        return overlapNanos().sum();
    }

    public long worstOverlap() {
        return overlapNanos().max().orElse(0);
    }

    private LongStream overlapNanos() {
        return overlaps.stream().mapToLong(Overlap::nanos);
    }
}
