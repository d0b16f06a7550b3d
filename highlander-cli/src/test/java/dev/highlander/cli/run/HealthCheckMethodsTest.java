package dev.highlander.cli.run;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.NeedsUnix;
import dev.highlander.lock.LocalLocks;
import dev.highlander.lock.Locks;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** HAProxy checks with the method OPTIONS by default. If every node answered 405, it would send requests to none. */
@NeedsUnix
class HealthCheckMethodsTest {
    @ParameterizedTest
    @CsvSource({"/ready, 503", "/health, 200", "/, 200", "/state, 200", "/metrics, 200", "/other, 404"})
    void a_standby_gives_each_method_of_a_check_the_same_status(String path, int status, @TempDir Path directory)
            throws IOException {
        StatusServer server = StatusServer.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        StatusPage.Facts facts = new StatusPage.Facts("web", "default", "sh");
        try (Locks locks = LocalLocks.open(directory.resolve("locks"))) {
            server.show(new StatusPage(facts, locks), new MetricsPage(locks));

            for (String method : new String[] {"GET", "HEAD", "OPTIONS"}) {
                assertThat(answer(server, method + " " + path)).as(method).startsWith("HTTP/1.1 " + status);
            }
        }
    }

    private static String answer(StatusServer server, String request) throws IOException {
        int port = URI.create(server.address()).getPort();
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write((request + " HTTP/1.0\r\n\r\n").getBytes(US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), US_ASCII);
        }
    }
}
