package dev.highlander.cli.agent;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.Standstill;
import dev.highlander.cli.guard.AgentGuards;
import dev.highlander.cli.jobfile.JobDefinition;
import dev.highlander.cli.jobfile.JobFile;
import dev.highlander.cli.log.Narrator;
import dev.highlander.cli.place.Place;
import dev.highlander.cli.report.Listing;
import dev.highlander.internal.thread.Daemons;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.StuckChildException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the running jobs equal to the job file. A job that has not changed is never touched. A changed job is stopped, and its new
 * version claims the key when the old one has ended.
 */
public final class Agent {
    private static final long LAST_WORDS_SECONDS = 5;

    private final Parts parts;
    private final Highlander highlander;
    private final Account account;
    private final Publisher publisher;
    private final ExecutorService stoppers = Executors.newCachedThreadPool(Daemons.factory("highlander-stop"));

    // Guarded by this.
    private final Map<Key, Slot> slots = new LinkedHashMap<>();
    private final Map<Key, String> unfit = new LinkedHashMap<>();
    private Map<Key, JobDefinition> applied = Map.of();
    private List<String> fileErrors = List.of();
    private boolean isFirstFile = true;
    private boolean ending;

    /**
     * The things that all jobs share.
     *
     * @param file names the job file and its machine, alike after each restart
     */
    record Parts(
            String file,
            Place place,
            Namespace namespace,
            Locks locks,
            Lease lease,
            AgentGuards guards,
            Narrator narrator,
            OutputLog log,
            OutputKeeper keeper,
            AtomicLong failedPings,
            Map<String, String> environment) {}

    /** The job that has or wants a key, and its successor. */
    private static final class Slot {
        final AgentJob job;
        final Singleton singleton;
        final CompletableFuture<Void> finished = new CompletableFuture<>();
        boolean isRetired;
        boolean hasEnded;
        Host.@Nullable Setup next;

        Slot(AgentJob job, Singleton singleton) {
            this.job = job;
            this.singleton = singleton;
        }

        /** The hash of the version that runs, or is about to; empty if the job is being removed. */
        String hash() {
            return next != null
                    ? next.job().hash()
                    : isRetired ? "" : job.definition().hash();
        }
    }

    /** The state of one job on this machine. */
    record Shown(JobDefinition job, Singleton singleton) {}

    Agent(Parts parts, Highlander highlander, Account account) {
        this.parts = parts;
        this.highlander = highlander;
        this.account = account;
        this.publisher = new Publisher(parts, this::listing, this::isScheduled, this::renewTerms);
    }

    /** Ends the terms of the scheduled jobs, after their present runs. */
    private void renewTerms() {
        jobs().stream()
                .filter(each -> each.job().timing().isPresent())
                .forEach(each -> each.singleton().stepDown(Duration.ZERO));
    }

    /** Applies a reading of the file, or refuses it whole. Calls must not overlap. */
    void apply(JobFile file) {
        if (!file.errors().isEmpty()) {
            file.errors().forEach(parts.narrator::say);
            parts.narrator.say("the job file is refused, and the jobs go on as they were. Correct it, and reload.");
            synchronized (this) {
                fileErrors = file.errors();
            }
            publisher.listingChanged();
            return;
        }
        parts.keeper.jobs(file.jobs());
        Host host = new Host(account, parts.environment); // asks the name service, so it is used outside of the lock
        Map<Key, Host.Setup> wanted = new LinkedHashMap<>();
        Map<Key, String> hindered = new LinkedHashMap<>();
        Map<Key, String> present = hashes();
        for (JobDefinition job : file.jobs()) {
            Key key = job.key().normal();
            if (!job.hash().equals(present.remove(key))) {
                try {
                    wanted.put(key, host.setUp(job));
                } catch (Host.UnfitException e) {
                    parts.narrator.about(job.key().toString()).say("can't run on this machine. " + e.getMessage());
                    hindered.put(key, e.why);
                }
            }
        }
        present.values().removeIf(String::isEmpty);
        change(file, wanted, hindered, present.keySet());
        publisher.listingChanged();
        publisher.jobsChanged();
        parts.narrator.mention("the job file has " + file.jobs().size()
                + (file.jobs().size() == 1 ? " job: " : " jobs: ") + wanted.size() + " new or changed, "
                + present.size() + " removed, " + hindered.size() + " that can't run here");
    }

    private synchronized Map<Key, String> hashes() {
        Map<Key, String> hashes = new HashMap<>();
        slots.forEach((key, slot) -> hashes.put(key, slot.hash()));
        return hashes;
    }

    private synchronized void change(
            JobFile file, Map<Key, Host.Setup> wanted, Map<Key, String> hindered, Set<Key> removed) {
        applied = file.jobs().stream().collect(Collectors.toMap(job -> job.key().normal(), job -> job));
        fileErrors = List.of();
        unfit.clear();
        unfit.putAll(hindered);
        removed.forEach(key -> replace(key, null));
        hindered.keySet().forEach(key -> replace(key, null));
        wanted.forEach(this::replace);
        isFirstFile = false;
    }

    private void replace(Key key, Host.@Nullable Setup next) {
        Slot slot = slots.get(key);
        if (slot == null || slot.hasEnded) {
            slots.remove(key);
            if (next != null && !ending) {
                start(key, next);
            }
            return;
        }
        slot.next = next;
        if (!slot.isRetired) {
            slot.isRetired = true;
            stoppers.execute(() -> closeQuietly(slot.singleton));
        }
    }

    private void start(Key key, Host.Setup setup) {
        AgentJob job = new AgentJob(setup, parts, publisher::listingChanged);
        Slot slot = new Slot(job, job.start(highlander, isFirstFile));
        slots.put(key, slot);
        slot.singleton.closed().whenCompleteAsync((exit, thrown) -> ended(key, slot), stoppers);
    }

    private void ended(Key key, Slot slot) {
        var unused = slot.job.finish().whenComplete((done, thrown) -> slot.finished.complete(null));
        synchronized (this) {
            slot.hasEnded = true;
            if (slot.isRetired) { // a daemon that has ended by itself stays listed, so that a reload does not repeat it
                replace(key, slot.next);
                publisher.jobsChanged();
            }
        }
    }

    private static void closeQuietly(AutoCloseable singletons) {
        try {
            singletons.close();
        } catch (StuckChildException e) {
            // The narrator has reported this. The command got SIGKILL, and ends when the kernel lets it.
        } catch (Exception e) {
            throw new IllegalStateException("Singletons throw nothing else when they close.", e);
        }
    }

    /** Stops all jobs at the same time, and returns when their processes are dead and their keys are released. */
    void stop() {
        List<Slot> all;
        synchronized (this) {
            ending = true;
            all = List.copyOf(slots.values());
        }
        all.forEach(slot -> slot.job.agentEnds());
        closeQuietly(highlander);
        all.forEach(slot -> slot.singleton.closed().toCompletableFuture().join());
        var unused = CompletableFuture.allOf(
                        all.stream().map(slot -> slot.finished).toArray(CompletableFuture<?>[]::new))
                .thenCompose(done -> parts.log.flushed().thenRun(() -> {}))
                .completeOnTimeout(null, LAST_WORDS_SECONDS, TimeUnit.SECONDS)
                .join();
        parts.locks.close(); // only now, because the last output needs the connection
        parts.guards.close();
    }

    /** Stops the scheduled runs, if this agent obeys a drain of {@code node}. Returns at once. */
    void hurry(String node) {
        stoppers.execute(() -> {
            List<Slot> all;
            synchronized (this) {
                all = List.copyOf(slots.values());
            }
            if (all.stream()
                    .flatMap(slot -> slot.singleton.standstill().stream())
                    .anyMatch(what ->
                            what.kind() == Standstill.Kind.NODE && what.name().equals(node))) {
                all.forEach(slot -> slot.job.hurry());
            }
        });
    }

    /** Whether the file has a schedule for {@code key}, or a run of an earlier file may still go on. */
    private synchronized boolean isScheduled(Key key) {
        JobDefinition job = applied.get(key.normal());
        Slot slot = slots.get(key.normal());
        return (job != null && job.timing().isPresent())
                || (slot != null && slot.job.definition().timing().isPresent());
    }

    private synchronized Listing listing() {
        List<Listing.Job> jobs = new ArrayList<>();
        applied.forEach((key, job) -> {
            Slot slot = slots.get(key);
            String why = unfit.get(key);
            jobs.add(
                    why != null
                            ? AgentJob.listed(job, Listing.Kind.UNFIT, why)
                            : slot == null || slot.isRetired
                                    ? AgentJob.listed(job, Listing.Kind.READY, "")
                                    : slot.job.listed());
        });
        return new Listing(parts.locks().node().name(), !fileErrors.isEmpty(), jobs);
    }

    synchronized List<Shown> jobs() {
        return slots.values().stream()
                .map(slot -> new Shown(slot.job.definition(), slot.singleton))
                .toList();
    }

    /** The jobs of the file that can't run on this machine, each with the reason. */
    synchronized Map<Key, String> unfit() {
        return new LinkedHashMap<>(unfit);
    }

    /** The errors of the last reload. */
    synchronized List<String> fileErrors() {
        return fileErrors;
    }
}
