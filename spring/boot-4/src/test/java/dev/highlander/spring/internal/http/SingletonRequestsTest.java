package dev.highlander.spring.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Key;
import java.net.URI;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.http.HttpMethod;
import org.springframework.web.client.RestClient;

/** Requests by {@link RestClient}, and the names of hosts. */
@Tag("slow")
class SingletonRequestsTest extends SingletonRequestsContract {
    @Override
    ApplicationContextRunner withBuilder(ApplicationContextRunner application) {
        return application.withBean(RestClient.Builder.class, RestClient::builder);
    }

    @Override
    String send(ApplicationContext application, HttpMethod method, URI uri) {
        return application
                .getBean(RestClient.Builder.class)
                .build()
                .method(method)
                .uri(uri)
                .retrieve()
                .body(String.class);
    }

    @Test
    void the_name_of_the_host_is_the_key() {
        assertThat(SingletonRoutes.keyOf(URI.create("http://mail-relay.singleton:80/queue")))
                .isEqualTo(Key.of("mail-relay"));
        assertThat(SingletonRoutes.keyOf(URI.create("http://mail_relay.singleton")))
                .isEqualTo(Key.of("mail_relay"));
        for (String other :
                new String[] {"http://singleton/", "http://.singleton/", "http://relay.example/", "/queue"}) {
            assertThat(SingletonRoutes.keyOf(URI.create(other))).isNull();
        }
    }
}
