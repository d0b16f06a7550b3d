package dev.highlander.spring.internal.actuator;

import dev.highlander.spring.HighlanderEndpoint;
import dev.highlander.spring.RequestReport;
import dev.highlander.spring.SingletonReport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.Selector.Match;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.EndpointWebExtension;
import org.springframework.lang.Nullable;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

/** Adds to the endpoint what only HTTP needs: keys with slashes, which span several segments of a path, status codes, and the page. */
@EndpointWebExtension(endpoint = HighlanderEndpoint.class)
@SuppressWarnings("deprecation") // Boot 3.5 takes a parameter as optional only by Spring's own Nullable
public final class HighlanderWebExtension {
    private static final int CONFLICT = 409;

    /** The value of {@code HandlerMapping.BEST_MATCHING_PATH_PATTERN_ATTRIBUTE}, which Spring MVC has since 7.1. */
    private static final String PATH_PATTERN = "org.springframework.web.servlet.HandlerMapping.bestMatchingPathPattern";

    private final HighlanderEndpoint endpoint;
    private final EndpointPage page;
    private final boolean isReactive;

    public HighlanderWebExtension(HighlanderEndpoint endpoint, EndpointPage page, boolean isReactive) {
        this.endpoint = endpoint;
        this.page = page;
        this.isReactive = isReactive;
    }

    @ReadOperation
    public WebEndpointResponse<Object> singleton(@Selector String key, @Nullable String name, @Nullable String job) {
        return singleton(key, new String[0], name, job);
    }

    /** A singleton's key comes before a path of the page. {@code name} is for the page, and {@code job} for both. */
    @ReadOperation
    public WebEndpointResponse<Object> singleton(
            @Selector String key,
            @Selector(match = Match.ALL_REMAINING) String[] rest,
            @Nullable String name,
            @Nullable String job) {
        String path = joined(key, rest);
        Object report = job == null ? endpoint.singleton(path) : endpoint.job(path, job);
        return report != null
                ? new WebEndpointResponse<>(report)
                : page.read(path, name, job)
                        .orElseGet(() -> new WebEndpointResponse<>(WebEndpointResponse.STATUS_NOT_FOUND));
    }

    @WriteOperation
    public List<SingletonReport> stepDown(@Selector String key, Duration standAside) {
        refuseOtherSites();
        return endpoint.stepDown(key, standAside);
    }

    /** Takes a step-down with {@code standAside}, and the requests of the page with the other parameters. */
    @WriteOperation
    public WebEndpointResponse<Object> stepDown(
            @Selector String key,
            @Selector(match = Match.ALL_REMAINING) String[] rest,
            @Nullable Duration standAside,
            @Nullable String action,
            @Nullable String name,
            @Nullable String to,
            @Nullable String job) {
        refuseOtherSites();
        String path = joined(key, rest);
        if (standAside != null) {
            return new WebEndpointResponse<>(endpoint.stepDown(path, standAside));
        }
        if (path.equals("page/api/request")) {
            return page.request(action, name, to, job);
        }
        throw new InvalidEndpointRequestException("The request has no standAside.", "Missing parameters: standAside");
    }

    /** Gives a failed request a failing status, because {@code curl --fail} and deployment hooks look at nothing else. */
    @WriteOperation
    public WebEndpointResponse<Object> request(
            String action, String name, @Nullable String to, @Nullable Boolean force, @Nullable String job) {
        refuseOtherSites();
        RequestReport report;
        try {
            report = endpoint.request(action, name, to, force, job);
        } catch (InvalidEndpointRequestException e) { // Boot's own answer hides the reason by default
            String message = e.getMessage() + " Hint: " + e.getReason() + ".";
            return new WebEndpointResponse<>(Map.of("message", message), WebEndpointResponse.STATUS_BAD_REQUEST);
        }
        int status = switch (report.outcome()) {
            case "DONE" -> WebEndpointResponse.STATUS_OK;
            case "UNAVAILABLE" -> WebEndpointResponse.STATUS_SERVICE_UNAVAILABLE;
            default -> CONFLICT;
        };
        return new WebEndpointResponse<>(report, status);
    }

    /** Jersey accepts a POST without a content type, which any site can make a browser send. Scripts send no origin. */
    private static void refuseOtherSites() {
        if (RequestContextHolder.getRequestAttributes() instanceof ServletRequestAttributes current
                && current.getRequest().getHeader("Origin") != null
                && current.getRequest().getContentType() == null) {
            String reason = "The request has an Origin and no Content-Type. Send it as application/json.";
            throw new InvalidEndpointRequestException(reason, reason);
        }
    }

    private String joined(String key, String[] rest) {
        if (repeatsKey() && rest.length > 0 && rest[0].equals(key)) {
            return String.join("/", rest);
        }
        return Stream.concat(Stream.of(key), Stream.of(rest)).collect(Collectors.joining("/"));
    }

    /** Boot includes the key in the remaining segments if it finds them by a path pattern: on WebFlux, and on Spring MVC since Boot 4.2. */
    private boolean repeatsKey() {
        return isReactive
                || (RequestContextHolder.getRequestAttributes() instanceof ServletRequestAttributes current
                        && current.getRequest().getAttribute(PATH_PATTERN) != null);
    }
}
