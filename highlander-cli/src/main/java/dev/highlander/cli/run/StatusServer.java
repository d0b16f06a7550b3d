package dev.highlander.cli.run;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Serves the state of a run or an agent by HTTP. It changes nothing, and shows no secret. */
public final class StatusServer {
    private static final String OK = "200 OK";
    private static final String UNAVAILABLE = "503 Service Unavailable";
    /** HAProxy checks with OPTIONS by default, so that method gets the route's status too. */
    private static final Set<String> METHODS = Set.of("GET", "HEAD", "OPTIONS");

    private final HttpPort port;
    private volatile @Nullable Pages pages;

    /** The state of a run or an agent. Each text is JSON. No method may wait for the lock service. */
    public interface Page {
        boolean isHealthy();

        boolean isReady();

        String health();

        String readiness();

        String state();
    }

    /** The pages from which requests are answered. */
    private record Pages(Page status, MetricsPage metrics) {}

    private record Reply(String status, String type, String body) {
        static Reply json(String status, String json) {
            return new Reply(status, "application/json", json + "\n");
        }

        static Reply error(String status, String words) {
            return json(status, "{\"error\":\"" + words + "\"}");
        }

        byte[] bytes(boolean withBody) {
            String head = "HTTP/1.1 " + status + "\r\nContent-Type: " + type + "\r\nContent-Length: "
                    + body.getBytes(StandardCharsets.UTF_8).length
                    + "\r\nAllow: GET, HEAD, OPTIONS\r\nCache-Control: no-store\r\nConnection: close\r\n\r\n";
            return (withBody ? head + body : head).getBytes(StandardCharsets.UTF_8);
        }
    }

    private StatusServer(HttpPort port) {
        this.port = port;
    }

    /** Opens the port. The server answers "starting" until {@link #show} is called. */
    static StatusServer open(InetSocketAddress address) throws IOException {
        StatusServer made = new StatusServer(new HttpPort(address));
        made.port.serve(request -> made.answer(request).bytes(!request.method().equals("HEAD")));
        return made;
    }

    public void show(Page status, MetricsPage metrics) {
        pages = new Pages(status, metrics);
    }

    /** The URL at which the server listens, with the actual port. */
    String address() {
        return "http://" + shown(port.address());
    }

    static String shown(InetSocketAddress address) {
        // Java would show the wildcard address in its IPv6 form.
        String host = address.getAddress().isAnyLocalAddress()
                ? "0.0.0.0"
                : address.getAddress().getHostAddress();
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + address.getPort();
    }

    private Reply answer(RequestHead request) {
        if (request.isTooLarge()) {
            return Reply.error(
                    "431 Request Header Fields Too Large", "a request may have " + RequestHead.MOST_BYTES + " bytes");
        }
        Optional<String> path = request.path();
        if (path.isEmpty()) {
            return Reply.error("400 Bad Request", "this is not an HTTP request");
        }
        if (!METHODS.contains(request.method())) {
            return Reply.error("405 Method Not Allowed", "only GET, HEAD and OPTIONS are answered");
        }
        Pages present = pages;
        return present == null ? Reply.error(UNAVAILABLE, "starting") : answer(path.get(), present);
    }

    private static Reply answer(String path, Pages pages) {
        Page page = pages.status;
        return switch (path) {
            case "/health" -> Reply.json(page.isHealthy() ? OK : UNAVAILABLE, page.health());
            case "/ready" -> Reply.json(page.isReady() ? OK : UNAVAILABLE, page.readiness());
            case "/", "/state" -> Reply.json(OK, page.state());
            case "/metrics" -> new Reply(OK, MetricsPage.TYPE, pages.metrics.text());
            default -> Reply.error("404 Not Found", "there are /health, /ready, /state and /metrics");
        };
    }
}
