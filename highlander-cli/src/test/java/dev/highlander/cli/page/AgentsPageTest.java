package dev.highlander.cli.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.cli.InProcess;
import dev.highlander.cli.Wrapper;
import dev.highlander.cli.agent.Agents;
import dev.highlander.embedded.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The page's routes as an agent serves them. PageIT has the tests in a browser. */
@EnabledOnOs(OS.LINUX)
@Execution(ExecutionMode.CONCURRENT)
class AgentsPageTest extends Agents {
    private static final String TOKEN = "a token that is long enough";
    private static final String WITH_TOKEN = "Highlander-Token: " + TOKEN;
    private static final String PAUSE = "{\"action\": \"pause\", \"name\": \"relay\"}";

    private int port;

    /** Writes the token as Windows would. */
    private String tokenFile(String token, String permissions) throws IOException {
        Path file = Files.writeString(directory.resolve("token"), "\ufeff" + token + "\r\n");
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions))
                .toString();
    }

    private Wrapper listen(Wrapper process) throws InterruptedException {
        String line = process.awaitErr("answering at ");
        port = URI.create(line.substring(line.indexOf("http://"))).getPort();
        return process;
    }

    private Wrapper agentWithPage(String... options) throws IOException, InterruptedException {
        write("relay: {shell: 'echo secret output; exec sleep 600', restart: always}");
        Wrapper agent = listen(agent(
                "a", Stream.concat(Stream.of("--http", "0"), Stream.of(options)).toArray(String[]::new)));
        await().atMost(2, TimeUnit.MINUTES)
                .pollInterval(500, TimeUnit.MILLISECONDS)
                .until(() -> send("GET /api/state", "").contains("\"state\":\"running\""));
        return agent;
    }

    private Socket open(String bytes) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.getOutputStream().write(bytes.getBytes(StandardCharsets.UTF_8));
        return socket;
    }

    private String send(String request, String body, String... headers) throws IOException {
        String head = Stream.of(headers).map(header -> header + "\r\n").collect(Collectors.joining());
        try (Socket socket =
                open(request + " HTTP/1.1\r\n" + head + "Content-Length: " + body.length() + "\r\n\r\n" + body)) {
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                    .substring("HTTP/1.1 ".length());
        }
    }

    @Test
    @Tag("thorough")
    void control_and_output_need_the_token_and_the_own_site() throws Exception {
        agentWithPage(
                "--control",
                "--token-file",
                tokenFile(TOKEN, "rw-------"),
                "--allow-host",
                "https://Ops.example/x, other.example");

        for (String header : List.of("Accept: */*", WITH_TOKEN + "!", "Authorization: Basic " + TOKEN)) {
            assertThat(send("POST /api/request", PAUSE, header))
                    .startsWith("403")
                    .contains("--token-file");
            assertThat(send("GET /api/output?name=relay", "", header))
                    .startsWith("403")
                    .contains("--token-file");
        }
        for (String header : List.of(
                "Host: rebound.example",
                "Host: 127.0.0.1.example",
                "Origin: http://other-site.example",
                "Origin: null",
                "Origin: http://localhost:1",
                "Sec-Fetch-Site: cross-site",
                "Sec-Fetch-Site: same-site")) {
            assertThat(send("POST /api/request", PAUSE, WITH_TOKEN, header))
                    .as(header)
                    .startsWith("403");
            assertThat(send("GET /api/state", "", header))
                    .as(header)
                    .startsWith("403")
                    .doesNotContain("relay");
        }
        assertThat(send("GET /api/request", PAUSE, WITH_TOKEN)).startsWith("405");
        for (String body : List.of(
                "",
                "[]",
                "{\"action\": ",
                "{\"action\": \"pause\", \"name\": 7}",
                PAUSE.replace("}", ", \"force\": \"true\"}"))) {
            assertThat(send("POST /api/request", body, WITH_TOKEN)).as(body).startsWith("400");
        }
        assertThat(askHere("status")).doesNotContain("paused");

        await().atMost(2, TimeUnit.MINUTES)
                .pollInterval(500, TimeUnit.MILLISECONDS)
                .until(() -> send("GET /api/output?name=relay", "", WITH_TOKEN).contains("secret output"));
        assertThat(send(
                        "POST /behind/a/proxy/api/request",
                        PAUSE,
                        WITH_TOKEN,
                        "Host: 127.0.0.1:1",
                        "Authorization: Basic b3BzOnByb3h5",
                        "Origin: https://ops.example"))
                .startsWith("200")
                .contains("\"outcome\":\"done\"");
        assertThat(askHere("status")).contains("relay is paused", "by the page on");
    }

    @Test
    @Tag("thorough")
    void a_read_only_page_shows_no_output_and_no_request_costs_the_key() throws Exception {
        agentWithPage();
        String term = askHere("status", "--key", "relay");

        assertThat(send("POST /api/request", PAUSE, WITH_TOKEN))
                .startsWith("403")
                .contains("--control");
        assertThat(send("GET /api/output?name=relay", "", WITH_TOKEN))
                .startsWith("403")
                .contains("--token-file");
        assertThat(send("GET /", "")).startsWith("200").contains("<title>Highlander");
        assertThat(send("GET /prefix/", "", "Accept: text/html,application/xhtml+xml"))
                .startsWith("200");
        assertThat(send("GET /health/", "")).startsWith("404");
        List<Socket> slow = new ArrayList<>();
        try {
            for (int i = 0; i < 40; i++) {
                slow.add(open(
                        "POST /api/request HTTP/1.1\r\nContent-Length: 4000\r\n" + "a:\n".repeat(10_000) + "\r\n{"));
                slow.add(open("GET /api/state HTTP/1.1\r\n\r\n"));
            }
            assertThat(send("POST /api/request", "a".repeat(5_000_000))).startsWith("403");
            assertThat(send("GET /api/state", "")).startsWith("200").doesNotContain("secret output", "sleep 600");
        } finally {
            for (Socket socket : slow) {
                socket.close();
            }
        }

        // A process loses its lock on a file if it closes any descriptor of that file. So another process has to look.
        assertThat(ask("status", "--key", "relay").replaceAll("\\s+", " ")).isEqualTo(term);
    }

    @Test
    @Tag("thorough")
    void run_has_no_page() throws Exception {
        listen(highlander("run", "--key", "relay", "--http", "0", "--", "sleep", "600"));

        await().atMost(2, TimeUnit.MINUTES)
                .pollInterval(500, TimeUnit.MILLISECONDS)
                .until(() -> send("GET /", "").contains("\"key\":\"relay\""));
        assertThat(send("GET /api/state", "")).startsWith("404");
        assertThat(send("POST /api/request", PAUSE, WITH_TOKEN)).startsWith("405");
    }

    @Test
    void wrong_options_are_refused_at_the_start() throws Exception {
        Map<String, String> local =
                Map.of("HIGHLANDER_LOCKS", directory.resolve("locks").toUri().toString(), "HIGHLANDER_HTTP", "0");
        write("relay: {shell: 'true', restart: always}");

        assertThat(InProcess.output(local, 64, "page", "--control")).contains("--control needs a password");
        assertThat(InProcess.output(local, 64, "page", "--token-file", tokenFile("short", "rw-------")))
                .contains("16 or more")
                .doesNotContain("short ");
        assertThat(InProcess.output(local, 64, "page", "--token-file", tokenFile(TOKEN, "rw-r--r--")))
                .contains("chmod 600");
        assertThat(InProcess.output(local, 64, "page", "--allow-host", "*.example"))
                .contains("Write each name in full");
        assertThat(InProcess.output(local, 69, "page", "--locks", "postgres://app@127.0.0.1:" + Ports.take() + "/app"))
                .contains("127.0.0.1");
        assertThat(InProcess.output(
                        Map.of("HIGHLANDER_LOCAL", "true"),
                        64,
                        "agent",
                        "--control",
                        directory.resolve("jobs.yaml").toString()))
                .contains("needs --http");
    }

    @Test
    @Tag("thorough")
    void a_member_that_the_cluster_refuses_is_shown_on_the_page_of_another() throws Exception {
        String first = "127.0.0.1:" + Ports.take();
        String second = "127.0.0.1:" + Ports.take();
        String url = "cluster://page?detection=patient&peers=" + first + "," + second + "&bind=";
        use(url + first, "8s");
        agentWithPage();
        use(url + second, "9s");
        agent("b");

        await().atMost(2, TimeUnit.MINUTES)
                .pollInterval(500, TimeUnit.MILLISECONDS)
                .untilAsserted(() -> assertThat(send("GET /api/state", ""))
                        .contains("b can't take any key.", "LEASE_DIFFERS", "{\"name\":\"b\",\"state\":\"refused\"}"));
    }

    @Test
    @Tag("thorough")
    void keys_that_the_lock_service_does_not_list_are_shown_without_any_agent() throws Exception {
        highlander("run", "--node", "a", "--key", "loop", "--restart", "always", "--", "false");
        highlander("run", "--node", "b", "--key", "relay", "--", "sleep", "600").awaitErr("running sleep");
        eventually(() -> askHere("drain", "b"));
        ask("run", "--node", "c", "--key", "by-cron", "--once-per", "1h", "--", "true");
        port = Ports.take();
        highlander("page", "--http", "" + port).awaitOut("The page is at");

        await().atMost(2, TimeUnit.MINUTES)
                .pollInterval(500, TimeUnit.MILLISECONDS)
                .untilAsserted(() -> assertThat(send("GET /api/state", ""))
                        .contains(
                                "has failed in the last 5 minutes: exit status 1.",
                                "\"key\":\"relay\",\"state\":\"wanted\"",
                                "highlander undrain b",
                                "\"key\":\"by-cron\",\"state\":\"idle\""));
    }
}
