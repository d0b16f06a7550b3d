package dev.highlander.kubernetes.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A server stalls in the middle of a body. The JDK's client would wait for ever, and keep the connection. */
@Tag("slow")
class StalledReplyTest {
    private static final int TIMEOUT_MILLIS = 60_000;

    private final ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    private final ApiClient api = new ApiClient(
            new ApiServerConfig(
                    "http://127.0.0.1:" + server.getLocalPort(), "shop", Optional.empty(), Optional.empty()),
            Duration.ofSeconds(5));

    StalledReplyTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        api.close();
        server.close();
    }

    private static FutureTask<?> begin(Callable<?> work) {
        FutureTask<?> task = new FutureTask<>(work);
        new Thread(task).start();
        return task;
    }

    private Socket stall() throws IOException {
        server.setSoTimeout(TIMEOUT_MILLIS);
        Socket socket = server.accept();
        socket.setSoTimeout(TIMEOUT_MILLIS);
        assertThat(socket.getInputStream().read()).isEqualTo('G');
        socket.getOutputStream()
                .write("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n3\r\n{}\n\r\n".getBytes(US_ASCII));
        return socket;
    }

    private static void awaitEndOf(Socket socket) throws IOException {
        assertThat(socket.getInputStream().readAllBytes()).isNotEmpty();
    }

    @Test
    @Tag("thorough")
    void the_first_request_times_out_late_and_its_connection_ends_with_the_client() throws IOException {
        FutureTask<?> request = begin(() -> api.get("/"));

        try (Socket socket = stall()) {
            assertThat(request)
                    .failsWithin(Duration.ofMillis(TIMEOUT_MILLIS))
                    .withThrowableThat()
                    .withMessageContainingAll("10 s", "longer lease");
            api.close();
            awaitEndOf(socket);
        }
    }

    @Test
    void an_interrupt_ends_a_watch_and_its_connection() throws Exception {
        CountDownLatch event = new CountDownLatch(1);
        FutureTask<?> watch = begin(() -> api.watch("/", any -> {
            event.countDown();
            return true;
        }));

        try (Socket socket = stall()) {
            assertThat(event.await(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)).isTrue();
            watch.cancel(true);
            awaitEndOf(socket);
        }
    }
}
