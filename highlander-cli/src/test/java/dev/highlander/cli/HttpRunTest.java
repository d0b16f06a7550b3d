package dev.highlander.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.embedded.PostgresServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** What a run answers by HTTP; as processes. */
@Tag("thorough")
class HttpRunTest extends Commands {

    private final HttpClient client = HttpClient.newHttpClient();

    private Wrapper wrapper(Map<String, String> environment, String... args) throws IOException {
        return killLater(Wrapper.start(environment, args));
    }

    private Wrapper local(String node, String http, String... more) throws IOException {
        List<String> args = new ArrayList<>(List.of(
                "run", "--local", "--directory", directory.toString(), "--key", "job", "--node", node, "--http", http));
        args.addAll(List.of(more));
        args.addAll(List.of("--", "sh", "-c", "echo up; exec sleep 1000", "sh", "--token=s3cret"));
        return wrapper(Map.of(), args.toArray(String[]::new));
    }

    private static URI address(Wrapper run) throws InterruptedException {
        return URI.create(run.awaitErr("answering at ").replaceFirst(".* ", ""));
    }

    private HttpResponse<String> ask(Wrapper run, String method, String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(address(run).resolve(path))
                .method(method, BodyPublishers.noBody())
                .build();
        return client.send(request, BodyHandlers.ofString());
    }

    private int status(Wrapper run, String path) throws Exception {
        return ask(run, "GET", path).statusCode();
    }

    private JsonNode state(Wrapper run) throws Exception {
        return JsonMapper.shared().readTree(ask(run, "GET", "/state").body());
    }

    @Test
    void the_holder_is_healthy_and_ready_a_standby_is_healthy() throws Exception {
        Wrapper holder = local("node-a", "0");
        holder.awaitErr("running sh");
        Wrapper standby = local("node-b", "0");
        standby.awaitErr("standing by");

        assertThat(address(holder).getHost()).isEqualTo("127.0.0.1");
        await().atMost(Duration.ofMinutes(2))
                .untilAsserted(() -> assertThat(status(holder, "/ready")).isEqualTo(200));
        assertThat(status(holder, "/health")).isEqualTo(200);
        assertThat(status(standby, "/ready")).isEqualTo(503);
        assertThat(status(standby, "/health")).isEqualTo(200);

        JsonNode state = state(holder);
        assertThat(state.get("state").asString()).isEqualTo("RUNNING");
        assertThat(state.get("node").asString()).isEqualTo("node-a");
        assertThat(state.get("token").isIntegralNumber()).isTrue();
        assertThat(state(standby).get("state").asString()).isEqualTo("STANDBY");
        HttpResponse<String> whole = ask(holder, "GET", "/");
        assertThat(whole.body()).doesNotContain("s3cret");
        assertThat(whole.headers().firstValue("Content-Type")).contains("application/json");
    }

    @Test
    void prometheus_finds_the_metrics_that_the_alerts_use_and_nothing_can_be_written() throws Exception {
        Wrapper holder = local("node-a", "0");
        holder.awaitErr("running sh");

        await().atMost(Duration.ofMinutes(2))
                .untilAsserted(() -> assertThat(ask(holder, "GET", "/metrics").body())
                        .contains(
                                "highlander_held{key=\"job\"} 1.0\n",
                                "highlander_state{key=\"job\",state=\"running\"} 1.0\n",
                                "highlander_ready 1.0\n"));
        assertThat(ask(holder, "GET", "/metrics").headers().firstValue("Content-Type"))
                .contains("text/plain; version=0.0.4; charset=utf-8");

        HttpResponse<String> post = ask(holder, "POST", "/state");
        assertThat(post.statusCode()).isEqualTo(405);
        assertThat(post.headers().firstValue("Allow")).contains("GET, HEAD, OPTIONS");
        assertThat(status(holder, "/etc/passwd")).isEqualTo(404);
        HttpResponse<String> head = ask(holder, "HEAD", "/health");
        assertThat(head.statusCode()).isEqualTo(200);
        assertThat(head.body()).isEmpty();
    }

    @Test
    void a_command_that_is_starting_is_not_ready() throws Exception {
        Path go = directory.resolve("go");
        Wrapper run = local("node-a", "0", "--ready-when", "command:test -e " + go);
        run.awaitErr("waiting until it is ready");

        await().atMost(Duration.ofMinutes(2))
                .untilAsserted(
                        () -> assertThat(state(run).get("state").asString()).isEqualTo("STARTING"));
        assertThat(status(run, "/ready")).isEqualTo(503);
        assertThat(status(run, "/health")).isEqualTo(200);

        Files.createFile(go);

        await().atMost(Duration.ofMinutes(2))
                .untilAsserted(() -> assertThat(status(run, "/ready")).isEqualTo(200));
    }

    @Test
    void a_node_that_is_refused_is_not_healthy_and_nothing_is_secret() throws Exception {
        PostgresServer server = PostgresServer.shared(18);
        Wrapper run = wrapper(
                Map.of("DATABASE_URL", "postgres://postgres:s3cret@127.0.0.1:" + server.port() + "/x"),
                "run",
                "--key",
                "job",
                "--connect-timeout",
                "0",
                "--http=0",
                "--",
                "sleep",
                "1000");
        run.awaitErr("[AUTHENTICATION]");

        await().atMost(Duration.ofMinutes(2))
                .untilAsserted(() -> assertThat(status(run, "/health")).isEqualTo(503));
        HttpResponse<String> state = ask(run, "GET", "/state");
        assertThat(state.statusCode()).isEqualTo(200);
        assertThat(state.body())
                .contains("\"code\":\"AUTHENTICATION\"", "\"phase\":\"")
                .doesNotContain("s3cret");
    }

    @Test
    void a_port_that_is_taken_ends_it_before_the_key_is_claimed() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Wrapper run = local("node-a", Integer.toString(taken.getLocalPort()));

            assertThat(run.await()).isEqualTo(71);
            assertThat(run.err()).singleElement().asString().contains("--http", "127.0.0.1:" + taken.getLocalPort());
            assertThat(run.out()).isEmpty();
        }
    }
}
