package dev.highlander.embedded;

import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;

/** The samples of one node at one moment, by their series. */
public record Scrape(Map<String, Double> samples) {
    /** Reads Prometheus' text format, and adds {@code up} and the labels of the target as Prometheus does. */
    public static Scrape of(String instance, String text) {
        String target = "{job=\"shop\",instance=\"" + instance + "\"";
        return new Scrape(("up 1\n" + text)
                .lines()
                .filter(line -> line.matches("(up |highlander_).*") && !line.endsWith(" NaN"))
                .map(line -> line.contains("{") ? line.replace("{", target + ",") : line.replace(" ", target + "} "))
                .map(line -> line.split(" (?=\\S+$)", 2))
                .collect(Collectors.toMap(parts -> parts[0], parts -> Double.valueOf(parts[1]))));
    }

    /** A target that Prometheus tries to scrape in vain. */
    public static Scrape down(String instance) {
        Scrape scrape = of(instance, "");
        scrape.samples.replaceAll((_, _) -> 0.0);
        return scrape;
    }

    /** A stall of the machine nearly uses up a lease, which would fire an alert that a test does not expect. */
    public static Scrape[] withoutLease(Scrape... scrapes) {
        for (Scrape scrape : scrapes) {
            scrape.samples.keySet().removeIf(series -> series.startsWith("highlander_lease_used"));
        }
        return scrapes;
    }

    /** Adds up the series of {@code metric} whose labels match all {@code labels}, such as {@code to=standby|closed}. */
    public double sum(String metric, String... labels) {
        return samples.entrySet().stream()
                .filter(sample -> sample.getKey().startsWith(metric + "{"))
                .filter(sample -> Arrays.stream(labels)
                        .map(label -> ".*[{,]" + label.replace("=", "=\"(") + ")\".*")
                        .allMatch(sample.getKey()::matches))
                .mapToDouble(Map.Entry::getValue)
                .sum();
    }

    public boolean isIn(String state) {
        return sum("highlander_state", "state=" + state) == 1;
    }
}
