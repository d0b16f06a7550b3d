package dev.highlander.cli.alerts;

import static org.assertj.core.api.Assertions.assertThat;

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
import java.util.StringJoiner;
import java.util.TreeSet;
import tools.jackson.databind.json.JsonMapper;

/** Stretches real scrapes over minutes or days, and lets Prometheus' promtool evaluate the shipped rules on them. */
final class Timeline {
    private static final Path RULES = Path.of("../docs/monitoring/prometheus-alerts.yaml");

    private final List<Period> periods = new ArrayList<>();

    /** A time in which each scrape gives the same samples. */
    static final class Period {
        private final Duration length;
        private final Map<String, Double> samples = new HashMap<>();
        private List<String> alerts = List.of();

        private Period(Duration length) {
            this.length = length;
        }

        /** Expects these alerts at some time of the period, and no others. Without this call, none may fire. */
        void fires(String... names) {
            alerts = List.of(names);
        }
    }

    /** Appends a period in which Prometheus gets these scrapes. All other nodes are down. */
    Period then(Duration length, Scrape... scrapes) {
        Period period = new Period(length);
        Arrays.stream(scrapes).forEach(scrape -> period.samples.putAll(scrape.samples()));
        periods.add(period);
        return period;
    }

    static boolean hasPromtool() throws InterruptedException {
        try {
            return new ProcessBuilder("promtool", "--version").start().waitFor() == 0;
        } catch (IOException e) {
            return false;
        }
    }

    void verify(Path directory) throws IOException, InterruptedException {
        assertThat(periods).isNotEmpty();
        // A day in steps of 15 s would take many seconds.
        long step = periods.stream().anyMatch(period -> period.length.toHours() > 2) ? 300 : 15;
        Map<String, Object> test =
                Map.of("interval", step + "s", "input_series", series(step), "promql_expr_test", expectations(step));
        Path file = directory.resolve("timeline.yaml"); // JSON is YAML
        Files.writeString(
                file,
                new JsonMapper()
                        .writeValueAsString(Map.of(
                                "rule_files", List.of(RULES.toRealPath().toString()),
                                "evaluation_interval", step + "s",
                                "tests", List.of(test))));

        Process promtool = new ProcessBuilder("promtool", "test", "rules", file.toString())
                .redirectErrorStream(true)
                .start();
        String said = new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(promtool.waitFor()).as(said).isZero();
    }

    private List<Map<String, String>> series(long step) {
        TreeSet<String> names = new TreeSet<>();
        periods.forEach(period -> names.addAll(period.samples.keySet()));
        List<Map<String, String>> series = new ArrayList<>();
        for (String name : names) {
            StringJoiner values = new StringJoiner(" ");
            for (Period period : periods) {
                Double value = period.samples.get(name);
                long more = steps(period, step) - 1;
                values.add(value == null ? "stale" + " _".repeat((int) more) : value + "x" + more);
            }
            series.add(Map.of("series", name, "values", values.toString()));
        }
        return series;
    }

    private List<Map<String, Object>> expectations(long step) {
        List<Map<String, Object>> expectations = new ArrayList<>();
        long end = -step;
        for (Period period : periods) {
            long seconds = steps(period, step) * step;
            end += seconds;
            expectations.add(Map.of(
                    "expr",
                            "group by (alertname) (last_over_time(ALERTS{alertstate='firing'}[" + (seconds - 1)
                                    + "s]))",
                    "eval_time", end + "s",
                    "exp_samples",
                            period.alerts.stream()
                                    .map(name -> Map.of("labels", "{alertname='" + name + "'}", "value", 1))
                                    .toList()));
        }
        return expectations;
    }

    private static long steps(Period period, long step) {
        return Math.max(1, period.length.toSeconds() / step);
    }
}
