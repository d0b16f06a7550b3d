package dev.highlander.embedded;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Stretches real scrapes over minutes or days, and lets Prometheus' promtool evaluate the shipped rules on them. */
public final class AlertTimeline {
    private static final String RULES = "docs/monitoring/prometheus-alerts.yaml";

    private final List<Period> periods = new ArrayList<>();

    /** A time in which each scrape gives the same samples. */
    public static final class Period {
        private final Duration length;
        private final Map<String, Double> samples = new HashMap<>();
        private List<String> alerts = List.of();

        private Period(Duration length) {
            this.length = length;
        }

        /** Expects only these alerts within the period, as {@code Name} or {@code Name CODE}. Without this call, none may fire. */
        public void fires(String... names) {
            alerts = List.of(names);
        }
    }

    /** Appends a period in which Prometheus gets these scrapes. All other nodes have left its targets. */
    public Period then(Duration length, Scrape... scrapes) {
        Period period = new Period(length);
        Arrays.stream(scrapes).forEach(scrape -> period.samples.putAll(scrape.samples()));
        periods.add(period);
        return period;
    }

    public static boolean hasPromtool() throws InterruptedException {
        try {
            return new ProcessBuilder("promtool", "--version").start().waitFor() == 0;
        } catch (IOException _) {
            return false;
        }
    }

    /** The last period must be quiet, so that each test shows the end of its alerts too. */
    public void verify(Path directory) throws IOException, InterruptedException {
        if (!periods.get(periods.size() - 1).alerts.isEmpty()) {
            throw new AssertionError(
                    "The timeline ends while an alert fires. Add a period in which its cause is gone.");
        }
        // A day in steps of 30 s would take many seconds.
        long step = periods.stream().anyMatch(period -> period.length.toHours() > 2) ? 300 : 30;
        String test = "{interval: %ds, input_series: %s, promql_expr_test: %s}"
                .formatted(step, series(step), expectations(step));
        Path file = Files.writeString(
                directory.resolve("timeline.yaml"),
                "{rule_files: ['%s'], evaluation_interval: %ds, tests: [%s]}".formatted(rules(), step, test));
        Process promtool = new ProcessBuilder("promtool", "test", "rules", file.toString())
                .redirectErrorStream(true)
                .start();
        String said = new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (promtool.waitFor() != 0) {
            throw new AssertionError(said);
        }
    }

    private static Path rules() {
        return Stream.iterate(Path.of("").toAbsolutePath(), Objects::nonNull, Path::getParent)
                .map(folder -> folder.resolve(RULES))
                .filter(Files::exists)
                .findFirst()
                .orElseThrow();
    }

    private List<String> series(long step) throws IOException {
        String rules = Files.readString(rules());
        TreeSet<String> names = new TreeSet<>();
        periods.forEach(period -> names.addAll(period.samples.keySet()));
        names.removeIf(name -> !rules.contains(name.substring(0, name.indexOf('{'))));
        List<String> series = new ArrayList<>();
        for (String name : names) {
            StringJoiner values = new StringJoiner(" ");
            for (Period period : periods) {
                Double value = period.samples.get(name);
                long more = steps(period, step) - 1;
                values.add(value == null ? "stale" + " _".repeat((int) more) : value + "x" + more);
            }
            series.add("{series: '%s', values: '%s'}".formatted(name, values));
        }
        return series;
    }

    private List<String> expectations(long step) {
        List<String> expectations = new ArrayList<>();
        long end = -step;
        for (Period period : periods) {
            long seconds = steps(period, step) * step;
            end += seconds;
            String fired = "group by (alertname, code) (last_over_time(ALERTS{alertstate=\"firing\"}[%ds]))"
                    .formatted(seconds - 1);
            List<String> samples = period.alerts.stream()
                    .map(alert -> alert.replace(" ", "\", code=\""))
                    .map("{labels: '{alertname=\"%s\"}', value: 1}"::formatted)
                    .toList();
            expectations.add("{expr: '%s', eval_time: %ds, exp_samples: %s}".formatted(fired, end, samples));
        }
        return expectations;
    }

    private static long steps(Period period, long step) {
        return Math.max(1, period.length.toSeconds() / step);
    }
}
