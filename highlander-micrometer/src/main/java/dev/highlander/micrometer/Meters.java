package dev.highlander.micrometer;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.Timer;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Registers the meters of a node, a key or a job with its tags, and removes them when it ends. */
record Meters(MeterRegistry registry, Tags tags, Set<Meter> passing) {
    Meters(MeterRegistry registry, Tags tags) {
        this(registry, tags, ConcurrentHashMap.newKeySet());
    }

    /** Adds a tag. The meters of the result are removed together with these. */
    Meters and(String tag, String value) {
        return new Meters(registry, tags.and(tag, value), passing);
    }

    /** Adds a tag, for a part that is closed on its own. */
    Meters part(String tag, String value) {
        return new Meters(registry, tags.and(tag, value));
    }

    void flag(String name, String description, BooleanSupplier holds) {
        var gauge = Gauge.builder(name, () -> holds.getAsBoolean() ? 1 : 0);
        passing.add(gauge.description(description).tags(tags).register(registry));
    }

    void count(String name, String description, Supplier<Number> value) {
        passing.add(
                Gauge.builder(name, value).description(description).tags(tags).register(registry));
    }

    void millis(String name, String description, Supplier<Number> value) {
        var gauge = TimeGauge.builder(name, value, TimeUnit.MILLISECONDS);
        passing.add(gauge.description(description).tags(tags).register(registry));
    }

    Timer timer(String name, String description) {
        return added(Timer.builder(name).description(description).tags(tags).register(registry));
    }

    Counter counter(String name, String description) {
        return added(Counter.builder(name).description(description).tags(tags).register(registry));
    }

    private <M extends Meter> M added(M meter) {
        passing.add(meter);
        return meter;
    }

    void close() {
        passing.forEach(registry::remove);
    }
}
