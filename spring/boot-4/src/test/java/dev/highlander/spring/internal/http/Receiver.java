package dev.highlander.spring.internal.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.lock.Lease;
import dev.highlander.spring.Fakes;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;

/** The web server of the singleton {@code relay}. It notes all requests, and answers those below {@code /former} with 421. */
final class Receiver implements AutoCloseable {
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final HttpServer server;

    Receiver() {
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.createContext("/", exchange -> answer(exchange, 204));
        server.createContext("/former", exchange -> {
            Highlander.find("relay").flatMap(Singleton::term).orElseThrow().publish(URI.create(address()));
            answer(exchange, 421);
        });
        server.start();
    }

    private void answer(HttpExchange exchange, int status) throws IOException {
        requests.add(
                exchange.getRequestURI() + " " + exchange.getRequestHeaders().getOrDefault("X-Note", List.of()) + " "
                        + new String(exchange.getRequestBody().readAllBytes(), UTF_8));
        exchange.sendResponseHeaders(status, -1);
        exchange.close();
    }

    String address() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** The path, the headers {@code X-Note} and the body of each request. */
    List<String> requests() {
        return requests;
    }

    /** An application that publishes the address of this server. */
    ApplicationContextRunner application(String... ofBoot) {
        return withoutAddress(ofBoot).withPropertyValues("highlander.address=" + address());
    }

    /** Gets the address after Spring has evaluated its conditions, as from the client of a configuration server. */
    ApplicationContextRunner applicationWithLateAddress(String... ofBoot) {
        BeanFactoryPostProcessor client = beans -> TestPropertyValues.of("highlander.address=" + address())
                .applyTo(beans.getBean(ConfigurableEnvironment.class));
        return withoutAddress(ofBoot).withBean(BeanFactoryPostProcessor.class, () -> client);
    }

    private static ApplicationContextRunner withoutAddress(String... ofBoot) {
        return Fakes.complete(ofBoot)
                .withBean(
                        FakeLocks.class,
                        () -> FakeLocks.withLease(Time.system(), Lease.DEFAULT).automatic())
                .withPropertyValues("highlander.call-patience=60s");
    }

    /** Runs the singleton during {@code calls}. */
    static void whileRelayRuns(ApplicationContext application, Runnable calls) throws InterruptedException {
        try (Singleton relay =
                application.getBean(Highlander.class).run("relay", term -> new CountDownLatch(1).await())) {
            assertThat(relay.awaitRunning(Duration.ofMinutes(1))).isTrue();
            calls.run();
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
