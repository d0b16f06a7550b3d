package dev.highlander.spring.internal.singleton;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.spi.PodLabel;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.HighlanderEndpoint;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** The attribute {@code podLabel} reaches the provider of labels. The tests of highlander-kubernetes cover the real provider. */
@Tag("slow")
class PodLabelOfBeansTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final List<String> CALLS = new CopyOnWriteArrayList<>();

    @TempDir
    private Path directory;

    @BeforeEach
    void forget() {
        CALLS.clear();
    }

    @Test
    void each_kind_of_singleton_has_its_label_until_the_application_stops() throws IOException {
        application(Recording.class.getName())
                .withBean(Relay.class)
                .withBean(Reports.class)
                .withPropertyValues("relay.pod-label=relay=yes")
                .run(context -> {
                    await().atMost(TIMEOUT).until(() -> CALLS.containsAll(List.of("set relay=yes", "set reports=yes")));
                    CALLS.clear();
                });

        await().atMost(TIMEOUT).until(() -> CALLS.containsAll(List.of("remove relay=yes", "remove reports=yes")));
    }

    @Test
    void the_endpoint_shows_a_problem_of_the_label() throws IOException {
        application(Recording.class.getName())
                .withBean(Relay.class)
                .withPropertyValues(
                        "relay.pod-label=forbidden=yes", "management.endpoints.web.exposure.include=highlander")
                .run(context -> await().atMost(TIMEOUT)
                        .untilAsserted(() -> assertThat(context.getBean(HighlanderEndpoint.class)
                                        .overview()
                                        .singletons()
                                        .get(0)
                                        .why())
                                .endsWith("It may not. Allow it. [LABEL_FORBIDDEN]")));
    }

    @Test
    void a_missing_jar_fails_the_start() throws IOException {
        application("")
                .withBean(Relay.class)
                .withPropertyValues("relay.pod-label=relay=yes")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContaining("The method loop")
                        .hasMessageContaining("dev.highlander:highlander-kubernetes"));
    }

    @Test
    void an_empty_label_needs_neither_the_jar_nor_a_pod() throws IOException {
        application("")
                .withBean(Relay.class)
                .run(context -> assertThat(
                                Highlander.find("relay").orElseThrow().awaitRunning(TIMEOUT))
                        .isTrue());
    }

    /** Makes an application whose only provider of labels is the class {@code provider}, or none. */
    private ApplicationContextRunner application(String provider) throws IOException {
        URL list = Files.writeString(directory.resolve("providers"), provider)
                .toUri()
                .toURL();
        return Fakes.complete()
                .withBean(
                        FakeLocks.class,
                        () -> FakeLocks.withLease(Time.system(), Lease.DEFAULT).automatic())
                .withClassLoader(new ClassLoader(getClass().getClassLoader()) {
                    @Override
                    public Enumeration<URL> getResources(String name) throws IOException {
                        return name.endsWith(PodLabel.Provider.class.getName())
                                ? Collections.enumeration(List.of(list))
                                : super.getResources(name);
                    }
                });
    }

    static class Relay {
        @ClusterSingleton(value = "relay", podLabel = "${relay.pod-label:}")
        void loop() throws InterruptedException {
            new CountDownLatch(1).await();
        }
    }

    @EnableScheduling
    @ClusterSingleton(value = "reports", podLabel = "reports=yes")
    static class Reports {
        @Scheduled(cron = "0 0 3 * * *")
        void make() {}
    }

    /** Records the calls of its labels. */
    public static final class Recording implements PodLabel.Provider {
        @Override
        public PodLabel of(String label, Map<String, String> environment) {
            return new PodLabel() {
                @Override
                public String name() {
                    return label;
                }

                @Override
                public Optional<Problem> set(Key key, BooleanSupplier runsHere) {
                    return record("set");
                }

                @Override
                public Optional<Problem> remove(Key key) {
                    return record("remove");
                }

                private Optional<Problem> record(String call) {
                    CALLS.add(call + " " + label);
                    return label.startsWith("forbidden")
                            ? Optional.of(new Problem("LABEL_FORBIDDEN", "It may not.", "Allow it."))
                            : Optional.empty();
                }
            };
        }
    }
}
