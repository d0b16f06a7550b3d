package dev.highlander.kubernetes.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.embedded.KubernetesServer.Tenant;
import dev.highlander.kubernetes.KubernetesSchema;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Does what {@code docs/kubernetes.md} says, with {@code kubectl}. */
class GuideTest extends Scene {
    private final String guide = Files.readString(Path.of("../../docs/kubernetes.md"));

    @TempDir
    private Path directory;

    GuideTest() throws IOException {}

    @BeforeEach
    void needKubectl() {
        need("kubectl");
    }

    private String yaml(String part) {
        return Pattern.compile("(?s)```yaml\n(.*?)```")
                .matcher(guide)
                .results()
                .map(block -> block.group(1))
                .filter(block -> block.contains(part))
                .findFirst()
                .orElseThrow();
    }

    private void apply(Tenant tenant, String yaml) throws IOException {
        Path file = Files.writeString(directory.resolve("objects.yaml"), yaml);
        server.kubectl("apply", "-n", tenant.namespace(), "-f", file.toString());
    }

    @Test
    void the_example_is_accepted_and_the_role_that_schema_prints_is_sufficient() throws Exception {
        String role = yaml("kind: RoleBinding");
        assertThat(role).isEqualTo(KubernetesSchema.role(List.of("reports")));
        Tenant tenant = server.newTenant(List.of());
        apply(tenant, role + "---\n" + yaml("kind: Deployment"));
        String issued =
                server.create("/api/v1/namespaces/" + tenant.namespace() + "/serviceaccounts/reports/token", "{}");
        Files.writeString(tenant.tokenFile(), Json.parse(issued).text("status", "token"));

        Highlander first = node("a", tenant.url());
        nextStart();
        Highlander second = node("b", tenant.url());
        awaitHealth(second);
        first.close();

        assertThat(nextStart().node()).isEqualTo("b");
        await().until(() -> leases(tenant, "highlander-run-").size() == 1);
        awaitHealth(second);
    }

    @Test
    void the_flow_schema_gives_a_node_the_priority_of_electors() throws IOException {
        Tenant tenant = server.newTenant();
        apply(tenant, KubernetesSchema.flowSchema(tenant.namespace()));
        awaitHealth(connect("a", tenant.url()));

        String counter = "apiserver_flowcontrol_dispatched_requests_total{flow_schema=\"highlander-"
                + tenant.namespace() + "\",priority_level=\"leader-election\"}";
        await().pollInterval(Duration.ofSeconds(3))
                .until(() -> server.request("GET", "/metrics", "").body().contains(counter));
    }

    @Test
    void kubectl_proxy_serves_a_node_outside_the_cluster() throws InterruptedException {
        Highlander node = node("a", urlByKubectl());

        nextStart();
        awaitHealth(node);
    }

    @Test
    void each_code_of_a_problem_has_a_row() throws IOException {
        String source = Files.readString(Path.of("src/main/java/dev/highlander/kubernetes/internal/Problems.java"));

        String problems = Files.readString(Path.of("../../docs/reference/problems.md"));
        assertThat(Pattern.compile("\"([A-Z_]{5,})\"").matcher(source).results().map(code -> code.group(1)))
                .isNotEmpty()
                .allSatisfy(code -> assertThat(problems).contains("`" + code + "`"));
    }
}
