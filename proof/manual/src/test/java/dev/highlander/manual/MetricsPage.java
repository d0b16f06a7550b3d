package dev.highlander.manual;

import dev.highlander.Highlander;
import dev.highlander.job.JobSpec;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Lease;
import dev.highlander.micrometer.HighlanderMetrics;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.testkit.ManualTime;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Writes the metrics from a scrape of a node, and the alerts from their rules. */
final class MetricsPage {
    private static final Path ALERTS = Checkout.ROOT.resolve("docs/monitoring/prometheus-alerts.yaml");
    private static final Path AGENT =
            Checkout.ROOT.resolve("highlander-cli/src/main/java/dev/highlander/cli/agent/AgentPage.java");
    private static final Pattern FAMILY = Pattern.compile("# HELP (\\w+)(?<!_max) (.*)\n# TYPE \\w+ (\\w+)\n(.*)");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"");
    private static final Pattern OF_THE_AGENT = Pattern.compile("(gauge|counter)\\(\\s*\"([\\w.]+)\",\\s*\"([^\"]+)\"");

    private MetricsPage() {}

    static String withLabels(Predicate<List<String>> wanted) {
        return Markdown.table(
                List.of("metric", "type", "labels", "meaning"),
                FAMILY.matcher(scrape())
                        .results()
                        .filter(family -> wanted.test(labels(family.group(4)).toList()))
                        .map(family -> List.of(
                                Markdown.code(family.group(1)),
                                family.group(3),
                                Markdown.codes(labels(family.group(4))),
                                family.group(2))));
    }

    private static Stream<String> labels(String sample) {
        return LABEL.matcher(sample).results().map(label -> label.group(1));
    }

    private static String scrape() {
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        ManualTime time = ManualTime.create();
        FakeLocks locks = FakeLocks.withLease(time, Lease.DEFAULT);
        locks.condition(new Condition(Condition.Phase.READY, Optional.of(new Condition.Problem("ANY", "", ""))));
        Highlander.with(locks)
                .withoutShutdownHook()
                .listener(HighlanderMetrics.of(registry, locks))
                .schedule(JobSpec.listing("report", Duration.ofDays(1), jobs -> {}));
        time.runUntilIdle();
        return registry.scrape();
    }

    /** Reads the source, because a scrape would take an agent's process. */
    static String ofAgents() throws IOException {
        return Markdown.table(
                List.of("metric", "type", "meaning"),
                OF_THE_AGENT.matcher(Files.readString(AGENT)).results().map(meter -> {
                    String name =
                            meter.group(2).replace('.', '_') + (meter.group(1).equals("counter") ? "_total" : "");
                    return List.of(Markdown.code(name), meter.group(1), meter.group(3));
                }));
    }

    static String alerts() throws IOException {
        JsonNode file = JsonMapper.shared()
                .valueToTree(new Load(LoadSettings.builder().build()).loadFromString(Files.readString(ALERTS)));
        return Markdown.table(
                List.of("alert", "severity", "after", "meaning", "what to do"),
                file.findParents("alert").stream()
                        .map(rule -> List.of(
                                Markdown.code(rule.path("alert").asString()),
                                rule.at("/labels/severity").asString(),
                                rule.path("for").asString(""),
                                text(rule.at("/annotations/summary")),
                                text(rule.at("/annotations/description")))));
    }

    /** Turns a template such as <code>{{ $labels.key }}</code> into {@code KEY}. */
    private static String text(JsonNode annotation) {
        return Markdown.text(Pattern.compile("\\{\\{ \\$(?:labels\\.)?(\\w+).*?}}")
                .matcher(annotation.asString())
                .replaceAll(template -> template.group(1).toUpperCase(Locale.ROOT)));
    }
}
