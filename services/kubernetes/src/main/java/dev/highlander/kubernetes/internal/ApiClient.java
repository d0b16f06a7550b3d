package dev.highlander.kubernetes.internal;

import dev.highlander.internal.thread.Daemons;
import dev.highlander.internal.thread.Untraced;
import dev.highlander.store.spi.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.annotation.concurrent.GuardedBy;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to an API server, from any number of threads. It throws {@link StoreException} if no answer comes.
 *
 * <p>It uses HTTP/1.1, so that a stalled connection delays only one request. It ignores the JVM's proxy settings, which are meant for
 * traffic that leaves the cluster.
 */
public final class ApiClient implements AutoCloseable {
    public static final String JSON = "application/json";
    public static final String JSON_PATCH = "application/json-patch+json";
    public static final String MERGE_PATCH = "application/merge-patch+json";

    /** The kubelet replaces a token minutes before it expires. */
    private static final long READ_AGAIN_NANOS = 60_000_000_000L;

    private static final int MAX_ABANDONED = 4;
    /** The first request loads the JDK's client and TLS, which takes seconds on a busy machine. No hold depends on it yet. */
    private static final Duration FIRST_LIMIT = Duration.ofSeconds(10);

    private final ApiServerConfig config;
    private final Duration limit;
    private volatile Duration presentLimit;

    @GuardedBy("this")
    private final Deque<Future<?>> abandoned = new ArrayDeque<>();

    @GuardedBy("this")
    private @Nullable HttpClient client;

    @GuardedBy("this")
    private Optional<String> token = Optional.empty();

    @GuardedBy("this")
    private Optional<String> authorities = Optional.empty();

    @GuardedBy("this")
    private Optional<SSLContext> tls = Optional.empty();

    @GuardedBy("this")
    private long readAt = System.nanoTime();
    /** Counts the answers of the present client. */
    @GuardedBy("this")
    private long answers;

    @GuardedBy("this")
    private boolean isClosed;

    /** Does not connect. {@code limit} is the time for one answer. */
    public ApiClient(ApiServerConfig config, Duration limit) {
        this.config = config;
        this.limit = limit;
        this.presentLimit = limit.compareTo(FIRST_LIMIT) > 0 ? limit : FIRST_LIMIT;
    }

    /** The moment of {@link System#nanoTime} at which work that begins now has to end. */
    public long deadline() {
        return System.nanoTime() + presentLimit.toNanos();
    }

    /** {@code path} begins with a slash, and its query is encoded. */
    public Reply get(String path) {
        return send("GET", path, JSON, null, deadline());
    }

    /** Sends {@code body} as JSON of the given type. Only a request that the server has refused with 401 is sent again. */
    public Reply send(String method, String path, String type, @Nullable Object body, long deadline) {
        HttpRequest.Builder request = request(path)
                .header("Content-Type", type)
                .method(method, body == null ? BodyPublishers.noBody() : BodyPublishers.ofString(Json.write(body)));
        Link first = link(false);
        Reply reply = exchange(first, request, deadline);
        if (reply.status() != 401) {
            return reply;
        }
        Link second = link(true);
        return second.token.equals(first.token) ? reply : exchange(second, request, deadline);
    }

    /** The client's own timeout would not cover the body. */
    private Reply exchange(Link link, HttpRequest.Builder request, long deadline) {
        Future<Reply> pending = begin(() -> {
            var response =
                    link.client.send(link.withBearerToken(request), BodyHandlers.ofString(StandardCharsets.UTF_8));
            answered(link.client);
            return reply(response, response.body());
        });
        try {
            return pending.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException _) {
            timedOut(link);
            abandon(pending).forEach(old -> old.cancel(true));
            throw Problems.timeout(presentLimit, config);
        } catch (ExecutionException e) {
            throw failed(e);
        } catch (InterruptedException e) {
            pending.cancel(true);
            Thread.currentThread().interrupt();
            throw Problems.of(e, config);
        }
    }

    /**
     * Passes each event of a watch to {@code events}, until that returns false or the server ends the watch. This has no time limit.
     *
     * @return the server's refusal, if there is one
     */
    Optional<Reply> watch(String path, Predicate<Json> events) throws InterruptedException {
        Link link = link(false);
        Future<Optional<Reply>> pending = begin(() -> follow(link, path, events));
        try {
            return pending.get();
        } catch (ExecutionException e) {
            throw failed(e);
        } finally {
            pending.cancel(true);
        }
    }

    private Optional<Reply> follow(Link link, String path, Predicate<Json> events)
            throws IOException, InterruptedException {
        var response = link.client.send(link.withBearerToken(request(path)), BodyHandlers.ofLines());
        try (Stream<String> lines = response.body()) {
            if (response.statusCode() != 200) {
                return Optional.of(reply(response, lines.collect(Collectors.joining("\n"))))
                        .filter(reply -> !reply.isSuccess());
            }
            var _ = lines.map(Json::parse).allMatch(events);
            return Optional.empty();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** Gives a request its own thread, because {@code sendAsync} answers on the common pool, which the application may occupy. */
    private static <T> Future<T> begin(Callable<T> request) {
        FutureTask<T> task = new FutureTask<>(request);
        Daemons.thread("highlander-kubernetes-request", Untraced.of(task)).start();
        return task;
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(config.server() + path))
                .header("Accept", JSON)
                .header("User-Agent", "highlander");
    }

    private static Reply reply(HttpResponse<?> response, String body) {
        long seconds = response.headers()
                .firstValue("Retry-After")
                .filter(value -> value.matches("\\d{1,6}"))
                .map(Long::parseLong)
                .orElse(0L);
        return new Reply(response.statusCode(), Json.parse(body), Duration.ofSeconds(seconds));
    }

    private record Link(HttpClient client, Optional<String> token, long answers) {
        HttpRequest withBearerToken(HttpRequest.Builder request) {
            token.ifPresent(bearer -> request.setHeader("Authorization", "Bearer " + bearer));
            return request.build();
        }
    }

    private synchronized Link link(boolean mustRead) {
        if (isClosed) {
            throw Problems.of(new IllegalStateException("The client is closed"), config);
        }
        if (mustRead || client == null || System.nanoTime() - readAt >= 0) {
            try {
                readFiles();
            } catch (IllegalArgumentException e) {
                if (mustRead || client == null) { // otherwise, the last token serves until the server refuses it
                    throw Problems.unreadable(e);
                }
            }
        }
        return new Link(Objects.requireNonNull(client), token, answers);
    }

    @GuardedBy("this")
    private void readFiles() {
        token = config.token();
        Optional<String> present = config.authorities();
        if (!present.equals(authorities)) {
            tls = present.map(config::trusting);
            authorities = present;
            retire();
        }
        if (client == null) {
            HttpClient.Builder next =
                    HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).proxy(HttpClient.Builder.NO_PROXY);
            tls.ifPresent(next::sslContext); // the same context resumes sessions, which spares a slow server
            client = next.build();
        }
        readAt = System.nanoTime() + READ_AGAIN_NANOS;
    }

    /** The cluster may have a new authority, so the next request reads the files again. */
    private synchronized StoreException failed(ExecutionException wrapped) {
        readAt = System.nanoTime();
        return Problems.of(wrapped.getCause() == null ? wrapped : wrapped.getCause(), config);
    }

    @SuppressWarnings("ReferenceEquality")
    private synchronized void answered(HttpClient used) {
        answers += used == client ? 1 : 0;
        presentLimit = limit;
    }

    /**
     * The idle connections may lead to the same dead server. Each would cost a timeout, and three of those cost the lease. A server that
     * has answered meanwhile is only slow, and new handshakes would slow it more.
     */
    @SuppressWarnings("ReferenceEquality")
    private synchronized void timedOut(Link used) {
        if (used.client == client && answers > 0 && answers == used.answers) {
            retire();
        }
    }

    /**
     * Leaves a request open that has timed out, and returns older ones to cancel. Cancelling closes the connection, so a node that is too
     * slow for a handshake would never get one.
     */
    private synchronized List<Future<?>> abandon(Future<?> request) {
        abandoned.removeIf(Future::isDone);
        abandoned.add(request);
        List<Future<?>> surplus = new ArrayList<>();
        while (abandoned.size() > (isClosed ? 0 : MAX_ABANDONED)) {
            surplus.add(abandoned.remove());
        }
        return surplus;
    }

    /** Lets open requests end. */
    @GuardedBy("this")
    private void retire() {
        if (client != null) {
            client.shutdown();
        }
        client = null;
        answers = 0;
    }

    @Override
    public void close() {
        List<Future<?>> open;
        synchronized (this) {
            isClosed = true;
            retire();
            open = List.copyOf(abandoned);
        }
        open.forEach(request -> request.cancel(true));
    }
}
