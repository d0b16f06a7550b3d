package dev.highlander.spring.internal.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.spring.ReactiveSingletonRequests;
import dev.highlander.spring.SingletonRequests;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.ApplicationContext;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.WebClient;

/**
 * A request that is sent again must equal the first. The client's interceptors must neither add their headers twice, which is the
 * hazard on Boot 4, nor be skipped, which is the hazard on Boot 3.5.
 */
@Tag("thorough")
@SuppressWarnings("removal") // applications still use RestTemplate
class RepeatedRequestTest {
    private static final String MAILS = "http://relay.singleton/mails";

    private static final ClientHttpRequestInterceptor WRAPS = (request, body, execution) -> {
        byte[] wrapped = ("<" + new String(body, UTF_8) + ">").getBytes(UTF_8);
        request.getHeaders().add("X-Note", "wrapped");
        request.getHeaders().setContentLength(wrapped.length);
        return execution.execute(request, wrapped);
    };

    private static final ClientHttpRequestInterceptor SIGNS_ONCE = (request, body, execution) -> {
        if (request.getAttributes().putIfAbsent("signed", true) == null) {
            request.getHeaders().add("X-Note", "for " + request.getURI().getPath());
        }
        return execution.execute(request, body);
    };

    @AutoClose
    private final Receiver receiver = new Receiver();

    @Test
    void later_interceptors_handle_each_attempt_as_a_new_request() {
        assertThat(requestsOf(context -> post(context.getBean(SingletonRequests.class), WRAPS, SIGNS_ONCE)))
                .containsExactly(
                        "/former/mails [own, wrapped, for /former/mails] <mail>",
                        "/mails [own, wrapped, for /mails] <mail>");
    }

    @Test
    void earlier_interceptors_handle_the_request_once() {
        assertThat(requestsOf(context -> post(WRAPS, context.getBean(SingletonRequests.class))))
                .containsExactly("/former/mails [own, wrapped] <mail>", "/mails [own, wrapped] <mail>");
    }

    @Test
    void a_template_repeats_its_interceptors_too() {
        assertThat(requestsOf(context -> {
                    RestTemplate template = new RestTemplate();
                    template.setInterceptors(List.of(context.getBean(SingletonRequests.class), WRAPS));
                    template.postForLocation(MAILS, "mail");
                }))
                .containsExactly("/former/mails [wrapped] <mail>", "/mails [wrapped] <mail>");
    }

    @Test
    void a_web_client_repeats_its_filters() {
        assertThat(requestsOf(context -> WebClient.builder()
                        .filter(context.getBean(ReactiveSingletonRequests.class))
                        .filter((request, next) -> next.exchange(ClientRequest.from(request)
                                .header("X-Note", "filtered")
                                .build()))
                        .build()
                        .post()
                        .uri(MAILS)
                        .bodyValue("mail")
                        .retrieve()
                        .toBodilessEntity()
                        .block()))
                .containsExactly("/former/mails [filtered] mail", "/mails [filtered] mail");
    }

    private static void post(ClientHttpRequestInterceptor... interceptors) {
        RestClient.builder()
                .requestInterceptors(all -> all.addAll(List.of(interceptors)))
                .build()
                .post()
                .uri(MAILS)
                .header("X-Note", "own")
                .body("mail")
                .retrieve()
                .toBodilessEntity();
    }

    private List<String> requestsOf(Consumer<ApplicationContext> call) {
        receiver.application()
                .withPropertyValues("highlander.address=" + receiver.address() + "/former")
                .run(context -> Receiver.whileRelayRuns(context, () -> call.accept(context)));
        return receiver.requests();
    }
}
