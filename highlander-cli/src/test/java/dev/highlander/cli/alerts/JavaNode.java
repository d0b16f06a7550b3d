package dev.highlander.cli.alerts;

import dev.highlander.Highlander;
import dev.highlander.WhenStuck;
import dev.highlander.embedded.Scrape;
import dev.highlander.internal.node.OpenSingleton;
import dev.highlander.internal.request.Trouble;
import dev.highlander.lock.StuckChildException;
import dev.highlander.micrometer.HighlanderMetrics;
import dev.highlander.supervisor.Backoff;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Restart;
import dev.highlander.supervisor.Shutdown;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

/** A node in this JVM, with {@link HighlanderMetrics} on a Prometheus registry. */
final class JavaNode implements ScrapedNode {
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final BlockingQueue<Integer> ends = new LinkedBlockingQueue<>();
    private final CompletableFuture<Void> discarded = new CompletableFuture<>();
    private final Highlander highlander;
    private final AutoCloseable started;

    /** Starts the child, by itself or under a supervisor. */
    interface Start {
        AutoCloseable apply(Highlander highlander, ChildSpec child) throws InterruptedException;
    }

    JavaNode(Highlander plain, boolean slowToEnd, Start start) throws InterruptedException {
        highlander = plain.listener(HighlanderMetrics.of(registry, plain.locks()))
                .backoff(new Backoff(Duration.ofMillis(10), Duration.ofMillis(50)))
                .standAside(Duration.ofMillis(50))
                .whenStuck(WhenStuck.REPORT)
                .withoutShutdownHook();
        ChildSpec child = ChildSpec.task(KEY, slowToEnd ? discarded::join : this::work);
        started =
                start.apply(highlander, child.restart(Restart.ALWAYS).shutdown(Shutdown.grace(Duration.ofMillis(100))));
    }

    private void work() throws InterruptedException {
        if (ends.take() != 0) {
            throw new IllegalStateException("on purpose");
        }
    }

    @Override
    public Scrape scrape() {
        return Scrape.of(highlander.locks().node().name(), registry.scrape());
    }

    @Override
    public void endChild(int status) {
        ends.add(status);
    }

    @Override
    public void stop() throws Exception {
        try {
            started.close();
            highlander.close();
        } catch (StuckChildException e) {
            // The metrics show this.
        }
    }

    @Override
    public void discard() throws Exception {
        discarded.complete(null);
        stop();
        await(scrape -> !scrape.isIn("stuck"));
        stop();
    }

    /** As the starter does for a listener or a bean. */
    void reportStopOfWork(Trouble stop) {
        ((OpenSingleton) started).hints().work().reportCheckOfWork(false, stop);
    }
}
