package dev.highlander.spring;

import dev.highlander.Highlander;
import dev.highlander.Location;
import dev.highlander.Locator;
import dev.highlander.lock.Key;
import dev.highlander.spring.internal.http.RepeatableChain;
import dev.highlander.spring.internal.http.SingletonRoutes;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpRequest;
import org.springframework.http.client.ClientHttpRequestExecution;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.http.client.support.HttpRequestWrapper;

/**
 * Sends a request for {@code http://mail-relay.singleton/…} to the instance that runs {@code mail-relay}. Other requests pass
 * unchanged. While no instance runs the singleton, as during a takeover, the request waits.
 *
 * <p>A request is sent again if it could not be sent, or if the receiver answers with status 421 (Misdirected Request). An
 * idempotent request, such as a GET, is also sent again if the connection broke. The interceptors that follow this one handle each
 * attempt as a new request.
 *
 * @see ReactiveSingletonRequests
 */
public final class SingletonRequests implements ClientHttpRequestInterceptor, AutoCloseable {
    private final SingletonRoutes routes;
    private final Duration timeout;

    /** A request waits at most {@code timeout} for an instance that runs the singleton. */
    public SingletonRequests(Highlander highlander, Duration timeout) {
        this.routes = new SingletonRoutes(highlander);
        this.timeout = timeout;
    }

    @Override
    public ClientHttpResponse intercept(HttpRequest request, byte[] body, ClientHttpRequestExecution execution)
            throws IOException {
        Key key = SingletonRoutes.keyOf(request.getURI());
        if (key == null) {
            return execution.execute(request, body);
        }
        Locator locator = routes.locator(key);
        ClientHttpRequestExecution rest = RepeatableChain.of(execution);
        long end = System.nanoTime() + timeout.toNanos();
        while (true) {
            Location where = whereItRuns(locator, end);
            URI target = SingletonRoutes.target(where, request.getURI());
            try {
                ClientHttpResponse response = rest.execute(new Attempt(request, target), body);
                if (!SingletonRoutes.isMisdirected(response.getStatusCode()) || end - System.nanoTime() <= 0) {
                    return response;
                }
                response.close();
            } catch (IOException e) {
                if (!SingletonRoutes.mayRepeat(request.getMethod(), e) || end - System.nanoTime() <= 0) {
                    throw SingletonRoutes.namingAddress(where, e)
                            .orElseGet(() -> new IOException(SingletonRoutes.describe(where, e), e));
                }
            }
            locator.refresh();
            await(
                    locator,
                    next -> !next.equals(where),
                    Math.min(SingletonRoutes.PAUSE.toNanos(), end - System.nanoTime()));
        }
    }

    private Location whereItRuns(Locator locator, long end) throws IOException {
        Location found = await(locator, Location::isRunning, end - System.nanoTime());
        Location where = await(locator, SingletonRoutes::isSettled, SingletonRoutes.PAUSE.toNanos());
        if (found.isRunning() && !where.isRunning()) {
            return whereItRuns(locator, end); // the holder has stopped meanwhile
        }
        if (SingletonRoutes.isCallable(where)) {
            return where;
        }
        throw routes.unreachable(where);
    }

    /** Returns the first location that matches {@code wanted}, or the current location after {@code nanos}. */
    private static Location await(Locator locator, Predicate<Location> wanted, long nanos)
            throws InterruptedIOException {
        try {
            return locator.await(wanted, Duration.ofNanos(Math.max(0, nanos))).orElseGet(locator::location);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException(
                    "Interrupted while waiting for an instance that runs " + locator.key() + ".");
        }
    }

    /** Stops locating the singletons that were called. */
    @Override
    public void close() {
        routes.close();
    }

    /** Has its own headers and attributes, because later interceptors change them. */
    private static final class Attempt extends HttpRequestWrapper {
        private final URI target;
        private final HttpHeaders headers = new HttpHeaders();
        private final Map<String, Object> attributes;

        Attempt(HttpRequest request, URI target) {
            super(request);
            this.target = target;
            this.attributes = new LinkedHashMap<>(request.getAttributes());
            request.getHeaders().forEach(headers::addAll);
        }

        @Override
        public HttpHeaders getHeaders() {
            return headers;
        }

        @Override
        public Map<String, Object> getAttributes() {
            return attributes;
        }

        @Override
        public URI getURI() {
            return target;
        }
    }
}
