package dev.highlander.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.highlander.embedded.KubernetesServer.Answer;
import dev.highlander.embedded.KubernetesServer.Tenant;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;

/** A proxy before a {@link KubernetesServer}, without TLS. It records requests, and can answer them itself. */
public final class KubernetesProxy implements AutoCloseable {
    private final String target;
    private final HttpClient client;
    private final HttpServer listener;
    private final ExecutorService threads = Executors.newCachedThreadPool(work -> {
        Thread thread = new Thread(work, "kubernetes-proxy");
        thread.setDaemon(true);
        return thread;
    });
    private final Queue<Request> requests = new ConcurrentLinkedQueue<>();
    private volatile Function<Request, Optional<Answer>> answers = _ -> Optional.empty();
    private volatile boolean isBuffering;

    /**
     * A request of a client.
     *
     * @param at when it arrived, by {@link System#nanoTime}
     */
    public record Request(String method, String path, String body, long at) {
        public boolean isWrite() {
            return !method.equals("GET");
        }

        public boolean isWatch() {
            return path.contains("watch=true");
        }
    }

    public KubernetesProxy(KubernetesServer server) {
        try {
            target = server.address();
            client = server.client();
            listener = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        listener.setExecutor(threads);
        listener.createContext("/", exchange -> {
            try (exchange) {
                serve(exchange);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });
        listener.start();
    }

    /** The URL of the tenant's lock service by way of this proxy. */
    public String url(Tenant tenant) {
        return "kubernetes:http://127.0.0.1:" + listener.getAddress().getPort() + "?kubernetes-namespace="
                + tenant.namespace() + "&token-file=" + tenant.tokenFile();
    }

    public List<Request> requests() {
        return List.copyOf(requests);
    }

    /** Answers the requests for which {@code own} has an answer. A 429 asks for a pause of ten seconds. */
    public void answer(Function<Request, Optional<Answer>> own) {
        answers = own;
    }

    /** While this is on, a watch stays open and passes nothing. It stays silent after it has dropped an event. */
    public void silenceWatches(boolean on) {
        isBuffering = on;
    }

    private void serve(HttpExchange exchange) throws IOException, InterruptedException {
        Request request = new Request(
                exchange.getRequestMethod(),
                exchange.getRequestURI().toString(),
                new String(exchange.getRequestBody().readAllBytes(), UTF_8),
                System.nanoTime());
        requests.add(request);
        Optional<Answer> own = answers.apply(request);
        if (own.isPresent()) {
            exchange.getResponseHeaders().set("Retry-After", own.get().status() == 429 ? "10" : "0");
            exchange.sendResponseHeaders(own.get().status(), 0);
            exchange.getResponseBody().write(own.get().body().getBytes(UTF_8));
            return;
        }
        HttpRequest.Builder forward = HttpRequest.newBuilder(URI.create(target + request.path()))
                .method(request.method(), HttpRequest.BodyPublishers.ofString(request.body()));
        for (String header : List.of("Authorization", "Content-Type", "Accept")) {
            exchange.getRequestHeaders()
                    .getOrDefault(header, List.of())
                    .forEach(value -> forward.header(header, value));
        }
        HttpResponse<InputStream> response = client.send(forward.build(), HttpResponse.BodyHandlers.ofInputStream());
        try (InputStream from = response.body()) {
            exchange.sendResponseHeaders(response.statusCode(), 0);
            OutputStream to = exchange.getResponseBody();
            byte[] buffer = new byte[8192];
            boolean isSilent = false;
            for (int count = from.read(buffer); count >= 0 && !threads.isShutdown(); count = from.read(buffer)) {
                isSilent |= isBuffering && request.isWatch();
                if (!isSilent) {
                    to.write(buffer, 0, count);
                    to.flush();
                }
            }
        }
    }

    @Override
    public void close() {
        listener.stop(0);
        threads.shutdownNow();
    }
}
