package dev.highlander.micrometer;

import dev.highlander.Singleton;
import dev.highlander.internal.health.NodeHealth;
import dev.highlander.job.JobStatus;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.time.Time;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;

/** The meters of one job of an open singleton. Its tag is {@code name}, because Prometheus uses {@code job} for the application. */
final class JobMeters {
    private final MeterRegistry registry;
    private final Tags tags;
    private final Singleton singleton;
    private final String name;
    private final List<Meter> meters = new ArrayList<>();

    JobMeters(MeterRegistry registry, Tags ofKey, Time time, Singleton singleton, String name) {
        this.registry = registry;
        this.tags = ofKey.and("name", name);
        this.singleton = singleton;
        this.name = name;
        millis(
                "last.success",
                "When the latest successful run ended, since 1970",
                job -> sinceEpoch(job.lastSuccess()));
        millis("next.tick", "When the next tick is due, since 1970", job -> sinceEpoch(job.next()));
        millis(
                "unsuccessful",
                "The age of the earliest tick since the last success",
                job -> Duration.between(job.unsuccessfulSince().orElseGet(time::instant), time.instant())
                        .toMillis());
        flag(
                "stalled",
                "Whether a run hangs, or no run has succeeded for over an hour after a tick; 0 during a pause",
                job -> NodeHealth.stallOf(singleton, job, time.instant()).isPresent());
        flag("overdue", "Whether a tick should have begun and has not", JobStatus::overdue);
        flag(
                "running",
                "Whether a run goes on, on any node",
                job -> job.running().isPresent());
        flag(
                "problem",
                "Whether this node can't use the job's record",
                job -> job.problem().isPresent());
        for (Outcome outcome : Outcome.values()) {
            if (outcome != Outcome.RUNNING) {
                ToDoubleFunction<JobStatus> count = job -> job.counts().getOrDefault(outcome, 0L);
                meters.add(FunctionCounter.builder("highlander.job.ticks", this, of -> of.read(count))
                        .description("The ticks and retries that this node has accounted for")
                        .tags(tags.and("outcome", outcome.name().toLowerCase(Locale.ROOT)))
                        .register(registry));
            }
        }
    }

    private static double sinceEpoch(Optional<Instant> instant) {
        return instant.isPresent() ? instant.get().toEpochMilli() : Double.NaN;
    }

    private double read(ToDoubleFunction<JobStatus> value) {
        return singleton.job(name).map(value::applyAsDouble).orElse(Double.NaN);
    }

    private void millis(String suffix, String description, ToDoubleFunction<JobStatus> value) {
        meters.add(TimeGauge.builder("highlander.job." + suffix, this, TimeUnit.MILLISECONDS, of -> of.read(value))
                .description(description)
                .tags(tags)
                .register(registry));
    }

    private void flag(String suffix, String description, Predicate<JobStatus> holds) {
        meters.add(Gauge.builder("highlander.job." + suffix, this, of -> of.read(job -> holds.test(job) ? 1 : 0))
                .description(description)
                .tags(tags)
                .register(registry));
    }

    void close() {
        meters.forEach(registry::remove);
    }
}
