package dev.highlander.spring.internal.http;

import static java.lang.Thread.State.TERMINATED;
import static java.lang.Thread.State.TIMED_WAITING;
import static java.lang.Thread.State.WAITING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.HighlanderHttpAutoConfiguration;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.http.HttpMethod;

/** Requests to {@code http://relay.singleton}, by each of Spring's HTTP clients. */
abstract class SingletonRequestsContract {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String NO_ADDRESS = "has published no address";

    private final List<HttpServer> servers = new ArrayList<>();

    /** Adds the builder of the client, as Boot does. */
    abstract ApplicationContextRunner withBuilder(ApplicationContextRunner application);

    /** The body of the answer. */
    abstract String send(ApplicationContext application, HttpMethod method, URI uri);

    @AfterEach
    void stop() {
        servers.forEach(server -> server.stop(0));
    }

    /** Returns the address of a server of this machine. */
    private String serve(HttpHandler handler) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", handler);
        server.start();
        servers.add(server);
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private String serveEcho() throws IOException {
        return serve(exchange -> answer(exchange, 200, exchange.getRequestMethod() + " " + exchange.getRequestURI()));
    }

    private static void answer(HttpExchange exchange, int status, String text) throws IOException {
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    private ApplicationContextRunner application(String address) {
        return withBuilder(
                        Fakes.granted().withConfiguration(AutoConfigurations.of(HighlanderHttpAutoConfiguration.class)))
                .withPropertyValues("highlander.address=" + address, "highlander.call-patience=60s");
    }

    private static Singleton relay(ApplicationContext application) throws InterruptedException {
        Singleton relay = application.getBean(Highlander.class).run("relay", term -> new CountDownLatch(1).await());
        assertThat(relay.awaitRunning(TIMEOUT)).isTrue();
        return relay;
    }

    @Test
    void a_request_by_name_reaches_the_instance_that_runs_the_singleton() throws IOException {
        String address = serveEcho();
        application(address).run(context -> {
            try (Singleton relay = relay(context)) {
                assertThat(send(context, HttpMethod.GET, URI.create("http://relay.singleton/queue?size=%2B1")))
                        .isEqualTo("GET /queue?size=%2B1");
                assertThat(send(context, HttpMethod.GET, URI.create(address + "/other")))
                        .isEqualTo("GET /other");
                assertThat(relay.isRunning()).isTrue();
            }
        });
    }

    @Test
    void a_post_whose_connection_is_refused_follows_the_singleton() throws IOException {
        try (Socket silent = new Socket()) { // has a port, and does not listen there
            silent.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            application("http://127.0.0.1:" + silent.getLocalPort()).run(context -> {
                try (Singleton relay = relay(context)) {
                    CompletableFuture<String> answer = begin(context, HttpMethod.POST);
                    relay.term().orElseThrow().publish(URI.create(serveEcho()));

                    assertThat(answer.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                            .isEqualTo("POST /queue");
                }
            });
        }
    }

    @Test
    void a_failure_names_the_address_that_was_tried_and_keeps_its_class() throws IOException {
        try (Socket silent = new Socket()) {
            silent.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            String address = "http://127.0.0.1:" + silent.getLocalPort();
            application(address)
                    .withPropertyValues("highlander.call-patience=100ms")
                    .run(context -> {
                        try (Singleton _ = relay(context)) {
                            // The first requests may not know the holder yet.
                            await().atMost(TIMEOUT)
                                    .untilAsserted(() -> assertThatThrownBy(() -> send(
                                                    context,
                                                    HttpMethod.POST,
                                                    URI.create("http://relay.singleton/queue")))
                                            .hasMessageContaining(address)
                                            .hasCauseInstanceOf(ConnectException.class));
                        }
                    });
        }
    }

    @Test
    void a_get_whose_connection_breaks_follows_the_singleton() throws IOException {
        CountDownLatch received = new CountDownLatch(1);
        followsFrom(HttpMethod.GET, received, serve(exchange -> {
            received.countDown();
            exchange.close();
        }));
    }

    @Test
    void a_post_follows_the_singleton_if_the_receiver_says_that_it_was_not_meant() throws IOException {
        CountDownLatch received = new CountDownLatch(1);
        followsFrom(HttpMethod.POST, received, serve(exchange -> {
            received.countDown();
            answer(exchange, 421, "not here");
        }));
    }

    private void followsFrom(HttpMethod method, CountDownLatch received, String former) {
        application(former).run(context -> {
            try (Singleton relay = relay(context)) {
                CompletableFuture<String> answer = begin(context, method);
                assertThat(received.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                        .isTrue();
                relay.term().orElseThrow().publish(URI.create(serveEcho()));

                assertThat(answer.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isEqualTo(method + " /queue");
            }
        });
    }

    @Test
    void a_request_waits_for_the_next_holder_if_the_singleton_stops_before_the_request_is_sent() throws IOException {
        URI next = URI.create(serveEcho());
        application("").run(context -> {
            FutureTask<String> request = new FutureTask<>(() -> answerOrFailure(context));
            Thread caller = new Thread(request);
            try (Singleton former = relay(context)) {
                assertThat(answerOrFailure(context)).contains(NO_ADDRESS);
                // The request has found a holder, and waits a second for its address.
                caller.start();
                await().atMost(TIMEOUT)
                        .pollInterval(Duration.ofMillis(5))
                        .until(caller::getState, EnumSet.of(WAITING, TIMED_WAITING, TERMINATED)::contains);
                assertThat(former.isRunning()).isTrue();
            }
            try (Singleton relay = relay(context)) {
                relay.term().orElseThrow().publish(next);

                String answer = request.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                assumeFalse(answer.contains(NO_ADDRESS), "the machine stalled for that second");
                assertThat(answer).isEqualTo("POST /queue");
            }
        });
    }

    private String answerOrFailure(ApplicationContext application) {
        try {
            return send(application, HttpMethod.POST, URI.create("http://relay.singleton/queue"));
        } catch (RuntimeException e) {
            return e.toString();
        }
    }

    @Test
    void a_post_is_not_sent_again_if_its_connection_broke() throws IOException {
        AtomicInteger received = new AtomicInteger();
        application(serve(exchange -> {
                    received.incrementAndGet();
                    exchange.close();
                }))
                .run(context -> {
                    try (Singleton relay = relay(context)) {
                        assertThatThrownBy(() ->
                                        begin(context, HttpMethod.POST).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                                .isInstanceOf(ExecutionException.class);
                        assertThat(received).hasValue(1);
                        assertThat(relay.isRunning()).isTrue();
                    }
                });
    }

    /** The JDK's client answers on the common pool, which may have a single thread, so the request must not block that. */
    private CompletableFuture<String> begin(ApplicationContext application, HttpMethod method) {
        return CompletableFuture.supplyAsync(
                () -> send(application, method, URI.create("http://relay.singleton/queue")),
                Thread::startVirtualThread);
    }

    @Test
    void a_request_for_a_singleton_that_nobody_runs_fails_and_names_it() throws IOException {
        application(serveEcho())
                .withPropertyValues("highlander.call-patience=10ms")
                .run(context -> assertThatThrownBy(
                                () -> send(context, HttpMethod.GET, URI.create("http://nobody.singleton/")))
                        .hasMessageContaining("run nobody"));
    }
}
