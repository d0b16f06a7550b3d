package dev.highlander.demo;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.highlander.demo.Stage.Mishap;
import dev.highlander.drills.DrillException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Serves the buttons for faults, and is a proxy with a path prefix for the page below them. */
final class FaultPanel implements AutoCloseable {
    private static final String PREFIX = "/highlander/";
    private static final List<String> PASSED_HEADERS =
            List.of("Accept", "Highlander-Token", "Content-Type", "Sec-Fetch-Site");

    private final Stage stage;
    private final String notice;
    private final Duration healsAfter;
    private final Consumer<String> news;
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final ExecutorService exchanges = Executors.newCachedThreadPool();
    private final ScheduledExecutorService healer = Executors.newSingleThreadScheduledExecutor();
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Map<String, Mishap> struck = new ConcurrentHashMap<>();

    /** {@code notice} stands below the buttons. {@code news} is told each fault and each recovery. */
    FaultPanel(Stage stage, String notice, Duration healsAfter, Consumer<String> news) throws IOException {
        this.stage = stage;
        this.notice = notice;
        this.healsAfter = healsAfter;
        this.news = news;
        server.setExecutor(exchanges);
        server.createContext("/", exchange -> {
            try (exchange) {
                answer(exchange);
            }
        });
        server.start();
    }

    URI address() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/");
    }

    private void answer(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        Matcher fault = Pattern.compile("/fault/([0-2])/(KILL|FREEZE|CUT)").matcher(path);
        boolean hasToken = stage.token().equals(exchange.getRequestHeaders().getFirst("Highlander-Token"));
        if (!String.valueOf(exchange.getRequestHeaders().getFirst("Host"))
                .matches("(127\\.0\\.0\\.1|localhost)(:\\d+)?")) {
            reply(exchange, 403, "text/plain", "The demo answers only at " + address());
        } else if (path.startsWith(PREFIX)) {
            forward(exchange);
        } else if (path.equals("/")) {
            reply(exchange, 200, "text/html;charset=utf-8", document());
        } else if (path.equals("/faults")) {
            reply(
                    exchange,
                    200,
                    "text/plain",
                    stage.nodes().stream()
                            .map(node -> Objects.toString(struck.get(node), ""))
                            .collect(Collectors.joining(",")));
        } else if (fault.matches() && hasToken) {
            strike(stage.nodes().get(Integer.parseInt(fault.group(1))), Mishap.valueOf(fault.group(2)));
            reply(exchange, 200, "text/plain", "Done.");
        } else {
            reply(exchange, 404, "text/plain", "The demo is at /.");
        }
    }

    private String document() throws IOException {
        try (InputStream in = Objects.requireNonNull(FaultPanel.class.getResourceAsStream("panel.html"))) {
            String nodes = stage.nodes().stream()
                    .map(node -> URLEncoder.encode(node, UTF_8))
                    .collect(Collectors.joining("&node=", "node=", ""));
            return new String(in.readAllBytes(), UTF_8)
                    .replace(
                            "@SETTINGS@",
                            nodes + "&token=" + stage.token() + "&seconds=" + healsAfter.toSeconds() + "&notice="
                                    + URLEncoder.encode(notice, UTF_8));
        }
    }

    private void strike(String node, Mishap mishap) {
        if (struck.putIfAbsent(node, mishap) == null) {
            stage.strike(node, mishap);
            news.accept(node
                    + switch (mishap) {
                        case KILL -> " is killed (SIGKILL)";
                        case FREEZE -> " is frozen (SIGSTOP)";
                        case CUT -> " is cut off from the database";
                    });
            var _ = healer.schedule(() -> heal(node, mishap), healsAfter.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private void heal(String node, Mishap mishap) {
        try {
            stage.heal(node, mishap);
            struck.remove(node);
            news.accept(node + " comes back");
        } catch (IOException | DrillException e) {
            news.accept(node + " can't come back: " + e.getMessage());
        }
    }

    private void forward(HttpExchange exchange) throws IOException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(
                        stage.page() + exchange.getRequestURI().toString().substring(PREFIX.length())))
                .method(
                        exchange.getRequestMethod(),
                        BodyPublishers.ofByteArray(exchange.getRequestBody().readNBytes(8192)));
        PASSED_HEADERS.forEach(name -> exchange.getRequestHeaders()
                .getOrDefault(name, List.of())
                .forEach(value -> request.header(name, value)));
        try {
            HttpResponse<String> response = client.send(request.build(), BodyHandlers.ofString());
            reply(
                    exchange,
                    response.statusCode(),
                    response.headers().firstValue("Content-Type").orElse("text/plain"),
                    response.body());
        } catch (IOException _) {
            reply(exchange, 502, "text/plain", "highlander page does not answer.");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private static void reply(HttpExchange exchange, int status, String type, String body) throws IOException {
        byte[] bytes = body.getBytes(UTF_8);
        exchange.getResponseHeaders().set("Content-Type", type);
        exchange.getResponseHeaders().set("Cache-Control", "no-store");
        exchange.sendResponseHeaders(status, bytes.length);
        exchange.getResponseBody().write(bytes);
    }

    @Override
    public void close() {
        server.stop(0);
        exchanges.shutdownNow();
        healer.shutdownNow();
    }
}
