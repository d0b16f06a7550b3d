package dev.highlander.micrometer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.Highlander;
import dev.highlander.guide.MonitoredNode;
import dev.highlander.job.JobSpec;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Loss;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.testkit.ManualTime;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The dashboard and the alerts ask for metrics and labels that there are, in files that load. */
class MonitoringFilesTest {
    private static final Path DASHBOARD = Path.of("../docs/monitoring/grafana-dashboard.json");
    private static final Path ALERTS = Path.of("../docs/monitoring/prometheus-alerts.yaml");
    private static final String NO_PROMTOOL = "There is no promtool on the PATH (Debian's package prometheus has it).";
    private static final Pattern METRIC = Pattern.compile("\\bhighlander_[a-z_]+");
    private static final Pattern SELECTOR = Pattern.compile("(highlander_[a-z_]+)\\{([^}]*)}");
    private static final Pattern LABEL = Pattern.compile("([a-z_]+) *(=~|!~|!=|=)");
    /** The command line adds these metrics. Its {@code UnseenAlertsTest} scrapes them. */
    private static final String OF_THE_AGENT = "highlander_agent_";
    /** The labels that Prometheus adds to each series. Its operator for Kubernetes adds the namespace. */
    private static final Set<String> OF_THE_TARGET = Set.of("namespace", "job", "instance");

    @Test
    void the_dashboard_has_panels_with_ids_of_their_own_that_do_not_cover_each_other() throws IOException {
        JsonNode dashboard = new ObjectMapper().readTree(Files.readString(DASHBOARD));
        Set<Integer> ids = new HashSet<>();
        Set<String> cells = new HashSet<>();
        for (JsonNode panel : dashboard.get("panels")) {
            assertThat(ids.add(panel.get("id").asInt())).isTrue();
            assertThat(panel.get("title").asString()).isNotBlank();
            JsonNode place = panel.get("gridPos");
            for (int x = 0; x < place.get("w").asInt(); x++) {
                for (int y = 0; y < place.get("h").asInt(); y++) {
                    int column = place.get("x").asInt() + x;
                    assertThat(column).isLessThan(24);
                    assertThat(cells.add(column + "/" + (place.get("y").asInt() + y)))
                            .isTrue();
                }
            }
        }
        assertThat(dashboard.get("title").asString()).isEqualTo("Highlander");
        assertThat(dashboard.get("schemaVersion").asInt()).isPositive();
    }

    @Test
    void every_variable_that_the_dashboard_uses_is_one_that_it_has() throws IOException {
        String text = Files.readString(DASHBOARD);
        Set<String> known = new HashSet<>(Set.of("__rate_interval", "__all"));
        new ObjectMapper()
                .readTree(text)
                .get("templating")
                .get("list")
                .forEach(variable -> known.add(variable.get("name").asString()));
        Set<String> used = new HashSet<>();
        Pattern.compile("\\$\\{?([a-z_]+)").matcher(text).results().forEach(match -> used.add(match.group(1)));

        assertThat(known).containsAll(used);
    }

    @Test
    void every_metric_and_label_that_dashboard_and_alerts_ask_for_is_there_to_be_scraped() throws Exception {
        String scraped = scrape();
        List<String> asked = new ArrayList<>(expressionsOfTheDashboard());
        asked.addAll(expressionsOfTheAlerts());
        asked.removeIf(expression -> expression.startsWith("ALERTS{")); // Prometheus makes this one
        assertThat(asked).hasSizeGreaterThan(15);

        Set<String> names = new TreeSet<>();
        scraped.lines().filter(line -> !line.startsWith("#")).forEach(line -> names.add(line.split("[{ ]", 2)[0]));
        for (String expression : asked) {
            assertThat(METRIC.matcher(expression).results().map(MatchResult::group))
                    .as(expression)
                    .isNotEmpty()
                    .allMatch(name -> names.contains(name) || name.startsWith(OF_THE_AGENT));
            SELECTOR.matcher(expression)
                    .results()
                    .forEach(selector -> LABEL.matcher(selector.group(2))
                            .results()
                            .map(label -> label.group(1))
                            .filter(label -> !OF_THE_TARGET.contains(label))
                            .forEach(label -> assertThat(scraped)
                                    .as(expression)
                                    .containsPattern(Pattern.compile(
                                            "(?m)^" + selector.group(1) + "\\{[^}]*\\b" + label + "=\""))));
        }
    }

    /** In Kubernetes, this label alone may tell staging from production. */
    @Test
    void nodes_of_different_namespaces_are_not_counted_together() throws IOException {
        List<String> asked = new ArrayList<>(expressionsOfTheDashboard());
        asked.addAll(expressionsOfTheAlerts());

        assertThat(String.join("\n", asked))
                .contains("by (namespace, job, key)")
                .doesNotContain("by (job");
    }

    @Test
    void every_alert_says_what_is_wrong_and_what_to_do() throws IOException {
        for (Map<?, ?> rule : alerts()) {
            assertThat((String) rule.get("alert")).matches("Highlander[A-Za-z]+");
            Map<?, ?> annotations = (Map<?, ?>) rule.get("annotations");
            assertThat((String) annotations.get("summary")).endsWith(".");
            assertThat((String) annotations.get("description")).endsWith(".");
            assertThat(((Map<?, ?>) rule.get("labels")).get("severity")).isIn("info", "warning", "critical");
        }
    }

    @Test
    void every_alert_is_fired_by_real_nodes() throws IOException {
        Path test = Path.of("../highlander-cli/src/test/java/dev/highlander/cli/alerts/UnseenAlertsTest.java");

        assertThat(Files.readString(test))
                .contains(alerts().stream()
                        .map(rule -> ".fires(\"" + rule.get("alert"))
                        .toList());
    }

    /** By Prometheus' own checker, where it is installed. */
    @Test
    @Tag("thorough")
    void promtool_accepts_the_alerts_and_they_fire_when_they_should() throws Exception {
        assumeTrue(promtoolIsThere(), NO_PROMTOOL);

        promtool("check", "rules", ALERTS.toString());
        promtool("test", "rules", "src/test/resources/alerts-fire.yaml");
    }

    @Test
    void promtool_accepts_what_the_dashboard_asks(@TempDir Path directory) throws Exception {
        assumeTrue(promtoolIsThere(), NO_PROMTOOL);
        StringBuilder rules = new StringBuilder("groups: [{name: dashboard, rules: [\n");
        for (String expression : expressionsOfTheDashboard()) {
            String asked = expression.replace("$__rate_interval", "1m").replaceAll("\\$(job|key)", ".*");
            rules.append("{record: panel:any, labels: {of: '")
                    .append(rules.length())
                    .append("'}, expr: '")
                    .append(asked)
                    .append("'},\n");
        }
        Path file = Files.writeString(directory.resolve("dashboard.yaml"), rules.append("]}]\n"));

        promtool("check", "rules", file.toString());
    }

    private static boolean promtoolIsThere() {
        return List.of(System.getenv("PATH").split(File.pathSeparator)).stream()
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, "promtool")));
    }

    private static void promtool(String... words) throws Exception {
        List<String> command = new ArrayList<>(List.of("promtool"));
        command.addAll(List.of(words));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(process.waitFor(120, TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue()).as(said).isZero();
    }

    private static List<String> expressionsOfTheDashboard() throws IOException {
        List<String> found = new ArrayList<>();
        new ObjectMapper()
                .readTree(Files.readString(DASHBOARD))
                .get("panels")
                .forEach(panel -> panel.get("targets")
                        .forEach(target -> found.add(target.get("expr").asString())));
        return found;
    }

    private static List<String> expressionsOfTheAlerts() throws IOException {
        return rules().stream()
                .map(rule -> (String) rule.get("expr"))
                .map(asked -> asked.replace("highlander:transitions:increase15m", "highlander_transitions_total"))
                .map(asked -> asked.replace("highlander:node_problem", "highlander_problem"))
                .toList();
    }

    private static List<Map<?, ?>> alerts() throws IOException {
        return rules().stream().filter(rule -> rule.containsKey("alert")).toList();
    }

    private static List<Map<?, ?>> rules() throws IOException {
        Map<?, ?> file = (Map<?, ?>) new Load(LoadSettings.builder().build()).loadFromString(Files.readString(ALERTS));
        List<Map<?, ?>> rules = new ArrayList<>();
        for (Object group : (List<?>) file.get("groups")) {
            for (Object rule : (List<?>) ((Map<?, ?>) group).get("rules")) {
                rules.add((Map<?, ?>) rule);
            }
        }
        return rules;
    }

    /** With a job, and after one problem, one grant, one run and one conflict. */
    private static String scrape() throws Exception {
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        try (ManualTime time = ManualTime.running();
                FakeLocks locks = FakeLocks.withLease(time, Lease.DEFAULT)) {
            locks.automatic();
            locks.condition(new Condition(Condition.Phase.READY, Optional.of(new Condition.Problem("ANY", "", ""))));
            Highlander highlander = MonitoredNode.highlander(locks, registry).withoutShutdownHook();
            try (var singleton = highlander.start(ChildSpec.task("relay", () -> new CountDownLatch(1).await()));
                    var job = highlander.schedule(JobSpec.listing("report", Duration.ofDays(1), jobs -> {}))) {
                assertThat(job.awaitRunning(Duration.ofMinutes(2))).isTrue();
                assertThat(singleton.awaitRunning(Duration.ofMinutes(2))).isTrue();
                locks.lose(Key.of("relay"), Loss.CONFLICT);
                time.runUntil(() -> registry.get("highlander.conflicts")
                                .tag("key", "relay")
                                .counter()
                                .count()
                        > 0);
                return registry.scrape();
            }
        }
    }
}
