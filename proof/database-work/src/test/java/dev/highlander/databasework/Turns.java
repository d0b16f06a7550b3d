package dev.highlander.databasework;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;

/** Measures several sides in turns, so that a change in the machine's speed affects all alike. */
final class Turns {
    /** The times of all sides in each turn. */
    private final List<double[]> turns = new ArrayList<>();

    private Turns() {}

    /** Each side returns the time that it has taken. Each goes first equally often. */
    static Turns take(Duration time, List<Callable<Double>> sides) throws Exception {
        Turns taken = new Turns();
        long began = System.nanoTime();
        do {
            for (int first = 0; first < sides.size(); first++) {
                double[] times = new double[sides.size()];
                for (int i = 0; i < sides.size(); i++) {
                    int side = (first + i) % sides.size();
                    times[side] = sides.get(side).call();
                }
                taken.turns.add(times);
            }
        } while (System.nanoTime() - began < time.toNanos());
        return taken;
    }

    /** The number of turns, the median time of the first side, and the median ratio of each other side to it. */
    String cells() {
        StringBuilder cells =
                new StringBuilder(String.format(Locale.ROOT, "%5d | %8.2f", turns.size(), median(times -> times[0])));
        for (int i = 1; i < turns.get(0).length; i++) {
            int side = i;
            cells.append(String.format(Locale.ROOT, " | %5.2f", median(times -> times[side] / times[0])));
        }
        return cells.toString();
    }

    private double median(ToDoubleFunction<double[]> figure) {
        return turns.stream().mapToDouble(figure).sorted().toArray()[turns.size() / 2];
    }
}
