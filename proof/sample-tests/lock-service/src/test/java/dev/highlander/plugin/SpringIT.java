package dev.highlander.plugin;

import static dev.highlander.plugin.Sample.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Status;
import dev.highlander.Term;
import dev.highlander.lock.Holder;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Namespace;
import dev.highlander.spring.ClusterSingleton;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;

/** A Spring Boot application finds the sample's jar by {@code highlander.url} alone. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "the URLs have Unix paths")
class SpringIT {
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    @TempDir
    Path folder;

    @EnableAutoConfiguration
    static class Application {}

    static class Relay {
        private final BlockingQueue<String> events;

        Relay(BlockingQueue<String> events) {
            this.events = events;
        }

        @ClusterSingleton("relay")
        void loop(Term term) throws InterruptedException {
            events.add(term.node() + " starts with token " + term.token());
            try {
                new CountDownLatch(1).await();
            } finally {
                events.add(term.node() + " stops");
            }
        }
    }

    @Test
    void a_second_application_takes_over_when_the_first_is_closed() throws Exception {
        assertThat(Sample.jar()).exists();
        ConfigurableApplicationContext first = start("first");
        try {
            assertThat(next()).isEqualTo("first starts with token 1");
            ConfigurableApplicationContext second = start("second");
            try (second) {
                first.close();

                assertThat(next()).isEqualTo("first stops");
                assertThat(next()).isEqualTo("second starts with token 2");
                LockSettings settings = LockSettings.of(Sample.url(folder)).namespace(new Namespace("billing"));
                assertThat(Status.of(settings).keys())
                        .map(entry -> entry.holder().map(Holder::node).orElseThrow())
                        .containsExactly("second");
            }
        } finally {
            first.close();
        }
    }

    private ConfigurableApplicationContext start(String node) {
        return new SpringApplicationBuilder(Application.class)
                .initializers((GenericApplicationContext context) ->
                        context.registerBean(Relay.class, () -> new Relay(events)))
                .run(
                        "--highlander.url=" + Sample.url(folder),
                        "--highlander.namespace=billing",
                        "--highlander.node=" + node);
    }

    private String next() throws InterruptedException {
        return String.valueOf(events.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    }
}
