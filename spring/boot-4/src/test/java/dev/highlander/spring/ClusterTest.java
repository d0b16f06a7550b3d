package dev.highlander.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.cluster.ClusterLocks;
import dev.highlander.embedded.Ports;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Locks;
import dev.highlander.spring.HighlanderProperties.Cluster.Detection;
import dev.highlander.spring.internal.actuator.LastTransitions;
import dev.highlander.spring.internal.actuator.LocksWatch;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.util.StringUtils;

/** Locks of a peer cluster. One instance joins it by the short forms, and the other by its URL. */
class ClusterTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @Test
    @Tag("thorough")
    void one_of_two_instances_runs_it_and_the_other_takes_over_when_that_one_is_closed() throws Exception {
        List<String> ports = List.of(String.valueOf(Ports.take()), String.valueOf(Ports.take()));
        String peers = "localhost:" + String.join(",localhost:", ports);
        ConfigurableApplicationContext first = instance(
                "first",
                ports.get(0),
                "--highlander.locks=cluster",
                "--highlander.cluster.peers=" + peers,
                "--highlander.cluster.detection=quick");
        try (ConfigurableApplicationContext second =
                instance("second", ports.get(1), "--highlander.url=cluster://orders?detection=quick&peers=" + peers)) {
            assertThat(second.getBean(Locks.class)).isInstanceOf(ClusterLocks.class);
            awaitBoth(first, second);
            ConfigurableApplicationContext runs = await().atMost(TIMEOUT)
                    .until(
                            () -> runsBeside(first, second) ? first : runsBeside(second, first) ? second : null,
                            Objects::nonNull);
            ConfigurableApplicationContext standsBy = runs.equals(first) ? second : first;
            assertThat(standsBy.getBean(LocksHealth.class).report().up()).isTrue();

            runs.close();

            assertThat(relay(standsBy).awaitRunning(TIMEOUT)).isTrue();
            assertThat(standsBy.getBean(LocksHealth.class).report().up()).isTrue();
        } finally {
            first.close();
        }
    }

    @Test
    void the_speeds_of_detection_are_those_of_the_cluster() {
        assertThat(Arrays.stream(Detection.values()).map(Enum::name))
                .containsExactly(Arrays.stream(dev.highlander.cluster.Detection.values())
                        .map(Enum::name)
                        .toArray(String[]::new));
    }

    /** Whether only {@code holder} runs the relay, and {@code standby} says so. */
    private static boolean runsBeside(ConfigurableApplicationContext holder, ConfigurableApplicationContext standby) {
        SingletonReport.HolderReport named =
                endpoint(standby).singleton("relay").get(0).holder();
        return relay(holder).term().isPresent()
                && relay(standby).term().isEmpty()
                && named != null
                && named.node().equals(holder.getEnvironment().getProperty("highlander.node"));
    }

    private static void awaitBoth(ConfigurableApplicationContext... contexts) {
        for (ConfigurableApplicationContext context : contexts) {
            await().atMost(TIMEOUT)
                    .until(() -> context.getBean(Locks.class).condition().phase() == Condition.Phase.READY);
        }
    }

    /** Which Boot makes where something exposes it. */
    private static HighlanderEndpoint endpoint(ConfigurableApplicationContext context) {
        return new HighlanderEndpoint(
                context.getBean(Locks.class),
                context.getBean(Highlander.class),
                context.getBean(LocksWatch.class),
                context.getBean(LastTransitions.class));
    }

    private static Singleton relay(ConfigurableApplicationContext context) {
        return context.getBean(Highlander.class).singletons().get(0);
    }

    private static ConfigurableApplicationContext instance(String name, String port, String... locks) {
        SpringApplication application = new SpringApplication(Application.class);
        application.setWebApplicationType(WebApplicationType.NONE);
        return application.run(StringUtils.concatenateStringArrays(locks, new String[] {
            "--spring.main.banner-mode=off",
            "--spring.application.name=orders",
            "--highlander.node=" + name,
            "--highlander.cluster.bind=localhost:" + port,
            "--highlander.cluster.secret=a secret of more than sixteen characters"
        }));
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(HighlanderAutoConfiguration.class)
    static class Application {
        @Bean
        Relay relay() {
            return new Relay();
        }
    }

    static class Relay {
        @ClusterSingleton("relay")
        void loop() throws InterruptedException {
            new CountDownLatch(1).await();
        }
    }
}
