package dev.highlander.drills.judge;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.function.Function;

/** Durations in nanoseconds, sorted. */
public final class Figures {
    private final long[] sorted;

    private Figures(long[] sorted) {
        this.sorted = sorted;
    }

    public static Figures of(Collection<Long> nanos) {
        long[] sorted = nanos.stream().mapToLong(Long::longValue).toArray();
        Arrays.sort(sorted);
        return new Figures(sorted);
    }

    /** One duration of each takeover that has it. */
    public static Figures of(List<Takeover> takeovers, Function<Takeover, OptionalLong> which) {
        return of(takeovers.stream()
                .map(which)
                .filter(OptionalLong::isPresent)
                .map(OptionalLong::getAsLong)
                .toList());
    }

    public int count() {
        return sorted.length;
    }

    public long median() {
        int middle = sorted.length / 2;
        return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
    }

    /** Whether the middle half of the durations is spread as widely as the median is long, so that the median says little. */
    public boolean isScattered() {
        int quarter = sorted.length / 4;
        return sorted[sorted.length - 1 - quarter] - sorted[quarter] >= median();
    }

    public long min() {
        return sorted[0];
    }

    /** By the nearest rank. */
    long p95() {
        return sorted[(int) Math.ceil(sorted.length * 0.95) - 1];
    }

    public long max() {
        return sorted[sorted.length - 1];
    }

    long total() {
        return Arrays.stream(sorted).sum();
    }

    /** Median, 95th percentile and greatest, as three cells of a table; dashes when there is nothing. */
    public String cells() {
        return sorted.length == 0 ? "– | – | –" : millis(median()) + " | " + millis(p95()) + " | " + millis(max());
    }

    /** Milliseconds, with a decimal below a hundred. */
    public static String millis(long nanos) {
        double millis = nanos / 1e6;
        return String.format(Locale.ROOT, nanos == 0 || millis >= 100 ? "%.0f" : "%.1f", millis);
    }
}
