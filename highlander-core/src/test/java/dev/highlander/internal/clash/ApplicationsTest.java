package dev.highlander.internal.clash;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Key;
import dev.highlander.lock.Messages;
import dev.highlander.lock.Namespace;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Two applications that claim one key exclude each other. Both must say so, or one waits for ever and nobody knows why. */
class ApplicationsTest {
    private static final long SECOND = 1_000_000_000L;
    private static final Key RELAY = Key.of("relay");
    private static final Map<String, Key> KEYS = Map.of("0a", RELAY, "0b", Key.of("own"));
    private static final Map<String, Key> OTHERS = Map.of("0a", RELAY);

    private final Applications orders = new Applications("orders", Namespace.DEFAULT);
    private final Applications billing = new Applications("billing & more", Namespace.DEFAULT);

    @Test
    void both_learn_of_it_and_then_fall_silent() {
        orders.keysChanged();
        List<String> said = orders.take(0);
        assertThat(said).containsExactly("application orders");
        for (int round = 0; !said.isEmpty(); round++) {
            assertThat(round).isLessThan(5);
            said.forEach(message -> billing.heard(message, OTHERS, 0));
            List<String> answers = billing.take(0);
            answers.forEach(message -> orders.heard(message, KEYS, 0));
            said = orders.take(0);
        }

        assertThat(orders.problem())
                .get()
                .extracting(Problem::what)
                .asString()
                .contains("billing & more", "relay", "default");
        assertThat(billing.problem()).get().extracting(Problem::what).asString().contains("application orders ");
    }

    @Test
    void one_that_has_left_is_forgotten() {
        orders.heard("application-keys billing 038e89c2ecadc62d 0a", KEYS, 0);
        assertThat(orders.take(0)).hasSize(2);
        assertThat(orders.take(61 * SECOND)).containsExactly("application orders");
        assertThat(orders.problem()).isPresent();
        assertThat(orders.take(200 * SECOND)).containsExactly("application orders");
        assertThat(orders.problem()).isEmpty();
        assertThat(orders.take(400 * SECOND)).isEmpty();
    }

    @Test
    void a_node_with_a_long_lease_does_not_forget_one_that_answers() {
        orders.keysChanged();
        orders.take(0);
        orders.heard("application-keys billing 0a", KEYS, SECOND);

        orders.take(600 * SECOND);

        assertThat(orders.problem()).isPresent();
    }

    @Test
    void many_introductions_at_once_get_one_answer() {
        for (int node = 0; node < 100; node++) {
            orders.heard("application billing", OTHERS, 0);
        }
        assertThat(orders.take(0)).hasSize(1);
        orders.heard("application billing", OTHERS, 0);
        assertThat(orders.take(SECOND / 2)).isEmpty();
        assertThat(orders.take(SECOND)).hasSize(1);
    }

    @Test
    void nodes_of_one_application_and_nonsense_are_ignored() {
        for (String payload : List.of(
                "application orders",
                "application-keys orders 0a",
                "application-keys",
                "application",
                "application-keys billing",
                "application-keys %zz x",
                "application-keys billing zz")) {
            orders.heard(payload, KEYS, 0);
        }
        assertThat(orders.take(0)).isEmpty();
        assertThat(orders.problem()).isEmpty();
    }

    @Test
    void many_keys_fit_into_texts() {
        Map<String, Key> many = new HashMap<>();
        for (int i = 0; i < 1000; i++) {
            many.put("%016x".formatted(i), Key.of("key " + i));
        }
        Applications wordy = new Applications("😀".repeat(1000), Namespace.DEFAULT);
        wordy.heard("application orders", many, 0);
        assertThat(wordy.take(0))
                .hasSize(7)
                .allSatisfy(message -> assertThat(message).hasSizeLessThan(Messages.MAX_LENGTH));
    }

    @ParameterizedTest
    @CsvSource({
        "com.acme.Relay --port 80, com.acme.Relay",
        "/app/orders-1.2.3-SNAPSHOT.jar, orders",
        "order-service.jar, order-service",
        "orders-a1b2c3d.jar, orders",
        "orders-main-a1b2c3d4-SNAPSHOT.jar, orders-main",
        "C:\\apps\\orders_v2.jar x, orders",
        "C:\\Program Files\\orders.jar --lib x.jar, orders",
        "com.acme.Relay --lib /x.jar, com.acme.Relay",
        "/usr/lib/highlander/lib/highlander.jar run, highlander",
        "dev.highlander.cli.Main run,",
        "'',",
    })
    void an_application_is_known_by_what_its_jvm_runs(String command, String name) {
        assertThat(ApplicationName.of(command, List.of("com.acme.orders.Relay")))
                .isEqualTo(name);
    }

    /** All applications of a framework, and many in containers, are started by the same name. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "target/quarkus-app/quarkus-run.jar",
                "/app.jar --port 80",
                "org.apache.catalina.startup.Bootstrap start",
                "org.springframework.boot.loader.launch.JarLauncher",
            })
    void where_its_jvm_runs_a_launcher_it_is_known_by_the_package_that_opens_the_locks(String command) {
        assertThat(ApplicationName.of(
                        command,
                        List.of(
                                "dev.highlander.postgres.PostgresLocks",
                                "dev.highlander.spring.LocksFactory",
                                "org.springframework.beans.factory.support.ConstructorResolver",
                                "java.util.Optional",
                                "com.acme.orders.Orders",
                                "com.acme.Main")))
                .isEqualTo("com.acme.orders");
        assertThat(ApplicationName.of(command, List.of("MailRelay"))).isEqualTo("MailRelay");
        assertThat(ApplicationName.of(command, List.of("java.lang.Thread")))
                .isNotNull()
                .isEqualTo(ApplicationName.of(command, List.of()));
    }
}
