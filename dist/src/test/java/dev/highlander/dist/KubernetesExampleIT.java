package dev.highlander.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.embedded.KubernetesServer;
import dev.highlander.embedded.KubernetesServer.Tenant;
import dev.highlander.embedded.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/**
 * A real API server accepts the Kubernetes examples, and their Roles suffice. There is no kubelet, so the test creates the pods of
 * each Deployment, and runs the command with their variables and their service account.
 */
@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
class KubernetesExampleIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final List<Process> processes = new ArrayList<>();
    private KubernetesServer server;
    private Tenant tenant;
    private Packaged packaged;

    @BeforeEach
    void start() throws Exception {
        packaged = Packaged.warm();
        Optional<String> missing = KubernetesServer.missing("kubectl");
        assumeTrue(missing.isEmpty(), missing::orElseThrow);
        server = KubernetesServer.shared();
        tenant = server.newTenant(List.of());
    }

    @AfterEach
    void stop() throws InterruptedException {
        for (Process process : processes) {
            process.destroyForcibly().waitFor();
        }
        packaged.close();
    }

    @Test
    void the_example_with_postgres_labels_the_pod_that_runs() throws Exception {
        PostgresServer postgres = PostgresServer.shared(18);
        packaged.with("DATABASE_URL", postgres.url(postgres.newDatabase()));
        followTheLabel(apply("kubernetes.yaml"));
    }

    @Test
    void the_example_with_leases_labels_the_pod_that_runs() throws Exception {
        followTheLabel(apply("kubernetes-leases.yaml"));
    }

    /** The first pod is killed with its label. The second takes over, and is then stopped in order. */
    private void followTheLabel(List<Object> objects) throws Exception {
        Map<?, ?> selector = (Map<?, ?>) at(objects.get(1), "spec", "selector");
        Object template = at(objects.get(0), "spec", "template");

        Process first = run("first", template);
        awaitSelected(selector, List.of("first"));
        Process second = run("second", template);
        first.destroyForcibly().waitFor();
        awaitSelected(selector, List.of("second"));
        second.destroy();

        assertThat(second.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        String log = Files.readString(log("second"));
        assertThat(log).doesNotContain("FORBIDDEN");
        if (!log.contains("[LABEL_")) { // a busy server may take longer than the release waits
            assertThat(selected(selector)).isEmpty();
        }
    }

    private List<Object> apply(String example) throws IOException {
        Path file = packaged.home().resolve("examples").resolve(example);
        assertThat(kubectl("apply", "--validate=strict", "--filename=" + file)).doesNotContain("Warning");
        List<Object> objects = new ArrayList<>();
        new Load(LoadSettings.builder().build())
                .loadAllFromString(Files.readString(file))
                .forEach(objects::add);
        String account = (String) at(objects.get(0), "spec", "template", "spec", "serviceAccountName");
        Files.writeString(tenant.tokenFile(), kubectl("create", "token", account));
        return objects;
    }

    private Process run(String pod, Object template) throws IOException {
        Map<String, Object> metadata = Map.of("name", pod, "labels", at(template, "metadata", "labels"));
        Map<String, Object> object =
                Map.of("apiVersion", "v1", "kind", "Pod", "metadata", metadata, "spec", at(template, "spec"));
        Path file = packaged.directory().resolve(pod + ".yaml");
        Files.writeString(file, new Dump(DumpSettings.builder().build()).dumpToString(object));
        kubectl("create", "--filename=" + file);

        // The files of the service account are not where a pod has them, so the URLs name them.
        String inPod = "kubernetes:" + tenant.url().substring(tenant.url().indexOf('?'));
        packaged.with("KUBERNETES_SERVICE_HOST", "127.0.0.1")
                .with("KUBERNETES_SERVICE_PORT", Integer.toString(server.port()))
                .with("POD_API_URL", inPod);
        Object container = ((List<?>) at(template, "spec", "containers")).get(0);
        for (Object each : (List<?>) at(container, "env")) {
            String name = (String) at(each, "name");
            if (((Map<?, ?>) each).get("value") instanceof String value) {
                packaged.with(name, value.replace("kubernetes:", inPod).replace("0.0.0.0:8080", "127.0.0.1:0"));
            } else if (at(each, "valueFrom").toString().contains("fieldPath=metadata.name")) {
                packaged.with(name, pod);
            }
        }
        Process process = packaged.builder(
                        List.of(packaged.launcher().toString(), "run", "--connect-timeout", "0", "--", "sleep", "600"))
                .redirectErrorStream(true)
                .redirectOutput(log(pod).toFile())
                .start();
        processes.add(process);
        return process;
    }

    private void awaitSelected(Map<?, ?> selector, List<String> pods) {
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> assertThat(selected(selector))
                        .as(Files.readString(log(pods.get(0))))
                        .isEqualTo(pods));
    }

    private List<String> selected(Map<?, ?> selector) {
        String labels = selector.entrySet().stream().map(Object::toString).collect(Collectors.joining(","));
        String path = "/api/v1/namespaces/" + tenant.namespace() + "/pods?labelSelector=" + labels;
        Object list = new Load(LoadSettings.builder().build())
                .loadFromString(server.request("GET", path, "").body());
        return ((List<?>) at(list, "items"))
                .stream().map(pod -> (String) at(pod, "metadata", "name")).toList();
    }

    private Path log(String pod) {
        return packaged.directory().resolve(pod + ".log");
    }

    private String kubectl(String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.add("--namespace=" + tenant.namespace());
        return server.kubectl(all.toArray(String[]::new));
    }

    private static Object at(Object yaml, String... path) {
        Object found = yaml;
        for (String name : path) {
            found = ((Map<?, ?>) found).get(name);
        }
        return found;
    }
}
