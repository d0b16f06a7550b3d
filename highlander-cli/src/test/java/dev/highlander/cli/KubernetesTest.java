package dev.highlander.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.embedded.KubernetesServer;
import dev.highlander.embedded.KubernetesServer.Tenant;
import dev.highlander.kubernetes.KubernetesSchema;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class KubernetesTest {
    /** Returns all that a command prints. It gets no variables, so it is never in a pod. */
    private static String output(int status, String... words) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, UTF_8);
        int actual = new Cli(Map.of(), out, out).run(words);
        assertThat(actual).as(bytes.toString(UTF_8)).isEqualTo(status);
        return bytes.toString(UTF_8);
    }

    @Test
    void schema_prints_the_role_or_the_flow_schema() {
        assertThat(output(0, "schema", "--database=kubernetes")).isEqualTo(KubernetesSchema.role(List.of("default")));
        assertThat(output(0, "schema", "--database=kubernetes", "--grant-to=a,b"))
                .isEqualTo(KubernetesSchema.role(List.of("a", "b")));
        assertThat(output(0, "schema", "--database=kubernetes", "--flow-schema=shop"))
                .isEqualTo(KubernetesSchema.flowSchema("shop"));
    }

    @Test
    void schema_refuses_options_without_effect_and_wrong_names() {
        assertThat(output(64, "schema", "--flow-schema=shop")).contains("without --database kubernetes");
        assertThat(output(64, "schema", "--database=kubernetes", "--namespace=shop"))
                .contains("--namespace has no meaning");
        assertThat(output(64, "schema", "--database=kubernetes", "--flow-schema=shop", "--grant-to=a"))
                .contains("--grant-to has no meaning");
        assertThat(output(64, "schema", "--database=kubernetes", "--grant-to=My App"))
                .contains("is not the name of a service account");
    }

    @Test
    void explain_names_the_costs_and_the_conditions() {
        String text = output(0, "explain", "--locks=kubernetes:http://127.0.0.1:8001?kubernetes-namespace=shop");

        assertThat(text.replaceAll("\\s+", " "))
                .contains(
                        "Kubernetes at http://127.0.0.1:8001, namespace shop",
                        "one write every 2 s",
                        "A restore of etcd");
    }

    @Test
    void outside_a_pod_the_short_url_leads_to_kubectl_proxy() {
        assertThat(output(64, "status", "--locks=kubernetes:")).contains("not in a pod", "kubectl proxy");
    }

    @Test
    @Tag("drills")
    void a_command_runs_once_and_status_shows_where() throws Exception {
        Optional<String> missing = KubernetesServer.missing();
        assumeTrue(missing.isEmpty(), missing::orElseThrow);
        KubernetesServer server = KubernetesServer.shared();
        Tenant tenant = server.newTenant();
        String locks = "--locks=" + tenant.url();
        assertThat(output(69, "status", "--locks=" + server.newTenant(List.of()).url()))
                .contains("Grant the right to list leases");

        try (Wrapper first = run(locks, "web-1")) {
            first.awaitOut("relaying");
            try (Wrapper second = run(locks, "web-2")) {
                second.awaitErr("web-1");
                assertThat(output(0, "status", locks)).contains("relay", "web-1");
                assertThat(second.out()).isEmpty();

                first.signal("TERM");
                second.awaitOut("relaying");
            }
        }
    }

    private static Wrapper run(String locks, String node) throws Exception {
        return Wrapper.start(
                "run", locks, "--key=relay", "--node=" + node, "--", "sh", "-c", "echo relaying; exec sleep 600");
    }
}
