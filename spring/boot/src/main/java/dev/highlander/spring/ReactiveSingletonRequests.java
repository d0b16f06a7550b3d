package dev.highlander.spring;

import dev.highlander.Highlander;
import dev.highlander.Location;
import dev.highlander.Locator;
import dev.highlander.lock.Key;
import dev.highlander.lock.Subscription;
import dev.highlander.spring.internal.http.SingletonRoutes;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Predicate;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.ExchangeFilterFunction;
import org.springframework.web.reactive.function.client.ExchangeFunction;
import org.springframework.web.reactive.function.client.WebClientRequestException;
import org.springframework.web.reactive.function.client.WebClientResponseException;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** The counterpart of {@link SingletonRequests} for a {@code WebClient}. It blocks no thread. */
public final class ReactiveSingletonRequests implements ExchangeFilterFunction, AutoCloseable {
    private final SingletonRoutes routes;
    private final Duration timeout;

    /** A request waits at most {@code timeout} for an instance that runs the singleton. */
    public ReactiveSingletonRequests(Highlander highlander, Duration timeout) {
        this.routes = new SingletonRoutes(highlander);
        this.timeout = timeout;
    }

    @Override
    public Mono<ClientResponse> filter(ClientRequest request, ExchangeFunction next) {
        Key key = SingletonRoutes.keyOf(request.url());
        return key == null
                ? next.exchange(request)
                : Mono.defer(() -> new Call(
                                request, next, routes, routes.locator(key), System.nanoTime() + timeout.toNanos())
                        .answer());
    }

    /** Stops locating the singletons that were called. */
    @Override
    public void close() {
        routes.close();
    }

    /** One request with all its attempts. {@code end} is its deadline, by {@link System#nanoTime}. */
    private record Call(
            ClientRequest request, ExchangeFunction next, SingletonRoutes routes, Locator locator, long end) {
        Mono<ClientResponse> answer() {
            return whereItRuns()
                    .flatMap(where -> attempt(where)
                            .onErrorResume(
                                    failure -> hasTime() && mayRepeat(failure),
                                    _ -> afterChangeOf(where).flatMap(_ -> answer())));
        }

        private Mono<Location> whereItRuns() {
            return await(Location::isRunning, left())
                    .flatMap(found -> await(SingletonRoutes::isSettled, SingletonRoutes.PAUSE)
                            .flatMap(where -> found.isRunning() && !where.isRunning()
                                    ? whereItRuns() // the holder has stopped meanwhile
                                    : Mono.just(where)))
                    .flatMap(where -> SingletonRoutes.isCallable(where)
                            ? Mono.just(where)
                            : Mono.error(new WebClientRequestException(
                                    routes.unreachable(where), request.method(), request.url(), request.headers())));
        }

        private Mono<ClientResponse> attempt(Location where) {
            ClientRequest redirected = ClientRequest.from(request)
                    .url(SingletonRoutes.target(where, request.url()))
                    .build();
            return next.exchange(redirected)
                    .onErrorMap(WebClientRequestException.class, failure -> namingAddress(where, failure))
                    .flatMap(response -> SingletonRoutes.isMisdirected(response.statusCode()) && hasTime()
                            ? response.createError()
                            : Mono.just(response));
        }

        /** Netty's own failures stay as they are. Their exception has the address as its URI. */
        private static WebClientRequestException namingAddress(Location where, WebClientRequestException failure) {
            return failure.getCause() instanceof IOException cause
                    ? SingletonRoutes.namingAddress(where, cause)
                            .map(named -> new WebClientRequestException(
                                    named, failure.getMethod(), failure.getUri(), failure.getHeaders()))
                            .orElse(failure)
                    : failure;
        }

        private boolean mayRepeat(Throwable failure) {
            return failure instanceof WebClientResponseException answered
                    ? SingletonRoutes.isMisdirected(answered.getStatusCode())
                    : failure instanceof WebClientRequestException
                            && SingletonRoutes.mayRepeat(request.method(), failure.getCause());
        }

        private Mono<Location> afterChangeOf(Location where) {
            locator.refresh();
            Duration left = left();
            return await(
                    next -> !next.equals(where),
                    left.compareTo(SingletonRoutes.PAUSE) < 0 ? left : SingletonRoutes.PAUSE);
        }

        /** Emits the first location that matches {@code wanted}, or the current location after {@code max}. */
        private Mono<Location> await(Predicate<Location> wanted, Duration max) {
            Location now = locator.location();
            if (wanted.test(now)) {
                return Mono.just(now);
            }
            return Mono.<Location>create(sink -> {
                        Subscription listening = locator.listen(next -> {
                            if (wanted.test(next)) {
                                sink.success(next);
                            }
                        });
                        sink.onDispose(listening::close);
                        Location meanwhile = locator.location();
                        if (wanted.test(meanwhile)) {
                            sink.success(meanwhile);
                        }
                    })
                    .timeout(max, Mono.fromSupplier(locator::location))
                    .publishOn(Schedulers.parallel()); // frees the thread that calls all listeners
        }

        private boolean hasTime() {
            return end - System.nanoTime() > 0;
        }

        private Duration left() {
            return Duration.ofNanos(Math.max(0, end - System.nanoTime()));
        }
    }
}
