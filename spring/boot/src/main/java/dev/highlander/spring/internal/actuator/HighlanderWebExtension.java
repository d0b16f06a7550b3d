package dev.highlander.spring.internal.actuator;

import dev.highlander.spring.HighlanderEndpoint;
import dev.highlander.spring.RequestReport;
import dev.highlander.spring.SingletonReport;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.Selector.Match;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.EndpointWebExtension;

/** Adds to the endpoint what only HTTP needs: keys with slashes, which span several segments of a path, and status codes. */
@EndpointWebExtension(endpoint = HighlanderEndpoint.class)
public final class HighlanderWebExtension {
    private static final int CONFLICT = 409;

    private final HighlanderEndpoint endpoint;

    public HighlanderWebExtension(HighlanderEndpoint endpoint) {
        this.endpoint = endpoint;
    }

    @ReadOperation
    public @Nullable List<SingletonReport> singleton(
            @Selector String key, @Selector(match = Match.ALL_REMAINING) String[] rest) {
        return endpoint.singleton(joined(key, rest));
    }

    @WriteOperation
    public List<SingletonReport> stepDown(
            @Selector String key, @Selector(match = Match.ALL_REMAINING) String[] rest, Duration standAside) {
        return endpoint.stepDown(joined(key, rest), standAside);
    }

    /** Gives a failed request a failing status, because {@code curl --fail} and deployment hooks look at nothing else. */
    @WriteOperation
    @SuppressWarnings("deprecation") // Boot 3.5 takes a parameter as optional by this annotation only
    public WebEndpointResponse<RequestReport> request(
            String action,
            String name,
            @org.springframework.lang.Nullable String to,
            @org.springframework.lang.Nullable Boolean force,
            @org.springframework.lang.Nullable String job) {
        RequestReport report = endpoint.request(action, name, to, force, job);
        int status = switch (report.outcome()) {
            case "DONE" -> WebEndpointResponse.STATUS_OK;
            case "UNAVAILABLE" -> WebEndpointResponse.STATUS_SERVICE_UNAVAILABLE;
            default -> CONFLICT;
        };
        return new WebEndpointResponse<>(report, status);
    }

    private static String joined(String key, String[] rest) {
        return Stream.concat(Stream.of(key), Stream.of(rest)).collect(Collectors.joining("/"));
    }
}
