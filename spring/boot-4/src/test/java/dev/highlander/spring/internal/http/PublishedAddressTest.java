package dev.highlander.spring.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.Location;
import dev.highlander.Locator;
import dev.highlander.spring.SingletonRequests;
import dev.highlander.supervisor.ChildSpec;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.web.client.RestClient;

/** The published address follows the web server, for which a bean with Boot's phases and property stands. */
@Tag("thorough")
class PublishedAddressTest {
    private final Receiver receiver = new Receiver();
    private final AtomicLong relayStopped = new AtomicLong();
    private final AtomicLong serverStopped = new AtomicLong();

    @AfterEach
    void close() {
        receiver.close();
    }

    private ApplicationContextRunner application(String address) {
        return receiver.application()
                .withPropertyValues(
                        "highlander.address=" + address, "highlander.call-patience=20s", "highlander.when-stuck=report")
                .withInitializer(context ->
                        context.getBeanFactory().registerSingleton("server", new WebServer(context.getEnvironment())))
                .withBean(
                        ChildSpec.class,
                        () -> ChildSpec.service("relay", () -> () -> relayStopped.set(System.nanoTime())));
    }

    @Test
    void an_address_with_the_port_0_gets_the_port_of_the_web_server() {
        application("http://127.0.0.1:0/a%2Fb")
                .run(context -> RestClient.builder()
                        .requestInterceptor(context.getBean(SingletonRequests.class))
                        .build()
                        .post()
                        .uri("http://relay.singleton/queue")
                        .retrieve()
                        .toBodilessEntity());

        assertThat(receiver.requests()).singleElement().asString().startsWith("/a%2Fb/queue");
    }

    @Test
    void the_web_server_outlasts_a_singleton_that_has_callers_by_the_time_of_a_message() {
        application("http://127.0.0.1:8080").run(context -> {
            try (Locator relay = context.getBean(Highlander.class).locate("relay")) {
                assertThat(relay.await(SingletonRoutes::isCallable, Duration.ofMinutes(1))
                                .flatMap(Location::address))
                        .contains(URI.create("http://127.0.0.1:8080"));
            }
        });

        assertThat(Duration.ofNanos(serverStopped.get() - relayStopped.get())).isGreaterThan(Duration.ofSeconds(2));
    }

    private final class WebServer implements SmartLifecycle {
        private final ConfigurableEnvironment environment;
        private volatile boolean isRunning;

        WebServer(ConfigurableEnvironment environment) {
            this.environment = environment;
        }

        @Override
        public void start() {
            TestPropertyValues.of("local.server.port="
                            + URI.create(receiver.address()).getPort())
                    .applyTo(environment);
            isRunning = true;
        }

        @Override
        public void stop() {
            serverStopped.set(System.nanoTime());
            isRunning = false;
        }

        @Override
        public boolean isRunning() {
            return isRunning;
        }

        @Override
        public int getPhase() {
            return DEFAULT_PHASE - 1024;
        }
    }
}
