package dev.highlander.spring.internal.singleton;

import static dev.highlander.spring.Refusals.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.State;
import dev.highlander.WhenStuck;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import dev.highlander.supervisor.ChildSpec;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.Lifecycle;

/** Applications that have the same key on one Postgres. */
@Tag("thorough")
class OtherApplicationTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final PostgresServer server = PostgresServer.shared(18);
    private final String url = server.url(server.newDatabase());

    private ApplicationContextRunner application(String name, Class<?> work, String... more) {
        return Fakes.plain()
                .withPropertyValues(
                        "highlander.url=" + url, "highlander.when-stuck=report", "spring.application.name=" + name)
                .withPropertyValues(more)
                .withBean(work);
    }

    private static void awaitKey(ApplicationContext context) {
        await().atMost(TIMEOUT)
                .until(() -> context.getBean(Highlander.class)
                                .singletons()
                                .getFirst()
                                .state()
                        != State.STANDBY);
    }

    @Test
    void an_application_without_a_namespace_is_refused_only_if_the_holder_has_another_name_and_class() {
        application("orders", Orders.class).run(orders -> {
            awaitKey(orders);

            // On a busy machine, the answer can come too late for one start.
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertRefused(
                            application("mail", Mail.class),
                            "orders holds the key clean-up",
                            "highlander.namespace=default"));

            assertStarts(application("shop", Orders.class));
            assertStarts(application("orders", Mail.class));
            assertStarts(application("mail", Mail.class, "highlander.candidate=false"));
            assertStarts(application("mail", Mail.class, "highlander.namespace=default"));
            application("mail", Mail.class, "highlander.namespace=mail").run(OtherApplicationTest::awaitKey);
        });
    }

    @Test
    void an_application_starts_if_the_holder_does_not_answer() {
        try (Highlander plain = Highlander.connect(url)) {
            var holder = plain.whenStuck(WhenStuck.REPORT).start(ChildSpec.service("clean-up", () -> () -> {}));
            await().atMost(TIMEOUT).until(() -> holder.state() != State.STANDBY);

            assertStarts(application("mail", Mail.class));
        }
    }

    private static void assertStarts(ApplicationContextRunner application) {
        application.run(context -> assertThat(context).hasNotFailed());
    }

    @ClusterSingleton("clean-up")
    static class Orders extends CleanUp {}

    @ClusterSingleton("clean-up")
    static class Mail extends CleanUp {}

    abstract static class CleanUp implements Lifecycle {
        private volatile boolean isRunning;

        @Override
        public void start() {
            isRunning = true;
        }

        @Override
        public void stop() {
            isRunning = false;
        }

        @Override
        public boolean isRunning() {
            return isRunning;
        }
    }
}
