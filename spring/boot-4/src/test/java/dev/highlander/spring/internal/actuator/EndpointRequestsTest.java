package dev.highlander.spring.internal.actuator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.Request;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.HighlanderEndpoint;
import dev.highlander.spring.RequestReport;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.actuate.endpoint.InvocationContext;
import org.springframework.boot.actuate.endpoint.OperationType;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.invoke.convert.ConversionServiceParameterValueMapper;
import org.springframework.boot.actuate.endpoint.web.EndpointMediaTypes;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpointDiscoverer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.util.FileSystemUtils;

/** The HTTP status and the outcome of requests to the endpoint. */
@Tag("thorough") // each request waits for answers
class EndpointRequestsTest {
    @TempDir
    private Path directory;

    @Test
    void a_misspelt_name_fails_unless_it_is_forced() {
        application().run(context -> {
            Answer misspelt = post(context, Map.of("action", "drain", "name", "web1"));
            assertThat(misspelt.summary()).isEqualTo("409 UNKNOWN_NAME");
            assertThat(misspelt.report().message()).contains("web1", "web-1", "\"force\": true");

            Answer forced = post(context, Map.of("action", "drain", "name", "web1", "force", "true"));
            assertThat(forced.summary()).isEqualTo("200 DONE");
            assertThat(forced.report().lasting()).isTrue();
            assertThat(forced.report().warnings()).anyMatch(warning -> warning.contains("web1"));
        });
    }

    @Test
    void the_released_method_takes_any_name() {
        application()
                .run(context -> assertThat(context.getBean(HighlanderEndpoint.class)
                                .request("pause", "not-deployed", null)
                                .outcome())
                        .isEqualTo("DONE"));
    }

    @Test
    void a_failed_handover_keeps_its_released_outcome() {
        application().run(context -> {
            assertThat(post(context, Map.of("action", "step-down", "name", "nothing"))
                            .summary())
                    .isEqualTo("409 NOT_HELD");

            Answer moved = post(context, Map.of("action", "move", "name", "relay", "to", "web-2"));
            assertThat(moved.summary()).isEqualTo("409 NOT_WAITING");
            assertThat(moved.report().message()).contains("web-2");
            assertThat(moved.report().lasting()).isNull();
        });
    }

    @Test
    void an_instance_that_obeys_only_stored_requests_refuses_a_step_down_and_obeys_a_pause() {
        application().withPropertyValues("highlander.stored-requests-only=true").run(context -> {
            Answer refused = post(context, Map.of("action", "step-down", "name", "relay"));
            assertThat(refused.summary()).isEqualTo("409 NOT_DONE");
            assertThat(refused.report().message()).contains("stored");
            assertThat(Highlander.find("relay").orElseThrow().isRunning()).isTrue();

            Answer paused = post(context, Map.of("action", "pause", "name", "relay"));
            assertThat(paused.summary()).isEqualTo("200 DONE");
            assertThat(paused.report().nodes()).containsExactly("web-1");
            assertThat(Highlander.find("relay").orElseThrow().isRunning()).isFalse();
        });
    }

    @Test
    void a_drain_with_a_target_is_done_with_a_warning() {
        application().run(context -> {
            Answer answer = post(context, Map.of("action", "drain", "name", "web-1", "to", "web-2", "force", "true"));
            assertThat(answer.summary()).isEqualTo("200 DONE");
            assertThat(answer.report().warnings()).anyMatch(warning -> warning.contains("web-2"));
        });
    }

    @Test
    void an_invalid_request_is_answered_with_its_reason() {
        application().run(context -> {
            Answer answer = post(context, Map.of("action", "start", "name", "report", "to", "web-2"));
            assertThat(answer.status()).isEqualTo(400);
            assertThat(answer.body().toString()).contains("web-2", "move");
        });
    }

    @Test
    void a_store_that_cannot_be_used_is_named() {
        application().run(context -> {
            context.getBean(Highlander.class)
                    .request(Request.pause("other").force()); // creates the folder of the notes
            try (DirectoryStream<Path> folders = Files.newDirectoryStream(directory, "notes-*")) {
                Path notes = folders.iterator().next();
                FileSystemUtils.deleteRecursively(notes);
                Files.createFile(notes);
            }

            Answer answer = post(context, Map.of("action", "pause", "name", "relay"));
            assertThat(answer.summary()).isEqualTo("503 UNAVAILABLE");
            assertThat(answer.report().message()).contains(directory.toString());
        });
    }

    private ApplicationContextRunner application() {
        return Fakes.complete()
                .withBean(Relay.class)
                .withPropertyValues(
                        "highlander.locks=local",
                        "highlander.local.directory=" + directory,
                        "highlander.node=web-1",
                        "management.endpoints.web.exposure.include=highlander");
    }

    /** Calls the operation that Boot maps to {@code POST /actuator/highlander}, once the singleton runs. */
    private static Answer post(ApplicationContext context, Map<String, Object> body) throws InterruptedException {
        assertThat(Highlander.find("relay").orElseThrow().awaitRunning(Duration.ofMinutes(1)))
                .isTrue();
        Object result = new WebEndpointDiscoverer(
                        context,
                        new ConversionServiceParameterValueMapper(),
                        EndpointMediaTypes.DEFAULT,
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of())
                .getEndpoints().stream()
                        .flatMap(endpoint -> endpoint.getOperations().stream())
                        .filter(operation -> operation.getType() == OperationType.WRITE
                                && operation.getRequestPredicate().getPath().equals("highlander"))
                        .findFirst()
                        .orElseThrow()
                        .invoke(new InvocationContext(SecurityContext.NONE, body));
        WebEndpointResponse<?> response =
                result instanceof WebEndpointResponse<?> withStatus ? withStatus : new WebEndpointResponse<>(result);
        return new Answer(response.getStatus(), Objects.requireNonNull(response.getBody()));
    }

    private record Answer(int status, Object body) {
        RequestReport report() {
            return (RequestReport) body;
        }

        String summary() {
            return status + " " + report().outcome();
        }
    }

    static class Relay {
        @ClusterSingleton("relay")
        void loop() throws InterruptedException {
            new CountDownLatch(1).await();
        }
    }
}
