package dev.highlander.kubernetes.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.highlander.spi.LockService;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An open page visits all the time, and must not open a connection for each visit. */
@Tag("thorough")
class VisitorConnectionsTest {
    private static final byte[] NO_LEASES =
            "{\"kind\":\"LeaseList\",\"metadata\":{\"resourceVersion\":\"1\"},\"items\":[]}".getBytes(US_ASCII);

    @Test
    void visits_share_their_connections(@TempDir Path account) throws Exception {
        Set<InetSocketAddress> connections = ConcurrentHashMap.newKeySet();
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                connections.add(exchange.getRemoteAddress());
                exchange.sendResponseHeaders(200, NO_LEASES.length);
                exchange.getResponseBody().write(NO_LEASES);
            }
        });
        server.start();
        try {
            String url = "kubernetes:http://127.0.0.1:" + server.getAddress().getPort() + "?kubernetes-namespace=shop";
            LockService service = UrlTest.configure(url, Map.of(), account);
            for (int i = 0; i < 20; i++) {
                try (var access = service.visit()) {
                    assertThat(access.keys().read()).isEmpty();
                }
            }
        } finally {
            server.stop(0);
        }

        assertThat(connections).hasSizeLessThan(10);
    }
}
