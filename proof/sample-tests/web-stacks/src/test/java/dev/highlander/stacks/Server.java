package dev.highlander.stacks;

import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import java.io.IOException;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** A real web application that runs some singletons, and a client of its endpoint. */
final class Server implements AutoCloseable {
    static final List<String> KEYS = List.of("a", "a/a", "a/b");

    private final HttpClient client =
            HttpClient.newBuilder().cookieHandler(new CookieManager()).build();
    private final ConfigurableApplicationContext context;

    Server(Class<?> application, Path locks, String... properties) {
        context = new SpringApplicationBuilder(application)
                .properties(
                        "server.address=127.0.0.1",
                        "server.port=0",
                        "server.shutdown=immediate",
                        "highlander.url=" + locks.toUri(),
                        "management.endpoints.web.exposure.include=highlander",
                        "management.endpoints.web.path-mapping.highlander=keys",
                        "management.endpoint.highlander.access=unrestricted")
                .properties(properties)
                .run();
        CountDownLatch started = new CountDownLatch(KEYS.size());
        KEYS.forEach(key -> highlander().run(key, term -> {
            started.countDown();
            new CountDownLatch(1).await();
        }));
        await().atMost(Duration.ofMinutes(1)).until(() -> started.getCount() == 0);
    }

    private Highlander highlander() {
        return context.getBean(Highlander.class);
    }

    HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return client.send(request(path).build(), HttpResponse.BodyHandlers.ofString());
    }

    /** Returns the status. {@code headers} has names and values in turn. */
    int post(String path, String body, String... headers) throws IOException, InterruptedException {
        HttpRequest request = request(path)
                .headers(headers)
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        return client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }

    /** Posts with the headers of the page. {@code header} has the form {@code name=value}. */
    int stepDown(String header) throws IOException, InterruptedException {
        String[] parts = header.split("=", 2);
        return post(
                "/a/b",
                "{\"standAside\":\"1ms\"}",
                "Content-Type",
                "application/json",
                "Origin",
                "http://127.0.0.1",
                parts[0],
                parts[1]);
    }

    private HttpRequest.Builder request(String path) {
        String port = context.getEnvironment().getProperty("local.management.port");
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/actuator/keys" + path));
    }

    @Override
    public void close() {
        context.close();
    }
}
