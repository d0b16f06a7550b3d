package dev.highlander.spring.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.spring.Fakes;
import dev.highlander.spring.HighlanderHttpAutoConfiguration;
import dev.highlander.spring.SingletonRequests;
import java.net.URI;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.http.HttpMethod;
import org.springframework.web.reactive.function.client.WebClient;

/** Requests by {@link WebClient}. */
@Tag("thorough")
class ReactiveSingletonRequestsTest extends SingletonRequestsContract {
    @Override
    ApplicationContextRunner withBuilder(ApplicationContextRunner application) {
        return application.withBean(WebClient.Builder.class, WebClient::builder);
    }

    @Override
    String send(ApplicationContext application, HttpMethod method, URI uri) {
        return application
                .getBean(WebClient.Builder.class)
                .build()
                .method(method)
                .uri(uri)
                .retrieve()
                .bodyToMono(String.class)
                .block();
    }

    @Test
    void an_application_without_webflux_still_has_the_other_client() {
        Fakes.granted()
                .withConfiguration(AutoConfigurations.of(HighlanderHttpAutoConfiguration.class))
                .withClassLoader(new FilteredClassLoader("org.springframework.web.reactive", "reactor"))
                .withPropertyValues("highlander.address=http://127.0.0.1:8080")
                .run(context -> assertThat(context)
                        .hasSingleBean(SingletonRequests.class)
                        .doesNotHaveBean("highlanderReactiveSingletonRequests"));
    }
}
