package dev.highlander.kubernetes.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** On two cores, the common pool has one thread, which any {@code supplyAsync} of the application can occupy. Heartbeats must go on. */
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
        int workers = ForkJoinPool.getCommonPoolParallelism();
        Semaphore over = new Semaphore(0);
        try (ApiClient api = new ApiClient(
                new ApiServerConfig(url, "shop", Optional.empty(), Optional.empty()), Duration.ofSeconds(30))) {
            occupy(workers, over);

            assertThat(api.get("/").status()).isEqualTo(410);
            assertThat(api.watch("/", _ -> true).map(Reply::status)).contains(410);
        } finally {
            over.release(workers);
            server.stop(0);
        }
    }

    private static void occupy(int workers, Semaphore over) throws InterruptedException {
        CountDownLatch busy = new CountDownLatch(workers);
        for (int i = 0; i < workers; i++) {
            ForkJoinPool.commonPool().execute(() -> {
                busy.countDown();
                over.acquireUninterruptibly();
            });
        }
        busy.await();
    }
}
