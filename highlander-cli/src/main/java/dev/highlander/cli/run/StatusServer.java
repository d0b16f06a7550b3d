package dev.highlander.cli.run;

import dev.highlander.cli.log.JsonLine;
import dev.highlander.page.internal.Page.Reply;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Serves the state of a run or an agent by HTTP. Its own routes change nothing, and show no secret. */
public final class StatusServer {
    private static final int OK = 200;
    private static final int UNAVAILABLE = 503;
    private static final Map<Integer, String> PHRASES = Map.ofEntries(
            Map.entry(OK, "OK"),
            Map.entry(400, "Bad Request"),
            Map.entry(403, "Forbidden"),
            Map.entry(404, "Not Found"),
            Map.entry(405, "Method Not Allowed"),
            Map.entry(409, "Conflict"),
            Map.entry(429, "Too Many Requests"),
            Map.entry(431, "Request Header Fields Too Large"),
            Map.entry(500, "Internal Server Error"),
            Map.entry(UNAVAILABLE, "Service Unavailable"));
    /** HAProxy checks with OPTIONS by default, so that method gets the route's status too. */
    private static final Set<String> METHODS = Set.of("GET", "HEAD", "OPTIONS");

    private final HttpPort port;
    private volatile @Nullable Pages pages;
    private volatile Routes addedRoutes = _ -> Optional.empty();

    /** Routes that come before this server's own. They must not block, and return empty for the requests of others. */
    public interface Routes {
        Optional<CompletableFuture<Reply>> answer(IncomingRequest request);
    }

    /** The state of a run or an agent, as the fields of JSON objects. No method may wait for the lock service. */
    public interface Page {
        /** The field {@code healthy} decides the status of the answer. */
        Map<String, @Nullable Object> health();

        /** The field {@code ready} decides the status of the answer. */
        Map<String, Object> readiness();

        Map<String, @Nullable Object> state();
    }

    /** The pages from which requests are answered. */
    private record Pages(Page status, MetricsPage metrics) {}

    private StatusServer(HttpPort port) {
        this.port = port;
    }

    /** Opens the port. The server answers "starting" until {@link #show} is called. */
    static StatusServer open(InetSocketAddress address) throws IOException {
        StatusServer made = new StatusServer(new HttpPort(address));
        made.port.serve(made::replyTo);
        return made;
    }

    public void show(Page status, MetricsPage metrics) {
        pages = new Pages(status, metrics);
    }

    public void add(Routes routes) {
        addedRoutes = routes;
    }

    public boolean isLoopback() {
        return port.address().getAddress().isLoopbackAddress();
    }

    /** The URL at which the server listens, with the actual port. */
    public String address() {
        return "http://" + shown(port.address());
    }

    static String shown(InetSocketAddress address) {
        // Java would show the wildcard address in its IPv6 form.
        String host = address.getAddress().isAnyLocalAddress()
                ? "0.0.0.0"
                : address.getAddress().getHostAddress();
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + address.getPort();
    }

    private CompletableFuture<List<ByteBuffer>> replyTo(IncomingRequest request) {
        boolean isWellFormed = !request.isTooLarge() && request.path().isPresent();
        Optional<CompletableFuture<Reply>> other = isWellFormed ? addedRoutes.answer(request) : Optional.empty();
        return other.orElseGet(() -> CompletableFuture.completedFuture(answer(request)))
                .thenApply(reply -> bytes(reply, request));
    }

    private static List<ByteBuffer> bytes(Reply reply, IncomingRequest request) {
        boolean takesPost =
                request.path().filter(path -> path.endsWith("/api/request")).isPresent();
        String head = "HTTP/1.1 " + reply.status() + " " + PHRASES.get(reply.status())
                + "\r\nContent-Type: " + reply.type()
                + "\r\nContent-Length: " + reply.body().length
                + "\r\nDate: " + DateTimeFormatter.RFC_1123_DATE_TIME.format(OffsetDateTime.now(ZoneOffset.UTC))
                + "\r\nAllow: " + (takesPost ? "POST" : "GET, HEAD, OPTIONS")
                + "\r\nX-Content-Type-Options: nosniff\r\nX-Frame-Options: SAMEORIGIN"
                + "\r\nCache-Control: no-store\r\nConnection: close\r\n\r\n";
        ByteBuffer first = StandardCharsets.US_ASCII.encode(head);
        return request.method().equals("HEAD") ? List.of(first) : List.of(first, ByteBuffer.wrap(reply.body()));
    }

    private static Reply probe(Map<String, ? extends @Nullable Object> fields, String decisive) {
        return json(Boolean.TRUE.equals(fields.get(decisive)) ? OK : UNAVAILABLE, fields);
    }

    private static Reply json(int status, Map<String, ? extends @Nullable Object> fields) {
        return new Reply(status, "application/json", (JsonLine.of(fields) + "\n").getBytes(StandardCharsets.UTF_8));
    }

    private Reply answer(IncomingRequest request) {
        if (request.isTooLarge()) {
            return Reply.error(431, "a request may have " + IncomingRequest.MAX_BYTES + " bytes");
        }
        Optional<String> path = request.path();
        if (path.isEmpty()) {
            return Reply.error(400, "this is not an HTTP request");
        }
        if (!METHODS.contains(request.method())) {
            return Reply.error(405, "only GET, HEAD and OPTIONS are supported");
        }
        Pages present = pages;
        return present == null ? Reply.error(UNAVAILABLE, "starting") : answer(path.get(), present);
    }

    private static Reply answer(String path, Pages pages) {
        Page page = pages.status;
        return switch (path) {
            case "/health" -> probe(page.health(), "healthy");
            case "/ready" -> probe(page.readiness(), "ready");
            case "/", "/state" -> json(OK, page.state());
            case "/metrics" ->
                new Reply(OK, MetricsPage.TYPE, pages.metrics.text().getBytes(StandardCharsets.UTF_8));
            default -> Reply.error(404, "there are /health, /ready, /state and /metrics");
        };
    }
}
