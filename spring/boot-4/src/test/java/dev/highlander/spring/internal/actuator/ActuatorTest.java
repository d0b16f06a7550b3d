package dev.highlander.spring.internal.actuator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.State;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.micrometer.HighlanderMetrics;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.HighlanderEndpoint;
import dev.highlander.spring.Ran;
import dev.highlander.spring.RequestReport;
import dev.highlander.spring.SingletonReport;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.search.MeterNotFoundException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.actuate.info.Info;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.util.ReflectionTestUtils;

/** What the endpoints of Boot's Actuator tell, and metrics, as Boot configures them. */
class ActuatorTest {
    private final Ran ran = new Ran();
    private final FakeLocks locks =
            FakeLocks.withLease(Time.system(), Lease.DEFAULT).automatic();

    @Test
    void the_endpoint_tells_who_holds_what_and_why_it_is_not_here() {
        locks.giveToOther(Key.of("elsewhere"), "node-b");
        boot().run(context -> {
            awaitRunning(context, "here");

            HighlanderEndpoint.Overview overview =
                    context.getBean(HighlanderEndpoint.class).overview();

            assertThat(overview.node()).isEqualTo("node");
            assertThat(overview.locks()).contains("ready");
            assertThat(overview.lease()).isEqualTo("PT10S");
            assertThat(overview.singletons()).hasSize(2);
            SingletonReport elsewhere = overview.singletons().get(0);
            assertThat(elsewhere.here()).isFalse();
            assertThat(elsewhere.why()).contains("node-b");
            assertThat(elsewhere.holder()).isNotNull();
            SingletonReport here = overview.singletons().get(1);
            assertThat(here.here()).isTrue();
            assertThat(here.token()).isEqualTo(1);
            assertThat(here.why()).contains(here.since());
            assertThat(here.holder())
                    .isEqualTo(new SingletonReport.HolderReport("node", null, here.token(), here.since()));
        });
    }

    @Test
    void the_endpoint_shows_the_address_that_the_holder_publishes() {
        boot().withPropertyValues("highlander.address=http://10.0.0.5:8080").run(context -> {
            awaitRunning(context, "here");
            HighlanderEndpoint endpoint = context.getBean(HighlanderEndpoint.class);

            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(endpoint.overview().singletons())
                            .filteredOn(report -> report.key().equals("here"))
                            .extracting("holder.address")
                            .containsExactly("http://10.0.0.5:8080"));
        });
    }

    @Test
    void neither_the_endpoint_nor_the_health_shows_the_message_of_an_exception() {
        boot().withBean(Refused.class).run(context -> {
            HighlanderEndpoint endpoint = context.getBean(HighlanderEndpoint.class);

            String shown = await().atMost(Duration.ofMinutes(2))
                    .until(
                            () -> endpoint.overview() + " " + details(context),
                            all -> all.contains("cause=java.io.IOException"));

            assertThat(shown).doesNotContain("s3cret");
        });
    }

    @Test
    void stepping_down_leaves_it_to_others_for_a_while() {
        boot().run(context -> {
            awaitRunning(context, "here");
            HighlanderEndpoint endpoint = context.getBean(HighlanderEndpoint.class);

            assertThat(endpoint.stepDown("here", Duration.ofHours(1))).hasSize(1);

            Singleton singleton = find(context, "here");
            await().atMost(Duration.ofMinutes(2)).until(() -> singleton.state() == State.STANDBY);
            assertThat(endpoint.singleton("here"))
                    .singleElement()
                    .satisfies(report -> assertThat(report.why()).containsPattern("for (3600|3[45]\\d\\d) s"));
            assertThatThrownBy(() -> endpoint.stepDown("unknown", Duration.ofHours(1)))
                    .isInstanceOf(InvalidEndpointRequestException.class)
                    .hasMessageContaining("key unknown");
            assertThat(endpoint.singleton("unknown")).isNull();
            assertThatThrownBy(() -> endpoint.stepDown("here", Duration.ofDays(2)))
                    .isInstanceOf(InvalidEndpointRequestException.class);
        });
    }

    /** Each request waits five seconds for answers of other instances. */
    @Test
    @Tag("thorough")
    void a_paused_key_says_so_until_it_is_resumed() {
        boot().run(context -> {
            awaitRunning(context, "here");
            HighlanderEndpoint endpoint = context.getBean(HighlanderEndpoint.class);

            assertThat(endpoint.request("pause", "here", null))
                    .extracting(RequestReport::outcome, RequestReport::nodes, RequestReport::lasting)
                    .containsExactly("DONE", List.of("node"), false);

            assertThat(endpoint.singleton("here"))
                    .singleElement()
                    .satisfies(report -> assertThat(report.why()).contains("here is paused", "by node node"));
            assertThat(health(context)).isEqualTo("UP");
            assertThat(details(context)).containsKey("standstills");

            assertThat(endpoint.request("resume", "here", null).outcome()).isEqualTo("DONE");
            awaitRunning(context, "here");
            assertThat(details(context)).doesNotContainKey("standstills");
        });
    }

    @Test
    void an_invalid_request_is_refused() {
        boot().run(context -> {
            HighlanderEndpoint endpoint = context.getBean(HighlanderEndpoint.class);

            assertThatThrownBy(() -> endpoint.request("move", "here", null))
                    .isInstanceOf(InvalidEndpointRequestException.class);
            assertThatThrownBy(() -> endpoint.request("halt", "here", null))
                    .isInstanceOf(InvalidEndpointRequestException.class)
                    .hasMessageContaining("no action halt");
            assertThatThrownBy(() -> endpoint.request("pause", "", null))
                    .isInstanceOf(InvalidEndpointRequestException.class);
        });
    }

    @Test
    void a_key_is_found_by_what_a_url_keeps_of_its_slashes() {
        boot().withBean("slashes", ChildSpec.class, () -> ChildSpec.task("/orders//relay/", () -> {}))
                .run(context -> {
                    HighlanderEndpoint endpoint = context.getBean(HighlanderEndpoint.class);

                    assertThat(endpoint.singleton("orders/relay")).hasSize(1);
                    assertThat(endpoint.singleton("orders")).isNull();
                });
    }

    @Test
    @Tag("thorough")
    void a_standby_is_healthy() {
        locks.giveToOther(Key.of("here"), "node-b");
        locks.giveToOther(Key.of("elsewhere"), "node-b");
        wholeBoot().run(context -> assertThat(health(context)).isEqualTo("UP"));
    }

    @Test
    void an_instance_whose_lock_service_refuses_it_is_not() {
        boot().run(context -> {
            locks.condition(Condition.refused(new Condition.Problem("POOLER", "A pooler is between.", "Go past it.")));
            assertThat(health(context)).isEqualTo("DOWN");
            assertThat(details(context)).containsEntry("problem", "A pooler is between.");
            assertThat(details(context)).containsEntry("remedy", "Go past it.");

            locks.condition(Condition.ready());
            assertThat(health(context)).isEqualTo("UP");
        });
    }

    @Test
    void an_instance_that_has_been_cut_off_for_a_moment_is_healthy() {
        boot().withPropertyValues("highlander.health.disconnected-after=1h").run(context -> {
            locks.cutOff();
            assertThat(health(context)).isEqualTo("UP");
        });
    }

    @Test
    void an_instance_that_has_been_cut_off_for_long_is_not() {
        boot().withPropertyValues("highlander.health.disconnected-after=0s").run(context -> {
            locks.cutOff();
            assertThat(health(context)).isEqualTo("DOWN");
        });
    }

    @Test
    void info_tells_what_runs_here() {
        locks.giveToOther(Key.of("elsewhere"), "node-b");
        boot().run(context -> {
            awaitRunning(context, "here");
            Info.Builder builder = new Info.Builder();

            context.getBean(HighlanderInfo.class).contribute(builder);

            assertThat(builder.build().getDetails())
                    .containsEntry(
                            "highlander",
                            Map.of("node", "node", "running", List.of("here"), "standby", List.of("elsewhere")));
        });
    }

    @Test
    @Tag("thorough")
    void metrics_are_in_the_registry_of_the_application() {
        wholeBoot().run(context -> {
            awaitRunning(context, "here");
            MeterRegistry registry = context.getBean(MeterRegistry.class);

            await().atMost(Duration.ofMinutes(2))
                    .ignoreException(MeterNotFoundException.class)
                    .until(() -> registry.get("highlander.held")
                                    .tag("key", "here")
                                    .gauge()
                                    .value()
                            == 1);
            assertThat(registry.get("highlander.ready").gauge().value()).isEqualTo(1);
        });
    }

    @Test
    @Tag("thorough")
    void what_is_not_wanted_of_it_can_be_switched_off() {
        boot().withPropertyValues(
                        "management.health.highlander.enabled=false",
                        "management.info.highlander.enabled=false",
                        "management.endpoint.highlander.access=NONE")
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    assertThat(context)
                            .doesNotHaveBean(HighlanderEndpoint.class)
                            .doesNotHaveBean(HighlanderInfo.class)
                            .doesNotHaveBean("highlanderHealthIndicator");
                });
        wholeBoot().withPropertyValues("highlander.enabled=false").run(context -> {
            assertThat(context).hasNotFailed();
            assertThat(context)
                    .doesNotHaveBean(HighlanderEndpoint.class)
                    .doesNotHaveBean(HighlanderInfo.class)
                    .doesNotHaveBean(HighlanderMetrics.class)
                    .doesNotHaveBean("highlanderHealthIndicator");
        });
    }

    @Test
    void info_counts_a_starting_child_as_running() throws Exception {
        CountDownLatch starts = new CountDownLatch(1);
        CountDownLatch mayStart = new CountDownLatch(1);
        Highlander highlander = Highlander.with(locks).withoutShutdownHook();
        ChildSpec slow = ChildSpec.service("relay", () -> {
            starts.countDown();
            mayStart.await();
            return () -> {};
        });
        try (Singleton relay = highlander.start(slow)) {
            starts.await();
            Info.Builder builder = new Info.Builder();

            new HighlanderInfo(locks, highlander).contribute(builder);
            mayStart.countDown();

            assertThat(builder.build().getDetails())
                    .containsEntry(
                            "highlander",
                            Map.of(
                                    "node",
                                    "node",
                                    "running",
                                    List.of(relay.key().toString()),
                                    "standby",
                                    List.of()));
        }
    }

    private ApplicationContextRunner boot() {
        return withSingletons(Fakes.complete());
    }

    /** Has all auto-configurations of Boot, so it starts slowly. */
    private ApplicationContextRunner wholeBoot() {
        return withSingletons(new ApplicationContextRunner().withUserConfiguration(Application.class));
    }

    private ApplicationContextRunner withSingletons(ApplicationContextRunner application) {
        return application
                .withPropertyValues(
                        "management.endpoints.web.exposure.include=*", "management.endpoints.jmx.exposure.include=*")
                .withBean(FakeLocks.class, () -> locks)
                .withBean(Ran.class, () -> ran)
                .withBean(Two.class);
    }

    private static Singleton find(ApplicationContext context, String key) {
        return context.getBean(Highlander.class).singletons().stream()
                .filter(singleton -> singleton.key().equals(Key.of(key)))
                .findFirst()
                .orElseThrow();
    }

    private static void awaitRunning(ApplicationContext context, String key) throws InterruptedException {
        assertThat(find(context, key).awaitRunning(Duration.ofMinutes(2))).isTrue();
    }

    /** Without the class, which has another name in each line of Boot. */
    private static Object healthOf(ApplicationContext context) {
        Object health = ReflectionTestUtils.invokeMethod(context.getBean("highlanderHealthIndicator"), "health");
        assertThat(health).isNotNull();
        return health;
    }

    private static String health(ApplicationContext context) {
        return String.valueOf(ReflectionTestUtils.<Object>invokeMethod(healthOf(context), "getStatus"));
    }

    private static Map<String, Object> details(ApplicationContext context) {
        Map<String, Object> details = ReflectionTestUtils.invokeMethod(healthOf(context), "getDetails");
        assertThat(details).isNotNull();
        return details;
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration(excludeName = {Fakes.MONGO_OF_BOOT_3, Fakes.MONGO_OF_BOOT_4})
    static class Application {}

    static class Refused {
        @ClusterSingleton("feed")
        void feed() throws IOException {
            throw new IOException("401 for https://partner.example/feed?key=s3cret");
        }
    }

    record Two(Ran ran) {
        @ClusterSingleton("here")
        void here() throws InterruptedException {
            ran.untilInterrupted("here");
        }

        @ClusterSingleton("elsewhere")
        void elsewhere() throws InterruptedException {
            ran.untilInterrupted("elsewhere");
        }
    }
}
