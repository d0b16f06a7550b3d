package dev.highlander.spring.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.service.annotation.PostExchange;
import org.springframework.web.service.registry.HttpServiceGroup.ClientType;
import org.springframework.web.service.registry.HttpServiceGroupConfigurer;
import org.springframework.web.service.registry.ImportHttpServices;

/** The clients of {@code @ImportHttpServices} reach singletons, although their builders are not beans. */
@Tag("thorough")
class ImportedServicesTest {
    @AutoClose
    private final Receiver receiver = new Receiver();

    @Test
    void a_service_on_a_rest_client_calls_a_singleton_by_name() {
        callsByName(OnRestClient.class);
    }

    @Test
    void a_service_on_a_web_client_calls_a_singleton_by_name() {
        callsByName(OnWebClient.class);
    }

    @Test
    void both_kinds_are_configured_if_a_post_processor_adds_the_address() {
        receiver.applicationWithLateAddress()
                .run(context -> assertThat(context.getBeansOfType(HttpServiceGroupConfigurer.class))
                        .containsKeys("highlanderHttpServices", "highlanderReactiveHttpServices"));
    }

    private void callsByName(Class<?> services) {
        receiver.application()
                .withUserConfiguration(services)
                .run(context -> Receiver.whileRelayRuns(
                        context, () -> context.getBean(Mails.class).send("mail")));

        assertThat(receiver.requests()).containsExactly("/mails [] mail");
    }

    interface Mails {
        @PostExchange("http://relay.singleton/mails")
        void send(@RequestBody String mail);
    }

    @Configuration(proxyBeanMethods = false)
    @ImportHttpServices(Mails.class)
    static class OnRestClient {}

    @Configuration(proxyBeanMethods = false)
    @ImportHttpServices(types = Mails.class, clientType = ClientType.WEB_CLIENT)
    static class OnWebClient {}
}
