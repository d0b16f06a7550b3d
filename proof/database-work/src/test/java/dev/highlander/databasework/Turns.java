package dev.highlander.databasework;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;

/** Measures two sides in turns, so that a change in the machine's speed affects both alike. */
record Turns(List<Pair> pairs) {
    record Pair(double plain, double annotated) {}

    /** Each side returns the time that it has taken. They alternate in going first. */
    static Turns take(Duration time, Callable<Double> plain, Callable<Double> annotated) throws Exception {
        List<Pair> pairs = new ArrayList<>();
        long began = System.nanoTime();
        do {
            pairs.add(new Pair(plain.call(), annotated.call()));
            double first = annotated.call();
            pairs.add(new Pair(plain.call(), first));
        } while (System.nanoTime() - began < time.toNanos());
        return new Turns(pairs);
    }

    /** The medians of both times and of their ratio, and the number of pairs. */
    String cells() {
        return String.format(
                Locale.ROOT,
                "%8.2f | %8.2f | %5.2f | %5d",
                median(Pair::plain),
                median(Pair::annotated),
                median(pair -> pair.annotated() / pair.plain()),
                pairs.size());
    }

    private double median(ToDoubleFunction<Pair> figure) {
        return pairs.stream().mapToDouble(figure).sorted().toArray()[pairs.size() / 2];
    }
}
