package dev.highlander.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guide.OrderListener;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Loss;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.springframework.context.SmartLifecycle;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;

/** The listener of docs/recipes.md. */
class ListenerRecipeTest {
    private final Container container = new Container();

    @Test
    void the_page_shows_what_is_tried_here() throws Exception {
        String program = Files.readString(Path.of("../boot-4/src/test/java/dev/highlander/guide/OrderListener.java"))
                .replaceFirst("^package .*;\n\n", "");

        assertThat(Files.readString(Path.of("../../docs/recipes.md"))).contains("```java\n" + program + "```");
    }

    @Test
    void it_is_started_with_the_key_and_stopped_when_the_key_is_lost() {
        FakeLocks locks = FakeLocks.withLease(Time.system(), Lease.DEFAULT).automatic();
        Fakes.on(locks)
                .withBean(KafkaListenerEndpointRegistry.class, () -> id -> container)
                .withUserConfiguration(OrderListener.class)
                .run(context -> {
                    assertThat(container.next()).isEqualTo("started");

                    locks.lose(Key.of("orders"), Loss.DISCONNECTED);

                    assertThat(container.next()).isEqualTo("stopped");
                    assertThat(container.next()).isEqualTo("started");
                });
        assertThat(container.events).containsExactly("stopped");
    }

    private static final class Container implements SmartLifecycle {
        private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

        String next() throws InterruptedException {
            return String.valueOf(events.poll(2, TimeUnit.MINUTES));
        }

        @Override
        public void start() {
            events.add("started");
        }

        @Override
        public void stop() {
            events.add("stopped");
        }

        @Override
        public boolean isRunning() {
            return true;
        }
    }
}
