package dev.highlander.cli.run;

import dev.highlander.SingletonListener;
import dev.highlander.lock.Locks;
import dev.highlander.micrometer.HighlanderMetrics;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** This node's metrics in Prometheus' format. The page loads many classes, so it is created only with {@code --http}. */
public final class MetricsPage {
    /** Prometheus' text format. */
    static final String TYPE = "text/plain; version=0.0.4; charset=utf-8";

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final HighlanderMetrics metrics;

    public MetricsPage(Locks locks) {
        metrics = HighlanderMetrics.of(registry, locks);
    }

    /** The listener must be added before the singleton starts. */
    public SingletonListener listener() {
        return metrics;
    }

    public void gauge(String name, String description, Supplier<Number> value) {
        Gauge.builder(name, value).description(description).register(registry);
    }

    public void counter(String name, String description, LongSupplier value) {
        FunctionCounter.builder(name, this, _ -> value.getAsLong())
                .description(description)
                .register(registry);
    }

    String text() {
        return registry.scrape(TYPE);
    }
}
