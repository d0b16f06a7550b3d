package dev.highlander.sample;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.job.Schedule;
import jakarta.servlet.Filter;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** The page below the endpoint of a real web application. */
class PageTest {
    private static final String PAGE = "/shop/actuator/highlander/page";
    private static final String JSON = "application/json";
    private static final String PAUSE = "{\"action\":\"pause\",\"name\":\"mail-relay\"}";

    private final HttpClient client = HttpClient.newHttpClient();
    private String address = "";

    /** Has the properties by which Spring Security shows its token. */
    public static final class Csrf {
        public String getHeaderName() {
            return "X-CSRF-TOKEN";
        }

        public String getToken() {
            return "a\"b";
        }
    }

    private ConfigurableApplicationContext start(String database, String... more) {
        Filter csrf = (request, response, chain) -> {
            request.setAttribute("_csrf", new Csrf());
            chain.doFilter(request, response);
        };
        List<String> properties = new ArrayList<>(List.of(more));
        properties.addAll(List.of(
                "--server.port=0",
                "--highlander.locks=jdbc",
                "--server.servlet.context-path=/shop",
                "--spring.datasource.url=jdbc:h2:mem:" + database,
                "--spring.jackson.property-naming-strategy=SNAKE_CASE"));
        ConfigurableApplicationContext context = new SpringApplicationBuilder(SampleApplication.class)
                .initializers(beans -> beans.getBeanFactory().registerSingleton("csrf", csrf))
                .run(properties.toArray(String[]::new));
        address = "http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port");
        context.getBean(Highlander.class).schedule("invoices", Schedule.fixedRate(Duration.ofDays(1)), run -> {
            throw new IllegalStateException("the password is hunter2");
        });
        await().atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(500))
                .until(() -> get("/api/state").contains("failed: java.lang.IllegalStateException"));
        return context;
    }

    private String get(String path) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(URI.create(address + PAGE + path)));
    }

    private String post(String type, String body) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(URI.create(address + PAGE + "/api/request"))
                .header("Content-Type", type)
                .POST(HttpRequest.BodyPublishers.ofString(body)));
    }

    private String send(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<String> answer = client.send(
                request.header("Origin", "http://other-site.example").build(), HttpResponse.BodyHandlers.ofString());
        assertThat(answer.headers().firstValue("Access-Control-Allow-Origin")).isEmpty();
        return answer.statusCode() + " "
                + answer.headers().firstValue("Content-Type").orElse("") + " " + answer.body();
    }

    @Test
    void by_default_it_is_read_only_and_hides_the_texts_of_exceptions() throws Exception {
        try (ConfigurableApplicationContext context = start("page-read-only")) {
            assertThat(List.of(get(""), get("/"), get("/index.html")))
                    .allSatisfy(page ->
                            assertThat(page).startsWith("200 text/html").contains("content=\"X-CSRF-TOKEN=a%22b\""));
            assertThat(get("/api/state"))
                    .contains("\"control\":\"off\"", "\"storesRuns\":true", "\"key\":\"mail-relay\"")
                    .doesNotContain("hunter2");
            assertThat(get("/api/state?name=invoices"))
                    .contains("\"key\":\"invoices\"")
                    .doesNotContain("mail-relay");
            assertThat(get("/api/output?name=invoices")).startsWith("403").contains("highlander.page.show-output");
            assertThat(get("/other")).startsWith("404");
            assertThat(post(JSON, PAUSE)).startsWith("405");
            assertThat(context.getBean(Highlander.class).status().standstills()).isEmpty();
        }
    }

    @Test
    void two_properties_switch_control_and_exceptions_on() throws Exception {
        try (ConfigurableApplicationContext context = start(
                "page-control",
                "--management.endpoint.highlander.access=unrestricted",
                "--highlander.page.show-output=true")) {
            Highlander highlander = context.getBean(Highlander.class);
            assertThat(get("/api/state")).contains("\"control\":\"on\"").doesNotContain("hunter2");
            assertThat(get("/api/output?name=invoices")).startsWith("200").contains("hunter2", "PageTest.java");

            highlander.run("loop", term -> {
                throw new IllegalArgumentException("the key is hunter3");
            });
            assertThat(await().atMost(Duration.ofMinutes(2))
                            .pollInterval(Duration.ofMillis(500))
                            .until(() -> get("/api/state?name=loop"), state -> state.contains("\"failing\"")))
                    .contains("minutes: java.lang.IllegalArgumentException.")
                    .doesNotContain("hunter3");
            assertThat(get("/api/output?name=loop")).contains("hunter3");

            // Another site can send only these types without the server's consent.
            for (String type : List.of("text/plain", "application/x-www-form-urlencoded")) {
                assertThat(post(type, PAUSE)).startsWith("415");
            }
            assertThat(send(HttpRequest.newBuilder(
                                    URI.create(address + PAGE + "/api/request?action=pause&name=mail-relay"))
                            .POST(HttpRequest.BodyPublishers.noBody())))
                    .startsWith("415");
            assertThat(highlander.status().standstills()).isEmpty();

            assertThat(post(JSON, PAUSE)).startsWith("200").contains("\"outcome\":\"done\"");
            assertThat(highlander.status().standstills()).hasSize(1);

            highlander.run("page", term -> new CountDownLatch(1).await());
            assertThat(get("")).contains("\"key\":\"page\"").doesNotContain("<html");
            assertThat(get("/index.html")).contains("<html");
        }
    }
}
