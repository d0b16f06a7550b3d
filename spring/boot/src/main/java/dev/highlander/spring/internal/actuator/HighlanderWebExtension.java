package dev.highlander.spring.internal.actuator;

import dev.highlander.spring.HighlanderEndpoint;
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
import org.springframework.boot.actuate.endpoint.web.annotation.EndpointWebExtension;

/** Extends the endpoint to keys with slashes, which span several segments of a path. */
@EndpointWebExtension(endpoint = HighlanderEndpoint.class)
public final class HighlanderWebExtension {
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

    private static String joined(String key, String[] rest) {
        return Stream.concat(Stream.of(key), Stream.of(rest)).collect(Collectors.joining("/"));
    }
}
