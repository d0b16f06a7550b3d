package dev.highlander.page.internal;

import dev.highlander.Highlander;
import dev.highlander.Receipt;
import dev.highlander.Request;
import dev.highlander.Singleton;
import dev.highlander.State;
import dev.highlander.Status;
import dev.highlander.Transition;
import dev.highlander.internal.hint.StatusReader;
import dev.highlander.internal.job.History;
import dev.highlander.internal.job.LastOutput;
import dev.highlander.internal.singleton.OpenSingleton;
import dev.highlander.job.JobStatus;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.Locks;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.spi.OutputStore;
import dev.highlander.spi.Visitors;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads through the connection of an application's node. */
public record NodeSource(Highlander highlander) implements Source {
    @Override
    public KeyDirectory directory() {
        return Visitors.keyDirectory(highlander.locks());
    }

    @Override
    public Reading read() throws InterruptedException {
        Visitors.firstCondition(highlander.locks());
        StatusReader reader = StatusReader.read(highlander.locks());
        Status status = reader.status();
        List<String> gaps = new ArrayList<>(status.gaps());
        List<JobStatus> jobs = highlander.jobs();
        boolean stored = jobs.stream().anyMatch(JobStatus::stored);

        try {
            History history = History.read(highlander.locks(), jobs, Optional.of(reader.survey()))
                    .only(Optional.empty(), Optional.empty());
            jobs = history.jobs();
            stored = history.stored();

            history.gaps().stream()
                    .filter(gap -> status.gaps().stream().noneMatch(known -> known.startsWith(gap)))
                    .forEach(gaps::add);
        } catch (LocksUnavailableException e) {
            gaps.add("Only the jobs of this node are shown. " + e.getMessage());
        }
        Map<Key, Declared> declared = new HashMap<>();
        highlander.singletons().forEach(own -> declared.put(own.key(), declared(own)));
        return new Reading(
                new Status(status.keys(), status.standstills(), gaps),
                jobs,
                stored,
                declared,
                reader.attendance(),
                List.of());
    }

    /** A child that fails at once is gone before a reading sees it, so only its own node knows. */
    private Declared declared(Singleton own) {
        String node = highlander.locks().node().name();
        List<String> findings = new ArrayList<>();
        own.labelProblem().ifPresent(problem -> findings.add("On " + node + ": " + problem));
        if (own.state() == State.STUCK) {
            findings.add("It ignores its stop on " + node + ", and keeps the key until that node is restarted.");
        }
        Optional<Throwable> failure = ((OpenSingleton) own)
                .lastFailure()
                .filter(last ->
                        last.at().isAfter(highlander.locks().time().instant().minus(Concerns.LATELY)))
                .flatMap(Transition::cause);
        failure.ifPresent(thrown -> findings.add(
                "It has failed on " + node + " with " + thrown.getClass().getName() + "."));
        return new Declared(failure.isPresent() ? Picture.State.FAILING : Picture.State.WANTED, findings);
    }

    @Override
    public Receipt request(Request request) throws InterruptedException {
        return highlander.request(request);
    }

    @Override
    public Optional<LastOutput> output(Key key, String job) {
        List<Singleton> own = highlander.singletons().stream()
                .filter(each -> each.key().normal().equals(key.normal()))
                .toList();
        if (!own.isEmpty()) {
            return own.stream()
                    .flatMap(each -> ((OpenSingleton) each).lastTrace(job).stream())
                    .findFirst();
        }
        return OutputStore.beside(highlander.locks().jobRecords()).flatMap(store -> LastOutput.read(store, key));
    }

    @Override
    public Optional<Locks> own() {
        return Optional.of(highlander.locks());
    }
}
