package dev.highlander.spring.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.spring.Fakes;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.util.Objects;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.web.client.RestTemplate;

/** A template from Boot's {@code RestTemplateBuilder} reaches singletons even if it is not a bean. */
@Tag("slow")
@SuppressWarnings("removal") // applications still use RestTemplate
class BuiltTemplateTest {
    @AutoClose
    private final Receiver receiver = new Receiver();

    private final ApplicationContextRunner application = receiver.application("RestTemplateAutoConfiguration");

    @Test
    void a_built_template_calls_a_singleton_by_name() {
        application.run(context -> Receiver.whileRelayRuns(
                context, () -> build(context).postForLocation("http://relay.singleton/mails", "mail")));

        assertThat(receiver.requests()).containsExactly("/mails [] mail");
    }

    @Test
    void a_built_template_has_the_interceptor_once_if_it_is_a_bean_too() {
        application
                .withUserConfiguration(Template.class)
                .run(context -> assertThat(context.getBean(RestTemplate.class).getInterceptors())
                        .hasSize(1));
    }

    @Test
    void a_built_template_has_the_interceptor_if_a_post_processor_adds_the_address() {
        receiver.applicationWithLateAddress("RestTemplateAutoConfiguration")
                .run(context -> assertThat(build(context).getInterceptors()).hasSize(1));
    }

    @Test
    void a_built_template_has_no_interceptor_without_an_address() {
        Fakes.complete("RestTemplateAutoConfiguration")
                .withBean(FakeLocks.class, () -> FakeLocks.withoutLease(Time.system()))
                .run(context -> assertThat(build(context).getInterceptors()).isEmpty());
    }

    /** Does not name the builder's class, which differs between the lines of Boot. */
    private static RestTemplate build(ApplicationContext context) {
        return Objects.requireNonNull(
                ReflectionTestUtils.<RestTemplate>invokeMethod(context.getBean("restTemplateBuilder"), "build"));
    }

    @Configuration(proxyBeanMethods = false)
    static class Template {
        @Bean
        RestTemplate template(ApplicationContext context) {
            return build(context);
        }
    }
}
