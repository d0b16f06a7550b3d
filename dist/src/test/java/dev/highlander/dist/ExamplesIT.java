package dev.highlander.dist;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.dist.Packaged.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** The examples are well-formed and leave a stop the time that it needs. */
@Tag("thorough")
class ExamplesIT {
    private Packaged packaged;

    @BeforeEach
    void unpack() throws Exception {
        packaged = Packaged.warm();
    }

    @AfterEach
    void remove() {
        packaged.close();
    }

    private String example(String name) throws IOException {
        return Files.readString(packaged.home().resolve("examples").resolve(name));
    }

    private static String find(String text, String pattern) {
        Matcher matcher = Pattern.compile(pattern, Pattern.MULTILINE).matcher(text);
        assertThat(matcher.find()).as(pattern).isTrue();
        return matcher.group(1);
    }

    private void assertEnoughTimeToStop(String grace, String seconds) throws Exception {
        Ended ended = packaged.run("explain", "--grace", grace, "--stop-within", seconds + "s");
        assertThat(ended.status()).as(ended.err()).isZero();
    }

    @Test
    @SuppressWarnings("unchecked")
    void the_manifest_of_kubernetes_has_the_secret_in_a_variable_and_a_service_for_the_pod_that_runs()
            throws Exception {
        List<Map<String, Object>> all = new ArrayList<>();
        new Load(LoadSettings.builder().build())
                .loadAllFromString(example("kubernetes.yaml"))
                .forEach(each -> all.add((Map<String, Object>) each));
        assertThat(all)
                .extracting(each -> each.get("kind"))
                .containsExactly(
                        "Deployment", "Service", "PodDisruptionBudget", "ServiceAccount", "Role", "RoleBinding");
        assertThat(all.get(1).get("spec").toString()).contains("runs-the-command=yes");
        Map<String, Object> root = all.get(0);

        assertThat(root).containsEntry("kind", "Deployment").containsEntry("apiVersion", "apps/v1");
        Map<String, Object> pod = (Map<String, Object>)
                ((Map<String, Object>) ((Map<String, Object>) root.get("spec")).get("template")).get("spec");
        Map<String, Object> container = ((List<Map<String, Object>>) pod.get("containers")).get(0);
        assertThat(container.get("env").toString()).contains("DATABASE_URL", "secretKeyRef");
        assertThat(container.get("securityContext").toString()).contains("readOnlyRootFilesystem=true");
        assertThat(container.get("env").toString()).contains("HIGHLANDER_HTTP", "0.0.0.0:8080");
        assertThat(container.get("readinessProbe").toString()).contains("path=/health");
        assertThat(container.get("livenessProbe").toString()).contains("tcpSocket");
        String grace = find(example("Containerfile"), "\"--grace\", \"([0-9]+s)\"");
        assertEnoughTimeToStop(grace, pod.get("terminationGracePeriodSeconds").toString());
    }

    @Test
    void the_manifest_for_leases_leaves_time_to_stop() throws Exception {
        assertEnoughTimeToStop(
                find(example("Containerfile"), "\"--grace\", \"([0-9]+s)\""),
                find(example("kubernetes-leases.yaml"), "terminationGracePeriodSeconds: ([0-9]+)"));
    }

    @Test
    void the_compose_file_promises_one_copy_and_leaves_time_to_stop() throws Exception {
        String file = example("compose-redis.yaml");
        String url = find(file, "HIGHLANDER_LOCKS: \"(.*)\"").replace(":${REDIS_PASSWORD:?}@valkey", "127.0.0.1");

        assertThat(new Load(LoadSettings.builder().build()).loadFromString(file))
                .isInstanceOf(Map.class);
        assertThat(packaged.run("explain", "--locks", url).out()).contains("never run at once");
        assertEnoughTimeToStop("10s", find(file, "stop_grace_period: ([0-9]+)s"));
    }

    @Test
    void the_unit_leaves_time_to_stop() throws Exception {
        String unit = example("highlander@.service");

        assertEnoughTimeToStop(find(unit, "--grace ([0-9]+s)"), find(unit, "^TimeoutStopSec=([0-9]+)$"));
        assertThat(unit).contains("KillMode=mixed");
    }

    @Test
    void the_crontab_has_the_lines_of_the_guide() throws Exception {
        String guide = Files.readString(Path.of("..", "docs", "run.md"));

        assertThat(guide)
                .contains(find(example("crontab"), "(highlander run .*)"))
                .contains(find(example("crontab"), "(highlander history .*) >"));
    }

    @Test
    void the_container_file_has_instructions_only_and_an_ordinary_user() throws Exception {
        String file = example("Containerfile").replace("\\\n", " ");

        assertThat(file.lines().filter(line -> !line.isBlank() && !line.startsWith("#")))
                .allMatch(line -> line.matches("(FROM|ARG|ADD|COPY|RUN|ENV|USER|ENTRYPOINT|CMD) .*"));
        assertThat(find(file, "^USER ([0-9]+)")).isNotEqualTo("0");
        assertThat(find(file, "^ADD highlander-\\$\\{(VERSION)}\\.tar\\.gz")).isEqualTo("VERSION");
    }
}
