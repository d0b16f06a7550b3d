package dev.highlander.micrometer;

import dev.highlander.Singleton;
import dev.highlander.internal.health.NodeHealth;
import dev.highlander.internal.job.record.ListMark;
import dev.highlander.job.JobStatus;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.time.Time;
import io.micrometer.core.instrument.FunctionCounter;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.function.ToIntFunction;

/** The meters of one job of an open singleton. Its tag is {@code name}, because Prometheus uses {@code job} for the application. */
final class JobMeters {
    private final Meters meters;
    private final Supplier<Optional<Singleton>> owner;
    private final String name;

    /** {@code owner} returns the singleton whose job is shown at present. */
    JobMeters(Meters ofKey, Time time, Supplier<Optional<Singleton>> owner, String name) {
        this.meters = ofKey.part("name", name);
        this.owner = owner;
        this.name = name;
        millis(
                "last.success",
                "When the latest successful run ended, as a Unix time",
                job -> sinceEpoch(job.lastSuccess()));
        millis("next.tick", "When the next tick is due, as a Unix time", job -> sinceEpoch(job.next()));
        millis(
                "unsuccessful",
                "How long the job has been due without a successful run",
                job -> Duration.between(job.unsuccessfulSince().orElseGet(time::instant), time.instant())
                        .toMillis());
        flag(
                "stalled",
                "Whether a run hangs, or no run has succeeded for over an hour after a tick; 0 during a pause, or if the failure is acknowledged",
                job -> owner.get()
                        .flatMap(singleton -> NodeHealth.stallOf(singleton, job, time.instant()))
                        .isPresent());
        flag(
                "overdue",
                "Whether a tick should have begun and has not, or a run goes on after its time limit",
                JobStatus::overdue);
        flag(
                "running",
                "Whether the job is running on any node",
                job -> job.running().isPresent());
        flag(
                "problem",
                "Whether this node can't use the job's record, or the job's list has refused rows",
                job -> job.problem().isPresent());
        for (Outcome outcome : EnumSet.complementOf(EnumSet.of(Outcome.RUNNING))) {
            ToDoubleFunction<JobStatus> count = job -> job.counts().getOrDefault(outcome, 0L);
            var ticks = FunctionCounter.builder("highlander.job.ticks", this, of -> of.read(count))
                    .description("The number of ticks and retries whose outcome this node has recorded")
                    .tags(meters.tags().and("outcome", Transitions.word(outcome)));
            meters.passing().add(ticks.register(meters.registry()));
        }
        if (list().isPresent()) {
            addMetersOfList();
        }
    }

    /** These three stand for all listed jobs, which have no meters of their own. */
    private void addMetersOfList() {
        count(
                "listed",
                "The number of jobs that this job lists",
                mark -> mark.counts().listed());
        count(
                "listed.waiting",
                "The number of listed jobs that wait for their turn",
                mark -> mark.counts().waiting());
        count(
                "listed.failing",
                "The number of listed jobs that are failing, and of refused rows",
                ListMark::failingRows);
    }

    private Optional<ListMark> list() {
        return owner.get().flatMap(singleton -> NodeHealth.listOf(singleton, name));
    }

    private void count(String suffix, String description, ToIntFunction<ListMark> value) {
        meters.count(
                "highlander.job." + suffix,
                description,
                () -> list().map(value::applyAsInt).orElse(0));
    }

    private static double sinceEpoch(Optional<Instant> instant) {
        return instant.isPresent() ? instant.get().toEpochMilli() : Double.NaN;
    }

    private Optional<JobStatus> status() {
        return owner.get().flatMap(singleton -> singleton.job(name));
    }

    private double read(ToDoubleFunction<JobStatus> value) {
        return status().map(value::applyAsDouble).orElse(Double.NaN);
    }

    private void millis(String suffix, String description, ToDoubleFunction<JobStatus> value) {
        meters.millis("highlander.job." + suffix, description, () -> read(value));
    }

    private void flag(String suffix, String description, Predicate<JobStatus> holds) {
        BooleanSupplier value = () -> status().filter(holds).isPresent();
        meters.flag("highlander.job." + suffix, description, value);
    }

    void close() {
        meters.close();
    }
}
