package dev.highlander.cli.agent;

import dev.highlander.cli.jobfile.JobDefinition;
import dev.highlander.cli.log.Narrator;
import dev.highlander.internal.job.record.LastOutput;
import dev.highlander.lock.Key;
import dev.highlander.lock.Locks;
import dev.highlander.spi.OutputStore;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import javax.annotation.concurrent.GuardedBy;

/**
 * Keeps the end of the output of each job's last start and last failure: in files of this machine, and in the lock service if that has a
 * place for it.
 */
final class OutputKeeper {
    static final int KEPT_BYTES = 64 * 1024;
    /** A quarter of the launcher's heap. More than 256 jobs share it, and so keep less. */
    private static final int BYTES_OF_ALL = 16 * 1024 * 1024;

    private final String node;
    /** The writers, each under its purpose in words. */
    private final Map<String, OutputWriter> writers = new LinkedHashMap<>();

    private volatile int limit = KEPT_BYTES;

    @GuardedBy("this")
    private Set<Key> optedOut = Set.of();
    /** A process of an earlier start may still write, but only the latest start counts. */
    @GuardedBy("this")
    private final Map<Key, OutputEnd> latest = new HashMap<>();

    /** The keys whose latest start has failed. */
    @GuardedBy("this")
    private final Set<Key> failed = new HashSet<>();

    OutputKeeper(OutputFolder folder, Locks locks, Narrator narrator) {
        this.node = locks.node().name();
        add("kept on this machine", folder, Duration.ZERO, () -> true, narrator);
        OutputStore.beside(locks.jobRecords())
                .ifPresent(store -> add(
                        "stored for other machines",
                        store,
                        Duration.ofSeconds(10),
                        () -> locks.condition().isReached(),
                        narrator));
    }

    private void add(
            String purpose, OutputStore store, Duration pause, BooleanSupplier isReachable, Narrator narrator) {
        Consumer<Optional<String>> news = why -> narrator.warn(
                why.isPresent() ? problem(purpose, why.get()) : "the output of jobs is " + purpose + " again");
        writers.put(purpose, new OutputWriter(store, pause, isReachable, news));
    }

    private static String problem(String purpose, String why) {
        return "the output of jobs can't be " + purpose + ". " + why;
    }

    /** Takes the jobs of a new file. An opt-out applies at once, even to a run that goes on. */
    synchronized void jobs(List<JobDefinition> jobs) {
        Map<Boolean, List<Key>> keys = jobs.stream()
                .collect(Collectors.partitioningBy(
                        JobDefinition::keepsOutput,
                        Collectors.mapping(job -> job.key().normal(), Collectors.toList())));
        List<Key> keeping = Objects.requireNonNull(keys.get(true));
        limit = Math.min(KEPT_BYTES, BYTES_OF_ALL / Math.max(1, keeping.size()));
        optedOut = Set.copyOf(Objects.requireNonNull(keys.get(false)));
        optedOut.forEach(this::remove);
        List<Key> places = keeping.stream()
                .flatMap(key -> LastOutput.placesOf(key).stream())
                .toList();
        writers.values().forEach(writer -> writer.retain(places));
    }

    /** Returns the stream for the output of a new start. {@code isHeld} tells whether its term still has the key. */
    synchronized OutputStream started(JobDefinition job, long token, BooleanSupplier isHeld) {
        Key key = job.key().normal();
        if (!job.keepsOutput()) {
            latest.remove(key);
            remove(key); // an agent with an older file may have stored some meanwhile
            return OutputStream.nullOutputStream();
        }
        OutputEnd.Start start = new OutputEnd.Start(node, token, Instant.now(), isHeld);
        OutputEnd end = new OutputEnd(start, () -> limit, it -> changed(key, it));
        latest.put(key, end);
        failed.remove(key);
        changed(key, end);
        return end;
    }

    /** Keeps the latest output as that of the last failure. A command that could not start has none, so its start must match. */
    synchronized void failed(Key job, Predicate<OutputEnd.Start> isMeant) {
        Key key = job.normal();
        OutputEnd end = latest.get(key);
        if (end != null && isMeant.test(end.start) && failed.add(key)) {
            changed(key, end);
            var _ = flush(key);
        }
    }

    /** Frees the memory of a job whose singleton has ended. */
    synchronized void closed(Key job) {
        latest.remove(job.normal());
        failed.remove(job.normal());
    }

    private synchronized void changed(Key key, OutputEnd end) {
        if (end.equals(latest.get(key)) && !optedOut.contains(key)) {
            tell(key, Optional.of(end));
            if (failed.contains(key)) {
                tell(LastOutput.placeOfFailure(key), Optional.of(end));
            }
        }
    }

    private void remove(Key key) {
        LastOutput.placesOf(key).forEach(place -> tell(place, Optional.empty()));
    }

    private void tell(Key key, Optional<OutputEnd> output) {
        writers.values().forEach(writer -> writer.changed(key, output));
    }

    /** Writes a key's output now. Completes when each place has it, or has failed. */
    CompletableFuture<?> flush(Key key) {
        return CompletableFuture.allOf(writers.values().stream()
                .flatMap(writer -> LastOutput.placesOf(key).stream().map(writer::flush))
                .toArray(CompletableFuture<?>[]::new));
    }

    /** One text for each place whose last write has failed. */
    List<String> problems() {
        List<String> problems = new ArrayList<>();
        writers.forEach((purpose, writer) -> writer.problem().ifPresent(why -> problems.add(problem(purpose, why))));
        return problems;
    }
}
