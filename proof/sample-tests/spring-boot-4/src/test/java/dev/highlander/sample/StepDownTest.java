package dev.highlander.sample;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.State;
import dev.highlander.lock.Key;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.supervisor.Task;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.test.annotation.DirtiesContext;

/** Stepping down by the endpoint, as HTTP and Boot make it, where it is given to whoever asks. */
@SpringBootTest(
        webEnvironment = WebEnvironment.RANDOM_PORT,
        properties = {
            "spring.datasource.url=jdbc:h2:mem:stepdown",
            "management.endpoint.highlander.access=unrestricted",
            "spring.jackson.property-naming-strategy=UPPER_CAMEL_CASE", // the endpoint must ignore these two
            "spring.jackson.default-property-inclusion=non_empty"
        })
@DirtiesContext // or its singletons would run on beside later tests
class StepDownTest {
    @Autowired
    private Highlander highlander;

    @Value("${local.server.port}")
    private int port;

    @Test
    void what_ran_here_is_left_to_others_for_as_long_as_the_request_says() throws Exception {
        Singleton relay = find("mail-relay");
        assertThat(relay.awaitRunning(Duration.ofMinutes(2))).isTrue();
        assertThat(http("GET", "/actuator/highlander", ""))
                .startsWith("200 ")
                .contains("\"key\":\"mail-relay\"", "\"here\":true", "\"token\":1");

        assertThat(http("POST", "/actuator/highlander/mail-relay", "{\"standAside\":\"1h\"}"))
                .startsWith("200 ")
                .contains("\"key\":\"mail-relay\"");

        await().atMost(Duration.ofMinutes(2)).until(() -> relay.state() == State.STANDBY);
        assertThat(http("GET", "/actuator/highlander/mail-relay", ""))
                .contains("\"here\":false", "\"token\":null", "to others");
    }

    @Test
    void a_time_that_is_none_or_too_long_and_a_key_that_nobody_has_are_the_askers_mistakes() throws Exception {
        assertThat(http("POST", "/actuator/highlander/mail-relay", "{\"standAside\":\"2d\"}"))
                .startsWith("400 ");
        assertThat(http("POST", "/actuator/highlander/mail-relay", "{\"standAside\":\"soon\"}"))
                .startsWith("400 ");
        assertThat(http("POST", "/actuator/highlander/mail-relay", "{}")).startsWith("400 ");
        assertThat(http("POST", "/actuator/highlander/no-such", "{\"standAside\":\"1h\"}"))
                .startsWith("400 ");
        assertThat(http("GET", "/actuator/highlander/no-such", "")).startsWith("404 ");
        assertThat(http("GET", "/actuator/highlander/mail-relay?job=no-such", ""))
                .startsWith("404 ");
    }

    @Test
    void a_key_with_slashes_is_a_path() throws Exception {
        Singleton hourly = find("orders/relay/hourly");
        assertThat(hourly.awaitRunning(Duration.ofMinutes(2))).isTrue();
        assertThat(http("GET", "/actuator/highlander/orders/relay/hourly", ""))
                .startsWith("200 ")
                .contains("\"key\":\"orders/relay/hourly\"", "\"here\":true");

        assertThat(http("POST", "/actuator/highlander/orders/relay/hourly", "{\"standAside\":\"1h\"}"))
                .startsWith("200 ");

        await().atMost(Duration.ofMinutes(2)).until(() -> hourly.state() == State.STANDBY);
        assertThat(http("GET", "/actuator/highlander/orders/relay", "")).startsWith("404 ");
    }

    @Test
    void a_request_for_an_unknown_name_fails_unless_it_is_forced() throws Exception {
        assertThat(http("POST", "/actuator/highlander", "{\"action\":\"resume\",\"name\":\"no-such\"}"))
                .startsWith("409 ")
                .contains("\"outcome\":\"UNKNOWN_NAME\"", "\"message\":\"No node", "\"silent\":[]");
        assertThat(http("POST", "/actuator/highlander", "{\"action\":\"resume\",\"name\":\"no-such\",\"force\":true}"))
                .startsWith("200 ")
                .contains("\"outcome\":\"DONE\"", "\"warnings\":[\"No node", "not paused");
    }

    @TestConfiguration(proxyBeanMethods = false)
    static class Orders {
        @Bean
        @ClusterSingleton("orders/relay/hourly")
        Task hourly() {
            return () -> new CountDownLatch(1).await();
        }
    }

    private Singleton find(String key) {
        return highlander.singletons().stream()
                .filter(singleton -> singleton.key().equals(Key.of(key)))
                .findFirst()
                .orElseThrow();
    }

    private String http(String method, String path, String body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        HttpResponse<String> answer = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
        return answer.statusCode() + " " + answer.body();
    }
}
