package dev.highlander.cli.alerts;

import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;

/** The samples of one node at one moment, by their series. */
record Scrape(Map<String, Double> samples) {
    /** Reads Prometheus' text format, and adds the labels of the target as Prometheus does. */
    static Scrape of(String instance, String text) {
        String target = "{job=\"shop\",instance=\"" + instance + "\"";
        return new Scrape(text.lines()
                .filter(line -> line.startsWith("highlander_") && !line.endsWith(" NaN"))
                .map(line -> line.contains("{") ? line.replace("{", target + ",") : line.replace(" ", target + "} "))
                .map(line -> line.split(" (?=\\S+$)", 2))
                .collect(Collectors.toMap(parts -> parts[0], parts -> Double.valueOf(parts[1]))));
    }

    /** Adds up the series of {@code metric} whose labels match all {@code labels}, such as {@code to=standby|closed}. */
    double sum(String metric, String... labels) {
        return samples.entrySet().stream()
                .filter(sample -> sample.getKey().startsWith(metric + "{"))
                .filter(sample -> Arrays.stream(labels)
                        .map(label -> ".*[{,]" + label.replace("=", "=\"(") + ")\".*")
                        .allMatch(sample.getKey()::matches))
                .mapToDouble(Map.Entry::getValue)
                .sum();
    }

    boolean isIn(String state) {
        return sum("highlander_state", "state=" + state) == 1;
    }
}
