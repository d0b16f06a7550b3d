package dev.highlander.kubernetes.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.highlander.testlog.BusyCommonPool;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Tag("slow")
@Isolated("It occupies the common pool.")
class BusyCommonPoolTest {
    @Test
    void requests_and_watches_get_their_answers() throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(410, 2);
                exchange.getResponseBody().write(new byte[] {'{', '}'});
            }
        });
        server.start();
        String url = "http://127.0.0.1:" + server.getAddress().getPort();
        try (ApiClient api = new ApiClient(
                        new ApiServerConfig(url, "shop", Optional.empty(), Optional.empty()), Duration.ofSeconds(30));
                var _ = new BusyCommonPool()) {
            assertThat(api.get("/").status()).isEqualTo(410);
            assertThat(api.watch("/", _ -> true).map(Reply::status)).contains(410);
        } finally {
            server.stop(0);
        }
    }
}
