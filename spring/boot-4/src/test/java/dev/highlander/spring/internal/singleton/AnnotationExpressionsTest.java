package dev.highlander.spring.internal.singleton;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.Term;
import dev.highlander.internal.node.OpenSingleton;
import dev.highlander.internal.placement.Placement;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.Log;
import dev.highlander.spring.internal.SetupException;
import dev.highlander.supervisor.Task;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** An expression in {@link ClusterSingleton} must not silently count as text, or all regions of an application would share one key. */
@Tag("slow")
class AnnotationExpressionsTest {
    private static final String REGION = "#{@environment.getProperty('region')}";

    private final ApplicationContextRunner application = Fakes.granted().withPropertyValues("region=eu");

    @Test
    void a_key_with_text_before_its_expression_is_refused_in_each_place() {
        for (Class<?> bean : new Class<?>[] {OnSchedule.class, OnMethod.class, OnBean.class}) {
            application
                    .withUserConfiguration(bean)
                    .run(context -> assertThat(context)
                            .getFailure()
                            .isInstanceOf(SetupException.class)
                            .hasMessageContainingAll("\"report-" + REGION + "\"", "${", "Stop all instances", "\\#{"));
        }
    }

    @Test
    void a_key_from_a_property_with_text_before_its_expression_is_refused() {
        withKey("report-" + REGION)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("Stop all instances"));
    }

    @Test
    void a_backslash_keeps_an_expression_as_text() {
        found(
                withKey("report-\\" + REGION),
                singleton -> assertThat(singleton.key()).hasToString("report-" + REGION));
    }

    @Test
    void a_key_that_begins_with_an_expression_is_evaluated() {
        found(
                withKey("#{'report-'}" + REGION),
                singleton -> assertThat(singleton.key()).hasToString("report-eu"));
    }

    @Test
    void a_number_is_still_a_key() {
        found(withKey("#42"), singleton -> assertThat(singleton.key()).hasToString("#42"));
    }

    @Test
    void a_placeholder_without_a_value_is_refused() {
        application
                .withBean(Configured.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .isInstanceOf(SetupException.class)
                        .hasMessageContainingAll("\"${key}\"", "placeholder without a value"));
    }

    @Test
    void a_backslash_keeps_a_placeholder_as_text() {
        found(
                application.withBean(Escaped.class),
                singleton -> assertThat(singleton.key()).hasToString("report-${region}"));
    }

    @Test
    void an_expression_that_fails_is_named_with_its_bean() {
        withKey("#{@nobody.name}")
                .run(context -> assertThat(context)
                        .getFailure()
                        .isInstanceOf(SetupException.class)
                        .hasMessageContainingAll("method loop", "\"#{@nobody.name}\"", "No bean named 'nobody'"));
    }

    @Test
    void all_other_attributes_are_evaluated() {
        found(application.withBean(Attributes.class), singleton -> {
            assertThat(singleton.child().shutdown().nanos()).isEqualTo(6_000_000_000L);
            assertThat(singleton.child().expectedProgress()).contains(Duration.ofMinutes(5));
            Placement placement = ((OpenSingleton)
                            Highlander.find(singleton.key()).orElseThrow())
                    .hints()
                    .placement();
            assertThat(placement.preferred()).containsExactly("a", "b", "web-eu");
            assertThat(placement.avoided()).containsExactly("c", "d");
        });
    }

    @Test
    void catch_up_on_a_bean_without_a_schedule_gets_a_warning() {
        try (Log log = Log.of("dev.highlander.spring")) {
            application
                    .withBean(Escaped.class)
                    .run(context -> assertThat(log.all()).anyMatch(line -> line.contains("catchUp = true")));
        }
    }

    private ApplicationContextRunner withKey(String key) {
        return application.withBean(Configured.class).withPropertyValues("key=" + key);
    }

    private static void found(ApplicationContextRunner application, Consumer<SingletonBean> check) {
        application.run(context -> assertThat(SingletonBeans.find(
                                context.getBeanFactory(),
                                context.getBean(Highlander.class),
                                Duration.ofSeconds(30),
                                false)
                        .singletons())
                .singleElement()
                .satisfies(check));
    }

    @Configuration(proxyBeanMethods = false)
    @EnableScheduling
    static class OnSchedule {
        @Scheduled(fixedDelay = 60_000)
        @ClusterSingleton("report-" + REGION)
        void report() {}
    }

    static class OnMethod {
        @ClusterSingleton("report-" + REGION)
        void report() {}
    }

    @ClusterSingleton("report-" + REGION)
    static class OnBean implements Task {
        @Override
        public void run() {}
    }

    @ClusterSingleton(value = "report-\\${region}", catchUp = true)
    static class Escaped implements Task {
        @Override
        public void run() throws InterruptedException {
            new CountDownLatch(1).await();
        }
    }

    static class Configured {
        @ClusterSingleton("${key}")
        void loop() throws InterruptedException {
            new CountDownLatch(1).await();
        }
    }

    static class Attributes {
        @ClusterSingleton(
                value = "report",
                grace = "#{2 * 3}s",
                expectProgress = "#{T(java.time.Duration).ofMinutes(5)}",
                preferredNodes = {"web-" + REGION, "#{{'a', 'b'}}", "#{null}"},
                avoidedNodes = "#{'c d'.split(' ')}")
        void loop(Term term) throws InterruptedException {
            new CountDownLatch(1).await();
        }
    }
}
