package dev.highlander.guide;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import dev.highlander.Highlander;
import dev.highlander.lock.Holder;
import dev.highlander.lock.Key;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Node;
import dev.highlander.postgres.PostgresLocks;
import dev.highlander.supervisor.ChildSpec;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

public class Prices {
    /** The arguments are the host and the port at which other nodes reach this one. */
    public static void main(String[] args) {
        InetSocketAddress address = new InetSocketAddress(args[0], Integer.parseInt(args[1]));
        try (Locks locks = PostgresLocks.builder()
                .url(System.getenv("DATABASE_URL"))
                .node(Node.named(args[0] + ":" + args[1])) // the name is the address
                .connect()) {
            Highlander.with(locks)
                    .start(server(address))
                    .closed()
                    .toCompletableFuture()
                    .join();
        }
    }

    /** Its port is open on the holder only. */
    static ChildSpec server(InetSocketAddress address) {
        return ChildSpec.service("prices", () -> {
            HttpServer server = HttpServer.create(address, 0);
            server.createContext("/price", exchange -> {
                byte[] answer = "42".getBytes(UTF_8);
                exchange.sendResponseHeaders(200, answer.length);
                exchange.getResponseBody().write(answer);
                exchange.close();
            });
            server.start();
            return () -> server.stop(0);
        });
    }

    /** Asks the holder, whichever node that is. */
    static String ask(Locks locks) throws Exception {
        Holder holder = locks.holder(Key.of("prices"))
                .toCompletableFuture()
                .get(5, TimeUnit.SECONDS)
                .orElseThrow(() -> new IllegalStateException("No node holds the key. Try again in a moment."));
        HttpRequest question = HttpRequest.newBuilder(URI.create("http://" + holder.node() + "/price"))
                .timeout(Duration.ofSeconds(5))
                .build();
        return HttpClient.newHttpClient()
                .send(question, BodyHandlers.ofString())
                .body();
    }
}
