package dev.highlander.cli.agent;

import dev.highlander.internal.thread.Daemons;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Tells a monitor of the runs of one job, by the paths of Healthchecks: {@code /start}, none for a success, and {@code /fail}. */
final class Pings {
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final int TRIES = 3;
    private static final ExecutorService THREADS =
            Daemons.pool(16, Duration.ofSeconds(10), Daemons.factory("highlander-ping"));

    private final URI monitor;
    private final Consumer<String> failures;
    /** The pings of a job keep their order. No run waits for them. */
    private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

    private int waiting;

    Pings(URI monitor, Consumer<String> failures) {
        this.monitor = monitor;
        this.failures = failures;
    }

    void started() {
        queue("/start");
    }

    void ended(boolean succeeded) {
        queue(succeeded ? "" : "/fail");
    }

    private synchronized void queue(String suffix) {
        if (waiting >= 4) {
            failures.accept("a ping is skipped, because " + monitor.getHost() + " has not answered the earlier ones");
            return;
        }
        waiting++;
        last = last.thenRunAsync(() -> send(suffix), THREADS);
    }

    /** Messages name only the host, because the path is the monitor's secret. */
    private void send(String suffix) {
        String failure = attempt(suffix);
        for (int tries = 1; failure != null && tries < TRIES; tries++) {
            failure = attempt(suffix);
        }
        if (failure != null) {
            failures.accept("the ping of " + monitor.getHost() + " has failed: " + failure);
        }
        synchronized (this) {
            waiting--;
        }
    }

    private @Nullable String attempt(String suffix) {
        try {
            HttpURLConnection call = (HttpURLConnection) with(suffix).toURL().openConnection();
            call.setConnectTimeout(TIMEOUT_MILLIS);
            call.setReadTimeout(TIMEOUT_MILLIS);
            int status = call.getResponseCode();
            call.disconnect();
            return status / 100 == 2 ? null : "HTTP status " + status;
        } catch (IOException | RuntimeException e) {
            return e.getClass().getSimpleName();
        }
    }

    private URI with(String suffix) {
        String path =
                suffix.isEmpty() ? monitor.getRawPath() : monitor.getRawPath().replaceFirst("/$", "") + suffix;
        String query = monitor.getRawQuery() == null ? "" : "?" + monitor.getRawQuery();
        return URI.create(monitor.getScheme() + "://" + monitor.getRawAuthority() + path + query);
    }

    /** Completes when the pings so far are sent or given up. */
    synchronized CompletableFuture<?> sent() {
        return last;
    }
}
