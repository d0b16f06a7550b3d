package dev.highlander.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.highlander.lock.Node;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.jgroups.protocols.kubernetes.KUBE_PING;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A hand-made stack of JGroups fills in its properties after {@code init()}, which is too late for {@code KUBE_PING} to find the API
 * server. That server is a mock on a loopback address here.
 */
@Tag("thorough")
class KubernetesTest {
    private final String cluster = "pods-" + UUID.randomUUID();
    private final List<String> asked = new CopyOnWriteArrayList<>();
    private final List<ClusterLocks> opened = new ArrayList<>();
    private Map<String, String> properties = Map.of();
    private HttpServer api;

    @BeforeEach
    void startTheApi(@TempDir Path directory) throws IOException {
        Path token = Files.writeString(directory.resolve("token"), "secret");
        api = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        api.createContext("/", exchange -> {
            asked.add(exchange.getRequestURI().getPath());
            byte[] answer = """
                    {"items": [{"status": {"podIP": "127.0.0.2"}}, {"status": {"podIP": "127.0.0.3"}}]}
                    """.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, answer.length);
            try (OutputStream body = exchange.getResponseBody()) {
                body.write(answer);
            }
        });
        api.start();
        properties = Map.of(
                "KUBERNETES_MASTER_PROTOCOL", "http",
                "KUBERNETES_SERVICE_HOST", "127.0.0.1",
                "KUBERNETES_SERVICE_PORT", String.valueOf(api.getAddress().getPort()),
                "KUBERNETES_SA_TOKEN_FILE", token.toString(),
                "KUBERNETES_NAMESPACE", "theirs");
        properties.forEach(System::setProperty);
    }

    @AfterEach
    void closeAll() {
        opened.forEach(ClusterLocks::close);
        properties.keySet().forEach(System::clearProperty);
        api.stop(0);
    }

    private static KUBE_PING discovery() {
        KUBE_PING ping = new KUBE_PING();
        ping.setNamespace("ours");
        return ping;
    }

    @Test
    void nodes_find_each_other_by_the_api_of_kubernetes_in_the_namespace_that_the_program_sets() throws Exception {
        int port = FreePorts.one();
        for (String pod : List.of("127.0.0.2", "127.0.0.3")) {
            opened.add(ClusterLocks.builder()
                    .bind(pod + ":" + port)
                    .discovery(KubernetesTest::discovery)
                    .timings(Loopback.FAST)
                    .node(Node.named(pod))
                    .join(cluster));
        }

        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> opened.stream().allMatch(locks -> locks.members() == 2));

        assertThat(asked).isNotEmpty().allMatch(path -> path.endsWith("/namespaces/ours/pods"));
    }
}
