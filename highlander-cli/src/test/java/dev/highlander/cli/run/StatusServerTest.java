package dev.highlander.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Clients that begin a request and never end it must not block {@code /health}, or an orchestrator takes the run for unhealthy. Nor
 * may their headers fill the heap.
 */
class StatusServerTest {
    private final List<Socket> open = new ArrayList<>();
    private int port;

    @AfterEach
    void hangUp() throws IOException {
        for (Socket socket : open) {
            socket.close();
        }
    }

    @BeforeEach
    void listen() throws IOException {
        StatusServer server = StatusServer.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        port = URI.create(server.address()).getPort();
    }

    private Socket ask(String request) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        open.add(socket);
        socket.setSoTimeout(8_000); // less than what a slow one has
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    private String answerTo(String request) throws IOException {
        return new String(ask(request).getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
    }

    @Test
    void a_quick_client_is_answered_beside_slow_ones() throws Exception {
        for (int i = 0; i < 100; i++) {
            ask("GET /health HTTP/1.1\r\nHost:");
        }

        assertThat(answerTo("GET /health HTTP/1.1\r\nConnection: close\r\n\r\n"))
                .endsWith("{\"error\":\"starting\"}\n");
    }

    @Test
    void a_large_request_is_refused_before_it_ends() throws Exception {
        assertThat(answerTo("GET /health HTTP/1.1\r\nCookie: " + "a".repeat(370_000)))
                .startsWith("HTTP/1.1 431");
        assertThat(answerTo("GET /" + "a".repeat(370_000))).startsWith("HTTP/1.1 431");
    }

    @Test
    void unusual_requests_get_an_answer() throws Exception {
        assertThat(answerTo("\r\nHEAD /health?a=b HTTP/1.0\n\n"))
                .startsWith("HTTP/1.1 503")
                .endsWith("\r\n\r\n");
        assertThat(answerTo("POST / HTTP/1.1\r\nContent-Length: 99999\r\n\r\n" + "a".repeat(99_999)))
                .startsWith("HTTP/1.1 405");
        assertThat(answerTo("GET /% HTTP/1.1\r\n\r\n")).startsWith("HTTP/1.1 400");
        assertThat(answerTo("hello\r\n\r\n")).startsWith("HTTP/1.1 400");
    }

    /** Connections must not take all file descriptors, because highlander needs one to give the guard its next deadline. */
    @Test
    void the_oldest_connection_is_closed_when_there_are_too_many() throws Exception {
        for (int i = 0; i < 80; i++) {
            ask("");
        }

        assertThat(open.get(0).getInputStream().read()).isEqualTo(-1);
    }
}
