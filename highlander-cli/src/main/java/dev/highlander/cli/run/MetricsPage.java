package dev.highlander.cli.run;

import dev.highlander.SingletonListener;
import dev.highlander.lock.Locks;
import dev.highlander.micrometer.HighlanderMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

/** This node's metrics in Prometheus' format. The page loads many classes, so it is created only with {@code --http}. */
final class MetricsPage {
    /** Prometheus' text format. */
    static final String TYPE = "text/plain; version=0.0.4; charset=utf-8";

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final HighlanderMetrics metrics;

    MetricsPage(Locks locks) {
        metrics = HighlanderMetrics.of(registry, locks);
    }

    /** The listener must be added before the singleton starts. */
    SingletonListener listener() {
        return metrics;
    }

    String text() {
        return registry.scrape(TYPE);
    }
}
