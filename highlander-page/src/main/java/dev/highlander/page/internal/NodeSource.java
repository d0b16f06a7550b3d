package dev.highlander.page.internal;

import dev.highlander.Highlander;
import dev.highlander.Receipt;
import dev.highlander.Request;
import dev.highlander.Singleton;
import dev.highlander.Status;
import dev.highlander.internal.access.NodeAccess;
import dev.highlander.internal.job.record.LastOutput;
import dev.highlander.internal.job.request.History;
import dev.highlander.internal.request.ClaimsMessage;
import dev.highlander.internal.request.DirectorySnapshot;
import dev.highlander.internal.request.Requester;
import dev.highlander.internal.singleton.OpenSingleton;
import dev.highlander.internal.status.StatusReader;
import dev.highlander.job.JobStatus;
import dev.highlander.lock.Key;
import dev.highlander.lock.Locks;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.spi.Access;
import dev.highlander.spi.OutputStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads through the connection of an application's node. */
public record NodeSource(Highlander highlander) implements Source {
    @Override
    public Access open() throws InterruptedException {
        return NodeAccess.lasting(highlander.locks());
    }

    @Override
    public Reading read(Access access) throws InterruptedException {
        StatusReader reader = StatusReader.read(access, false);
        Status status = reader.status();
        List<String> gaps = new ArrayList<>(status.gaps());
        List<JobStatus> jobs = highlander.jobs();
        boolean stored = jobs.stream().anyMatch(JobStatus::stored);

        try {
            History history =
                    History.read(access, jobs, Optional.of(reader.snapshot())).only(Optional.empty(), Optional.empty());
            jobs = history.jobs();
            stored = history.stored();

            history.gaps().stream().filter(gap -> !reader.covers(gap)).forEach(gaps::add);
        } catch (LocksUnavailableException e) {
            gaps.add("Only the jobs of this node are shown. " + e.getMessage());
        }
        Map<Key, Declared> declared = new HashMap<>();
        highlander.singletons().forEach(own -> declared.put(own.key(), Declared.PLAIN));
        List<ClaimsMessage> claims = claims(access, reader.snapshot(), gaps);
        return new Reading(
                new Status(status.keys(), status.standstills(), gaps),
                jobs,
                stored,
                declared,
                reader.livingNodes(),
                claims,
                List.of());
    }

    private static List<ClaimsMessage> claims(Access access, DirectorySnapshot snapshot, List<String> gaps)
            throws InterruptedException {
        try {
            Requester.Poll poll = Requester.with(
                    access,
                    "",
                    requester -> requester.poll(List.of(ClaimsMessage.QUESTION), snapshot, Optional.empty()));
            return ClaimsMessage.in(poll.texts());
        } catch (LocksUnavailableException | UnsupportedOperationException e) {
            gaps.add("The nodes can't be asked for their failures. " + e.getMessage());
            return List.of();
        }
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
