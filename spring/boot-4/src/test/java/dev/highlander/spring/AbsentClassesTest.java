package dev.highlander.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.lock.Lease;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** No class is loaded that needs one which the application does not have. */
@Tag("slow")
class AbsentClassesTest {
    @Test
    void without_metrics() {
        boot("io.micrometer", "org.springframework.boot.micrometer")
                .run(context -> assertThat(context)
                        .hasNotFailed()
                        .hasSingleBean(Highlander.class)
                        .doesNotHaveBean("highlanderMetrics"));
    }

    @Test
    void without_the_metrics_of_highlander() {
        boot("dev.highlander.micrometer")
                .run(context -> assertThat(context)
                        .hasNotFailed()
                        .hasSingleBean(Highlander.class)
                        .doesNotHaveBean("highlanderMetrics"));
    }

    @Test
    void without_the_actuator() {
        boot("org.springframework.boot.actuate", "org.springframework.boot.health")
                .run(context -> assertThat(context)
                        .hasNotFailed()
                        .hasSingleBean(Highlander.class)
                        .doesNotHaveBean("highlanderEndpoint")
                        .doesNotHaveBean("highlanderHealthIndicator"));
    }

    @Test
    void without_databases() {
        boot(
                        "org.springframework.jdbc",
                        "org.springframework.boot.jdbc",
                        "org.springframework.boot.autoconfigure.jdbc",
                        "com.zaxxer",
                        "org.postgresql",
                        "dev.highlander.postgres")
                .run(context -> assertThat(context).hasNotFailed().hasSingleBean(Highlander.class));
    }

    @Test
    void with_a_mongodb_driver_that_has_no_timeouts() {
        Refusals.assertRefused(
                Fakes.plain()
                        .withClassLoader(new FilteredClassLoader("com.mongodb.MongoOperationTimeoutException"))
                        .withPropertyValues("highlander.url=mongodb://127.0.0.1:1/app"),
                "5.4",
                "Spring Boot 3.5");
    }

    private static ApplicationContextRunner boot(String... absent) {
        return Fakes.complete()
                .withClassLoader(new FilteredClassLoader(absent))
                .withBean(
                        FakeLocks.class,
                        () -> FakeLocks.withLease(Time.system(), Lease.DEFAULT).automatic());
    }
}
